"""The operators' pieces of HTML, for templates."""

from typing import Any

from django import template
from django.contrib import admin
from django.db.models import Model
from django.utils.html import format_html, format_html_join

from contests.admin.shared import html
from judging.files.source_text import Piece

register = template.Library()

for piece in (html.badge, html.state_badge, html.moment, html.span, html.countdown, html.code, html.short, html.link, html.pools, html.ask):
    register.simple_tag(piece)
register.simple_tag(html.minute)
register.simple_tag(html.fingerprint)
register.simple_tag(html.need)
register.filter("spoken", html.spoken)
register.filter("page_of", html.page_of)


@register.filter
def with_warnings(pieces: tuple[Piece, ...]) -> str:
    """Return a line of a user's text with its invisible characters marked. A template would add white space to it."""
    marked = (format_html('<mark title="{}">{}</mark>', one.warning, one.text) if one.warning else one.text for one in pieces)
    return format_html_join("", "{}", zip(marked))


@register.inclusion_tag("operators/shared/acts.html", takes_context=True)
def acts(context: template.RequestContext, row: Model, *names: str) -> dict[str, Any]:
    """Show the buttons that this account may press for a row: those named, or all of `actions_detail` and the history."""
    page: Any = admin.site.get_model_admin(type(row))
    return {"row": row, "opts": page.opts, "acts": page.buttons(context.request, row, names), "with_history": not names}
