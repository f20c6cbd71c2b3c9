"""Bring a feed up to date: build again what may have changed, and store the objects that differ under a new version.

The ledger says which submissions to look at. For everything else, `stamps.py` tells what changed.
"""

from dataclasses import dataclass
from uuid import UUID

from django.db import connection
from django.db.models import Q

from contests.features.contest_api.documents import contest
from contests.features.contest_api.documents.clarifications import clarification_items
from contests.features.contest_api.documents.submissions import BATCH, submission_items
from contests.features.contest_api.documents.teams import team_items
from contests.features.contest_api.feed.stamps import Source, row_stamps_of, runs_so_far, stamps_of
from contests.features.contest_api.feed.store import DELETED, Sources, differences, ended_in, save
from contests.features.contest_api.snapshot import COLLECTIONS
from contests.features.contest_api.view import Audience, Item, View, current_view
from contests.models import ContestSubmission, EventFeed, FeedObject
from judging.errors import NotFound
from judging.ledger import feed as ledger
from judging.transactions import one_transaction


@dataclass(frozen=True, slots=True)
class Head:
    """The newest version of a feed that is up to date, and the version in which the feed has `ended`."""

    feed: UUID
    epoch: int
    version: int
    ended: int | None = None


def feed_of(activity: UUID, audience: Audience) -> EventFeed:
    return EventFeed.objects.only("epochs").get_or_create(activity_id=activity, audience=audience.name)[0]


def update(feed: UUID, audience: Audience) -> Head:
    """Bring the feed up to date, however many steps that takes."""
    while (head := step(feed, audience)) is None:
        pass
    return head


def step(feed_id: UUID, audience: Audience) -> Head | None:
    """Do a bounded part of the work; None when more is left. Without news it writes nothing. Raises NotFound."""
    epoch = ledger.current_epoch()
    with one_transaction():
        feed = _locked(feed_id)
        # The snapshot is taken first: what is committed later is news in the next step.
        snapshot = ledger.current_snapshot()
        view = current_view(feed.activity_id, audience)
        running = runs_so_far(view)
        stamps = stamps_of(view, epoch, running)
        stale = {name for name, stamp in stamps.items() if feed.stamps.get(name) != stamp}

        rows = _renew_row_stamps(feed, view) if Source.SETUP in stale else []
        due = set(feed.pending)
        if Source.SUBMISSIONS in stale:
            due.update(_all_submissions(feed, view))
        else:
            due.update(_changed_submissions(view, rows, since=feed.snapshot, until=snapshot))
        if Source.RUNS in stale:
            due.update(running)

        if due or stale:
            numbers = sorted(due)
            feed.snapshot = snapshot
            feed.pending = numbers[BATCH:]
            feed.stamps = stamps
            _rebuild(feed, view, numbers[:BATCH], stale)
            feed.epochs[str(epoch)] = feed.version
            feed.save()
        return None if feed.pending else Head(feed.id, epoch, feed.version, ended_in(feed))


def _locked(feed: UUID) -> EventFeed:
    """The lock is advisory, because a row's lock is a write."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_advisory_xact_lock(hashtextextended(%s, 0))", [f"event feed {feed}"])
    found = EventFeed.objects.defer("row_stamps").filter(id=feed).first()
    if found is None:
        raise NotFound
    return found


def _renew_row_stamps(feed: EventFeed, view: View) -> list[str]:
    """Note the stamps of teams and ruled submissions, and return the ids of the changed ones."""
    before = feed.row_stamps
    feed.row_stamps = now = row_stamps_of(view)
    return [row for row in before | now if before.get(row) != now.get(row)]


def _all_submissions(feed: EventFeed, view: View) -> list[int]:
    """Return the numbers of the visible submissions, and of those that the feed has had."""
    visible = ContestSubmission.objects.filter(lane__in=view.problems).order_by()
    stored = FeedObject.objects.filter(feed=feed, type="submissions")
    earlier = map(int, stored.values_list("source", flat=True))
    return [*visible.values_list("number", flat=True), *earlier]


def _changed_submissions(view: View, rows: list[str], *, since: str, until: str) -> list[int]:
    """Return the numbers of those with new records, and of those of these teams and submissions."""
    threads = ledger.threads_changed(since=since, until=until, lanes=view.problems)
    if not threads and not rows:
        return []
    has_changed = Q(submission__thread__in=threads) | Q(team__in=rows) | Q(id__in=rows)
    changed = ContestSubmission.objects.filter(has_changed, lane__in=view.problems)
    return list(changed.order_by().values_list("number", flat=True))


def _rebuild(feed: EventFeed, view: View, numbers: list[int], stale: set[str]) -> None:
    """Build these submissions and the stale sources, and store the objects that differ."""
    # A submission without items is gone.
    sources: Sources = {str(number): [] for number in numbers}
    sources |= {str(number): items for number, items in submission_items(view, numbers)}
    objects = differences(feed, sources)

    stale = set(stale)
    if any(one.type != "runs" for one in objects):
        stale.add(Source.RANKING)
        if _needs_languages(feed, sources, objects):
            stale.add(Source.LANGUAGES)
    if feed.pending:
        # The ranking must come after all submissions. The empty stamp makes it stale next time.
        stale.discard(Source.RANKING)
        feed.stamps[Source.RANKING] = ""

    objects += differences(feed, _other_sources(view, stale))
    if objects:
        feed.version += 1
        save(feed, objects)


def _needs_languages(feed: EventFeed, sources: Sources, objects: list[FeedObject]) -> bool:
    """Return True if a new submission has a language that the feed has not named."""
    changed = [sources[one.source] for one in objects if one.type == "submissions"]
    # The first item is the submission itself. A deleted submission has no items.
    used = {items[0].data["language_id"] for items in changed if items}
    named = FeedObject.objects.filter(feed=feed, source=Source.LANGUAGES, object_id__in=used)
    return named.exclude(data=DELETED).count() < len(used)


def _other_sources(view: View, stale: set[str]) -> Sources:
    """Build the stale sources that are not about single submissions."""

    def items(*kinds: str) -> list[Item]:
        return [Item(kind, data) for kind in kinds for data in COLLECTIONS[kind](view)]

    built: Sources = {}
    if Source.SETUP in stale:
        built[Source.SETUP] = [
            Item("contest", contest.contest(view)),
            *items("judgement-types", "groups", "organizations"),
            *team_items(view),
        ]
    if Source.LANGUAGES in stale:
        built[Source.LANGUAGES] = items("languages")
    if Source.CLARIFICATIONS in stale:
        built[Source.CLARIFICATIONS] = list(clarification_items(view))
    if Source.RANKING in stale:
        # Without facts, a problem's maximum score comes with its first result.
        state = Item("state", contest.state(view))
        built[Source.RANKING] = [state, *items("problems", "awards")]
    return built
