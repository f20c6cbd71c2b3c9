"""What an operator learns of the site around a contest. Views and APIs pass their rows through this before they show them.

A colleague sees single classes. She learns nothing of the site's runners and queue, or of who else works with a shared problem.
So templates need not know of her: they show a runner if the row has one.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import TypeVar

from config.shared.limit import Limit, is_for_single_contests
from judging.models import Delivery, Job, Verification

T = TypeVar("T")


@dataclass(frozen=True, slots=True)
class OperatorSight:
    """That of an operator with this limit. `actor` is the ledger's name for the account."""

    limit: Limit | None
    actor: str = ""

    @property
    def sees_the_site(self) -> bool:
        """Return False for a colleague. She also has no say in the order of the queue."""
        return not is_for_single_contests(self.limit)

    def of_the_site(self, value: T) -> T | None:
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

    def redact_deliveries(self, deliveries: Iterable[Delivery]) -> None:
        """Take the runners from these leases."""
        if self.sees_the_site:
            return
        for delivery in deliveries:
            delivery.runner = None

    def redact_trials(self, trials: Iterable[Verification]) -> None:
        """Leave only the findings of a problem's checks that others began. Their reasons can name another class."""
        if self.sees_the_site:
            return
        for trial in trials:
            if trial.by != self.actor:
                trial.by = trial.reason = ""
            if trial.settled_by != self.actor:
                trial.settled_by = ""
