"""Offer the rejudging after a problem has got a new version."""

from django.contrib import messages
from django.http import HttpRequest
from django.urls import reverse
from django.utils.html import format_html

from config.shared.admin import html
from contests.models import Assignment


def offer_rejudging(request: HttpRequest, assignment: Assignment) -> None:
    """Show the button that rejudges the problem on the next page, if teams have sent something."""
    if not assignment.submissions.existing().exclude(team=None).exists():
        return
    text = f"Earlier verdicts of {assignment.slug} stay until it is rejudged."
    if request.user.has_perm("judging.rejudge_submission"):
        address = reverse("jury_rejudge", args=[assignment.round.activity.slug], query={"problem": assignment.lane_id})
        text = format_html("{} {}", text, html.ask(f"Rejudge {assignment.slug}", address))
    messages.warning(request, text)
