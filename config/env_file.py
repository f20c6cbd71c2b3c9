"""Read `.env` with django-environ, unless it describes another site than the command's.

django-environ skips a line that it cannot read, and keeps blanks and comments in a value.
So each line is first checked here, and put into the form that it reads.
"""

import codecs
import difflib
import io
import os
import re
import sys
from pathlib import Path

from django.core.exceptions import ImproperlyConfigured
from environ import Env

from config import folders

MAX_BYTES = 64 * 1024
WITHOUT_IT = "To do without this file, set ASSIZE_ENV_FILE=''."
NEW_FOLDER = "To use the file, set ASSIZE_DATA in it to a new folder, with that site's files/ if it has any."
OURS = ("ASSIZE_", "DATABASE_")
PATHS = ("ASSIZE_DATA", "ASSIZE_LANGUAGES", "ASSIZE_PG_BIN")
"""These are relative to the file, because cron runs its commands in another folder."""

ASSIGNMENT = re.compile(r"(?:export\s+)?(?P<name>[A-Za-z0-9_]+)\s*=(?P<rest>.*)")
# django-environ drops any other backslash between double quotes.
QUOTED = re.compile(r"""(?P<value>'[^']*'|"(?:[^"\\]|\\["\\])*")\s*(?:#.*)?""")
# As in a shell, only a # after a blank begins a comment. A password can contain one.
COMMENT = re.compile(r"\s#")
# ${NAME}, $(command), and $NAME alone or at the start of a path.
SUBSTITUTION = re.compile(r'\$[{(]|^"?\$\w+(/|"?$)')
QUOTES = tuple("'\"‘’“”„")  # noqa: RUF001 - editors put these in the place of straight ones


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

    lines, mistakes = [], []
    for number, line in enumerate(_decoded(content).split("\n"), start=1):
        try:
            lines.append(_plain_line(line.strip()))
        except ValueError as mistake:
            # Without the line's text, which can be a secret.
            mistakes.append(f"Line {number} {mistake}")
            # Its name still tells which site the file describes.
            if assignment := ASSIGNMENT.fullmatch(line.strip()):
                lines.append(f"{assignment['name']}=unreadable")

    variables: dict[str, str] = {}

    class IntoDictionary(Env):
        ENVIRON = variables

    # The same bytes as from a shell, also where the locale is not UTF-8.
    text = os.fsdecode("\n".join(lines).encode())
    IntoDictionary.read_env(io.StringIO(text))
    for name in PATHS:
        if variables.get(name):
            variables[name] = str(path.parent / os.path.expanduser(variables[name]))  # noqa: PTH111 - it never raises
    return variables, mistakes


def _decoded(content: bytes) -> str:
    """Return the text, with line feeds. Bytes of another encoding do no harm in a comment."""
    if content.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        text = content.decode("utf-16", errors="replace")
    else:
        text = content.decode("utf-8", errors="replace")
    # Files that were joined have a byte order mark in the middle too.
    return re.sub(r"\r\n?", "\n", text.replace("\ufeff", ""))


def _plain_line(line: str) -> str:
    """Return the line as NAME=VALUE, or nothing for a comment. Raises ValueError."""
    if not line or line.startswith("#"):
        return ""
    assignment = ASSIGNMENT.fullmatch(line)
    if assignment is None:
        raise ValueError("must have the form NAME=VALUE, in a file that is saved as UTF-8.")
    name = assignment["name"]
    if name.upper().startswith(OURS) and not name.isupper():
        raise ValueError(f"must spell the name in capitals: {name.upper()}.")
    return f"{name}={_value(assignment['rest'])}"


def _value(rest: str) -> str:
    """Return the value with its quotes, but without blanks or a comment. Raises ValueError."""
    if quoted := QUOTED.fullmatch(rest.strip()):
        value = quoted["value"]
    else:
        value = COMMENT.split(rest)[0].strip()
        if value.startswith(QUOTES):
            raise ValueError("has quotes that cannot be read. Write NAME='VALUE', on one line.")
    if "\N{REPLACEMENT CHARACTER}" in value:
        raise ValueError("is not UTF-8. Save the file in that encoding.")
    if not value.isprintable():
        raise ValueError("has an invisible character in its value. Type the value again.")
    if not value.startswith("'") and SUBSTITUTION.search(value):
        raise ValueError("has a $ that only a shell fills in. Write the value out, in single quotes.")
    return value
