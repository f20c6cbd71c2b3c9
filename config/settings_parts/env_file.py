"""Read `.env`, unless it describes another site than the command's."""

import difflib
import io
import os
import re
import sys
from pathlib import Path

from django.core.exceptions import ImproperlyConfigured
from dotenv.parser import parse_stream

from config.launcher import folders
from runners.agent.text import unicode_encoding

MAX_BYTES = 64 * 1024
WITHOUT_IT = "To do without this file, set ASSIZE_ENV_FILE=''."
NEW_FOLDER = "To use the file, set ASSIZE_DATA in it to a new folder, with that site's files/ if it has any."
OURS = ("ASSIZE_", "DATABASE_")
PATHS = ("ASSIZE_DATA", "ASSIZE_LANGUAGES", "ASSIZE_PG_BIN")
"""These are relative to the file, because cron runs its commands in another folder."""

NAME = re.compile(r"(?:export\s+)?([A-Za-z0-9_]+)\s*=")
# ${NAME}, $(command), and $NAME alone or at the start of a path.
SUBSTITUTION = re.compile(r"\$[{(]|^\$\w+(/|$)")
CURLY_QUOTES = tuple("‘’“”„")  # noqa: RUF001 - editors put these in the place of straight ones


def load(checkout: Path | None, data_folder: Path) -> set[str]:
    """Set the file's variables that the environment lacks, and return their names.

    Raises ImproperlyConfigured.
    """
    path = _find(checkout)
    chose_demo = os.environ.get("ASSIZE_DATA") and folders.kind_of(data_folder) == folders.DEMO
    if path is None or chose_demo:
        return set()

    variables, mistakes = read(path)
    reason = _why_for_compose(variables, data_folder) or _why_for_other_site(variables, data_folder)
    if reason:
        # None of it is used: another site's secret key or bucket would damage this one.
        sys.stderr.write(f"Not reading {path}: {reason}\n")
        return set()

    names = variables.keys() - os.environ.keys()
    if not mistakes:
        _warn_about_database(path, variables, names)
        os.environ.update({name: variables[name] for name in names})
        return names

    message = "\n".join([f"Cannot read {path}:", *mistakes, WITHOUT_IT])
    has_database = os.environ.get("DATABASE_URL") or folders.kind_of(data_folder) == folders.REAL
    if not has_database or any(name.startswith(OURS) for name in names):
        raise ImproperlyConfigured(message)
    # The site needs nothing from the file, which a shell may have read already.
    sys.stderr.write(f"{message}\n")
    return set()


def _find(checkout: Path | None) -> Path | None:
    """Return the file that ASSIZE_ENV_FILE names, or else the checkout's."""
    named = os.environ.get("ASSIZE_ENV_FILE")
    if named is not None:
        return Path(named).absolute() if named else None
    if checkout:
        # A folder of this name is a virtual environment.
        usual = checkout / ".env"
        return usual if usual.is_file() else None
    # The current folder can be another project's, whose database must not get our tables.
    if os.path.isfile(".env") and not os.environ.get("DATABASE_URL"):  # noqa: PTH113 - it never raises
        sys.stderr.write("Not reading this folder's .env. To use it, set ASSIZE_ENV_FILE=.env\n")
    return None


def _why_for_compose(variables: dict[str, str], data_folder: Path) -> str:
    """Return why the file is for Compose's containers and not for this site, if it is."""
    if "POSTGRES_PASSWORD" not in variables:
        return ""
    if not variables.get("DATABASE_URL"):
        return "it sets POSTGRES_PASSWORD and no DATABASE_URL, so it is for Compose."
    if not os.environ.get("DATABASE_URL") and folders.has_site(data_folder):
        return f"it sets POSTGRES_PASSWORD, so it is for Compose. {data_folder} keeps its database."
    return ""


