"""Programs that must not get full points. They travel as submissions of a verification, but are not among the jury's solutions."""

from dataclasses import dataclass

from judging.models import PromiseState, Result
from runners.agent.judging.verdicts import Verdict

PREFIX = "wrong on purpose: "
"""Of an item's name."""

EXPECTED = "less than full points"


@dataclass(frozen=True, slots=True)
class WrongProgram:
    """`description` can stand in a sentence, as "an empty program" can."""

    description: str
    language: str
    source: str


def full_points_for(description: str) -> str:
    """Return the warning for a wrong program that has passed."""
    return f"Full points go to {description}. Add a test that it fails."


def outcome(name: str, result: Result) -> tuple[PromiseState, str, str]:
    """Return the item's state, its verdict, and what is wrong."""
    verdict = str(result.verdict)
    # A program can have all points although it fails a sample.
    has_all_points = bool(result.max_score) and result.score == result.max_score
    if verdict == Verdict.ACCEPTED or has_all_points:
        return PromiseState.BROKEN, verdict, full_points_for(name.removeprefix(PREFIX))
    return PromiseState.KEPT, verdict, ""
