"""A copy of the project that a test can change, with a database and a data folder of its own."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from uuid import uuid4

from django.db import connection
from psycopg.conninfo import make_conninfo

from config.launcher.launch import PROJECT
from tests.support.harness import own_site

FOLDERS = ("config", "contests", "docs", "judging", "runners", "templates", "tests/system/features")
PATIENCE_SECONDS = 120


@dataclass
class Copy:
    root: Path
    environment: dict[str, str]

    def replace(self, name: str, old: str, new: str) -> None:
        file = self.root / name
        assert old in file.read_text()
        file.write_text(file.read_text().replace(old, new))

    def delete_feature(self, feature: str) -> None:
        """Delete its folders and its line in the list."""
        self.replace("config/features.py", f'    "{feature}",\n', "")
        shutil.rmtree(self.root / feature.replace(".", "/"))
        shutil.rmtree(self.root / "templates" / feature.rpartition(".")[2])

    def run(self, *arguments: str) -> str:
        """Run a module in the copy, and return what it prints. It must succeed."""
        # A module that hangs is aborted, and then prints where it was.
        command = ["timeout", "--signal=ABRT", str(PATIENCE_SECONDS), sys.executable, "-X", "faulthandler", "-m", *arguments]
        done = subprocess.run(command, cwd=self.root, env=self.environment, capture_output=True, text=True, check=False)
        assert done.returncode == 0, done.stderr[-5000:]
        return done.stdout


@contextmanager
def copied(folder: Path, *, database_like: str) -> Iterator[Copy]:
    """Yield a copy whose database is made from this template."""
    root = folder / "project"
    for name in FOLDERS:
        shutil.copytree(PROJECT / name, root / name, ignore=shutil.ignore_patterns("pictures"))
    for name in ("README.md", "tests/factories.py"):
        shutil.copy(PROJECT / name, root / name)
    (folder / "data").mkdir()

    database = f"{own_site.enter().database}_{uuid4().hex[:8]}"
    address = make_conninfo(os.environ["DATABASE_URL"], dbname=database)
    own = {"DATABASE_URL": address, "ASSIZE_DATA": str(folder / "data"), "DJANGO_SETTINGS_MODULE": "config.settings", "PYTHONPATH": ""}
    with connection._nodb_cursor() as cursor:
        cursor.execute(f'CREATE DATABASE "{database}" TEMPLATE "{database_like}"')
    try:
        yield Copy(root, os.environ | own)
    finally:
        with connection._nodb_cursor() as cursor:
            cursor.execute(f'DROP DATABASE "{database}" WITH (FORCE)')
