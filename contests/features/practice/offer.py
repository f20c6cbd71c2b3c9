"""Which contests and problems are open for practice to any account."""

from datetime import datetime

from django.db.models import QuerySet

from contests.models import Activity, Assignment
from contests.scoreboard.board import assignments_of
from contests.visibility.access import Role, access_to, ended_now
from contests.visibility.hidden_twins import secret_lanes_of
from contests.visibility.lookups import not_over


def open_contests(among: QuerySet[Activity] | None = None) -> QuerySet[Activity]:
    """Return those whose directors allow it, which everybody sees, and in which no team has time left."""
    contests = Activity.objects.all() if among is None else among
    allowed = contests.filter(ended_now(), public=True, options__practice_for_all=True)
    return allowed.exclude(id__in=not_over(allowed)).select_related("options")


def open_problems(contest: Activity, *, at: datetime) -> list[Assignment]:
    """Return the problems that the public may read. A part that was called off keeps its own."""
    access = access_to(contest, Role.PUBLIC, at=at, secret_lanes=secret_lanes_of(contest, None, at=at))
    return [assignment for assignment in assignments_of(contest) if access.shows_problem(assignment, at=at)]
