"""apply, undo and cancel: an operator decides about what a rejudging found."""

from typing import Any
from uuid import UUID

from django.db import connection
from django.db.models import Exists, Max, OuterRef, QuerySet

from config.shared.signing import signed
from judging.errors import NotFound, Refusal
from judging.models import Job, LedgerRecord, Rejudging, RejudgingItem, RejudgingState, Result
from judging.rejudging.compare import overtaken
from judging.rejudging.start import ONE_AT_A_TIME, settle, stop
from judging.rules.states import OPEN, RecordType
from judging.transactions import one_transaction


class NotToBeApplied(Refusal, code="rejudging.notAside"):
    """The results of this rejudging are not on hold."""


class NotApplied(Refusal, code="rejudging.notApplied"):
    """The results of this rejudging do not count, so there is nothing to undo."""


class StillJudging(Refusal, code="rejudging.stillJudging"):
    """Some of its attempts are still being judged."""


class NotToBeCancelled(Refusal, code="rejudging.over"):
    """This rejudging is over."""


def apply(rejudging: UUID, *, by: str) -> int:
    """Let the results that were on hold count, all at once; of how many submissions they count from now on.

    One that was judged once more since keeps that later result, and is not among them. Of several runs the last with a
    result counts. What was given up or voided changes nothing.
    Raises NotFound, NotToBeApplied, StillJudging.
    """
    with signed(by), one_transaction():
        batch = _locked(rejudging)
        if batch.state != RejudgingState.OPEN:
            raise NotToBeApplied(f"This rejudging is {batch.get_state_display()}.")
        if (left := Job.objects.filter(id__in=_jobs(rejudging), state__in=OPEN).count()) > 0:
            raise StillJudging(f"{left} of its attempts are still being judged.")
        chosen = last_with_result(rejudging)
        late = overtaken(batch)
        RejudgingItem.objects.filter(id__in=chosen.values()).update(aside=False)
        settle(batch, RejudgingState.APPLIED, by)
    return sum(submission not in late for submission in chosen)


def undo(rejudging: UUID, *, by: str) -> None:
    """Put the results of an applied rejudging on hold again, all at once: what counted before counts again.

    Raises NotFound, NotApplied.
    """
    with signed(by), one_transaction():
        batch = _locked(rejudging)
        if batch.state != RejudgingState.APPLIED:
            raise NotApplied(f"This rejudging is {batch.get_state_display()}.")
        batch.items.update(aside=True)
        settle(batch, RejudgingState.OPEN, by)


def cancel(rejudging: UUID, *, by: str) -> None:
    """Open nothing more of it; the sweep ends what is open. Results that were on hold never count.

    Raises NotFound, NotToBeCancelled.
    """
    with one_transaction():
        batch = _locked(rejudging)
        if batch.state not in {RejudgingState.WORKING, RejudgingState.OPEN}:
            raise NotToBeCancelled(f"This rejudging is {batch.get_state_display()}.")
        stop(batch, by=by)


def _locked(rejudging: UUID) -> Rejudging:
    """Lock a rejudging, and keep all others waiting. Raises NotFound.

    Results on hold are recorded at the end, in a thread for each lane: otherwise two rejudgings at once could wait for each other.
    """
    with connection.cursor() as cursor:
        cursor.execute(ONE_AT_A_TIME)
    batch = Rejudging.objects.select_for_update().filter(id=rejudging).first()
    if batch is None:
        raise NotFound
    return batch


def _jobs(rejudging: UUID) -> QuerySet[Any]:
    return RejudgingItem.objects.filter(rejudging=rejudging, job__isnull=False).values("job")


def last_with_result(rejudging: UUID) -> dict[UUID, int]:
    """The item that counts of each submission."""
    # Asked of the ledger: the row that says so too may have been removed with time.
    voided = LedgerRecord.objects.filter(job=OuterRef("job"), type=RecordType.VOIDED)
    judged = Result.objects.filter(job=OuterRef("job"), verdict__gt="")
    fit = RejudgingItem.objects.filter(~Exists(voided), Exists(judged), rejudging=rejudging)
    return dict(fit.values_list("submission").annotate(last=Max("id")).order_by())
