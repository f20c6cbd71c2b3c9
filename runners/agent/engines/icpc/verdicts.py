"""Read an output validator's judgement, and find the side that broke a dialogue. Pure (see the package's calling convention)."""

import math
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from runners.agent.errors import InfrastructureFailure
from runners.agent.programs.ran import Bad, Ran
from runners.agent.rules.verdicts import Verdict
from runners.agent.sandbox import Ended, Outcome
from runners.agent.sandbox.memfd import Blob
from runners.agent.text import first_line, printable

ACCEPT, REJECT = 42, 43
FEEDBACK = "feedback"
MESSAGE, NEXT = f"{FEEDBACK}/judgemessage.txt", f"{FEEDBACK}/nextpass.in"
TEAM_MESSAGE = f"{FEEDBACK}/teammessage.txt"
SCORE, MULTIPLIER = "score.txt", "score_multiplier.txt"
MESSAGE_CHARACTERS = 2000
REFUSED: Bad = (Verdict.WRONG_ANSWER, "refused by the output validator")


@dataclass(frozen=True, slots=True)
class Word:
    """A validator's judgement of one pass."""

    accepted: bool
    said: str
    """`judgemessage.txt`. For the jury only."""

    again: bool = False
    """True if it left the input of another pass."""

    points: float | None = None
    """The points that it gave, where validators give points."""

    part: float | None = None
    """The part of the test's points that it said the run is worth."""

    team_message: str = ""


def gave_word(outcome: Outcome) -> bool:
    """Return True if the validator accepted or rejected."""
    return outcome.ended is Ended.EXITED and outcome.status in {ACCEPT, REJECT}


def word_of(outcome: Outcome, name: str, *, multi_pass: bool = False, scoring: bool = False) -> Word:
    """Return the judgement. Raises InfrastructureFailure when there is none."""
    said = message(outcome)
    because = said or first_line(outcome.stderr)
    if outcome.ended is not Ended.EXITED:
        raise InfrastructureFailure(f"the output validator {name} was stopped: {outcome.ended}", quote=f"; {because}")
    if outcome.status not in {ACCEPT, REJECT}:
        raise InfrastructureFailure(f"the output validator {name} ended with {outcome.status}, which is no judgement", quote=f"; {because}")
    accepted, again = outcome.status == ACCEPT, multi_pass and NEXT in outcome.kept
    if again and not accepted:
        raise InfrastructureFailure(f"the output validator {name} rejected and asked for another pass")
    points, part = (_number(outcome, file, name) if scoring else None for file in (SCORE, MULTIPLIER))
    return Word(accepted, said, again, points, part, _text(outcome, TEAM_MESSAGE).rstrip())


def _text(outcome: Outcome, file: str) -> str:
    blob = outcome.kept.get(file)
    return printable(blob.read(4 * MESSAGE_CHARACTERS), MESSAGE_CHARACTERS) if blob else ""


def message(outcome: Outcome) -> str:
    """Return what the validator left for the jury, on one line."""
    text = _text(outcome, MESSAGE)
    return " | ".join(line.strip() for line in text.splitlines() if line.strip())


def _number(outcome: Outcome, file: str, name: str) -> float | None:
    """Return the number in a file of the feedback directory; None without one."""
    blob: Blob | None = outcome.kept.get(f"{FEEDBACK}/{file}")
    if blob is None:
        return None
    text = blob.read(100).decode(errors="replace").strip()
    try:
        points = float(text)
    except ValueError:
        points = math.nan
    if not math.isfinite(points):
        raise InfrastructureFailure(f"the output validator {name} left a {file} that is no number", quote=f": {printable(text, 50)!r}")
    return points


def all_of(words: Sequence[Word]) -> Word:
    """Several validators must all accept."""
    said = " | ".join(word.said for word in words if word.said)
    points, parts = ([getattr(word, kind) for word in words if getattr(word, kind) is not None] or [None] for kind in ("points", "part"))
    for_team = "\n".join(word.team_message for word in words if word.team_message)
    return Word(all(word.accepted for word in words), said, any(word.again for word in words), points[-1], parts[-1], for_team)


def blamed(ran: Ran, other: Outcome, word: Word) -> Bad | None:
    """In a dialogue of a submission and a validator that gave its word. None when the submission passes."""
    if not word.accepted and other.ended_at < ran.outcome.ended_at:
        return REFUSED
    return ran.failure or (None if word.accepted else REFUSED)


def carried(kept: Mapping[str, Blob]) -> dict[str, Blob]:
    """Return what of the feedback directory stays for the next pass."""
    return {name: blob for name, blob in kept.items() if name != NEXT}
