"""The operators' pieces of HTML, for templates."""

from django import template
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
