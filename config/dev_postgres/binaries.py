"""Find the PostgreSQL programs that the embedded server uses."""

import os
import re
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from config.dev_postgres.os_user import Account, Impossible
from runners import conda_forge

OLDEST = 15
DOWNLOADS = {15: "15.18", 16: "16.14", 17: "17.10", 18: "18.6"}
DEFAULT_DOWNLOAD = 18
EARLIER_DOWNLOADS = {None: "16.14", 18: "18.4"}
"""What earlier releases downloaded instead. None stands for a new site."""


@dataclass(frozen=True, slots=True)
class Binaries:
    """A folder with `initdb` and `postgres` in it, and their major version."""

    folder: Path
    major: int


def find(account: Account, major: int | None = None) -> Binaries:
    """The first PostgreSQL this user can run: ASSIZE_PG_BIN alone when set, the system's, one downloaded for us.

    `major` is the version of existing data, which no other version can open. Raises Impossible.
    """
    chosen = os.environ.get("ASSIZE_PG_BIN")
    if chosen:
        return _required(Path(chosen), account, major)
    for folder in _installed():
        if (found := _probe(folder, account)) and major in (None, found.major):
            return found
    folder = _download(major)
    if found := _probe(folder, account):
        return found
    raise Impossible(f"User '{account.name}' cannot run the PostgreSQL in {folder}. Delete {folder.parent} to download it again.")


def _download(major: int | None) -> Path:
    lack = f"The data needs PostgreSQL {major}, which this machine lacks." if major else "This machine has no PostgreSQL that serves here."
    package = f"postgresql-{major}" if major else "postgresql"
    remedy = f"Install it (Debian: apt-get install {package}), or set ASSIZE_PG_BIN to the folder of its programs."
    if major and major not in DOWNLOADS:
        raise Impossible(f"{lack}\n{remedy}")
    try:
        return obtain(major)
    except conda_forge.Unavailable as error:
        raise Impossible(f"{lack}\n{error}\n{remedy}") from error.__cause__


def obtain(major: int | None) -> Path:
    """Return the folder of the downloaded programs. Raises Unavailable."""
    try:
        return conda_forge.obtain(conda_forge.Package("postgresql", DOWNLOADS[major or DEFAULT_DOWNLOAD]))
    except conda_forge.Unavailable:
        if major not in EARLIER_DOWNLOADS:
            raise
    # A machine without a network may have this one, and some processors get their builds late.
    return conda_forge.obtain(conda_forge.Package("postgresql", EARLIER_DOWNLOADS[major]))


def _required(folder: Path, account: Account, major: int | None) -> Binaries:
    found = _probe(folder, account)
    if found is None:
        raise Impossible(f"ASSIZE_PG_BIN={folder}: no PostgreSQL >= {OLDEST} there that user '{account.name}' can run.")
    if major not in (None, found.major):
        raise Impossible(f"The data needs PostgreSQL {major}, but ASSIZE_PG_BIN={folder} has {found.major}. Change or unset the variable.")
    return found


def _probe(folder: Path, account: Account) -> Binaries | None:
    """Ask the programs for their version as the user who will run them."""
    try:
        answers = [account.run([folder / name, "--version"]) for name in ("postgres", "initdb")]
    except OSError:
        return None
    version = re.search(r"\(PostgreSQL\) (\d+)", answers[0].stdout)
    if version is None or any(answer.returncode for answer in answers) or int(version[1]) < OLDEST:
        return None
    return Binaries(folder, int(version[1]))


def _installed() -> Iterator[Path]:
    """Yield what the system has, newest first."""
    roots = [*Path("/usr/lib/postgresql").glob("*/bin"), *Path("/usr").glob("pgsql-*/bin")]
    yield from sorted(roots, key=lambda folder: [int(digits) for digits in re.findall(r"\d+", str(folder))], reverse=True)
    if found := shutil.which("postgres"):
        yield Path(found).parent
