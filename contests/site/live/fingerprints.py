"""Short texts that change when an open page of a team needs its own parts again.

A page has the fingerprints that it was rendered with, and its stream tells the present ones. They change only with what the team
may learn: otherwise the moment of an event would give a hidden result away.
"""

from collections.abc import Callable
from functools import wraps
from typing import Any

import msgspec
from django.http import HttpRequest
from django.http.response import HttpResponseBase
from django.utils.crypto import salted_hmac

from contests.site.live.change_markers import TeamMarkers, read_markers
from contests.site.viewer import Viewer
from contests.visibility.secrecy import Sight

MARKERS = "assize.markers"
"""The key of a request's META under which `fingerprinted` leaves what it has read."""


def fingerprinted(view: Callable[..., HttpResponseBase], *, only_with_login: bool = False) -> Callable[..., HttpResponseBase]:
    """Decorate the view of a page that shows a team's submissions. The template tag `stream` writes the fingerprints into it."""

    @wraps(view)
    def reading_first(request: HttpRequest, slug: str, **arguments: Any) -> HttpResponseBase:
        accounts = [request.user.pk] if request.user.pk else []
        if accounts or not only_with_login:
            request.META[MARKERS] = read_markers(slug, accounts)
        return view(request, slug, **arguments)

    return reading_first


def setup_fingerprint(viewer: Viewer, setup: str) -> str:
    """Return what changes for many teams at once: by the jury's hand, or by the clock."""
    times = viewer.timetable
    # Verdicts of practice wait until the last team has finished.
    finished = [times.is_over(part, at=viewer.now) for part in times.parts]
    return _digest([setup, viewer.stage, viewer.parts, viewer.access, finished, viewer.stopped is None])


def own_fingerprint(viewer: Viewer, own: TeamMarkers) -> str:
    """Return what changes with a team's submissions, as far as it may see them."""
    secrecy = viewer.secrecy
    known: list[str | None] = []
    for in_part in own.sent:
        sight = secrecy.sight(in_part.part, late_lane=in_part.late_lane)
        known.append(in_part.identities)
        # The duration of judging would tell how many tests a program passes.
        if sight is not Sight.ARRIVAL:
            known.append(in_part.states)
        if sight is Sight.RESULT:
            known.append(in_part.results)
            known.append(in_part.progress if secrecy.feedback.first_failed else None)
    return _digest(known)


def features_fingerprint(own: TeamMarkers) -> str:
    """Return what changes with the features' rows about a team, such as comments and grades."""
    return _digest(own.of_features)


def _digest(values: object) -> str:
    """Every process gives the same text for equal values, and a reader cannot guess the values from it."""
    written = msgspec.json.encode(values, order="deterministic")
    return salted_hmac("fingerprint", written, algorithm="sha256").hexdigest()[:16]
