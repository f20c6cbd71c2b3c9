"""The times of a problem's jury solutions, and the limit that follows from them."""

from dataclasses import dataclass
from functools import cached_property

from contests.problems import trials
from contests.problems.doubts import Review
from contests.problems.generating import Generating
from contests.problems.review import SUGGESTED_TIME

MEASURED_LIMIT = "The package names no time limit, so the jury's solutions were timed for it."
LIMIT_AT = 60
"""The place of the time limit in the chart, in percent of its width."""


@dataclass(frozen=True)
class TimeChart:
    """The measured times of one problem of a contest."""

    review: Review
    generating: Generating | None

    @cached_property
    def timings(self) -> list[trials.Timing]:
        batch = self.review.trial or self.review.measurement
        return trials.timings(batch) if batch else []

    @property
    def can_measure(self) -> bool:
        return (
            self.review.statement.needs_limit
            and not self.generating
            and bool(self.review.statement.solutions)
            and not any(one.is_open for one in self.timings)
        )

    @cached_property
    def proposal(self) -> trials.Proposal:
        review = self.review
        own = trials.WITHOUT_SOLUTIONS
        if self.timings:
            own = trials.propose(self.timings, review.statement)
        elif review.statement.solutions:
            own = trials.Proposal(None, "Not measured yet.")
        suggested = [one for one in review.findings if one.kind == SUGGESTED_TIME]
        return trials.with_suggestion(own, suggested[0]) if suggested else own

    @property
    def limit(self) -> float | None:
        """Return the time limit in seconds, or the proposed one."""
        return self.review.statement.time_ms / 1000 if self.review.statement.time_ms else self.proposal.seconds

    @property
    def bars(self) -> list[tuple[trials.Timing, int]]:
        """Return each solution with the width of its bar, in percent."""
        scale = LIMIT_AT / (self.limit or trials.FIRST_SECONDS)
        return [(one, min(100, max(1, round((one.seconds or 0) * scale)))) for one in self.timings]

    @cached_property
    def notes(self) -> list[str]:
        """Return where the time limit comes from, if it is the measured one."""
        review = self.review
        if review.last_measurement is None or review.statement.needs_limit:
            return []
        proposal = trials.propose(trials.timings(review.last_measurement), review.statement)
        if proposal.slowest is None or proposal.seconds != self.limit:
            return []
        return [MEASURED_LIMIT, f"The time limit follows from {proposal.slowest.name} in {proposal.slowest.language_title}."]
