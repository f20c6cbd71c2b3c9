"""Read the judgement of a checker or an interactor, which is never trusted to be right."""

import contextlib
import re
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from runners.agent.errors import InfrastructureFailure, Shortage
from runners.agent.programs.compilation import Program
from runners.agent.programs.executor import MOST_HEARD, Executor
from runners.agent.programs.ran import Ran
from runners.agent.rules.languages import Language
from runners.agent.rules.verdicts import Verdict
from runners.agent.sandbox import Ended, Outcome
from runners.agent.sandbox.artefacts import BadArtefact
from runners.agent.sandbox.memfd import Blob
from runners.agent.text import first_line, printable

ACCEPT, REFUSE, REFUSE_FORMAT, PART = 0, 1, 2, 7
POINTS = re.compile(r"points\s+([0-9]*\.?[0-9]+)\b")
PARTIALLY = re.compile(r"partially correct \(([0-9]{1,9})\)")
PARTIALLY_CODES_FROM = (0, 50)
"""testlib's `_pc(n)` ends with the code n, or with 50 + n if it was built for Testsys."""

PERCENTAGE = re.compile(r"(?:[0-9]+(?:\.[0-9]+)?)?", re.ASCII)
SPOKEN_CHARACTERS = 8192
CMS_RESULT = re.compile(
    rb"(?P<share>0(?:\.[0-9]+)?|1(?:\.0+)?)\n(?:(?P<failure>Judge Failure|FAILURE)|OK\n|Correct|Partial|Wrong (?:Answer|Output)"
    rb"|Presentation Error|\w+ Violation|Output is|translate:)"
)
"""What a checker for CMS writes to its standard output and then to its standard error. It ends with 0 even if it rejects."""


@dataclass(frozen=True, slots=True)
class Word:
    """A jury program's judgement of a run."""

    share: float
    """Of the test's points: 1 accepts, 0 refuses."""

    said: str
    """Its first line. For the jury only: such lines tend to quote the answer."""

    @property
    def refused(self) -> bool:
        return self.share <= 0

    @property
    def verdict(self) -> Verdict:
        return Verdict.WRONG_ANSWER if self.refused else Verdict.ACCEPTED if self.share >= 1 else Verdict.PARTIAL

    def reason(self, role: str) -> str:
        """Return what the participant may know of it."""
        return {Verdict.WRONG_ANSWER: f"refused by the {role}", Verdict.PARTIAL: "worth a part of the points"}.get(self.verdict, "")


def check(executor: Executor, checker: Program, given: Blob, output: Blob, answer: Blob) -> Word:
    """Return a checker's judgement of an output.

    Raises InfrastructureFailure when it gives none and the output is not why.
    """
    data = {"input": given, "output": output, "answer": answer}
    with contextlib.closing(executor.ask(executor.jury_command(checker, data, *data))) as ran:
        try:
            if cms_result(ran.outcome):  # It took the output for the answer: CMS has another order.
                command = executor.jury_command(checker, data, "input", "answer", "output")
                with contextlib.closing(executor.ask(command)) as again:
                    return cms_word(again.outcome)
            return word_of(ran, "checker", ran.outcome.stdout.read(SPOKEN_CHARACTERS))
        except Shortage:
            raise
        except InfrastructureFailure as failure:
            if provokes(output, checker.language):
                return Word(0, str(failure))
            raise


@contextlib.contextmanager
def files_left_by(program: str) -> Iterator[None]:
    """Raise InfrastructureFailure if the jury's program left files that cannot be taken out of the sandbox."""
    try:
        yield
    except BadArtefact as error:
        raise InfrastructureFailure(f"{program} left files that cannot be taken", quote=f": {error}") from error


def provokes(output: Blob, language: Language) -> bool:
    """Return True if no honest program writes such an output.

    A jury program of this language that fails on it is not at fault: otherwise every participant could have no verdict at will.
    """
    if output.size > MOST_HEARD:
        return True
    written = output.read()
    try:
        written.decode()
    except UnicodeDecodeError:
        return True
    return language.crashed(written)


