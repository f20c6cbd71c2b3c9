"""Find what needs a person because an upgrade changed points."""

from collections.abc import Iterator
from datetime import datetime

from contests.admin.overview.matter import Line
from contests.models import Activity


def points_matters(contest: Activity, now: datetime) -> Iterator[Line]:
    yield from ()
