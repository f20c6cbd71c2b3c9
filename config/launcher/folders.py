"""Keep the demo's data apart from real data.

A data folder says in its file `kind` whether it is the demo's. One without that file, as earlier releases made them, is the demo's only
if it holds nothing else.
"""

import atexit
import re
import shutil
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

# The embedded server's keeper imports this file without any library.
lazy import psycopg

from config import dev_postgres

DEMO, REAL = "demo", "real"

_SEEDED = "SELECT FROM contests_activity WHERE demo AND slug = 'DEV-2026'"
_OWN_CONTESTS = "SELECT 'the contest ' || slug FROM contests_activity WHERE NOT (demo AND slug ~ '^(DEV-2026|lakes-[0-9]+)$')"
_OWN_DATA = f"""
{_OWN_CONTESTS}
UNION ALL
SELECT 'the account ' || username FROM auth_user WHERE username !~ '^(admin|student2?|demo-team[0-9]+)$' OR NOT EXISTS ({_SEEDED})
UNION ALL
SELECT 'the problem ' || slug FROM judging_problem p
WHERE NOT EXISTS (SELECT FROM contests_organization o WHERE o.id = p.organization AND o.slug = 'demo')
LIMIT 3
"""


class NotForThis(Exception):
    """The command would harm what it is pointed at."""


def kind_of(folder: Path) -> str | None:
    """Return what the folder says it is, or None. Any word but `demo` means real."""
    try:
        return DEMO if (folder / "kind").read_bytes().strip() == DEMO.encode() else REAL
    except FileNotFoundError:
        return None


def has_database(folder: Path) -> bool:
    return (folder / "postgres").is_dir() or (folder / "postgres").is_symlink()


def has_site(folder: Path) -> bool:
    """Return whether the folder has a cluster of the embedded PostgreSQL. A first start that failed leaves `postgres` without one."""
    home = folder / "postgres"
    try:
        return any(re.fullmatch("pg[0-9]+", path.name) for path in home.iterdir())
    except FileNotFoundError, NotADirectoryError:
        return home.is_symlink() and not home.exists()  # its disk is missing, which starting the database explains


def temporary() -> Path:
    """Make a data folder that is deleted when this process ends."""
    folder = Path(tempfile.mkdtemp(prefix="assize-", dir="/var/tmp"))
    folder.chmod(0o755)  # root's PostgreSQL runs as another user
    # These run in the opposite order, and after the database was released.
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    atexit.register(dev_postgres.destroy, folder / "postgres")
    return folder


def is_demo(folder: Path) -> bool:
    """Return whether the demo has run in this folder, and it is the demo's alone."""
    if kind := kind_of(folder):
        return kind == DEMO
    return (folder / "demo" / "lock").exists() and has_database(folder) and not _real_data(folder)


def take_for_demo(folder: Path) -> None:
    """Mark the folder as the demo's. Raises NotForThis if it holds anything else."""
    kind = kind_of(folder)
    if kind == DEMO:
        return
    if found := ["a real installation"] if kind else _real_data(folder):
        raise NotForThis(
            f"{folder} is not the demo's: it holds {', '.join(found)}. Nothing was changed.\n"
            "Give the demo a folder of its own with --data DIR."
        )
    _mark(folder, DEMO)


def take_for_real(folder: Path) -> None:
    """Mark the folder as real. Raises NotForThis if it is the demo's or another database's."""
    if is_demo(folder):
        raise NotForThis(
            f"{folder} is the demo's, and its passwords are published. Choose another folder with --data DIR, or delete this one.\n"
            f"To keep what it holds and lock the demo's accounts, write the word {REAL} into {folder / 'kind'}."
        )
    if kind_of(folder) is not None:
        return
    if not has_database(folder) and _has_files(folder):
        raise NotForThis(
            f"{folder} holds the files of another database. Nothing was changed.\nGive `start` a folder of its own with --data DIR."
        )
    _mark(folder, REAL)


def reset_demo(folder: Path) -> None:
    """Delete the database and the files of a folder that was taken for the demo. Raises NotForThis if somebody made a contest there."""
    with _database(folder) as url:
        contests, digests = _column(url, f"{_OWN_CONTESTS} LIMIT 3"), set(_column(url, "SELECT sha256 FROM judging_storedfile"))
    if contests:
        raise NotForThis(
            f"{folder} holds {', '.join(contests)}, which the demo did not make. Nothing was deleted.\n"
            "To start anew all the same, delete that folder yourself."
        )
    dev_postgres.destroy(folder / "postgres")
    # An installation with a database of its own may keep its files here too.
    stored = {path for path in (folder / "files").rglob("*") if re.fullmatch("[0-9a-f]{64}", path.name)}
    ours = {path for path in stored if path.name in digests}
    for path in ours:
        path.unlink()
    if ours == stored:
        shutil.rmtree(folder / "files", ignore_errors=True)


def _real_data(folder: Path) -> list[str]:
    """Name a few things in the folder that the demo did not make."""
    if any(folder.glob("demo/*")) and not (folder / "demo" / "lock").exists():
        return ["somebody's folder named demo"]
    with _database(folder) as url:
        found, seeded = _column(url, _OWN_DATA), _column(url, f"SELECT 'yes' WHERE EXISTS ({_SEEDED})")
    if not (found or seeded) and _has_files(folder):
        return ["the files of another database"]
    return found


def _has_files(folder: Path) -> bool:
    tested = (folder / "test-slots").exists()  # the tests leave files too
    return not tested and any(path.is_file() for path in (folder / "files").rglob("*"))


def _mark(folder: Path, kind: str) -> None:
    folder.mkdir(parents=True, exist_ok=True)
    draft = folder / "kind.new"
    draft.write_text(f"{kind}\n")
    draft.replace(folder / "kind")


@contextmanager
def _database(folder: Path) -> Iterator[str | None]:
    """Run the folder's embedded database for a moment. Yield its URL, or None if there is none."""
    try:
        yield dev_postgres.ensure(folder / "postgres") if (folder / "postgres").is_dir() else None
    finally:
        dev_postgres.release(folder / "postgres")


def _column(url: str | None, query: str) -> list[str]:
    """Return a query's first column. A database that was never migrated holds nothing."""
    if url is None:
        return []
    with psycopg.connect(url, autocommit=True) as connection:
        try:
            return [row[0] for row in connection.execute(query)]
        except psycopg.errors.UndefinedTable:
            return []
