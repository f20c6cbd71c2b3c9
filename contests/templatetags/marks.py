"""The operators' pieces of HTML, for templates."""

from typing import Any

from django import template
from django.conf import settings
from django.contrib import admin
from django.db.models import Model
from django.urls import reverse
from django.utils.safestring import SafeString

from contests.admin.menu import current_contest
from contests.admin.shared import html
from contests.admin.shared.json_preview import document
from contests.site.wording import worded
from contests.templatetags.wording import contest_in
from judging.files.file_responses import shown
from judging.rules.wording import reworded

register = template.Library()

for piece in (html.badge, html.state_badge, html.moment, html.span, html.countdown, html.code, html.short, html.link, html.pools):
    register.simple_tag(piece)
for tag in (html.minute, html.fingerprint, html.need, html.job_link, html.runner_link, html.lease_outcome, html.copyable):
    register.simple_tag(tag)
for change in (html.spoken, html.page_of, html.with_warnings, document, shown, current_contest, reworded):
    register.filter(change)


@register.simple_tag
def command() -> str:
    """Return what this program is called here: `assize` or `manage.py`."""
    return settings.COMMAND


@register.simple_tag(takes_context=True)
def ask(context: template.Context, text: str, address: str, style: str = "button", label: str = "") -> SafeString:
    """Show a link that opens a dialog. A text written in the template gets the contest's words; a variable may hold a user's."""
    if isinstance(text, SafeString):
        text = SafeString(worded(text, contest_in(context)))
    return html.ask(text, address, style, label)


@register.inclusion_tag("operators/shared/acts.html", takes_context=True)
def acts(context: template.RequestContext, row: Model, *names: str) -> dict[str, Any]:
    """Show the buttons that this account may press for a row: those named, or all of `actions_detail` and the history."""
    page: Any = admin.site.get_model_admin(type(row))
    buttons = page.buttons(context.request, row, names)
    return {"row": row, "opts": page.opts, "acts": buttons, "with_history": not names, "contest": contest_in(context)}


@register.inclusion_tag("operators/shared/headings.html")
def headings(*titles: str) -> dict[str, Any]:
    """Show the head of a table."""
    return {"titles": titles}


@register.simple_tag(takes_context=True)
def joining_address(context: template.Context) -> str:
    """Return where teams type a joining code."""
    return str(context["request"].build_absolute_uri(settings.PUBLIC_URL + reverse("join")))
