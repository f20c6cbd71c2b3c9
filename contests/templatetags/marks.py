"""The operators' pieces of HTML, for templates."""

from django import template

from contests.admin.shared import html

register = template.Library()

for piece in (html.badge, html.state_badge, html.moment, html.span, html.countdown, html.code, html.short, html.link, html.pools, html.ask):
    register.simple_tag(piece)
register.simple_tag(html.minute)
register.simple_tag(html.fingerprint)
register.simple_tag(html.need)
register.filter("spoken", html.spoken)
register.filter("page_of", html.page_of)
