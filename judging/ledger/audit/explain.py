"""The history of a job, a submission or a thread, in words."""

from collections.abc import Iterable, Iterator
from uuid import UUID

from django.db.models import Q

from judging.ledger.audit.run import thread_state
from judging.ledger.history import Line, Told, tell
from judging.ledger.reasons import readable_data
from judging.ledger.replay import Divergence
from judging.models import LedgerRecord, Submission
from judging.rules.states import OF_SUBMISSIONS, RecordType
from judging.text import instant, printable


class Unknown(ValueError):
    """Nothing here is called that, or what was asked makes no sense together."""


def history_of(asked: UUID) -> Iterator[str]:
    """Line by line what happened to a job, to every job of a submission or of a thread, and whether it is proved.

    Raises Unknown when the ledger has never heard of that id.
    """
    rows = list(_records(asked))
    if not rows:
        raise Unknown(f"The ledger has never heard of {asked}.")
    # Jobs one after the other, in the order in which they were opened.
    for subject, id_ in dict.fromkeys((_subject(row), row.job) for row in rows):
        yield f"{subject} {id_}"
        yield from (f"  {_sentence(line)}" for line in tell(_told(row) for row in rows if row.job == id_))
    for thread in dict.fromkeys(row.thread for row in rows):
        found = thread_state(thread)
        proved = f"diverged: {found}" if isinstance(found, Divergence) else f"equal, {found.n} records"
        yield f"thread {thread}: {proved}"


def _subject(row: LedgerRecord) -> str:
    """Return what kind of row a record tells of."""
    return str(row.data.get("table")) if row.type == RecordType.CHANGED else "submission" if row.type in OF_SUBMISSIONS else "job"


def _told(row: LedgerRecord) -> Told:
    return Told(row.n, row.at, row.type, row.job, row.actor, readable_data(row))


def _sentence(line: Line) -> str:
    until = f" Until {instant(line.until)}." if line.until else ""
    reason = f" Reason given: {line.reason}" if line.reason else ""
    return printable(f"{instant(line.at)}  #{line.n:<4} {line.actor}: {line.words}{until}{reason}")


def _records(asked: UUID) -> Iterable[LedgerRecord]:
    """Return the records about any id, in the ledger's order."""
    ledger = LedgerRecord.objects.order_by("thread", "n")
    submission = Submission.objects.filter(id=asked).first()
    if submission is None:
        return ledger.filter(Q(job=asked) | Q(thread=asked))
    thread = ledger.filter(thread=submission.thread_id)
    return thread.filter(Q(job=asked) | Q(job__in=thread.filter(data__submission=str(asked)).values("job")))
