"""process: a stored outcome becomes a result through its problem's adapter."""

from dataclasses import asdict
from datetime import timedelta
from uuid import UUID

from django.conf import settings

from config.shared.database import Clock, recent
from judging.errors import NotFound, Refusal
from judging.files import run_outputs
from judging.models import Outcome, OutcomeKind, Problem, Submission
from judging.queue.background.batches import each_safely
from judging.queue.channel.adapters import Unreadable, verdict_of
from judging.queue.lock import LockedThread, lock_job
from judging.queue.report import Report, take_verdict, verdict_in
from judging.rules.job import JobRow
from judging.rules.states import RecordType
from judging.transactions import one_read, one_transaction

LEFT_OVER = timedelta(seconds=5)
"""An outcome waits this long for the process that stored it. Then a sweep takes it over."""
_BATCH = 500
NO_RESULT = "the output makes no result: "


def process(outcome: UUID) -> bool:
    """Turn an outcome into its job's result, or fail the job with the reason why it makes none; whether this call did.

    Any number may do it at once. Raises StorageUnavailable; then the sweep tries again.
    """
    with one_read():
        row = Outcome.objects.filter(id=outcome, kind=OutcomeKind.COMPLETED, processed_at=None).first()
        said = None if row is None else _said(row)
    if row is None or said is None:
        return False
    with one_transaction():
        ended = _end(row, said)
        Outcome.objects.filter(id=outcome, processed_at=None).update(processed_at=Clock())
    return ended


@one_read()
def left_over() -> list[UUID]:
    """Return the outcomes that were stored and never processed, the oldest first."""
    late = Outcome.objects.filter(~recent("created_at", LEFT_OVER), processed_at=None).order_by("created_at")
    return list(late.values_list("id", flat=True)[:_BATCH])


def process_left_over() -> int:
    return each_safely(left_over(), process, of="results of the channel")


def is_live(submission: UUID) -> bool:
    """Return True unless the submission was deleted: then its outcomes are dropped."""
    return Submission.objects.filter(id=submission, deleted_at=None).exists()


def _said(outcome: Outcome) -> Report | str:
    """Return what the outcome reports, or why it reports nothing."""
    document = run_outputs.read(outcome.problem, outcome.job)
    if document is None:
        return "the output document is gone"
    return report_in(document, problem=outcome.problem)


def report_in(document: bytes, *, problem: UUID) -> Report | str:
    """Return what an output document reports, or why it reports nothing."""
    adapter = Problem.objects.values_list("adapter", flat=True).get(id=problem)
    try:
        found = verdict_of(document, adapter=adapter, limits=settings.LIMITS)
        report = Report(**asdict(found))
        verdict_in(report)
    except Unreadable as reason:
        return str(reason)
    except Refusal as refused:
        return refused.detail
    return report


def _end(outcome: Outcome, said: Report | str) -> bool:
    """Return whether the job still waited for this outcome. Deleted while it ran, it does not; one that had failed stays failed."""
    try:
        locked = lock_job(outcome.job)
    except NotFound:
        return False
    row = locked.jobs[outcome.job]
    if row.outcome != outcome.id:
        return False
    whose = row._replace(token=outcome.token, runner=outcome.runner)
    if not is_live(row.submission):
        _fail(locked, whose, "the submission was deleted meanwhile")
    elif isinstance(said, str):
        _fail(locked, whose, said)
    else:
        take_verdict(locked, whose, said)
    locked.write()
    return True


def _fail(locked: LockedThread, row: JobRow, reason: str) -> None:
    locked.move(row.id, RecordType.FAILED, actor="system", token=str(row.token), reason=NO_RESULT + reason)
