"""Compare the points of stored contests under the rule of 0.3.0 and under today's, once, so that no ranking changes in silence."""

from collections.abc import Mapping
from typing import Any

from contests.models import Activity, PointsCorrection
from contests.publishing.results import results
from contests.publishing.standings import as_version_2, basis_of
from contests.standings.points import format_points
from contests.standings.published import table_of
from judging.transactions import one_transaction

Cells = dict[tuple[str, str], float]
"""Points by problem and team."""


def compare_points() -> list[Activity]:
    """Compare the problems that wait for it. Return the contests in which points changed."""
    waiting = PointsCorrection.objects.filter(changes__isnull=True)
    contests = Activity.objects.filter(id__in=waiting.values("assignment__round__activity"))
    return [contest for contest in contests if _compare(contest)]


def _compare(contest: Activity) -> bool:
    basis = basis_of(contest, results(contest))
    before, after = _cells(as_version_2(basis)), _cells(basis)
    changed = [cell for cell in after if format_points(before[cell]) != format_points(after[cell])]
    waiting = PointsCorrection.objects.filter(changes__isnull=True, assignment__round__activity=contest)
    with one_transaction():
        for correction in waiting.select_related("assignment__round"):
            name = f"{correction.assignment.round.position}/{correction.assignment.slug}"
            teams = [team for problem, team in changed if problem == name]
            correction.changes = [{"team": team, "before": before[name, team], "after": after[name, team]} for team in teams]
            if correction.changes:
                correction.save()
            else:
                correction.delete()
    return bool(changed)


def _cells(basis: Mapping[str, Any]) -> Cells:
    table: list[dict[str, Any]] = table_of(basis)
    return {(problem, row["team"]): float(cell["score"]) for row in table for problem, cell in row["problems"].items()}
