"""Until when a team can submit to a problem, and how often."""

from collections.abc import Collection
from datetime import datetime, timedelta
from typing import NamedTuple
from uuid import UUID

from django.db.models import Count, Exists, OuterRef, Q
from django.db.models.functions import Greatest, Least

from contests.models import Activity, Assignment, ContestSubmission, SubmissionKind, options_of
from contests.standings.timetable import Part, Phase, Timetable
from judging.models import Job
from judging.rules.failures import GIVEN_UP_FOR_LOST_FILE
from judging.rules.states import OPEN, JobState

USING_A_TRY = (SubmissionKind.COUNTING, SubmissionKind.NOT_COUNTED)
"""The kinds that `judging.queue.require_allowance` counts."""
_FAILED_JOBS = Job.objects.filter(submission=OuterRef("id"), state=JobState.FAILED)
_IS_GIVEN_UP = Q(Exists(_FAILED_JOBS), verdict=None)
_HAS_LOST_FILE = Q(Exists(_FAILED_JOBS.filter(reason=GIVEN_UP_FOR_LOST_FILE)))
_SPARED = Least(Count("id", filter=_IS_GIVEN_UP & ~_HAS_LOST_FILE), 1) + Count("id", filter=_IS_GIVEN_UP & _HAS_LOST_FILE)
"""One given-up submission uses no try while it has no verdict. With more, a team could probe the judge.

No team can make the server lose a file, so all of those are spared.
"""


class Deadline(NamedTuple):
    """Until when a team works in a part, how long its window is, and on which terms its late work counts."""

    at: datetime | None
    window: timedelta | None = None
    late_until: datetime | None = None
    late_percent: int = 0

    def has_passed(self, at: datetime) -> bool:
        """Return True once nothing that the team sends counts any more."""
        end = self.late_until or self.at
        return end is not None and end <= at


class Terms(NamedTuple):
    """`most_tries` is None without a limit. Practice has none."""

    phase: Phase
    deadline: Deadline
    most_tries: int | None
    extended_until: datetime | None
    """The team's own deadline, while that is still to come and extra time has moved it."""


class UsedTries(NamedTuple):
    """A team's tries at a problem. Those that are `wasted` do not count, or will get no verdict."""

    used: int = 0
    wasted: int = 0


def deadline_of(times: Timetable, part: Part, team: str | None) -> Deadline:
    """Return a team's own deadline. The `team` None is one without any personal time."""
    end = times.window(part, team).end
    if part.late is None:
        return Deadline(end, part.length)
    late_until = times.counting_window(part, team).end
    return Deadline(end, part.length, late_until, part.late.percent_per_day)


def terms_of(contest: Activity, problem: Assignment, times: Timetable, team: str | None, *, at: datetime) -> Terms:
    """Return the terms on which a team submits to a problem at this moment."""
    part = times.part(problem.round_id)
    phase = times.phase(part, team, at=at)
    is_practice = phase is Phase.OVER and options_of(contest).practice_after_end
    deadline = deadline_of(times, part, team)
    is_extended = times.extra(part, team) and deadline.at is not None and deadline.at > at
    return Terms(
        phase=phase,
        deadline=deadline,
        most_tries=None if is_practice else problem.submission_limit,
        extended_until=deadline.at if is_extended else None,
    )


def most_submissions(terms: Terms, lane: UUID, team: UUID) -> int | None:
    """Return how many submissions a team may have at a problem; None without a limit."""
    if terms.most_tries is None:
        return None
    sent = ContestSubmission.objects.filter(lane=lane, team=team, kind__in=USING_A_TRY)
    return terms.most_tries + int(sent.aggregate(spared=_SPARED)["spared"])


def teams_without_tries(lane: str, limit: int) -> set[str]:
    """Return the teams that have used so many tries at a problem."""
    sent = ContestSubmission.objects.filter(lane=UUID(lane), kind__in=USING_A_TRY)
    counted = sent.values("team").annotate(used=Count("id") - _SPARED)
    return {str(team) for team in counted.filter(used__gte=limit).values_list("team", flat=True)}


def read_tries(lanes: Collection[str], teams: Collection[str]) -> dict[tuple[str, str], UsedTries]:
    """Return by team and lane the tries that these teams have used."""
    if not (lanes and teams):
        return {}
    sent = ContestSubmission.objects.filter(
        lane__in=[UUID(lane) for lane in lanes],
        team__in=[UUID(team) for team in teams],
        kind__in=USING_A_TRY,
    )
    gets_no_verdict = Q(verdict=None) & ~Q(state__in=OPEN)
    is_wasted = Q(kind=SubmissionKind.NOT_COUNTED) | gets_no_verdict
    counted = sent.values_list("team", "lane").annotate(
        used=Count("id") - _SPARED,
        wasted=Greatest(Count("id", filter=is_wasted) - _SPARED, 0),
    )
    return {(str(team), str(lane)): UsedTries(used, wasted) for team, lane, used, wasted in counted}
