"""PURE: an hour of minutes as bars, for a picture drawn without any script."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

MINUTES = 60
HEIGHT = 100.0
COUNTS = tuple(first * 10**power for power in range(7) for first in (2, 4, 6, 10))
SECONDS = (2, 4, 10, 20, 60, 120, 240, 600, 1200, 3600, 7200, 21_600, 86_400)
"""The tops that a scale can have. Half of each is a round number too."""


@dataclass(frozen=True, slots=True)
class Bar:
    """One minute: its place from the left, its height and the higher one behind it, in the picture's own units."""

    x: int
    at: datetime
    value: float
    height: float
    behind_value: float | None
    behind: float

    @property
    def y(self) -> str:
        """The top edge, as SVG writes it: from above, with a decimal point in every language."""
        return f"{HEIGHT - self.height:.2f}"

    @property
    def tall(self) -> str:
        return f"{self.height:.2f}"

    @property
    def behind_y(self) -> str:
        return f"{HEIGHT - self.behind:.2f}"

    @property
    def behind_tall(self) -> str:
        return f"{self.behind:.2f}"


@dataclass(frozen=True, slots=True)
class Chart:
    """Sixty bars, the value of the highest, and the value at the picture's upper edge."""

    bars: tuple[Bar, ...]
    top: float
    edge: float

    @property
    def scale(self) -> tuple[float, float, float]:
        return (self.edge, self.edge / 2, 0)


def chart(
    now: datetime,
    values: Mapping[datetime, float | None],
    behind: Mapping[datetime, float | None] | None = None,
    *,
    steps: Sequence[float] = COUNTS,
) -> Chart:
    """The last hour by minutes; a minute without a value is a bar of height 0."""
    last = now.replace(second=0, microsecond=0)
    minutes = [last - timedelta(minutes=MINUTES - 1 - place) for place in range(MINUTES)]
    front = [values.get(minute) or 0.0 for minute in minutes]
    back = [(behind or {}).get(minute) for minute in minutes]
    top = max([*front, *(value or 0.0 for value in back)], default=0.0)
    edge = next((step for step in steps if step >= top), top)
    scale = HEIGHT / edge
    bars = (
        Bar(place, minute, front[place], front[place] * scale, back[place], (back[place] or 0.0) * scale)
        for place, minute in enumerate(minutes)
    )
    return Chart(tuple(bars), top, edge)
