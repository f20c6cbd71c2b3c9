"""How far a verification is, and what each of the jury's submissions was expected and found to get."""

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Self
from uuid import UUID

from django.db.models import Count, OuterRef, Subquery

from judging.models import Job, PromiseState, Result, Verification, VerificationItem
from judging.rules.states import JobState
from judging.verification import checker_trial, wrong_programs
from judging.verification.expected import in_words


@dataclass(frozen=True, slots=True)
class Row:
    """One submission; `now` is its item's state, or its job's while that is open."""

    item: VerificationItem
    expected: str
    now: str
    result: Result | None

    @property
    def is_solution(self) -> bool:
        return self.item.name != checker_trial.NAME and not self.item.name.startswith(wrong_programs.PREFIX)


@dataclass(frozen=True, slots=True)
class Tally:
    """The number of solutions of each kind; `unjudged` ones never get a verdict."""

    kept: int
    broken: int
    unjudged: int
    open: int

    @classmethod
    def of(cls, by: Mapping[str, int]) -> Self:
        """Out of how many are in each state."""
        return cls(
            kept=by.get(PromiseState.KEPT, 0),
            broken=by.get(PromiseState.BROKEN, 0),
            unjudged=by.get(PromiseState.SKIPPED, 0) + by.get(PromiseState.ENDED, 0),
            open=by.get(PromiseState.WAITING, 0) + by.get(PromiseState.SENT, 0),
        )

    @property
    def over(self) -> int:
        """Return how many have a verdict or never will."""
        return self.kept + self.broken + self.unjudged

    @property
    def total(self) -> int:
        return self.over + self.open

    @property
    def summary(self) -> str:
        """Return what came of it so far, in a sentence."""
        if not self.total:
            return "There are no solutions to try."
        if self.open:
            return f"{self.over} of {self.total} compared so far: {self.kept} as expected, {self.broken} not."
        if self.kept == self.total:
            return f"All {self.kept} as expected." if self.kept > 1 else "1 as expected."
        return f"{self.kept} as expected, {self.broken} not{f', {self.unjudged} not judged' if self.unjudged else ''}."


@dataclass(frozen=True, slots=True)
class Progress:
    """All rows, and how many of each kind."""

    rows: list[Row]
    tally: Tally


def tallies(batches: Iterable[Verification]) -> dict[UUID, Tally]:
    """Of many, in one query."""
    by: dict[UUID, dict[str, int]] = {batch.id: {} for batch in batches}
    solutions = VerificationItem.objects.filter(verification__in=list(by)).exclude(name=checker_trial.NAME)
    solutions = solutions.exclude(name__startswith=wrong_programs.PREFIX)
    counted = solutions.values_list("verification", "state")
    for batch, state, number in counted.annotate(n=Count("id")).order_by():
        by[batch][state] = number
    return {batch: Tally.of(states) for batch, states in by.items()}


def progress(batch: Verification) -> Progress:
    """In two queries."""
    state = Subquery(Job.objects.filter(id=OuterRef("job")).values("state")[:1])
    items = list(batch.items.annotate(at=state).select_related("submission").order_by("id"))
    results: dict[UUID | None, Result] = {
        result.job_id: result for result in Result.objects.filter(job__in=[item.job for item in items if item.job])
    }
    rows = [Row(item, _expected(item), _now(item), results.get(item.job)) for item in items]
    return Progress(rows, Tally.of(Counter(row.item.state for row in rows if row.is_solution)))


def _expected(item: VerificationItem) -> str:
    if item.name.startswith(wrong_programs.PREFIX):
        return wrong_programs.EXPECTED
    return checker_trial.EXPECTED if item.name == checker_trial.NAME else in_words(item.promise)


def _now(item: VerificationItem) -> str:
    if item.state != PromiseState.SENT:
        return str(item.get_state_display())
    at = getattr(item, "at", None)
    return "queued" if at == JobState.QUEUED else "being judged" if at == JobState.RUNNING else "being compared"
