"""The jury comments on a line of a program, marks answers as read, and removes comments."""

from uuid import UUID

from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse, HttpResponseNotAllowed
from django.shortcuts import redirect
from django.urls import reverse

from config.shared.signing import actor
from contests.admin.shared.page import contest_page, shown
from contests.features.comments import changes
from contests.features.comments.site.posted import posted_number, posted_place
from contests.features.comments.threads import discussion_of
from contests.lines import LineNotes, Place
from contests.models import ContestSubmission
from contests.site.viewer import Viewer
from contests.visibility.lookups import JURY, one_of
from judging.admin.actors import actors
from judging.errors import Refusal

WRITE_TO_TEAMS = "contests.answer_clarification"
PERMISSIONS = (WRITE_TO_TEAMS, JURY, "judging.view_submissionfile")
"""A comment needs all of these. Judges have them."""


def line_notes(request: HttpRequest, sent: ContestSubmission) -> LineNotes:
    """Return what a submission's page needs for its comments."""
    discussion = discussion_of(sent.id)
    may_comment = bool(sent.team_id and not sent.submission.deleted_at and request.user.has_perms(PERMISSIONS))
    authors = {comment.by for thread in discussion.threads for comment in thread.comments}
    facts = {
        "discussion": discussion,
        "commenters": [(word, found.name) for word, found in actors(authors - {""}).items()],
        "may_comment": may_comment,
        "line_form": "comment-" if may_comment else "",
        "most": changes.MAX_CHARACTERS,
    }
    return LineNotes(discussion.places, facts)


@contest_page(WRITE_TO_TEAMS)
def write(request: HttpRequest, viewer: Viewer, submission: UUID) -> HttpResponse:
    """Take a comment, and lead back to its line. A refused text is given back."""
    sent = _submission(request, viewer, submission)
    if request.method != "POST":
        return HttpResponseNotAllowed(["POST"])
    text = request.POST.get("text", "")
    place = posted_place(request)
    seen = posted_number(request, "seen", default=0)
    try:
        changes.comment(sent, place, text, by=actor(request), seen=seen)
    except Refusal as refusal:
        form = {"sent": sent, "file": place.file, "line": place.line, "seen": seen, "text": text, "most": changes.MAX_CHARACTERS}
        page = shown(request, "comments/operators/refused.html", viewer, "Comment not sent", refused=refusal.detail, **form)
        page.status_code = refusal.status
        return page
    return _back(request, viewer, sent, place)


@contest_page(WRITE_TO_TEAMS)
def read(request: HttpRequest, viewer: Viewer, submission: UUID) -> HttpResponse:
    """Remember that the jury has read the answers that its page showed."""
    sent = _submission(request, viewer, submission)
    if request.method != "POST":
        return HttpResponseNotAllowed(["POST"])
    changes.mark_answers_read(sent, seen=posted_number(request, "seen", default=0))
    return _back(request, viewer, sent, None)


@contest_page(WRITE_TO_TEAMS)
def remove(request: HttpRequest, viewer: Viewer, submission: UUID, comment: int) -> HttpResponse:
    """Remove a comment or an answer."""
    sent = _submission(request, viewer, submission)
    if request.method != "POST":
        return HttpResponseNotAllowed(["POST"])
    return _back(request, viewer, sent, changes.remove(sent, comment))


def _submission(request: HttpRequest, viewer: Viewer, submission: UUID) -> ContestSubmission:
    if not request.user.has_perms(PERMISSIONS):
        raise PermissionDenied
    return one_of(viewer.contest.submissions.existing().select_related("submission"), submission)


def _back(request: HttpRequest, viewer: Viewer, sent: ContestSubmission, place: Place | None) -> HttpResponse:
    """Lead to the submission's page. The query names the list that the keys j and k go through."""
    address = reverse("jury_submission", args=[viewer.contest.slug, sent.id])
    if request.GET:
        address += f"?{request.GET.urlencode()}"
    return redirect(f"{address}#{place.anchor}" if place else address)
