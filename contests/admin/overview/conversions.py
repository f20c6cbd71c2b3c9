"""Find what needs a person because a problem was converted wrongly."""

from collections.abc import Iterator
from datetime import datetime

from contests.admin.overview.matter import Line
from contests.models import Activity


def conversion_matters(contest: Activity, now: datetime) -> Iterator[Line]:
    yield from ()
