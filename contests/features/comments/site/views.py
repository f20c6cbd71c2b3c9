"""A team answers the jury's comments on its program, or marks them as read."""

from uuid import UUID

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.urls import reverse
from django.views.decorators.http import require_POST

from config.shared.pages.refusals import unsent, words_for_teams
from contests.features.comments import changes
from contests.features.comments.site.posted import posted_number, posted_place
from contests.models import ContestSubmission
from contests.site.viewer import Viewer, viewer_of
from contests.visibility.lookups import one_of
from judging.errors import Refusal


def answer(request: HttpRequest, slug: str, submission: UUID) -> HttpResponse:
    """Take an answer, and lead back to its line. A refused text is given back."""
    back = reverse("submission_page", args=[slug, submission])
    if request.method != "POST":  # a browser comes back here with another language or theme, after a refusal
        viewer_of(request, slug)
        return redirect(back)
    text = request.POST.get("text", "")
    if not request.user.is_authenticated:
        return unsent(request, text, back=back)
    viewer = viewer_of(request, slug)
    sent = _own(viewer, submission)
    place = posted_place(request)
    seen = posted_number(request, "seen", default=0)
    try:
        changes.answer(sent, place, text, seen=seen)
    except Refusal as refusal:
        form = {"submission": sent.id, "place": place, "seen": seen, "text": text, "most": changes.MAX_CHARACTERS}
        context = {"viewer": viewer, "contest": viewer.contest, "refused": words_for_teams(refusal), **form}
        return render(request, "comments/site/refused.html", context, status=refusal.status)
    return redirect(f"{back}#{place.anchor}")


@require_POST
def read(request: HttpRequest, slug: str, submission: UUID) -> HttpResponse:
    """Remember that the team has read the comments that its page showed."""
    sent = _own(viewer_of(request, slug), submission)
    changes.mark_comments_read(sent, seen=posted_number(request, "seen", default=0))
    return redirect("submission_page", slug, submission)


def _own(viewer: Viewer, submission: UUID) -> ContestSubmission:
    if viewer.team is None:
        raise Http404
    return one_of(viewer.team.submissions.existing(), submission)
