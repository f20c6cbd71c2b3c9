"""Store the objects of a feed, each at the position where it is sent."""

import re

import msgspec

from contests.features.contest_api.view import Item
from contests.models import EventFeed, FeedObject

Sources = dict[str, list[Item]]

DELETED = "null"
ORDER = (
    *("contest", "judgement-types", "languages", "problems", "groups", "organizations", "teams", "state"),
    *("submissions", "judgements", "clarifications", "runs", "awards"),
)
"""An object comes after those that it refers to. Deletions follow in the opposite order, and a final state is last."""
UNREFERENCED = f"{ORDER.index('runs'):02}"
"""No object refers to one at this position or later."""
LAST = "99"
SINGLE = ("contest", "state")


def differences(feed: EventFeed, sources: Sources) -> list[FeedObject]:
    """Return unsaved rows for the objects of these sources that are new, changed or gone."""
    stored = FeedObject.objects.filter(feed=feed, source__in=sources).exclude(data=DELETED)
    old = {row[:4]: row[4:] for row in stored.values_list("source", "type", "object_id", "is_private", "owner", "data")}
    rows = []
    for source, items in sources.items():
        for item in items:
            code, data = "" if item.type in SINGLE else item.data["id"], msgspec.json.encode(item.data).decode()
            if old.pop((source, item.type, code, item.is_private), None) != (item.owner, data):
                rows.append(_row(source, item, code, data))
    gone = [_row(source, Item(kind, {}, owner, private), code, DELETED) for (source, kind, code, private), (owner, _) in old.items()]
    return rows + gone


def _row(source: str, item: Item, code: str, data: str) -> FeedObject:
    rank = 2 * len(ORDER) - ORDER.index(item.type) if data == DELETED else ORDER.index(item.type)
    # A letter for the length of each number sorts 9 before 10.
    sortable = re.sub(r"\d+", lambda number: chr(ord("a") + len(number[0])) + number[0], code) if source.isdecimal() else code
    position = LAST if item.data.get("finalized") else f"{rank:02}{sortable}--{item.is_private:d}"
    readers = {"owner": item.owner, "is_private": item.is_private}
    return FeedObject(source=source, type=item.type, object_id=code, data=data, position=position, **readers)


def save(feed: EventFeed, rows: list[FeedObject]) -> None:
    """Store the rows under the feed's version."""
    for row in rows:
        row.feed_id, row.created, row.changed = feed.id, feed.version, feed.version
    FeedObject.objects.bulk_create(
        rows,
        batch_size=2000,
        update_conflicts=True,
        unique_fields=["feed", "source", "type", "object_id", "is_private"],
        update_fields=["owner", "data", "position", "changed"],
    )


def ended_in(feed: EventFeed) -> int | None:
    """Return the version that set `end_of_updates`; None while that is not set."""
    final = FeedObject.objects.filter(feed=feed, position=LAST).values_list("data", "changed").first()
    if final is None:
        return None
    state, version = final
    return version if msgspec.json.decode(state)["end_of_updates"] else None
