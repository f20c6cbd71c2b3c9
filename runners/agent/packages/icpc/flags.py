"""The default output validator's arguments. Pure."""

import math
import operator
import re
from collections.abc import Sequence
from dataclasses import dataclass, replace

FLOAT = re.compile(rb"[+-]?(?:[0-9]+(?:\.[0-9]*)?|\.[0-9]+)(?:[eE][+-]?[0-9]+)?")
"""The format's grammar of a number: decimal, no hexadecimal, no `nan`, no `inf`."""

NUMBER_CHARACTERS = b"0123456789+-.eE"
"""Of tokens made of these, Python's `float` takes exactly those that FLOAT matches."""

BOTH, ABSOLUTE, RELATIVE = "float_tolerance", "float_absolute_tolerance", "float_relative_tolerance"


class BadFlags(ValueError):
    """The sentence says which argument and why."""


@dataclass(frozen=True, slots=True)
class Flags:
    """How output is compared with an answer. A tolerance is None when it was not set."""

    case_sensitive: bool = False
    space_change_sensitive: bool = False
    absolute: float | None = None
    relative: float | None = None

    @property
    def floats(self) -> bool:
        return self.absolute is not None or self.relative is not None

    def near(self, said: float, wanted: float) -> bool:
        """Within either tolerance."""
        apart = abs(said - wanted)
        if not math.isfinite(apart):
            return False
        if self.absolute is not None and apart <= self.absolute:
            return True
        return self.relative is not None and apart <= self.relative * abs(wanted)

    def all_near(self, said: Sequence[float], wanted: Sequence[float]) -> bool:
        """Return True if `near` holds for each pair. It may also be False for differences whose sum overflows."""
        distances = list(map(abs, map(operator.sub, said, wanted)))
        if not math.isfinite(sum(distances)):
            return False
        absolute, relative = -1.0 if self.absolute is None else self.absolute, self.relative
        if max(distances) <= absolute:
            return True
        pairs = zip(distances, wanted, strict=True)
        return relative is not None and all(apart <= absolute or apart <= relative * abs(number) for apart, number in pairs)


def read_flags(words: Sequence[str], *, last_wins: bool = False) -> Flags:
    """Raises BadFlags for an unknown argument, a tolerance without a number, or a second tolerance unless the `last_wins`."""
    flags, left, said = Flags(), list(words), set[str]()
    while left:
        word = left.pop(0)
        if word in said & {BOTH, ABSOLUTE, RELATIVE} and not last_wins:
            raise BadFlags(f"{word} is said twice")
        said.add(word)
        if word == "case_sensitive":
            flags = replace(flags, case_sensitive=True)
        elif word == "space_change_sensitive":
            flags = replace(flags, space_change_sensitive=True)
        elif word in {BOTH, ABSOLUTE, RELATIVE}:
            value = _tolerance(word, left.pop(0) if left else "")
            flags = replace(
                flags,
                absolute=flags.absolute if word == RELATIVE else value,
                relative=flags.relative if word == ABSOLUTE else value,
            )
        else:
            raise BadFlags(f"the default output validator has no argument {word[:100]!r}")
    if BOTH in said and {ABSOLUTE, RELATIVE} & said and not last_wins:
        raise BadFlags(f"{BOTH} beside another tolerance")
    return flags


def _tolerance(word: str, value: str) -> float:
    number = float(value) if FLOAT.fullmatch(value.encode("utf-8", "replace")) else math.nan
    if not 0 <= number < math.inf:
        raise BadFlags(f"{word} needs a number that is not negative, not {value[:100]!r}")
    return number
