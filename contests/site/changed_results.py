"""Tell a team of each result that has changed, until it has read that."""

from dataclasses import dataclass
from datetime import datetime
from typing import Any
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.db.models.functions import Coalesce
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.views.decorators.http import require_POST

from config.shared.prepared import Parameter, prepared
from contests.models import ContestSubmission, ManualVerdict, ReadResult
from contests.scoreboard.board import board_of
from contests.site.submissions import Entry, entries, verdict_in_words
from contests.site.viewer import Viewer, viewer_of
from contests.standings.compute import POINTS
from judging.models import RejudgingItem, Result, Submission


@dataclass(frozen=True, slots=True)
class ChangedResult:
    """`before` is the verdict that the team knew. If only the points differ, it is the same."""

    sent: ContestSubmission
    entry: Entry
    before: str

    @property
    def mark(self) -> str:
        """Return what the page has shown, so that a later change is not marked as read with it."""
        return str(self.sent.manual_verdict_id or self.sent.result_id)


def changed_results(viewer: Viewer) -> list[ChangedResult]:
    """Return the results that differ from what the team has read, or else from their first."""
    if viewer.team is None:
        return []
    ids = [id_ for (id_,) in _judged_again(viewer.team.id)]
    known_before = _known_before(viewer, ids) if ids else {}
    if not known_before:
        return []
    contest = viewer.contest
    changed = {}
    for sent in viewer.submissions.some(known_before):
        known = known_before[sent.id]
        if sent.is_withheld or sent.verdict is None:
            continue
        before, now = (verdict_in_words(contest, one) for one in (known.verdict, sent.verdict))
        if before != now or (contest.scoring in POINTS and known.score != sent.score):
            changed[sent.id] = sent, before, now
    if not changed:
        return []

    board = board_of(contest, viewer.access, now=viewer.now)
    found = []
    for entry in entries(viewer, [sent for sent, _, _ in changed.values()], board):
        sent, before, now = changed[entry.id]
        # The entry of one that does not count has no verdict.
        if entry.title == now:
            found.append(ChangedResult(sent, entry, before))
    return found


def _known_before(viewer: Viewer, ids: list[UUID]) -> dict[UUID, Any]:
    """Return the result that the team knew, for those that have another now."""
    on_hold = Exists(RejudgingItem.objects.filter(job=OuterRef("job"), aside=True))
    columns = ("submission", "verdict", "score", "created_at")
    present = ContestSubmission.objects.filter(id__in=ids).exclude(verdict=None)
    present = present.annotate(since=Coalesce("manual_verdict__at", "result__created_at"))
    found = present.values_list("id", "part", "verdict", "score", "since", named=True)
    rows = {row.id: row for row in found}

    def was_withheld(submission: UUID, at: datetime) -> bool:
        return viewer.submissions.secrecy.was_withheld(rows[submission].part, at=at)

    # A team sees the first result. In an exam it sees the last one that was withheld.
    known: dict[UUID, Any] = {}
    results = Result.objects.filter(~on_hold, submission__in=list(rows)).exclude(verdict="")
    for result in results.order_by("attempt").values_list(*columns, named=True):
        if result.submission not in known or was_withheld(result.submission, result.created_at):
            known[result.submission] = result
    known |= {id_: row for id_, row in rows.items() if was_withheld(id_, row.since)}
    known |= ReadResult.objects.in_bulk(ids)

    differing = {}
    for id_, row in rows.items():
        before = known.get(id_, row)
        has_other_points = viewer.contest.scoring in POINTS and before.score != row.score
        if before.verdict != row.verdict or has_other_points:
            differing[id_] = before
    return differing


@prepared
def _judged_again(team: Parameter) -> QuerySet[Submission, tuple[UUID]]:
    """Every page asks this, so it computes no verdict."""
    by_hand = Exists(ManualVerdict.objects.filter(submission=OuterRef("id")))
    was_read = Exists(ReadResult.objects.filter(submission=OuterRef("id")))
    found = Submission.objects.filter(Q(attempts__gt=1) | by_hand | was_read, author=team)
    return found.order_by().values_list("id")


@require_POST
def read(request: HttpRequest, slug: str, submission: UUID) -> HttpResponse:
    """Remember the result that the team was shown, and lead to its details."""
    viewer = viewer_of(request, slug)
    if viewer.team is None:
        raise Http404
    sent = viewer.submissions.one(submission)
    for change in changed_results(viewer):
        shown = change.sent
        if shown.id == sent.id and change.mark == request.POST.get("seen"):
            values = {"team": viewer.team, "verdict": shown.verdict, "score": shown.score}
            ReadResult.objects.update_or_create(submission_id=sent.id, defaults=values)
    return redirect("submission_page", slug, sent.id)
