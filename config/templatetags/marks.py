"""The operators' pieces of HTML, for templates."""

from typing import Any

from django import template
from django.conf import settings
from django.contrib import admin
from django.db.models import Model
from django.utils.html import format_html
from django.utils.safestring import SafeString

from config.shared.admin import html
from config.shared.admin.side_bar import MENU
from config.shared.contests import contests
from judging.files.file_responses import shown
from judging.markup import pieces
from judging.markup.json_preview import document
from judging.models import Job
from judging.rules.wording import reworded
from judging.text import roughly

register = template.Library()

for piece in (html.badge, pieces.state_badge, html.moment, html.span, html.countdown, html.code, html.short, html.pools):
    register.simple_tag(piece)
for tag in (html.minute, html.fingerprint, html.need, pieces.runner_link, pieces.lease_outcome, html.copyable):
    register.simple_tag(tag)
for change in (html.spoken, html.page_of, pieces.with_warnings, pieces.verdict_name, document, shown, reworded, roughly):
    register.filter(change)


@register.simple_tag(takes_context=True)
def link(context: template.Context, row: Model | None, text: object = None) -> SafeString:
    """Show a row's name. It leads to the row's page, unless that is outside the reader's limit."""
    request = context.get("request")
    if row is not None and request is not None and admin.site.is_registered(row._meta.model):
        pages: Any = admin.site.get_model_admin(row._meta.model)
        if not pages.is_open_to(request):
            return format_html("{}", row if text is None else text)
    return html.link(row, text)


@register.simple_tag(takes_context=True)
def job_link(context: template.Context, job: Job) -> SafeString:
    return link(context, job, pieces.job_name(job))


@register.simple_tag(takes_context=True)
def alerts(context: template.Context) -> str:
    """Return how many alerts there are, such as "2 alerts", for the top bar and the tab's title."""
    request = context.get("request")
    health = next(entry for entry in MENU if entry.route == "health")
    return health.mark(request).text if health.mark and request else ""


@register.simple_tag
def command() -> str:
    """Return what this program is called here: `assize` or `manage.py`."""
    return settings.COMMAND


@register.simple_tag(takes_context=True)
def ask(context: template.Context, text: str, address: str, style: str = "button", label: str = "") -> SafeString:
    """Show a link that opens a dialog. A text written in the template gets the contest's words; a variable may hold a user's."""
    if isinstance(text, SafeString):
        text = SafeString(contests().worded(text, _contest_in(context)))
    return html.ask(text, address, style, label)


@register.inclusion_tag("operators/shared/acts.html", takes_context=True)
def acts(context: template.RequestContext, row: Model, *names: str) -> dict[str, Any]:
    """Show the buttons that this account may press for a row: those named, or all of `actions_detail` and the history."""
    page: Any = admin.site.get_model_admin(type(row))
    actions = page.get_object_actions(context.request, row, names)
    contest = _contest_in(context)
    # A dropdown among Unfold's `actions_detail` holds the rare ones.
    dropdowns = [entry for entry in page.actions_detail if isinstance(entry, dict)]
    in_dropdowns = [name for dropdown in dropdowns for name in dropdown["items"]]
    rare = [] if names else in_dropdowns
    buttons: dict[str, list[Any]] = {"acts": [], "folded": []}
    for action in actions:
        # Unfold's own `@action` leaves the method as it is, and has no declaration of ours.
        method, declared = getattr(action.method, "method", action.method), getattr(action.method, "action", action)
        place = "folded" if method.__name__ in rare else "acts"
        buttons[place].append((action, contests().worded(declared.description, contest)))
    return {"row": row, "opts": page.opts, "with_history": not names, **buttons}


def _contest_in(context: template.Context) -> Any:
    return context.get("contest") or getattr(context.get("viewer"), "contest", None)


@register.inclusion_tag("operators/shared/columns.html", takes_context=True)
def columns(context: template.RequestContext, row: Model) -> dict[str, Any]:
    """Show each column of a row with its `help_text`. They name runners and queues, so an account with a limit gets none."""
    site: Any = admin.site
    fields = row._meta.concrete_fields if site.limit(context.request) is None else ()
    return {"columns": [(field, field.value_from_object(row)) for field in fields]}


@register.inclusion_tag("operators/shared/headings.html")
def headings(*titles: str) -> dict[str, Any]:
    """Show the head of a table."""
    return {"titles": titles}


@register.simple_tag(takes_context=True)
def search_hint(context: template.Context) -> str:
    """Return what the side bar's search finds."""
    return contests().worded("$Team, problem or s1042", _contest_in(context))
