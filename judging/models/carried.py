"""Tell a rejudge from an attempt that was only carried over to another version.

The job's row does not show the difference, but its first ledger record does.
"""

from uuid import UUID

from judging.models.ledger import LedgerRecord
from judging.rules.states import RecordType

HAS_TESTS = "the problem has its tests now"
HAS_LIMIT = "the problem has a time limit now"
WAS_HELD = "the problem was changed while its submissions were held"
IS_REJUDGED = "the problem is rejudged with its present version"


def was_carried_over(job: UUID) -> bool:
    """Return True if the queue itself opened this attempt, in the place of one that waited."""
    opening = LedgerRecord.objects.filter(job=job, type=RecordType.SUBMITTED, actor="system")
    return opening.filter(data__reason__in=[HAS_TESTS, HAS_LIMIT, WAS_HELD, IS_REJUDGED]).exists()
