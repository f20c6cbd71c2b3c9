"""Find what needs a person because of a contest's times."""

from collections.abc import Iterator
from datetime import datetime

from contests.admin.overview.matter import Line
from contests.models import Activity


def timetable_matters(contest: Activity, now: datetime) -> Iterator[Line]:
    yield from ()
