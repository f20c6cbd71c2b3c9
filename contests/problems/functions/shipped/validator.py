"""An output validator that compares the value which a function returned with the expected one. It runs neither as code."""

from __future__ import annotations

import ast
import math
import re
import sys
from collections.abc import Sequence
from decimal import Decimal
from fractions import Fraction
from pathlib import Path
from typing import Any

ACCEPT, REJECT = 42, 43
UNREADABLE = (SyntaxError, ValueError, TypeError, OverflowError, MemoryError, RecursionError)
NUMBERS = (int, float, complex)
SETS = (set, frozenset)
NAMED = {"inf": math.inf, "nan": math.nan}
USUAL_DIGITS = 4300
SMALL = Fraction(1, 1000)
"""Below this, the error is only relative: 0 is not 6.674e-11."""
EXACT_FLOATS = 2**53
"""Above this, a float cannot tell a whole number from the next."""
ROUNDING = Fraction(1, 10**12)
"""The relative error that a long calculation with floats can gather."""


class MoreLiterals(ast.NodeTransformer):
    """Turns the values that Python has no literal for into constants."""

    def visit_Name(self, node: ast.Name) -> ast.AST:
        return ast.Constant(NAMED[node.id]) if node.id in NAMED else node

    def visit_Attribute(self, node: ast.Attribute) -> ast.AST:
        is_known = getattr(node.value, "id", "") == "math" and node.attr in NAMED
        return ast.Constant(NAMED[node.attr]) if is_known else node

    def visit_Call(self, node: ast.Call) -> ast.AST:
        makers: dict[str, Any] = {"set": set, "frozenset": frozenset, "float": float}
        maker = makers.get(getattr(node.func, "id", ""))
        if maker is None or node.keywords:
            return node
        return ast.Constant(maker(*(ast.literal_eval(self.visit(one)) for one in node.args)))


def value_of(text: str) -> Any:
    """Return the value that a text spells. Raises one of UNREADABLE."""
    return ast.literal_eval(MoreLiterals().visit(ast.parse(text.strip(), mode="eval")))


def are_equal(expected: Any, returned: Any, tolerance: float) -> bool:
    """Compare as `==` does, except that True is not 1 and that floats may differ a little."""
    if type(expected) in NUMBERS and type(returned) in NUMBERS:
        return are_close(expected, returned, tolerance)
    if type(expected) in SETS and type(returned) in SETS:
        return have_same_items(dict.fromkeys(expected), dict.fromkeys(returned), tolerance)
    if type(expected) is not type(returned):
        return False
    if isinstance(expected, dict):
        return have_same_items(expected, returned, tolerance)
    if type(expected) in (list, tuple):
        return len(expected) == len(returned) and all(are_equal(item, returned[at], tolerance) for at, item in enumerate(expected))
    return bool(expected == returned)


def are_close(expected: Any, returned: Any, tolerance: float) -> bool:
    kinds = {type(expected), type(returned)}
    if complex in kinds:
        return are_equal([expected.real, expected.imag], [returned.real, returned.imag], tolerance)
    if isinstance(returned, int) and is_whole(expected):
        return bool(expected == returned)
    if any(isinstance(number, float) and not math.isfinite(number) for number in (expected, returned)):
        return repr(expected) == repr(returned)
    apart = abs(Fraction(expected) - Fraction(returned))
    size, allowed = abs(Fraction(expected)), Fraction(tolerance)
    if isinstance(expected, int):
        # A float may have its rounding errors. But 10000000.4 is not 10000000, and neither is any other whole number.
        rounding = min(allowed, ROUNDING) * size
        return apart <= max(allowed, rounding) and apart * 2 < 1
    if 0 < size < SMALL:
        # A teacher may have rounded the expected value, as far as the allowed error permits.
        rounded = min(allowed, last_digit_of(expected) / 2) if size >= allowed else 0
        return apart <= max(allowed * size, rounded)
    return apart <= allowed * max(size, Fraction(1))


def is_whole(number: Any) -> bool:
    return isinstance(number, int) or (abs(number) < EXACT_FLOATS and number.is_integer())


def last_digit_of(number: float) -> Fraction:
    """Return what one unit of the last digit is worth: 1/1000 for 0.125."""
    return Fraction(10) ** int(Decimal(repr(number)).as_tuple().exponent)


def have_same_items(expected: dict[Any, Any], returned: dict[Any, Any], tolerance: float) -> bool:
    if len(expected) != len(returned):
        return False
    left = {key: (key, value) for key, value in returned.items()}
    inexact = []
    for item in expected.items():
        if item[0] not in left:
            inexact.append(item)
        elif not are_equal(item, left.pop(item[0]), tolerance):
            return False
    for item in inexact:
        partner = next((other for other in left.values() if are_equal(item, other, tolerance)), None)
        if partner is None:
            return False
        del left[partner[0]]
    return True


def is_right(answer: str, output: str, tolerance: float) -> bool:
    if output == answer:
        return True
    # Reading a far longer output, or a far longer number, could take all the time that a validator has.
    if len(output) > 30 * len(answer) + 10_000:
        return False
    # Each item takes far more memory than its text, and the answer has no more items than characters.
    if sum(map(output.count, ",([{")) > len(answer):
        return False
    expected = value_of(answer)
    try:
        returned = value_of(output)
    except UNREADABLE:
        return False
    return are_equal(expected, returned, tolerance)


def tolerance_in(flags: Sequence[str]) -> float:
    """Return the allowed error that a validator's arguments give."""
    name = "float_tolerance"
    return float(flags[flags.index(name) + 1]) if name in flags[:-1] else 0


def main() -> None:
    _, answer_file, _, *flags = sys.argv[1:]
    answer = Path(answer_file).read_bytes().decode("utf-8-sig")
    output = sys.stdin.buffer.read().decode(errors="replace")
    if hasattr(sys, "set_int_max_str_digits"):
        sys.set_int_max_str_digits(USUAL_DIGITS + max(map(len, re.findall(r"\d+", answer)), default=0))
    sys.exit(ACCEPT if is_right(answer, output, tolerance_in(flags)) else REJECT)


if __name__ == "__main__":
    main()