def was_wronged(outcome: Outcome, *data: Blob) -> bool:
    """Return True if the jury's side of a dialogue was left in the middle, or had to read far more than its own `data`.

    When it fails after that, the submission caused it.
    """
    return outcome.was_left or outcome.read_bytes > MOST_HEARD + sum(blob.size for blob in data)


def word_of(ran: Ran, role: str, spoken: bytes) -> Word:
    """Read a checker's or an interactor's judgement: its words, `spoken`, or else its exit code.

    Raises InfrastructureFailure for any other answer.
    """
    outcome, language = ran.outcome, ran.command.language
    said = first_line(outcome.stderr) or first_line(spoken)
    if outcome.ended is not Ended.EXITED:
        raise InfrastructureFailure(f"the {role} was stopped: {outcome.ended}", quote=f"; {said}")
    lines = [*printable(spoken, SPOKEN_CHARACTERS).splitlines(), "", "", ""]
    # A checker whose thread has crashed ends with 0 too, and may have said only half.
    has_ended_well = outcome.status == ACCEPT and not ran.dead_thread
    is_refusal = outcome.status == ACCEPT and lines[0].strip() == "WRONG"
    if is_refusal or (has_ended_well and lines[0].strip() == "OK"):
        return _spoken_word(lines, role)
    if partial := _partially_correct(outcome, said, role):
        return partial
    if has_ended_well:
        return Word(1, said)
    if outcome.status in {REFUSE, REFUSE_FORMAT} and lines[0].strip() != "OK" and not language.crashed(outcome.stderr):
        return Word(0, said)
    points = POINTS.match(said)
    if outcome.status == PART and points:
        if float(points[1]) > 1:
            raise InfrastructureFailure(f"the {role} ended with {PART}, but its points must be a share from 0 to 1", quote=f"; {said}")
        return Word(float(points[1]), said)
    raise InfrastructureFailure(f"the {role} ended with {outcome.status}, which is no judgement", quote=f"; {said}")


def cms_result(outcome: Outcome) -> re.Match[bytes] | None:
    return CMS_RESULT.match(outcome.stdout.read(SPOKEN_CHARACTERS).strip() + b"\n" + outcome.stderr)


def cms_word(outcome: Outcome) -> Word:
    """Read the judgement of a checker for CMS. Raises InfrastructureFailure if there is none."""
    result, said = cms_result(outcome), first_line(outcome.stderr)
    if outcome.ended is not Ended.EXITED or outcome.status != ACCEPT or not result or result["failure"]:
        raise InfrastructureFailure("the checker, which is one for CMS, gave no judgement", quote=f"; {said}")
    return Word(float(result["share"]), said)


def _partially_correct(outcome: Outcome, first: str, role: str) -> Word | None:
    """Read testlib's `_pc(n)` as n percent. Only its message tells it from the other judgements, whose exit codes it shares."""
    for line in (first, first_line(outcome.stderr.rstrip().rpartition(b"\n")[2])):
        found = PARTIALLY.match(line)
        if found and (outcome.status - int(found[1])) % 256 in PARTIALLY_CODES_FROM:
            return _spoken_word(("OK", line, found[1]), role)
    return None


def _spoken_word(lines: Sequence[str], role: str) -> Word:
    """Of a first line `OK` or `WRONG`, a second one for people, and a third one with the percentage of the points."""
    accepted, comment, percentage = lines[0].strip() == "OK", lines[1].strip(), lines[2].strip()
    if not accepted:
        return Word(0, comment)
    if not PERCENTAGE.fullmatch(percentage) or float(percentage or 100) > 100:
        raise InfrastructureFailure(f"the {role} gave a percentage that is not from 0 to 100", quote=f": {percentage[:50]!r}")
    return Word(float(percentage or 100) / 100, comment)
