"""The code with which a team's editor begins. A package has it in `attachments/template/LANGUAGE/`."""

import re
from collections.abc import Mapping
from functools import lru_cache

from django.core.files.storage import default_storage

from contests.problems.statements.cache import Download
from contests.problems.statements.contents import KEPT, Statement, extract_again, statement_of
from judging.models import ProblemVersion
from runners.agent.judging.language_table import languages

TEMPLATES = "template"
"""Below `attachments/`."""
MAX_BYTES = 64 << 10
PLACE = re.compile(rf"{TEMPLATES}/(?P<language>[^/]+)/[^/]+")


def starter_code(version: ProblemVersion | None) -> Mapping[str, str]:
    """Return the code by the id of each language that has some. It costs no query for a version from `present_version`."""
    return _starter_code(version) if version else {}


@lru_cache(maxsize=KEPT)
def _starter_code(version: ProblemVersion) -> dict[str, str]:
    statement = statement_of(version)
    files: dict[str, list[Download]] = {}
    for file in statement.attachments:
        place = PLACE.fullmatch(file.name)
        if place and file.size <= MAX_BYTES:
            files.setdefault(place["language"].lower(), []).append(file)

    code = {}
    for language in languages():
        # A folder of the language itself comes before that of its family.
        folder = files.get(language.id) or files.get(language.family, [])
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
