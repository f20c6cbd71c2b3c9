"""Withdraw the runs of teams, and delete their programs, inputs and outputs."""

from collections.abc import Iterable
from contextlib import suppress
from uuid import UUID

from django.db.models import QuerySet

from contests.features.runs.start import thread_prefix
from contests.models.runs import Run
from judging import queue
from judging.errors import NotFound
from judging.models import Submission, Thread
from judging.transactions import one_transaction
from runners.agent.running import RUN_TYPE


def threads_of_runs(team: UUID) -> QuerySet[Thread]:
    """Return the threads of a team's runs. They outlive the runs and the team."""
    return Thread.objects.filter(lane__problem_type=RUN_TYPE, key__startswith=thread_prefix(team))


def erase_runs(teams: Iterable[UUID], *, by: str, reason: str) -> None:
    """Erase these teams' runs. Their empty jobs stay until they expire, so that a runner is told of a lost lease as usual.

    Raises StorageUnavailable.
    """
    for team in teams:
        runs = Submission.objects.filter(thread__in=threads_of_runs(team))
        for run in list(runs.filter(deleted_at=None).values_list("id", flat=True)):
            with suppress(NotFound):  # it has just expired
                queue.delete_submission(run, by=by, reason=reason)
        queue.erase_content(runs, by=by)
        with one_transaction():
            Run.objects.filter(team=team).delete()


def erase_runs_in(contest: UUID, *, by: str, reason: str) -> None:
    """Erase the runs of all teams of a contest. Raises StorageUnavailable."""
    teams = Run.objects.filter(team__activity=contest).values_list("team", flat=True).distinct()
    erase_runs(teams, by=by, reason=reason)
