"""The programming languages that a team can choose."""

from collections.abc import Iterable
from functools import lru_cache
from pathlib import PurePath

from contests.models import Activity
from judging.health.queries import need_of
from judging.health.why_waiting import Squad
from judging.json_documents import read_object
from judging.models import Lane
from runners.agent import PRODUCT
from runners.agent.judging.file_names import pasted_name
from runners.agent.judging.language_table import find_language, languages
from runners.agent.judging.languages import Language, memory_sizes
from runners.agent.packages.output_only import LANGUAGE
from runners.models import Runner, RunnerState

ANSWERS = Language(LANGUAGE, LANGUAGE, (f".{LANGUAGE}",), compile=(), run=())
"""Not a programming language: what teams send to problems that want answers instead of a program. Its file's ending chooses it."""

ANOTHER = Language("", "", ("",), compile=(), run=())
"""A language that is not in the list. A judge image knows by itself what it can run."""


def name_of(identifier: str) -> str:
    """Return a language's name for people; an unknown id stays as it is."""
    language = find_language(identifier)
    return language.title if language else identifier


def commands(language: Language) -> tuple[str, str]:
    """Return how a program in this language is compiled and started, as a team would type it."""
    source = pasted_name(b"", language)
    sizes = dict.fromkeys(memory_sizes(0), "MEMORY_LIMIT") | {"young": "PART_OF_IT"}
    given = {"source": source, "program": language.keep or source, "main": PurePath(source).stem, **sizes}
    compiled, started = (" ".join(word.format(**given) for word in words) for words in (language.compile, language.run))
    return compiled, started


def offered(contest: Activity) -> list[Language]:
    """Return the languages that an allowed machine can judge for a problem of the contest; all of them without such a machine."""
    needs = {need_of(lane) for lane in Lane.objects.filter(assignment__round__activity=contest)}
    machines = [
        _languages_of(runner.machine) if runner.product == PRODUCT else None
        for runner in Runner.objects.filter(state=RunnerState.APPROVED)
        if any(Squad(frozenset(runner.problem_types), runner.external, runner.pools).takes(need) for need in needs)
    ]
    return [language for language in languages() if not machines or any(had is None or language.id in had for had in machines)]


def missing(contest: Activity) -> list[Language]:
    """Return the languages that teams cannot choose, because none of the allowed machines has them."""
    able = offered(contest)
    return [language for language in languages() if language not in able]


@lru_cache(maxsize=1000)  # each page with a form asks, and machines tell much more
def _languages_of(machine: str) -> list[str] | None:
    """Return the languages that the reference runner says its machine has; None means any language."""
    said = read_object(machine).get("languages")
    return said if isinstance(said, list) else None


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
