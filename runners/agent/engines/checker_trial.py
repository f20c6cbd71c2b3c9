"""Try a package's checker without a program: give it the jury's answers themselves, and garbled ones."""

import contextlib
import re
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from typing import Any, TypeVar

from runners.agent.engines.checkers import check
from runners.agent.engines.data import open_answer, open_input
from runners.agent.engines.evidence import SAMPLE
from runners.agent.errors import InfrastructureFailure, Shortage
from runners.agent.programs.compilation import Program
from runners.agent.programs.executor import Executor
from runners.agent.rules.judgement import Test
from runners.agent.sandbox.memfd import Blob, holding
from runners.agent.text import printable

MAX_TESTS = 5
MAX_ANSWER_BYTES = 1 << 20
FAILURE_CHARACTERS = 500
DIGITS = bytes.maketrans(b"0123456789", b"7456789312")
LETTERS = re.compile(rb"[A-Za-z\x80-\xff]+")
NONSENSE = b"no idea\n"

SomeTest = TypeVar("SomeTest", bound=Test)


@dataclass(slots=True)
class Findings:
    tests: int = 0
    accepts_answers: bool = True
    rejects_garbled: bool = False
    failure: str = ""
    """Why the checker gave no verdict, the first time that it gave none."""
    quote: str = ""
    """The checker's own words at that time. Only the jury may read them."""
    accepts_nothing: bool = False
    accepts_first_answer: bool = False
    """True if every secret test accepts an empty output, or the first test's answer."""

    def document(self) -> dict[str, Any]:
        return asdict(self)


def garbled(answer: bytes) -> bytes:
    """Return an answer of the same shape in which each number and each word differs."""
    changed = LETTERS.sub(b"what", answer.translate(DIGITS))
    return changed if changed != answer else NONSENSE


def try_checker(tests: Sequence[SomeTest], is_right: Callable[[SomeTest, Blob], bool]) -> Findings:
    """`is_right` returns True if the checker gives an output all points of a test."""
    usable = [test for test in tests if test.answer and test.answer.stat().st_size <= MAX_ANSWER_BYTES]
    # From all over the problem: samples alone are often special cases.
    chosen = usable[:: max(1, len(usable) // MAX_TESTS)][:MAX_TESTS]
    findings = Findings(tests=len(chosen))

    def is_accepted(test: SomeTest, output: bytes, what: str) -> bool | None:
        try:
            with contextlib.closing(Blob.of(output)) as blob:
                return is_right(test, blob)
        except Shortage:
            raise  # That says nothing about the checker.
        except InfrastructureFailure as failure:
            if not findings.failure:
                reason = failure.public_reason("the submission “the checker itself” has its words")
                findings.failure = printable(f"{what} to {test.name}: {reason}", FAILURE_CHARACTERS)
                findings.quote = printable(failure.quote.lstrip(" ;:.\n"), FAILURE_CHARACTERS)
            return None

    for test in chosen:
        with contextlib.closing(open_answer(test)) as blob:
            answer = blob.read()
        if not is_accepted(test, answer, "the answer"):
            findings.accepts_answers = False
        if is_accepted(test, garbled(answer), "a garbled answer") is False:
            findings.rejects_garbled = True
    # A checker that accepts even garbled answers has its warning, and would be run on every test.
    if findings.rejects_garbled and not findings.failure:
        findings.accepts_nothing = _passes_all(b"", tests, is_right)
        with contextlib.closing(open_answer(usable[0])) as blob:
            findings.accepts_first_answer = len(tests) > 1 and _passes_all(blob.read(), tests, is_right)
    return findings


def _passes_all(output: bytes, tests: Sequence[SomeTest], is_right: Callable[[SomeTest, Blob], bool]) -> bool:
    """Return True if one output gets all points. The last tests come first, since samples are often special cases."""
    secret = [test for test in tests if test.group != SAMPLE] or tests
    try:
        with contextlib.closing(Blob.of(output)) as blob:
            return all(is_right(test, blob) for test in reversed(secret))
    except Shortage:
        raise
    except InfrastructureFailure:
        return False


def gives_all(executor: Executor, checker: Program, test: Test, output: Blob) -> bool:
    """Return True if a checker of Assize's own format gives an output all points of a test."""
    given, answer = open_input(test), open_answer(test)
    with holding(given, answer):
        return check(executor, checker, given, output, answer).share == 1
