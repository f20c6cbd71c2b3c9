"""Tell from a package's tests that no program can pass them all."""

from collections.abc import Iterator
from typing import Any

from contests.problems.wrong_programs.answers import MAX_BYTES, all_tests, answer_of, is_accepted
from runners.agent.packages.facts import limits_of_package
from runners.agent.packages.features import TESTS_TO_GENERATE
from runners.agent.packages.icpc.data import Case
from runners.agent.packages.icpc.package import Package, default_flags
from runners.agent.rules.findings import Note, warning
from runners.agent.rules.judgement import Test
from runners.agent.rules.sizes import MB

LARGE_ANSWERS, CONTRADICTING_TESTS = "large answers", "contradicting tests"
TOO_LARGE = (
    "No program can print these answers within the output limit of {detail}: {files}. "
    "Raise it in the package's settings, and replace the ZIP."
)
CONTRADICTION = "No program can pass these tests, which have the same input but other answers"


def why_unsolvable(package: Any, *, own_program: str) -> Iterator[Note]:
    """Yield warnings. `own_program` is a checker, an interactor, a grader or nothing."""
    # Tests that have yet to be generated are only placeholders.
    is_icpc = isinstance(package, Package)
    if own_program == "interactor" or (is_icpc and TESTS_TO_GENERATE in package.declared.features):
        return
    limits = package.limits if is_icpc else package.config.allowance.limits
    tests = [test for test in all_tests(package) if test.answer]
    large = [test.name for test in tests if _size(test) > limits.output_bytes]
    if large:
        yield warning(LARGE_ANSWERS, TOO_LARGE, large, detail=f"{limits.output_bytes / MB:g} MB")
    # The jury's programs can accept several answers, and teams can send an answer for each test.
    has_own_programs = own_program or (is_icpc and package.validators)
    if has_own_programs or limits_of_package(package).wants_answers:
        return
    if names := _contradicting(tests):
        yield warning(CONTRADICTING_TESTS, CONTRADICTION, names)


def _size(test: Test) -> int:
    return test.answer.stat().st_size if test.answer else 0


def _contradicting(tests: list[Test]) -> list[str]:
    """Return two such tests. Only short ones are compared: large ones are not unpacked whole."""
    first: dict[object, Test] = {}
    for test in tests:
        if max(test.input.stat().st_size, _size(test)) > MAX_BYTES:
            continue
        # One output can be within the allowed error of two answers.
        if isinstance(test, Case) and (test.files or test.args or default_flags(test).floats):
            continue
        other = first.setdefault(test.input.read_bytes(), test)
        pairs = ((test, other), (other, test))
        if not any(is_accepted(answer_of(one) or b"", judged) for one, judged in pairs):
            return [other.name, test.name]
    return []
