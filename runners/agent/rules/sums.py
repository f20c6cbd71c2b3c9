"""Add points. The checker of results does so by itself, in `contests.standings.points`."""

import math
from collections.abc import Iterable


def add_points(points: Iterable[float]) -> float:
    """Return the same sum on every Python. `sum` adds fractions differently since 3.12."""
    terms = list(points)
    if all(isinstance(term, int) for term in terms):
        # Reports and packages write these without a decimal point.
        return sum(terms)
    try:
        return math.fsum(terms)
    except (OverflowError, ValueError):
        # The sum is infinite or not a number, and the callers' checks of ranges deal with that.
        return sum(terms)
