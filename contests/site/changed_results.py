"""Tell a team of each result that has changed, until it has read that."""

from dataclasses import dataclass
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.views.decorators.http import require_POST

from config.shared.prepared import Parameter, prepared
from contests.models import ContestSubmission, ManualVerdict, ReadResult
from contests.scoreboard.board import board_of
from contests.site.submissions import Entry, entries, verdict_in_words
from contests.site.viewer import Viewer, viewer_of
from contests.standings.compute import POINTS
from judging.models import Submission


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
    if not ids:
        return []
    contest = viewer.contest
    read_results = ReadResult.objects.in_bulk(ids)
    changed = {}
    for sent in viewer.submissions.some(ids):
        results = [job.result for job in sent.attempts[::-1] if hasattr(job, "result")]
        first = next((result for result in results if result.verdict), None)
        known = read_results.get(sent.id, first)
        if known is None or sent.verdict is None:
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
