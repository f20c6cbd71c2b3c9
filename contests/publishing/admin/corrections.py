"""Find the problems on which an upgrade changed points."""

from collections.abc import Iterator
from datetime import datetime

from django.urls import reverse

from contests.models import Activity, PointsCorrection
from contests.notices import WARNING, Button, Notice
from contests.scoreboard.facts import present_points
from contests.standings.points import format_points
from judging.text import many

NAMED_TEAMS = 3


def points_notices(contest: Activity, _now: datetime) -> Iterator[Notice]:
    """Yield a line for each such problem, until the jury has rejudged it or published the results again."""
    corrections = PointsCorrection.objects.filter(assignment__round__activity=contest, changes__isnull=False).exclude(changes=[])
    for correction in corrections.select_related("assignment").order_by("assignment"):
        if _is_settled(contest, correction):
            continue
        letter = correction.assignment.slug
        advice = "Rejudge it, so that all subtasks combine."
        if present_points([correction.assignment])[str(correction.assignment.lane_id)].one_point_versions:
            advice = "Its package gives 1 point, which counted as a whole pass-fail problem. If it must give more, edit it and rejudge it."
        if contest.publications.exists():
            advice += " The published results have the old points: publish them again."
        title = f"The upgrade corrected points on {letter}."
        detail = f"{_changes(contest, correction)} {advice}"
        address = reverse("jury_submissions", args=[contest.slug], query={"problem": letter})
        button = Button(f"Rejudge {letter}", address)
        yield Notice(WARNING, title, detail, button, icon="replay")


def _is_settled(contest: Activity, correction: PointsCorrection) -> bool:
    if contest.publications.exists():
        return contest.publications.filter(at__gt=correction.created_at).exists()
    teams = [change["team"] for change in correction.changes or []]
    concerned = correction.assignment.submissions.counting().filter(team__in=teams)
    return not concerned.filter(job__created_at__lt=correction.created_at).exists()


def _changes(contest: Activity, correction: PointsCorrection) -> str:
    """Return the first changes in words, and how many others there are."""
    changes = correction.changes or []
    first = changes[:NAMED_TEAMS]
    teams = contest.participants.filter(id__in=[change["team"] for change in first])
    names = {str(team.id): team.name for team in teams}
    words = []
    for change in first:
        name = names.get(change["team"], "An erased team")
        words.append(f"{name} from {format_points(change['before'])} to {format_points(change['after'])}")
    if len(changes) > len(first):
        words.append(f"and {many(len(changes) - len(first), 'more team')}")
    return f"{', '.join(words)}."
