"""A site of the last release is upgraded, and goes back by the steps of docs/operate/upgrade.md.

The release's own code comes from git. It runs with today's libraries, because a test downloads nothing.
"""

import json
import os
import signal
import socket
import subprocess
import sys
import zipfile
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import httpx
import pytest

from config import dev_postgres
from config.launcher.launch import PROJECT
from tests.support.harness import needs
from tests.support.harness.patience import until
from tests.support.servers.releases import FOLDER, RELEASES

AS_DIRECTOR = """
from django.contrib.auth.models import User
from django.urls import reverse
from tests.factories import logged_in

try:
    from tests.support.pages.open_forms import OpenForm
except ModuleNotFoundError:
    # The script also runs in a checkout of the last release.
    from tests.support.open_forms import OpenForm

browser = logged_in(User.objects.get(username="director"))
OpenForm(browser, reverse("admin:judging_installation_{action}")).save()
"""
OF_THE_TEST_RUN = {"DATABASE_URL", "DJANGO_SETTINGS_MODULE", "ASSIZE_TESTING", "ASSIZE_EMBEDDED"}


@dataclass(frozen=True)
class Assize:
    """One copy of the program, on a site with the embedded database."""

    code: Path
    environment: dict[str, str]

    def run(self, *arguments: object, exit_code: int = 0) -> str:
        command = [sys.executable, "-m", "config", *map(str, arguments)]
        done = subprocess.run(command, cwd=self.code, env=self.environment, capture_output=True, text=True, timeout=400, check=False)
        assert done.returncode == exit_code, done.stdout + done.stderr
        return done.stdout + done.stderr

    def choose(self, action: str) -> None:
        """Send a dialog of the page Maintenance."""
        self.run("shell", "--command", AS_DIRECTOR.format(action=action))

    def new_token(self, name: str) -> dict[str, str]:
        *_, token = self.run("token", "add", "director", "--name", name).split()
        return {"Authorization": f"Bearer {token}"}

    @contextmanager
    def serving(self) -> Iterator[httpx.Client]:
        with socket.create_server(("127.0.0.1", 0)) as probe:
            port = probe.getsockname()[1]
        command = [sys.executable, "-m", "config", "serve", "--port", str(port), "--workers", "1"]
        with (
            subprocess.Popen(command, cwd=self.code, env=self.environment) as server,
            httpx.Client(base_url=f"http://127.0.0.1:{port}/api/v1/", timeout=60) as api,
        ):
            try:
                until(lambda: answers(api), 120)
                yield api
            finally:
                server.send_signal(signal.SIGTERM)


def answers(api: httpx.Client) -> bool:
    with suppress(httpx.TransportError):
        return bool(api.get("health"))
    return False


def judge_next(api: httpx.Client, facts: dict[str, Any]) -> str:
    """Finish the job that the stored runner holds, and the one behind it. Return the second one's submission."""
    runner = {"Authorization": f"Bearer {facts['bearer']}"}

    def accept(job: str, token: str) -> None:
        api.post(f"runner/jobs/{job}/report", json={"leaseToken": token, "verdict": "Accepted"}, headers=runner).raise_for_status()

    accept(facts["held"], facts["lease_token"])
    job = api.post("runner/jobs/claim", json={}, headers=runner).raise_for_status().json()
    accept(job["jobId"], job["leaseToken"])
    return job["submissionId"]


@pytest.fixture
def facts(tmp_path: Path) -> dict[str, Any]:
    with zipfile.ZipFile(FOLDER / f"{RELEASES[-1]}.zip") as archive:
        archive.extractall(tmp_path, ["backup.zip", "anchor.jsonl"])
        return json.loads(archive.read("facts.json"))


@pytest.fixture
def old(tmp_path: Path, facts: dict[str, Any]) -> Iterator[Assize]:
    """The last release, on a site with its stored data."""
    needs.programs("git", install="git")
    exported = subprocess.run(["git", "archive", RELEASES[-1]], cwd=PROJECT, capture_output=True, check=False)
    if exported.returncode:
        pytest.skip(f"Needs the commit {RELEASES[-1]} in git's history. In a shallow clone, run: git fetch --unshallow")
    code, data = tmp_path / "old", tmp_path / "site"
    code.mkdir()
    subprocess.run(["tar", "-x", "-C", code], input=exported.stdout, check=True)

    environment = {name: value for name, value in os.environ.items() if name not in OF_THE_TEST_RUN}
    environment |= {"ASSIZE_DATA": str(data), "ASSIZE_SECRET_KEY": facts["secret_key"], "ASSIZE_DEBUG": "1"}
    program = Assize(code, environment)
    try:
        program.run("restore", tmp_path / "backup.zip")
        yield program
    finally:
        dev_postgres.destroy(data / "postgres")


@pytest.mark.exhaustive
def test_a_site_goes_back_to_its_backup_and_judges_again(old: Assize, facts: dict[str, Any], tmp_path: Path) -> None:
    new, backup = Assize(PROJECT, old.environment), tmp_path / "before-upgrade.zip"
    earlier_token = old.new_token("earlier")
    old.choose("close")
    old.run("backup", backup)
    new.run("migrate")
    new.choose("reopen")
    new.run("fleet", "add", "after-upgrade")
    assert "A newer version of Assize has migrated" in old.run("migrate", exit_code=1)

    assert "You can start Assize" in old.run("restore", "--replace", backup)
    old.choose("reopen")
    later_token = old.new_token("later")

    with old.serving() as api:
        assert judge_next(api, facts) == facts["waiting"]
        assert api.get("fleets", headers=earlier_token).status_code == 401
        fleets = api.get("fleets", headers=later_token).raise_for_status().text
    assert "cloud" in fleets
    assert "after-upgrade" not in fleets
    old.run("reap")
    assert "equal: " in old.run("audit", "--anchor", tmp_path / "anchor.jsonl")
