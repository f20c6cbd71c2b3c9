"""Choose the data folder, the demo's mode and the database before Django reads its settings.

It imports only the standard library at first, so that `manage.py` and tests can use it early.
"""

import argparse
import errno
import functools
import os
import secrets
import shutil
import sys
from collections.abc import Callable, Sequence
from itertools import takewhile
from pathlib import Path

from config import dev_postgres
from config.db_backend.sqlstate import is_unreachable
from config.dev_postgres import paths, server
from config.launcher import folders
from config.launcher.folders import NotForThis
from config.operations import disk
lazy from config.launcher.feature_commands import feature_commands

# These need libraries, which this file must work without.
lazy from config.settings_parts import env_file

PROJECT = Path(__file__).resolve().parents[2]
IN_CHECKOUT = (PROJECT / "manage.py").is_file() and (PROJECT / "requirements.txt").is_file()
COMMAND = "manage.py" if IN_CHECKOUT else "assize"
"""This program's name in messages."""
OBJECTS_BETWEEN_COLLECTIONS = 50_000
"""With Python's 700, a command spends a quarter of its start on searching the imported modules for garbage."""

# Commands that never open the database; everything else gets it started. The benchmarks start it themselves.
WITHOUT_DATABASE = {
    *("help", "version", "check", "diffsettings", "sendtestemail", "collectstatic", "findstatic", "bench"),
    *("spectacular", "generateschema", "makemessages", "compilemessages", "startapp", "startproject"),
}
# Commands for developers that need a database server, but no site. Without a site they get one that is deleted afterwards.
WITH_ANY_DATABASE = {"benchmarks", "makemigrations", "optimizemigration", "squashmigrations", "sqlmigrate"}
# Commands besides `start` and `demo` that can begin an installation, and so never fall back to the demo's folder.
INSTALLING = {"migrate", "restore"}
# These make sites of their own, and must never reach the one that .env describes.
WITHOUT_ENV_FILE = {"demo", "bench", "benchmarks"}
HELP = {"--help", "-h", "--version"}
_REMEDIES: dict[int | None, str] = {
    errno.ENOSPC: "Make room there.",
    errno.EACCES: "Run this as the folder's owner, or name another folder with --data DIR or ASSIZE_DATA.",
}


def data_folder() -> Path:
    """Return where database, files and the generated secret lie: ASSIZE_DATA, else the usual place."""
    return Path(os.environ.get("ASSIZE_DATA") or _usual_folder()).absolute()


def _usual_folder() -> Path:
    if IN_CHECKOUT:
        return PROJECT / ".data"
    if os.geteuid() == 0:
        return Path("/var/lib/assize")  # the user who runs PostgreSQL for root cannot enter root's home
    return Path(os.environ.get("XDG_DATA_HOME") or Path.home() / ".local" / "share") / "assize"


@functools.cache
def read_env_file() -> set[str]:
    """Add the variables of `.env` to the environment, once, and return their names.

    Raises ImproperlyConfigured.
    """
    names = env_file.load(PROJECT if IN_CHECKOUT else None, data_folder())
    # The programs that this one starts inherit the variables, and must not decide again.
    os.environ["ASSIZE_ENV_FILE"] = ""
    return names


def prepare(argv: Sequence[str], *, check_arguments: Callable[[], None] = lambda: None) -> None:
    """Get this process's environment ready for a management command; ends the program when that is impossible.

    `check_arguments` must end the program if the command line is wrong. It is called before anything is created or deleted.
    """
    command = argv[0] if argv else "help"
    if command == "test" or (command == "bench" and not IN_CHECKOUT):
        sys.exit(f"`{command}` needs Assize's source. Clone it, and there run: python3 manage.py {command}")
    asked = _early_options(argv[1:])
    if asked.data == "":
        sys.exit("--data needs the name of a folder.")
    if asked.data:
        os.environ["ASSIZE_DATA"] = str(Path(asked.data).absolute())
    if command in WITHOUT_ENV_FILE:
        os.environ["ASSIZE_ENV_FILE"] = ""
    try:
        read_env_file()
        _warn_of_public_url(command)
        if command in HELP or asked.help or not needs_database(command):
            leave_folder_alone()
            return
        _choose_folder(command, asked, check_arguments)
        start_database()
        if command == "dbshell":
            _offer_psql()
    except NotForThis as reason:
        sys.exit(str(reason))
    except dev_postgres.Impossible as error:
        # Only an installing command can use another database: `start` and `demo` refuse one, and the others look for their site.
        sys.exit(disk.why_full(data_folder()) or (str(error) if command in INSTALLING else error.reason))
    except OSError as error:
        remedy = _REMEDIES.get(error.errno, "Name another folder with --data DIR or ASSIZE_DATA.")
        sys.exit(f"Cannot use {error.filename or data_folder()} ({error.strerror}). {remedy}")


