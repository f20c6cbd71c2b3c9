"""Find what needs a person because a problem was converted wrongly."""

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse

from contests.importing.problems.converting_again import wrong_conversion
from contests.matters import Matter
from contests.models import Activity
from contests.models.problems import CONVERSION_REVISION
from contests.scoreboard.board import assignments_of
from contests.standings.compute import Scoring


def conversion_matters(contest: Activity, now: datetime) -> Iterator[Matter]:
    """Yield a line for each problem whose conversion changes verdicts or points in this contest."""
    # Most contests have no such version, and then cost one query.
    older = assignments_of(contest).filter(
        problem__versions__origin__revision__lt=CONVERSION_REVISION, problem__versions__origin__original__isnull=False
    )
    for assignment in older.distinct():
        wrong = wrong_conversion(assignment)
        if wrong is None:
            continue
        matter, bold = f"conversion {assignment.id}", f"Problem {assignment.slug} was converted wrongly."
        if wrong.refusal:
            rest = f"Its original is now refused. {wrong.refusal} Correct the original, and choose Replace ZIP."
            address = reverse("jury_problem", args=[contest.slug, assignment.slug])
            yield Matter(matter, bold, rest, f"Open problem {assignment.slug}", address, red=False, for_setup=True)
            continue
        mistakes = [one for one in wrong.mistakes if contest.scoring == Scoring.SUBTASKS or not one.needs_subtask_ranking]
        if mistakes:
            rest = " ".join(mistake.value for mistake in mistakes)
            address = reverse("admin:contests_assignment_convert_again", args=[assignment.id])
            yield Matter(
                matter,
                bold,
                rest,
                f"Convert {assignment.slug} again",
                address,
                red=False,
                permission="judging.add_problemversion",
                for_setup=True,
            )
