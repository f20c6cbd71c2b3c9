"""The link from an operators' page to the manual."""

from django import template
from django.http import HttpRequest
from django.urls import reverse

from config.manual.topics import topic_of

register = template.Library()


@register.filter
def manual_topic(request: HttpRequest) -> str:
    """Return the address of the section that explains the requested page, or else of the manual's index."""
    match = getattr(request, "resolver_match", None)
    topic = topic_of(match.view_name) if match else None
    return reverse("manual") + (topic or "")
