"""The code with which a team's editor begins. A package has it in `attachments/templates/LANGUAGE/`."""

from collections.abc import Mapping
from functools import lru_cache

from django.core.files.storage import default_storage

from contests.problems.statements.cache import Download
from contests.problems.statements.contents import KEPT, extract_again, statement_of
from contests.problems.statements.statement import Statement
from judging.models import ProblemVersion
from runners.agent.rules.language_table import languages

TEMPLATES, EARLIER_TEMPLATES = "templates", "template"
"""Below `attachments/`: the folder of the ICPC format, and the one that release 0.3.1 wrote."""
FORMAT_CODES = {"python": "python3"}
"""The ICPC format's names for the families that it calls otherwise."""
DEFAULT = "default"
MAX_BYTES = 64 << 10


def folders_for(name: str) -> list[str]:
    """Return the folders below `attachments/` for the code of a language or a family. New code goes into the first."""
    earlier = f"{EARLIER_TEMPLATES}/{name}"
    if name in FORMAT_CODES.values():
        return [earlier]  # In the format's folder, this name stands for the whole family.
    return [f"{TEMPLATES}/{FORMAT_CODES.get(name, name)}", earlier]


def starter_code(version: ProblemVersion | None) -> Mapping[str, str]:
    """Return the code by the id of each language that has some. It costs no query for a version from `present_version`."""
    return _starter_code(version) if version else {}


@lru_cache(maxsize=KEPT)
def _starter_code(version: ProblemVersion) -> dict[str, str]:
    statement = statement_of(version)
    files: dict[str, list[Download]] = {}
    for file in statement.attachments:
        if file.size <= MAX_BYTES:
            files.setdefault(file.name.rpartition("/")[0].lower(), []).append(file)

    code = {}
    for language in languages():
        # A folder of the language itself comes before that of its family.
        names = [name for wanted in (language.id, language.family, DEFAULT) for name in folders_for(wanted)]
        folder = next((files[name] for name in names if name in files), [])
        sources = [file for file in folder if language.takes(file.name)]
        # An editor holds one file. Teams download a template of several.
        if len(sources) == 1:
            code[language.id] = _text_of(sources[0], statement)
    return code


def _text_of(file: Download, statement: Statement) -> str:
    if not default_storage.exists(file.path):
        extract_again(statement)
    with default_storage.open(file.path) as content:
        text: str = content.read().decode("utf-8-sig", errors="replace")
    return text.replace("\r\n", "\n")
