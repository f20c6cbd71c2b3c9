"""Programming languages on pages: their names, commands and endings."""

from collections.abc import Iterable
from pathlib import PurePath

from django.utils.translation import gettext as _

from contests.models import Activity
from contests.problems.offered import ANSWERS, allowed, offered
from runners.agent.rules.file_names import pasted_name
from runners.agent.rules.language_table import find_language
from runners.agent.rules.languages import Language, memory_sizes


def name_of(identifier: str) -> str:
    """Return a language's name for people; an unknown id stays as it is."""
    if identifier == ANSWERS.id:
        return _("ZIP of answers")
    language = find_language(identifier)
    return language.title if language else identifier


def commands(language: Language) -> tuple[str, str]:
    """Return how a program in this language is compiled and started, as a team would type it."""
    source = pasted_name(b"", language)
    sizes = dict.fromkeys(memory_sizes(0), "MEMORY_LIMIT") | {"young": "PART_OF_IT"}
    given = {"source": source, "program": language.keep or source, "main": PurePath(source).stem, **sizes}
    compiled, started = (" ".join(word.format(**given) for word in words) for words in (language.compile, language.run))
    return compiled, started


def missing(contest: Activity) -> list[Language]:
    """Return the languages that teams cannot choose, because none of the allowed machines has them."""
    able = offered(contest)
    return [language for language in allowed(contest) if language not in able]


def guessed(file_name: str, among: Iterable[Language]) -> Language | None:
    """Return the language that a file's ending means, the first of its family."""
    ending = PurePath(file_name).suffix.lower()
    return next((language for language in among if ending in language.extensions), None)


def endings(among: Iterable[Language]) -> dict[str, list[str]]:
    """Return the ids of the languages that each ending of a file can mean, the most likely first."""
    found: dict[str, list[str]] = {}
    for language in among:
        for ending in language.extensions:
            found.setdefault(ending, []).append(language.id)
    return found
