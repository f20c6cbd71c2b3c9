"""Decide by the answers alone whether a program that ignores its input gets full points."""

import ast
import builtins
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from contests.problems.functions.shipped.driver import parsed
from contests.problems.functions.shipped.validator import UNREADABLE, is_right, tolerance_in
from judging.verification.wrong_programs import full_points_for
from runners.agent.packages.facts import is_pass_fail
from runners.agent.packages.icpc.data import SAMPLE, Case
from runners.agent.packages.icpc.flags import FLOAT, Flags
from runners.agent.packages.icpc.package import Package, default_flags
from runners.agent.rules.judgement import Test

MAX_BYTES = 64 << 10
"""A longer answer is not typed into a program."""
MAX_PARSED_BYTES = 200_000
"""Of all calls and values together. A request parses them."""
MAX_NAMED = 8
MIN_LINES_OF_BATCH = 5

EMPTY_PROGRAM = "an empty program"
SAME_OUTPUT = "a program that always prints the same answer"
SAME_VALUE = "a function that always returns the same value"


def with_empty(function: str) -> str:
    return f"a program in which {function} does nothing"


def all_tests(package: Any) -> Sequence[Test]:
    """Return the tests of either format, the samples first."""
    tests: Sequence[Test] = getattr(package, "cases", None) or package.tests
    return tests


def answer_of(test: Test) -> bytes | None:
    """Return a test's answer; None if it is too long."""
    if test.answer is None:
        return b""
    return test.answer.read_bytes() if test.answer.stat().st_size <= MAX_BYTES else None


def _deciding_tests(package: Any) -> Sequence[Test]:
    scored = [subtask for subtask in package.subtasks if subtask.points]
    with_points = [test for subtask in scored for test in subtask.tests]
    return all_tests(package) if is_pass_fail(package) else with_points


def _gets_full_points(package: Any, passes: Callable[[Test], bool]) -> bool:
    deciding = _deciding_tests(package)
    return bool(deciding) and all(map(passes, deciding))


def likeliest_answer(package: Any) -> bytes | None:
    """Return the constant that is most likely to get full points.

    A sample without points can differ from all other tests. But nobody can guess a lone secret answer.
    """
    deciding = _deciding_tests(package)
    tests = deciding if len({test.input for test in deciding}) > 1 else all_tests(package)
    if not tests or (len(tests) == 1 and _is_secret_batch(tests[0])):
        return None
    return answer_of(tests[0])


def _is_secret_batch(test: Test) -> bool:
    """Many contests put all their cases into one secret test."""
    if not isinstance(test, Case) or test.group == SAMPLE:
        return False
    with test.input.open("rb") as file:
        texts = [file.read(MAX_BYTES), answer_of(test) or b""]
    return all(len(text.splitlines()) >= MIN_LINES_OF_BATCH for text in texts)


def weaknesses_of_outputs(package: Any) -> Iterator[str]:
    """Yield a warning for a package that compares outputs itself."""
    tests = all_tests(package)
    first = likeliest_answer(package)
    # Without any input, as for "Hello, world", the right program always prints the same.
    has_input = any(test.input.stat().st_size > len("\r\n") or test.input.read_bytes().strip() for test in tests)
    if _gets_full_points(package, lambda test: is_accepted(b"", test)):
        yield full_points_for(EMPTY_PROGRAM)
    elif first and has_input and _gets_full_points(package, lambda test: is_accepted(first, test)):
        yield full_points_for(SAME_OUTPUT)


def is_accepted(output: bytes, test: Test) -> bool:
    """Compare short texts as runners do. Their own comparison needs the sandbox's files, which a server does not have."""
    answer = answer_of(test)
    flags = default_flags(test) if isinstance(test, Case) else Flags(case_sensitive=True)
    if answer is None or flags.space_change_sensitive:
        return output == answer
    said, wanted = output.split(), answer.split()
    return len(said) == len(wanted) and all(_is_same(one, other, flags) for one, other in zip(said, wanted, strict=True))


def _is_same(said: bytes, wanted: bytes, flags: Flags) -> bool:
    if flags.floats and FLOAT.fullmatch(said) and FLOAT.fullmatch(wanted):
        return flags.near(float(said), float(wanted))
    return said == wanted or (not flags.case_sensitive and said.lower() == wanted.lower())


def plain_calls(package: Package) -> dict[int, ast.Call] | None:
    """Return the call of each test by its number, if each is one function with plain arguments. Only a runner can tell of others."""
    files = [case.input for case in package.cases]
    files += [case.answer for case in package.cases if case.answer]
    if sum(path.stat().st_size for path in files) > MAX_PARSED_BYTES:
        return None
    calls = {}
    for case in package.cases:
        call = _plain_call(case.input.read_bytes())
        if call is None:
            return None
        calls[case.number] = call
    return calls


def _plain_call(typed: bytes) -> ast.Call | None:
    try:
        lines = parsed(typed.decode("utf-8-sig")).body
    except UNREADABLE:
        return None
    match lines:
        case [ast.Expr(value=ast.Call(func=ast.Name() as function) as call)]:
            names = [node for node in ast.walk(call) if isinstance(node, ast.Name)]
            own_names = [name for name in names if name.id not in vars(builtins)]
            if own_names == [function]:
                return call
    return None


def weaknesses_of_calls(package: Package, calls: dict[int, ast.Call]) -> Iterator[str]:
    """Yield the warnings for an exercise with these `plain_calls`."""
    called = {number: ast.unparse(call.func) for number, call in calls.items()}

    def is_untested(function: str) -> bool:
        return _gets_full_points(package, lambda test: called[test.number] != function or _is_value(b"None", test))

    untested = [function for function in dict.fromkeys(called.values()) if is_untested(function)]
    for function in untested[:MAX_NAMED]:
        yield full_points_for(with_empty(function))
    first = likeliest_answer(package)
    has_arguments = any(call.args or call.keywords for call in calls.values())
    if first and has_arguments and not untested and _gets_full_points(package, lambda test: _is_value(first, test)):
        yield full_points_for(SAME_VALUE)


def _is_value(value: bytes, test: Test) -> bool:
    assert isinstance(test, Case)
    answer = answer_of(test)
    try:
        return answer is not None and is_right(answer.decode("utf-8-sig"), value.decode("utf-8-sig"), tolerance_in(test.flags))
    except UNREADABLE:
        return False
