"""Read the running contests into a new server process, before it takes readers."""

from django.db.models import Count

from config.shared.database import database_now
from contests.models import Activity
from contests.scoreboard.board import board_of
from contests.visibility.access import Role, access_to, ended_now, started_now

MOST_CONTESTS = 8
"""A school has a hundred running classes. Only the largest contests take long enough to matter."""


def read_running_contests() -> None:
    """Compute the teams' scoreboard of the largest running contests."""
    running = Activity.objects.filter(started_now()).exclude(ended_now())
    largest = running.annotate(size=Count("participants")).order_by("-size")
    # The largest comes last, because a full process forgets what it has read first.
    for contest in reversed(largest[:MOST_CONTESTS]):
        now = database_now()
        board_of(contest, access_to(contest, Role.TEAM, at=now), now=now)
