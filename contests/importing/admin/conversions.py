"""Find what needs a person because a problem was converted wrongly."""

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse

from contests.importing.problems.converting_again import wrong_conversion
from contests.models import Activity
from contests.models.problems import CONVERSION_REVISION
from contests.notices import WARNING, Button, Notice
from contests.scoreboard.board import assignments_of
from contests.standings.compute import Scoring


def conversion_notices(contest: Activity, now: datetime) -> Iterator[Notice]:
    """Yield a line for each problem whose conversion changes verdicts or points in this contest."""
    # Most contests have no such version, and then cost one query.
    older = assignments_of(contest).filter(
        problem__versions__origin__revision__lt=CONVERSION_REVISION, problem__versions__origin__original__isnull=False
    )
    for assignment in older.distinct():
        wrong = wrong_conversion(assignment)
        if wrong is None:
            continue
        title = f"Problem {assignment.slug} was converted wrongly."
        if wrong.refusal:
            detail = f"Its original is now refused. {wrong.refusal} Correct the original, and choose Replace ZIP."
            address = reverse("jury_problem", args=[contest.slug, assignment.slug])
            button = Button(f"Open problem {assignment.slug}", address)
            yield Notice(WARNING, title, detail, button, for_setup=True)
            continue
        mistakes = [one for one in wrong.mistakes if contest.scoring == Scoring.SUBTASKS or not one.needs_subtask_ranking]
        if mistakes:
            detail = " ".join(mistake.value for mistake in mistakes)
            address = reverse("admin:contests_assignment_convert_again", args=[assignment.id])
            button = Button.dialog(
                f"Convert {assignment.slug} again",
                address,
                "judging.add_problemversion",
            )
            yield Notice(WARNING, title, detail, button, for_setup=True)
