"""Which problems an account has solved, in their contests or in practice."""

from collections.abc import Collection
from uuid import UUID

from contests.models import Assignment, ContestSubmission, PracticeProblem, SubmissionKind

WITH_A_SHOWN_VERDICT = (SubmissionKind.COUNTING, SubmissionKind.PRACTICE)


def solved_by(account: int, problems: Collection[Assignment]) -> set[UUID]:
    """Return the ids of those for which it got all points. Their contests must be over, or this could tell a hidden verdict."""
    original_of = {problem.lane_id: problem.id for problem in problems}
    original_of |= dict(PracticeProblem.objects.filter(original__in=problems).values_list("copy__lane", "original"))
    sent = ContestSubmission.objects.filter(team__user=account, lane__in=original_of, kind__in=WITH_A_SHOWN_VERDICT)
    return {original_of[lane] for lane in sent.with_all_points().values_list("lane", flat=True)}
