"""Choose the data folder, the demo's mode and the database before Django reads its settings.

Standard library only, so that `manage.py` and tests can use it early.
"""

import argparse
import os
import sys
from collections.abc import Sequence
from pathlib import Path

from config import dev_postgres, folders
from config.folders import NotForThis

PROJECT = Path(__file__).resolve().parent.parent
IN_CHECKOUT = (PROJECT / "manage.py").is_file() and (PROJECT / "requirements.txt").is_file()
COMMAND = "manage.py" if IN_CHECKOUT else "assize"
"""This program's name in messages."""

# Commands that never open the database; everything else gets it started. The benchmarks start it themselves.
WITHOUT_DATABASE = {"help", "version", "check", "collectstatic", "findstatic", "spectacular", "diffsettings", "bench"}
# Commands that begin a real installation, and so never fall back to the demo's folder.
INSTALLING = {"migrate", "restore"}
# Commands besides `start` and `demo` that take `--data DIR`.
WITH_DATA_OPTION = {"backup", "restore", "doctor"}
HELP = {"--help", "-h", "--version"}


def data_folder() -> Path:
    """Return where database, files and the generated secret lie: ASSIZE_DATA, else the usual place."""
    return Path(os.environ.get("ASSIZE_DATA") or _usual_folder()).absolute()


def _usual_folder() -> Path:
    if IN_CHECKOUT:
        return PROJECT / ".data"
    if os.geteuid() == 0:
        return Path("/var/lib/assize")  # the user who runs PostgreSQL for root cannot enter root's home
    return Path(os.environ.get("XDG_DATA_HOME") or Path.home() / ".local" / "share") / "assize"


def prepare(argv: Sequence[str]) -> None:
    """Get this process's environment ready for a management command; ends the program when that is impossible."""
    command = argv[0] if argv else "help"
    if command == "test" or (command == "bench" and not IN_CHECKOUT):
        sys.exit(f"`{command}` needs Assize's source. Clone it, and there run: python3 manage.py {command}")
    if command in WITHOUT_DATABASE or HELP & set(argv):
        return
    try:
        if command == "demo":
            _prepare_demo(argv[1:])
        elif command == "start":
            _prepare_start(argv[1:])
        elif command in WITH_DATA_OPTION and (folder := _early_options(argv[1:]).data):
            _use_folder(command, Path(folder).absolute())
        else:
            _fall_back_to_demo(command)
        start_database()
    except (dev_postgres.Impossible, NotForThis) as reason:
        sys.exit(str(reason))
    except OSError as error:
        sys.exit(f"Cannot use {error.filename or data_folder()} ({error.strerror}). Set ASSIZE_DATA to another folder.")


def start_database() -> None:
    """Without a DATABASE_URL, run the embedded PostgreSQL for as long as this process lives."""
    if not os.environ.get("DATABASE_URL"):
        dev_postgres.export(data_folder() / "postgres")


NO_TABLES = (
    f"This database has no tables of Assize, or those of another version: run `{COMMAND} migrate`, or set ASSIZE_DATA to the folder that"
    " was given as --data."
)
_MISSING = {"42P01", "42703", "42883"}
"""undefined_table, undefined_column, undefined_function."""


def unreachable(error: Exception) -> str:
    """Return what a command says when its database does not answer, or not in time."""
    where = "The private database" if os.environ.get("ASSIZE_EMBEDDED") == "1" else "The database that DATABASE_URL names"
    return f"{where} could not be asked: {str(error).strip()}"


def without_tables(error: Exception) -> bool:
    """Return True if an error means that the database was never migrated."""
    return getattr(error.__cause__, "sqlstate", None) in _MISSING


def _early_options(arguments: Sequence[str]) -> argparse.Namespace:
    """Read the options that come too late for Django: `--data DIR` and the demo's `--reset`."""
    parser = argparse.ArgumentParser(add_help=False)
    parser.add_argument("--data")
    parser.add_argument("--reset", action="store_true")
    return parser.parse_known_args(arguments)[0]


def add_data_option(parser: argparse.ArgumentParser) -> None:
    """Let Django accept and describe `--data`, which `prepare` has already applied."""
    parser.add_argument("--data", metavar="DIR", help="the data folder, as given to `start` (ASSIZE_DATA)")


def _use_folder(command: str, folder: Path) -> None:
    """A mistyped folder must not get an empty database."""
    if command not in INSTALLING and not os.environ.get("DATABASE_URL") and not folders.has_database(folder):
        raise NotForThis(f"{folder} holds no database. Give --data the folder that `start` uses.")
    os.environ["ASSIZE_DATA"] = str(folder)


def _prepare_start(arguments: Sequence[str]) -> None:
    if os.environ.get("DATABASE_URL"):
        raise NotForThis(f"`start` runs a database of its own. Unset DATABASE_URL, or use `{COMMAND} serve` with the one that it names.")
    os.environ["ASSIZE_DATA"] = str(Path(_early_options(arguments).data or data_folder()).absolute())
    folders.take_for_real(data_folder())
    if table := os.environ.get("ASSIZE_LANGUAGES"):
        os.environ["ASSIZE_LANGUAGES"] = str(Path(table).absolute())  # the parts run in another folder
    for name in ("ASSIZE_DEBUG", "ASSIZE_DEMO", "ASSIZE_TESTING"):
        os.environ.pop(name, None)


def _prepare_demo(arguments: Sequence[str]) -> None:
    asked = _early_options(arguments)
    if os.environ.get("DATABASE_URL") and os.environ.get("ASSIZE_EMBEDDED") != "1":
        raise NotForThis(
            "The demo runs on a database of its own: it makes accounts whose passwords are published, and an installation would"
            " have them from then on. DATABASE_URL names another; leave it out: put `env -u DATABASE_URL` before the command."
        )
    folder = Path(asked.data or os.environ.get("ASSIZE_DATA") or _usual_demo_folder()).absolute()
    folders.take_for_demo(folder)
    os.environ.update(ASSIZE_DEMO="1", ASSIZE_DATA=str(folder))
    if asked.reset:
        folders.reset_demo(folder)


def _beside_data_folder() -> Path:
    return Path(f"{data_folder()}-demo")


def _usual_demo_folder() -> Path:
    """Return a folder beside the real one, unless the demo of an earlier release has that one to itself."""
    beside = _beside_data_folder()
    return data_folder() if not beside.exists() and folders.is_demo(data_folder()) else beside


def _fall_back_to_demo(command: str) -> None:
    """Let commands such as `audit` find the demo's data, as long as there is no other."""
    if os.environ.get("ASSIZE_DATA") or os.environ.get("DATABASE_URL") or folders.has_database(data_folder()):
        return
    if not folders.has_database(demo := _beside_data_folder()):
        return
    if command in INSTALLING:
        sys.stderr.write(f"From now on commands use a new database in {data_folder()}. For the data so far, set ASSIZE_DATA={demo}.\n")
    else:
        os.environ["ASSIZE_DATA"] = str(demo)
        sys.stderr.write(f"Using the demo's data in {data_folder()}.\n")
