"""Warn of an allowed error that does not fit the size of the expected numbers."""

import math
import re
from collections.abc import Iterator
from typing import Any

from contests.problems.functions.shipped.validator import SMALL, UNREADABLE, are_close, value_of
from runners.agent.packages.icpc.data import Case
from runners.agent.packages.icpc.flags import FLOAT, BadFlags
from runners.agent.packages.icpc.package import Package, default_flags
from runners.agent.rules.findings import warning

MAX_TESTS, MAX_BYTES = 200, 1000
"""Only the beginning of so many answers is read."""

RARE = 10
"""Less than a tenth of the tests gives no warning: a careful jury has a test whose answer is nearly 0."""

WHOLE = re.compile(rb"[+-]?[0-9]+")
ROUNDING_ERROR = "Test {detail}, and 0 fails it. If that is a rounding error, type the expected value with 0."
NOISE, NOISE_DIGITS = (1e-19, 1e-12), 14
"""Rounding errors turn a 0 into a number of this size, such as 6.123233995736766e-17 for cos(pi / 2)."""


def weaknesses_of_tolerance(package: Package, *, of_calls: bool) -> Iterator[str]:
    """Yield a warning if a plainly wrong number passes: half of the expected one, or the next whole number."""
    cases = [case for case in package.cases[:MAX_TESTS] if case.answer and (of_calls or default_flags(case).floats)]
    numbers = {case.number: _numbers_in_value(case) if of_calls else _numbers_in_output(case) for case in cases}
    if not of_calls and _are_measures(numbers):
        # Many programs print a round value without a point, and that one is not a count.
        numbers = {test: list(map(float, of_test)) for test, of_test in numbers.items()}
    tried = [_wrong_that_passes(case, numbers[case.number], of_calls=of_calls) for case in cases]
    passing = [found for found in tried if found]
    if passing and len(passing) * RARE >= len(cases):
        yield f"The allowed error lets wrong numbers pass: {passing[0]}. Make the allowed error smaller."
    if of_calls:
        yield from _rounding_errors(numbers)


def _are_measures(numbers: dict[int, list[float]]) -> bool:
    """Return True if most of the expected numbers have decimals."""
    every = [number for of_test in numbers.values() for number in of_test]
    return 2 * sum(isinstance(number, float) for number in every) > len(every)


def _wrong_that_passes(case: Case, numbers: list[float], *, of_calls: bool) -> str:
    try:
        flags = default_flags(case)
    except BadFlags:
        return ""  # These flags belong to a changed validator.
    for expected in numbers:
        wrong_ones = [0, expected / 2] if expected else []
        if isinstance(expected, int):
            wrong_ones.append(expected + 1)
        for wrong in wrong_ones:
            if are_close(expected, wrong, flags.absolute or 0) if of_calls else flags.near(wrong, expected):
                return f"in test {case.number}, {wrong!r} is accepted for {expected!r}"
    return ""


def _rounding_errors(numbers: dict[int, list[float]]) -> Iterator[str]:
    """A small value allows only a relative error, so a right function with other rounding errors would fail."""
    sizes = [abs(number) for of_test in numbers.values() for number in of_test]
    if max(sizes, default=0) < SMALL:
        return
    for test, of_test in numbers.items():
        for number in of_test:
            digits = repr(abs(number)).partition("e")[0]
            if NOISE[0] < abs(number) < NOISE[1] and len(digits) > NOISE_DIGITS:
                yield warning("rounding error", ROUNDING_ERROR, detail=f"{test} expects {number!r}")
                return


def _beginning(case: Case) -> bytes:
    assert case.answer is not None
    with case.answer.open("rb") as answer:
        return answer.read(MAX_BYTES)


def _numbers_in_output(case: Case) -> list[float]:
    text = _beginning(case)
    words = text.split()
    if len(text) == MAX_BYTES:
        words = words[:-1]  # It may be cut.
    numerals = [word for word in words if FLOAT.fullmatch(word)]
    numbers = [int(word) if WHOLE.fullmatch(word) else float(word) for word in numerals]
    return [number for number in numbers if _is_usual(number)]


def _numbers_in_value(case: Case) -> list[float]:
    try:
        return list(_numbers_in(value_of(_beginning(case).decode("utf-8-sig"))))
    except UNREADABLE:
        return []


def _numbers_in(value: Any) -> Iterator[float]:
    if type(value) in (int, float) and _is_usual(value):
        yield value
    elif isinstance(value, dict | list | tuple | set | frozenset):
        for item in value.values() if isinstance(value, dict) else value:
            yield from _numbers_in(item)


def _is_usual(number: float) -> bool:
    """Return False for infinity, and for a whole number that no float can hold."""
    return abs(number) < 10**300 if isinstance(number, int) else math.isfinite(number)