def _why_for_other_site(variables: dict[str, str], data_folder: Path) -> str:
    """Return why the file is not about the embedded site that the command means, if it is not."""
    if os.environ.get("DATABASE_URL"):
        return ""
    has_site = folders.has_site(data_folder)
    names_database = bool(variables.get("DATABASE_URL"))

    own_folder = variables.get("ASSIZE_DATA")
    if own_folder and Path(own_folder).resolve() != data_folder.resolve():
        # An embedded database makes a folder a site of its own.
        chose_other = os.environ.get("ASSIZE_DATA") and (has_site or not names_database)
        return f"it is for the site in {own_folder}." if chose_other else ""

    kind = folders.kind_of(data_folder)
    if kind == folders.DEMO:
        return f"{data_folder} is the demo's. {NEW_FOLDER}"
    if kind == folders.REAL and has_site and names_database:
        return f"it names another database than the one that `start` runs in {data_folder}. {NEW_FOLDER}"
    return ""


def _warn_about_database(path: Path, variables: dict[str, str], names: set[str]) -> None:
    """Warn if the command uses another database than the file seems to name."""
    real, own = os.environ.get("DATABASE_URL"), variables.get("DATABASE_URL")
    if real is not None and own and real != own:
        used = ", ".join(sorted(names)) or "nothing"
        sys.stderr.write(f"The real DATABASE_URL goes before the one in {path}. That file still sets {used}.\n")
    if not real and own is None:
        for similar in difflib.get_close_matches("DATABASE_URL", variables, n=1, cutoff=0.7):
            sys.stderr.write(f"{path} sets {similar}, but only DATABASE_URL names a database.\n")


def read(path: Path) -> tuple[dict[str, str], list[str]]:
    """Return the file's variables, and a sentence for each thing that is wrong with it."""
    try:
        with path.open("rb") as file:
            content = file.read(MAX_BYTES + 1)
    except OSError as error:
        return {}, [f"{error.strerror}."]
    if len(content) > MAX_BYTES:
        return {}, [f"It has more than {MAX_BYTES // 1024} KiB."]

    # Bytes of another encoding do no harm in a comment.
    text = content.decode(unicode_encoding(content), errors="replace")
    # Files that were joined have a byte order mark in the middle too.
    text = text.replace("\ufeff", "")
    variables, mistakes = {}, []
    for number, written in enumerate(re.split(r"\r\n?|\n", text), start=1):
        line = written.strip()
        named = NAME.match(line)
        if named:
            try:
                # The same bytes as from a shell, also where the locale is not UTF-8.
                variables[named[1]] = os.fsdecode(_value(line, named[1]).encode())
            except ValueError as mistake:
                # Without the line's text, which can be a secret.
                mistakes.append(f"Line {number} {mistake}")
                # Its name still tells which site the file describes.
                variables[named[1]] = "unreadable"
        elif line and not line.startswith("#"):
            mistakes.append(f"Line {number} must have the form NAME=VALUE, in a file that is saved as UTF-8.")

    for name in PATHS:
        if variables.get(name):
            variables[name] = str(path.parent / os.path.expanduser(variables[name]))  # noqa: PTH111 - it never raises
    return variables, mistakes


def _value(line: str, name: str) -> str:
    """Return the value that a line gives. Raises ValueError."""
    if name.upper().startswith(OURS) and not name.isupper():
        raise ValueError(f"must spell the name in capitals: {name.upper()}.")
    is_literal = line.partition("=")[2].lstrip().startswith("'")
    # As in a shell, single quotes keep every backslash. python-dotenv would read it as an escape.
    escaped = line.replace("\\", "\\\\") if is_literal else line
    value = next(parse_stream(io.StringIO(escaped))).value
    if value is None or (value.startswith(CURLY_QUOTES) and not is_literal):
        raise ValueError("has quotes that cannot be read. Write NAME='VALUE', on one line.")
    if "\N{REPLACEMENT CHARACTER}" in value:
        raise ValueError("is not UTF-8. Save the file in that encoding.")
    if not value.isprintable():
        raise ValueError("has an invisible character in its value. Type the value again.")
    if not is_literal and SUBSTITUTION.search(value):
        raise ValueError("has a $ that only a shell fills in. Write the value out, in single quotes.")
    return value
