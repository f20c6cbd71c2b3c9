"""Compare the points of stored contests under the rule of their release and under today's, once, so that no ranking changes in silence."""

from collections.abc import Mapping, Sequence
from typing import Any

from django.db.models import Q, QuerySet
from django.db.models.functions import Now

from contests.models import Activity, Assignment, PointsCorrection, Publication
from contests.publishing.results import results
from contests.publishing.standings import as_version_2, basis_of, without_one_point
from contests.standings.points import format_points
from contests.standings.published import Document, table_of
from contests.submissions.rulings import note_versions_of_verdicts
from judging.files.facts import fill_missing_facts, unread_versions
from judging.transactions import one_transaction

Cells = dict[tuple[str, str], float]
"""Points by problem and team."""


def compare_points() -> list[Activity]:
    """Compare the problems that wait for it, once their packages have been read. Return the contests in which points changed."""
    waiting = PointsCorrection.objects.filter(Q(changes__isnull=True) | Q(awaits_one_point=True))
    if not waiting.exists():
        return []
    fill_missing_facts()
    unread = [version.problem_id for version in unread_versions()]
    waiting = waiting.exclude(assignment__problem__in=unread)
    contests = Activity.objects.filter(id__in=waiting.values("assignment__round__activity"))
    return [contest for contest in contests if _compare(contest, waiting.filter(assignment__round__activity=contest))]


def has_same_points(publication: Publication, document: Document, basis: Document) -> bool:
    """Return True if today's `basis` gives the published points, apart from what an upgrade corrected since.

    A correction supersedes nothing: the overview asks the jury to publish again.
    """
    published = _cells(document["standings"])
    today = _cells(table_of(basis))
    corrections = PointsCorrection.objects.filter(assignment__round__activity=publication.activity_id, created_at__gt=publication.at)
    for correction in corrections.select_related("assignment__round"):
        name = _name(correction.assignment)
        if correction.changes is None or correction.awaits_one_point:
            published |= {cell: points for cell, points in today.items() if cell[0] == name}
        else:
            published |= {(name, change["team"]): change["after"] for change in correction.changes}
    return published.keys() == today.keys() and not _differing(published, today)


def _compare(contest: Activity, waiting: QuerySet[PointsCorrection]) -> bool:
    note_versions_of_verdicts(contest)
    basis = basis_of(contest, results(contest))
    today = _cells(table_of(basis))
    by_version_2, by_version_4 = _cells(table_of(as_version_2(basis))), _cells(table_of(without_one_point(basis)))
    noted = []
    with one_transaction():
        for correction in waiting.select_related("assignment__round"):
            before = by_version_2 if correction.changes is None else by_version_4
            noted.append(_note_changes(correction, before, today))
    return any(noted)


def _note_changes(correction: PointsCorrection, before: Cells, after: Cells) -> bool:
    """Store the cells of the correction's problem that differ, beside those of an earlier upgrade. Return True if any does."""
    name = _name(correction.assignment)
    teams = [team for problem, team in _differing(before, after) if problem == name]
    earlier = [change for change in correction.changes or [] if change["team"] not in teams]
    if teams and correction.changes:
        # Results that were published between the two upgrades have the old points too.
        correction.created_at = Now()
    correction.changes = [*({"team": team, "before": before[name, team], "after": after[name, team]} for team in teams), *earlier]
    correction.awaits_one_point = False
    if correction.changes:
        correction.save()
    else:
        correction.delete()
    return bool(teams)


def _name(assignment: Assignment) -> str:
    return f"{assignment.round.position}/{assignment.slug}"


def _differing(before: Cells, after: Cells) -> list[tuple[str, str]]:
    return [cell for cell in after if format_points(before[cell]) != format_points(after[cell])]


def _cells(table: Sequence[Mapping[str, Any]]) -> Cells:
    return {(problem, row["team"]): float(cell["score"]) for row in table for problem, cell in row["problems"].items()}
