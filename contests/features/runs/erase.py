"""Withdraw the runs of teams, and delete their programs, inputs and outputs."""

from collections.abc import Iterable
from functools import reduce
from itertools import batched
from operator import or_
from uuid import UUID

from django.db.models import QuerySet

from contests.features.runs.start import thread_prefix
from contests.models.runs import Run
from judging import queue
from judging.models import Submission, Thread
from judging.transactions import one_transaction
from runners.agent.running import RUN_TYPE

TEAMS_AT_ONCE = 100


def threads_of_runs(team: UUID) -> QuerySet[Thread]:
    """Return the threads of a team's runs. They outlive the runs and the team."""
    return Thread.objects.filter(lane__problem_type=RUN_TYPE, key__startswith=thread_prefix(team))


def erase_runs(teams: Iterable[UUID], *, by: str, reason: str) -> None:
    """Erase these teams' runs. Their empty jobs stay until they expire, so that a runner is told of a lost lease as usual.

    Raises StorageUnavailable.
    """
    for some in batched(teams, TEAMS_AT_ONCE, strict=False):
        runs = Submission.objects.filter(thread__in=reduce(or_, map(threads_of_runs, some)))
        queue.delete_all(runs, by=by, reason=reason)
        queue.erase_content(runs, by=by)
        with one_transaction():
            Run.objects.filter(team__in=some).delete()


def erase_runs_in(contest: UUID, *, by: str, reason: str) -> None:
    """Erase the runs of all teams of a contest. Raises StorageUnavailable."""
    teams = Run.objects.filter(team__activity=contest).values_list("team", flat=True).distinct()
    erase_runs(teams, by=by, reason=reason)