def leave_folder_alone() -> None:
    """Let the settings load without making a data folder for their secret key. For a process that serves nothing."""
    is_production = os.environ.get("DATABASE_URL") and os.environ.get("ASSIZE_EMBEDDED") != "1"
    if not is_production and not os.environ.get("ASSIZE_SECRET_KEY"):
        os.environ["ASSIZE_SECRET_KEY"] = secrets.token_urlsafe(50)


def _choose_folder(command: str, asked: argparse.Namespace, check_arguments: Callable[[], None]) -> None:
    """Point ASSIZE_DATA at the command's folder. Raises NotForThis if that has no site, unless the command begins one."""
    if command == "demo":
        _prepare_demo(check_arguments, reset=asked.reset)
    elif command == "start":
        _prepare_start(check_arguments)
    elif os.environ.get("DATABASE_URL"):
        if asked.data and command not in INSTALLING and not data_folder().is_dir():
            raise NotForThis(f"There is no folder {data_folder()}. Give --data the folder that has the site's files.")
        if "DATABASE_URL" in read_env_file():
            _name_site("the database that .env names")
            _warn_of_two_databases()
    elif folders.has_site(data_folder()):
        _name_site(f"the site in {data_folder()}")
    else:
        _without_site(command, asked, check_arguments)


def _name_site(site: str) -> None:
    """Say which site the command uses, if the user has not chosen and may mean the demo."""
    demo = _beside_data_folder()
    if not os.environ.get("ASSIZE_DATA") and folders.has_site(demo):
        sys.stderr.write(f"Using {site}. For the demo's, add --data {demo}\n")


def _warn_of_public_url(command: str) -> None:
    """Only warn: the APIs work below a path, and a proxy can mend the pages."""
    url = os.environ.get("ASSIZE_PUBLIC_URL", "").lower()
    if not url or command not in {"start", "serve", "runserver", "doctor", "check"}:
        return
    if not url.startswith(("http://", "https://")):
        sys.stderr.write("ASSIZE_PUBLIC_URL must begin with https:// or http://, or links and forms fail.\n")
    elif "/" in url.partition("://")[2].rstrip("/"):
        sys.stderr.write("ASSIZE_PUBLIC_URL has a path, below which pages lose styles and links. Give the site its own host name.\n")


def _warn_of_two_databases() -> None:
    """Warn if they share a data folder, where one can delete a file that the other needs."""
    if folders.has_site(data_folder()):
        sys.stderr.write(
            f"Using the database that .env names, not the embedded one in {data_folder()}. "
            "To keep their files apart, set ASSIZE_DATA to a new folder, and copy files/ there.\n"
        )


def _without_site(command: str, asked: argparse.Namespace, check_arguments: Callable[[], None]) -> None:
    """Begin an installation, or use the demo's data as long as there is no other, or refuse."""
    demo = _beside_data_folder()
    has_demo = not os.environ.get("ASSIZE_DATA") and folders.has_site(demo)
    if command in INSTALLING and not asked.only_look:
        check_arguments()
        if has_demo:
            sys.stderr.write(f"From now on commands use a new database in {data_folder()}. For the data so far, set ASSIZE_DATA={demo}.\n")
    elif has_demo:
        # The file can name a secret key or a bucket that the demo's data does not know.
        for name in read_env_file():
            del os.environ[name]
        os.environ["ASSIZE_DATA"] = str(demo)
        sys.stderr.write(f"Using the demo's data in {data_folder()}.\n")
    elif command in WITH_ANY_DATABASE:
        os.environ["ASSIZE_DATA"] = str(folders.temporary())
    else:
        check_arguments()  # a mistyped command is the better explanation
        raise NotForThis(
            f"No Assize site here: {data_folder()} holds no database.\n"
            f"Name the site's folder with --data DIR or ASSIZE_DATA, or its database with DATABASE_URL. `{COMMAND} start` makes a new site."
        )


