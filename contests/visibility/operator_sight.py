"""What an operator learns of the site around a contest. Views and APIs pass their rows through this before they show them.

A colleague sees single classes. She learns nothing of the site's runners and queue, or of who else works with a shared problem.
So templates need not know of her: they show a runner if the row has one.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from functools import cache
from uuid import UUID

from django.db.models import Exists, OuterRef, Q

from config.shared.limit import Limit, is_for_single_contests
from contests.models import Assignment
from judging.models import Job, LeaseToken, Rejudging, RejudgingItem, Verification

OF_SEVERAL = "Several contests"
"""Stands for the reason of a rejudging that reaches beyond the reader's contests."""


def rejudgings_within(limit: Limit) -> Q:
    """Return the condition for the rejudgings that lie wholly in this limit's contests, also an administrator's."""
    items = RejudgingItem.objects.filter(rejudging=OuterRef("pk"))
    inside = limit.on_contest("submission__lane__assignment__round__activity")
    within = Q(Exists(items.filter(inside)), ~Exists(items.exclude(inside)))
    # Her own can also have submissions to a problem of her library.
    return within if limit.contests else within | Q(organization=limit.organization)


def is_used_beyond(problem: UUID, limit: Limit) -> bool:
    """Return True if a contest outside this limit has the problem."""
    return Assignment.objects.filter(problem=problem).exclude(limit.on_contest("round__activity")).exists()


@dataclass(frozen=True, slots=True)
class OperatorSight:
    """That of an operator with this limit. `actor` is the ledger's name for the account."""

    limit: Limit | None
    actor: str = ""

    @property
    def sees_the_site(self) -> bool:
        """Return False for a colleague. She also has no say in the order of the queue."""
        return not is_for_single_contests(self.limit)

    def of_the_site[T](self, value: T) -> T | None:
        """Return a value that tells of runners, the queue or the library, or None if it is hidden."""
        return value if self.sees_the_site else None

    def redact_jobs(self, jobs: Iterable[Job]) -> None:
        """Take the runners from these jobs and their results. The rows must not be saved afterwards."""
        if self.sees_the_site:
            return
        for job in jobs:
            job.runner = None
            if result := getattr(job, "result", None):
                result.runner = None

    def redact_deliveries(self, deliveries: Iterable[LeaseToken]) -> None:
        """Take the runners from these leases."""
        if self.sees_the_site:
            return
        for delivery in deliveries:
            delivery.runner = None

    def redact_rejudgings(self, batches: Iterable[Rejudging]) -> None:
        """Take the operator's words from those that reach beyond the limit. The rows must not be saved afterwards."""
        batches = list(batches)
        if self.limit is None or not batches:
            return
        own = Rejudging.objects.filter(rejudgings_within(self.limit), id__in=[batch.id for batch in batches])
        own_ids = set(own.values_list("id", flat=True))
        for batch in batches:
            if batch.id not in own_ids:
                batch.reason, batch.chosen = OF_SEVERAL, ""

    def shares(self, problem: UUID) -> bool:
        """Return True if people of whom this operator must learn nothing may work with this problem too."""
        return self.limit is not None and (not self.sees_the_site or is_used_beyond(problem, self.limit))

    def redact_trials(self, trials: Iterable[Verification]) -> None:
        """Leave only the findings of a problem's checks that others began. Their reasons can name another class."""
        if self.limit is None:
            return
        shares = cache(self.shares)
        for trial in trials:
            if not shares(trial.version.problem_id):
                continue
            if trial.by != self.actor:
                trial.by = trial.reason = ""
            if trial.settled_by != self.actor:
                trial.settled_by = ""
