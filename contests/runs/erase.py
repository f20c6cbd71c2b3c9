"""Withdraw runs, and delete their output."""

from collections.abc import Iterable
from uuid import UUID

from django.db.models import Q

from contests.models.runs import Run
from contests.runs.start import thread_prefix
from judging import queue
from judging.models import Attachment, Submission
from judging.transactions import one_transaction
from runners.agent.running import RUN_TYPE


def erase_runs(teams: Iterable[UUID], *, by: str, reason: str) -> None:
    """Erase these teams' runs. They are found by their threads, so this also works after the teams are gone."""
    for team in teams:
        of_team = Q(thread__lane__problem_type=RUN_TYPE, thread__key__startswith=thread_prefix(team))
        runs = Submission.objects.filter(of_team).values_list("id", flat=True)
        for run in list(runs.filter(deleted_at=None)):
            queue.delete_submission(run, by=by, reason=reason)
        with one_transaction():
            Attachment.objects.filter(delivery__job__submission__in=runs).delete()
            Run.objects.filter(team=team).delete()