def _offer_psql() -> None:
    """Let `dbshell` find psql where PostgreSQL was downloaded, and so is not on the PATH."""
    if os.environ.get("ASSIZE_EMBEDDED") == "1" and not shutil.which("psql"):
        programs = server.programs_for(paths.reach(data_folder() / "postgres"))
        os.environ["PATH"] = os.pathsep.join([*os.get_exec_path(), str(programs.folder)])


def start_database() -> None:
    """Without a DATABASE_URL, run the embedded PostgreSQL for as long as this process lives."""
    if not os.environ.get("DATABASE_URL"):
        dev_postgres.export(data_folder() / "postgres")


NO_TABLES = (
    f"This database has no tables of Assize, or those of another version. Name the site's folder with --data DIR or ASSIZE_DATA,"
    f" or run `{COMMAND} migrate`."
)


def unreachable(error: Exception) -> str:
    """Return what a command says when its database does not answer, or refuses."""
    if not is_unreachable(error):
        return f"The database reports an error: {str(error).strip()}"
    if os.environ.get("ASSIZE_EMBEDDED") == "1":
        return f"The embedded database could not be asked: {disk.why_full(data_folder()) or str(error).strip()}"
    return f"The database that {_database_variable()} names could not be asked: {str(error).strip()}"


def _database_variable() -> str:
    return "DATABASE_URL in .env" if "DATABASE_URL" in read_env_file() else "DATABASE_URL"


def needs_database(command: str) -> bool:
    without = [listed.name for listed in feature_commands() if not listed.needs_database]
    return command not in WITHOUT_DATABASE and command not in without


def _early_options(arguments: Sequence[str]) -> argparse.Namespace:
    """Read the options that come too late for Django. The command's own parser reads them again, with the others."""
    parser = argparse.ArgumentParser(prog=COMMAND, usage="%(prog)s COMMAND [--data DIR] ...", add_help=False)
    parser.add_argument("--data", nargs="?", const="")
    parser.add_argument("--reset", action="store_true")
    asked = parser.parse_known_args(arguments)[0]
    # Compared whole: as options, they would claim abbreviations such as `--p` for `--port`.
    words = set(takewhile(lambda word: word != "--", arguments))
    asked.help = bool(words & HELP)
    asked.only_look = bool(words & {"--plan", "--check"})
    return asked


def add_data_option(parser: argparse.ArgumentParser) -> None:
    """Let Django accept and describe `--data`, which `prepare` has already applied."""
    parser.add_argument("--data", metavar="DIR", help="the data folder, as given to `start` (ASSIZE_DATA)")


def _prepare_start(check_arguments: Callable[[], None]) -> None:
    if os.environ.get("DATABASE_URL"):
        raise NotForThis(
            f"`start` runs a database of its own. Unset {_database_variable()}, or use `{COMMAND} serve` with the one that it names."
        )
    check_arguments()
    os.environ["ASSIZE_DATA"] = str(data_folder())
    os.environ["ASSIZE_COLLECTS_STATIC"] = "1"
    folders.take_for_real(data_folder())
    if table := os.environ.get("ASSIZE_LANGUAGES"):
        os.environ["ASSIZE_LANGUAGES"] = str(Path(table).absolute())  # the parts run in another folder
    for name in ("ASSIZE_DEBUG", "ASSIZE_DEMO", "ASSIZE_TESTING"):
        os.environ.pop(name, None)


def _prepare_demo(check_arguments: Callable[[], None], *, reset: bool) -> None:
    if os.environ.get("DATABASE_URL") and os.environ.get("ASSIZE_EMBEDDED") != "1":
        raise NotForThis(
            "The demo runs on a database of its own: it makes accounts whose passwords are published, and an installation would"
            " have them from then on. DATABASE_URL names another; leave it out: put `env -u DATABASE_URL` before the command."
        )
    check_arguments()
    folder = Path(os.environ.get("ASSIZE_DATA") or _usual_demo_folder()).absolute()
    folders.take_for_demo(folder)
    os.environ.update(ASSIZE_DEMO="1", ASSIZE_DATA=str(folder))
    if reset:
        folders.reset_demo(folder)


def _beside_data_folder() -> Path:
    return Path(f"{data_folder()}-demo")


def _usual_demo_folder() -> Path:
    """Return a folder beside the real one, unless the demo of an earlier release has that one to itself."""
    beside = _beside_data_folder()
    return data_folder() if not beside.exists() and folders.is_demo(data_folder()) else beside
