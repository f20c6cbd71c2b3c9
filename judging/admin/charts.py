"""PURE: rows of values as lines, for a picture drawn without any script."""

from collections.abc import Sequence
from dataclasses import dataclass

HEIGHT = 100
COUNTS = tuple(first * 10**power for power in range(7) for first in (2, 4, 6, 10))
SECONDS = (2, 4, 10, 20, 60, 120, 240, 600, 1200, 3600, 7200, 21_600, 86_400)
"""The tops that a scale can have. Half of each is a round number too."""


@dataclass(frozen=True, slots=True)
class Chart:
    """The SVG path of each line, the highest value, the scale's marks from the top down, and each line's lone values."""

    paths: list[str]
    top: float
    scale: tuple[float, float, float]
    dots: Sequence[str] = ()


def chart(lines: Sequence[Sequence[float | None]], *, steps: Sequence[float] = COUNTS) -> Chart:
    top = max((value or 0 for line in lines for value in line), default=0)
    edge = next((step for step in steps if step >= round(top, 2)), top)
    dots = [_path(_lone_values(line), edge) for line in lines]
    return Chart([_path(line, edge) for line in lines], top, (edge, edge / 2, 0), dots)


def _lone_values(line: Sequence[float | None]) -> list[float | None]:
    """Keep the values between two gaps, which no line shows."""
    padded = [None, *line, None]
    return [value if padded[x] is None and padded[x + 2] is None else None for x, value in enumerate(line)]


def _path(line: Sequence[float | None], edge: float) -> str:
    """A missing value leaves a gap. `h0` draws a dot for a value between two gaps."""
    points = []
    for x, value in enumerate(line):
        if value is not None:
            command = "L" if x and line[x - 1] is not None else "M"
            points.append(f"{command}{x} {HEIGHT * (1 - value / edge):.1f}h0")
    return "".join(points)
