"""The earlier name of `judging.ledger.audit`, for programs that were written against the first release."""

from collections.abc import Iterable
from uuid import UUID

from judging.ledger.audit import Moment, Outcome, Scope, Shown, audit, last_audit, newest_mark, proof_of, shown
from judging.ledger.audit import thread_state as explain

__all__ = [
    "Moment",
    "Outcome",
    "Scope",
    "Shown",
    "audit",
    "explain",
    "last_audit",
    "newest_mark",
    "proof_of",
    "results_are_proved",
    "shown",
]


def results_are_proved(lanes: Iterable[UUID]) -> bool:
    """Return whether an audit proves the results of these lanes."""
    return proof_of(lanes) is not None
