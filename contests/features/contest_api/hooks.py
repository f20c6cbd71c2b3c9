"""What the feature adds to the site and to contests."""

from collections.abc import Collection, Iterator

from django.contrib.auth.models import User
from django.http import HttpRequest
from django.urls import reverse

from config.shared.registry import PANELS, UPLOADERS, Panel, Uploader
from contests.admin.problems.detail_view import CHANGE_PACKAGES
from contests.features.contest_api.authentication import login_of
from contests.features.contest_api.base import MAX_BODY_BYTES, PREFIXES
from contests.features.contest_api.writing.submissions import max_body_bytes
from contests.models import EventFeed, FeedObject, Participant, Shadow
from contests.notices import DONE, Button, Notice
from contests.registry import (
    ERASING,
    FINAL_CHECKS,
    Erasing,
)
from contests.site.viewer import Viewer
from contests.site.wording import worded
from judging.errors import RateLimited, Unauthenticated


def _sender(request: HttpRequest) -> tuple[str, int] | None:
    """Return the team or tool of basic credentials. The view tells what is wrong with others."""
    try:
        login = login_of(request)
    except RateLimited, Unauthenticated:
        return None
    if isinstance(login, User):
        return f"user:{login.pk}", max_body_bytes()
    return (f"key:{login.id}", MAX_BODY_BYTES) if login else None


@FINAL_CHECKS.add
def _export(viewer: Viewer) -> Iterator[Notice]:
    address = reverse("jury_export", args=[viewer.contest.slug], query={"background": "start"})
    words = worded("The $contest for the ICPC tools or another system", viewer.contest)
    button = Button("Export contest package", address, CHANGE_PACKAGES)
    yield Notice(DONE, words, button=button, order=80)


def _empty_feeds(teams: Collection[Participant]) -> None:
    """Event feeds have copies of a team's name and questions. Their next update writes again what still exists."""
    feeds = FeedObject.objects.filter(feed__activity__in=[team.activity_id for team in teams])
    feeds.filter(source__in=("setup", "clarifications")).exclude(data="null").update(data="")


def _stays(teams: Collection[Participant]) -> Iterator[str]:
    """A feed keeps the ids of what is gone, whether the contest serves it or follows it."""
    contests = [team.activity_id for team in teams]
    if any(model.objects.filter(activity__in=contests).exists() for model in (EventFeed, Shadow)):
        yield "in event feeds, the ids of the team and its affiliation, which can contain their names"


UPLOADERS.add(Uploader(PREFIXES, _sender))
PANELS.add(Panel("operators/settings", "contest_api/on_settings.html"))
PANELS.add(Panel("site/terminal", "contest_api/terminal.html"))
ERASING.add(Erasing(with_teams=_empty_feeds, stays=_stays))
