"""Programs that must not get full points. They travel as submissions of a verification, but are not among the jury's solutions."""

import re
from dataclasses import dataclass

from judging.models import PromiseState, Result
from judging.text import storable
from runners.agent.rules.verdicts import Verdict

PREFIX = "wrong on purpose: "
"""Of an item's name."""

EXPECTED = "less than full points"

BESIDE_GRADER = "an empty program beside the grader in "
"""Begins a description. Such a program has no line, so an error in any line is the grader's."""

ERROR_IN_A_LINE = re.compile(
    r"(?m)^(?:\./)?([^\s:]+:\d+(?::\d+)?: (?:fatal )?error: "
    # Java has no separate linker, so it misses the team's class in the grader's lines.
    r"(?!cannot find symbol|package \S+ does not exist|method does not override).{0,300})"
)


@dataclass(frozen=True, slots=True)
class WrongProgram:
    """`description` can stand in a sentence, as "an empty program" can."""

    description: str
    language: str
    source: str


def full_points_for(description: str) -> str:
    """Return the warning for a wrong program that has passed."""
    return f"Full points go to {description}. Add a test that it fails."


def is_beside_grader(name: str) -> bool:
    return name.startswith(PREFIX + BESIDE_GRADER)


def outcome(name: str, result: Result, log: bytes = b"") -> tuple[PromiseState, str, str]:
    """Return the item's state, its verdict, and what is wrong. `log` is the compiler's."""
    verdict = str(result.verdict)
    error = ERROR_IN_A_LINE.search(log.decode(errors="replace"))
    if error and verdict == Verdict.COMPILATION_ERROR and is_beside_grader(name):
        language = name.removeprefix(PREFIX + BESIDE_GRADER)
        warning = f"The grader in {language} does not compile, so no program in {language} will"
        return PromiseState.BROKEN, verdict, f"{warning}: {storable(error[1])}"
    # A program can have all points although it fails a sample.
    has_all_points = bool(result.max_score) and result.score == result.max_score
    if verdict == Verdict.ACCEPTED or has_all_points:
        return PromiseState.BROKEN, verdict, full_points_for(name.removeprefix(PREFIX))
    return PromiseState.KEPT, verdict, ""
