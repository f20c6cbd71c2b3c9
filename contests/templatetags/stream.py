"""Tell a page's script where its stream is."""

from typing import Any
from urllib.parse import urlencode

from django import template
from django.urls import reverse
from django.utils.html import format_html
from django.utils.translation import get_language

from contests.site.live.change_markers import TeamMarkers
from contests.site.live.fingerprints import MARKERS, features_fingerprint, own_fingerprint, setup_fingerprint
from contests.site.live.subscription import PageKind, board_parameters

register = template.Library()


@register.simple_tag(takes_context=True)
def stream(context: Any) -> str:
    """Return the element that contests/static/site/live.js reads; nothing on a page that does not change for its reader."""
    viewer, request = context.get("viewer"), context.get("request")
    if not viewer or not request or not request.resolver_match or context.get("has_no_stream"):
        return ""
    route = request.resolver_match
    # A refused submission is shown on the team's page.
    kind = PageKind.CONTEST if route.url_name == "send" else PageKind.named(route.url_name)
    if not viewer.team and not kind.is_board:
        return ""
    parameters = {"kind": route.url_name if kind is PageKind.OTHER else kind.value, "language": get_language()}
    if kind.is_board:
        parameters |= board_parameters(request.GET)
    if route.url_name == "submissions" and "before" in request.GET:
        parameters["before"] = request.GET["before"]
    addresses = ""
    if kind is PageKind.PROBLEM and (balloon := context.get("balloon")):
        parameters["problem"] = balloon.id
        by_id, by_letter = (reverse("problem", args=[viewer.contest.slug, name]) for name in (balloon.id, balloon.letter))
        addresses = format_html(' data-self="{}" data-path="{}"', by_id, by_letter)
    if viewer.part_id:
        parameters["part"] = viewer.part_id
    setup = own = features = ""
    if markers := request.META.get(MARKERS):
        setup = setup_fingerprint(viewer, markers.setup)
        rows = markers.teams.get(request.user.pk, TeamMarkers())
        own = own_fingerprint(viewer, rows)
        features = features_fingerprint(rows)
    return format_html(
        '<div id="stream" data-address="{}?{}" data-kind="{}" data-stage="{}"'
        ' data-setup="{}" data-own="{}" data-features="{}"{} hidden></div>',
        reverse("events", args=[viewer.contest.slug]),
        urlencode(parameters),
        kind.value,
        viewer.stage,
        setup,
        own,
        features,
        addresses,
    )
