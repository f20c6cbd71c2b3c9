"""Keep a feed open after its view has returned. `open_feeds.py` uses this on the server."""

from collections.abc import Collection
from dataclasses import dataclass
from uuid import UUID

from contests.features.contest_api.feed.pages import Cursor
from contests.features.contest_api.feed.update import Head, step
from contests.features.contest_api.readers import Reader, still_allowed
from contests.features.contest_api.versions import CURRENT, Version
from judging.errors import ServerMaintenance
from judging.models import Installation, Maintenance


@dataclass(frozen=True, slots=True)
class Subscription:
    """A request for a feed that the view has accepted. Unless it `stays_open`, it ends after what there is."""

    feed: UUID
    reader: Reader
    cursor: Cursor
    stays_open: bool
    version: Version = CURRENT


def poll(feed: UUID, readers: Collection[Reader]) -> tuple[Head | None, set[Reader]]:
    """Take one step for all readers of a feed. Return its head, and the readers that may go on. Raises a Refusal."""
    if Installation.read().level == Maintenance.CLOSED:
        raise ServerMaintenance
    return step(feed, next(iter(readers)).audience), still_allowed(readers)
