"""Find the attempt that counts for a submission. The rule is written once, in `counting.sql`; ask it through `Counting`."""

from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.db.models import Exists, Func, JSONField, OuterRef

from judging.models import RejudgingItem, Submission
from judging.rules.states import JobState


@dataclass(frozen=True, slots=True)
class CountingAttempt:
    """The attempt that counts. `verdict` and the scores are None while no verdict counts."""

    job: UUID
    number: int
    state: JobState
    voided: bool
    verdict: str | None
    score: float | None
    max_score: float | None


class _AttemptField(JSONField):
    """A row of `judge_counting`, read as a CountingAttempt."""

    def from_db_value(self, value: Any, expression: Any, connection: Any) -> Any:
        """The attempt, None for a submission without attempts."""
        row = super().from_db_value(value, expression, connection)
        if row is None:
            return None
        scores = {name: None if row[name] is None else float(row[name]) for name in ("score", "max_score")}
        return CountingAttempt(**row | scores | {"job": UUID(row["job"]), "state": JobState(row["state"])})


class Counting(Func):
    """The attempt that counts for the submission of this id.

    Annotated as `counting`, it can be filtered by its members: `counting__verdict="Accepted"`.
    """

    template = "(SELECT to_jsonb(c) FROM judge_counting(%(expressions)s) c)"
    output_field = _AttemptField()


def counting_attempt(submission: UUID) -> CountingAttempt | None:
    """Return the attempt that counts for one submission, None when it has none."""
    return Submission.objects.filter(id=submission).values_list(Counting("id"), flat=True).first()


def on_hold() -> Exists:
    """Return the condition that a rejudging keeps the result of the outer query's job on hold."""
    return Exists(RejudgingItem.objects.filter(job=OuterRef("id"), aside=True))
