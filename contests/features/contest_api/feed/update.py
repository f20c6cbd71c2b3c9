"""Bring a feed up to date: build again what may have changed, and store the objects that differ under a new version.

The ledger says which submissions to look at. Everything else has a stamp, a digest of what it is built from. Time is in the
stamps too, because a freeze, an end or a thaw writes no row.
"""

from collections import defaultdict
from dataclasses import dataclass, replace
from uuid import UUID

from django.db import connection
from django.db.models import Q, TextField
from django.db.models.functions import Cast, Length

from contests.features.contest_api.documents import contest
from contests.features.contest_api.documents.clarifications import clarification_items
from contests.features.contest_api.documents.submissions import BATCH, submission_items
from contests.features.contest_api.documents.teams import team_items
from contests.features.contest_api.feed.store import DELETED, Sources, differences, ended_in, save
from contests.features.contest_api.formats import digest
from contests.features.contest_api.snapshot import COLLECTIONS
from contests.features.contest_api.view import Audience, Item, View, current_view
from contests.models import ContestSubmission, EventFeed, FeedObject
from judging.errors import NotFound
from judging.ledger import feed as ledger
from judging.models import LeaseToken
from judging.transactions import one_transaction
from runners.agent import VERSION

MINUTE_FORMAT = "%F %R"
_CLARIFICATIONS = "SELECT sum(xmin::text::bigint) FROM contests_clarification WHERE activity_id = %s"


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
        running = _with_runs(view)
        stamps = _stamps(view, epoch) | {"runs": digest(running)}
        stale = {name for name, stamp in stamps.items() if feed.stamps.get(name) != stamp}
        numbers = sorted({*feed.pending, *_changed_submissions(feed, view, snapshot, stale), *(running if "runs" in stale else ())})
        if numbers or stale:
            feed.snapshot, feed.pending = snapshot, numbers[BATCH:]
            feed.stamps = stamps | ({"ranking": ""} if feed.pending else {})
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


def _stamps(view: View, epoch: int) -> dict[str, str]:
    with connection.cursor() as cursor:
        cursor.execute(_CLARIFICATIONS, [view.contest.id])
        clarifications = cursor.fetchone()
    setup, problems = view.setup, [(one.id, view.worth[lane]) for lane, one in view.problems.items()]
    clock = (setup.start, replace(setup.rules, personal={}))
    visible = digest(VERSION, epoch, view.contest.slug, clock, problems, view.hidden_from, view.access.scoreboard, view.secrecy.version)
    maxima = [problem.worth for problem in view.shown_worth.values()]
    shared = (visible, setup.stamp, sorted(view.access.sealed), maxima)
    minute = view.now.strftime(MINUTE_FORMAT)  # for what has no stamp, such as the languages of machines
    return {
        "submissions": visible,
        "setup": digest(shared),
        "clarifications": digest(shared, clarifications),
        "languages": digest(shared, minute),
        "ranking": digest(shared, minute, contest.passed_moments(view)),
    }


def _with_runs(view: View) -> dict[int, int]:
    """Return the size of the runs so far, by the number of each submission that is being judged. The ledger does not know them."""
    if not view.feedback.tests:
        return {}
    held = LeaseToken.objects.filter(ended_at=None, runs__isnull=False, job__lane__in=view.problems).order_by("token")
    return dict(held.values_list("job__submission__number", Length(Cast("runs", TextField()))))


def _changed_submissions(feed: EventFeed, view: View, snapshot: str, stale: set[str]) -> list[int]:
    rows = _changed_rows(feed, view) if "setup" in stale else []
    numbers = ContestSubmission.objects.filter(lane__in=view.problems).order_by().values_list("number", flat=True)
    if "submissions" in stale:
        stored = FeedObject.objects.filter(feed=feed, type="submissions").values_list("source", flat=True)
        return [*numbers, *map(int, stored)]
    threads = ledger.threads_changed(since=feed.snapshot, until=snapshot, lanes=view.problems)
    return list(numbers.filter(Q(submission__thread__in=threads) | Q(team__in=rows) | Q(id__in=rows))) if threads or rows else []


def _changed_rows(feed: EventFeed, view: View) -> list[str]:
    """Return the teams whose id or clock has changed and the submissions whose verdict by hand has, and note their new stamps."""
    clocks = defaultdict(list)
    for (team, problem), clock in sorted(view.setup.rules.personal.items()):
        clocks[team].append((problem, clock))
    stamps = {str(team): digest(code, clocks[str(team)]) for team, code in view.setup.team_ids.items()}
    rulings = view.contest.submissions.exclude(manual_verdict=None).values_list("id", "manual_verdict")
    stamps |= {str(submission): str(ruling) for submission, ruling in rulings}
    before, feed.row_stamps = feed.row_stamps, stamps
    return [row for row in before | stamps if before.get(row) != stamps.get(row)]


def _rebuild(feed: EventFeed, view: View, numbers: list[int], stale: set[str]) -> None:
    sources: Sources = {str(number): [] for number in numbers}
    sources |= {str(number): items for number, items in submission_items(view, numbers)}
    rows = differences(feed, sources)
    if any(row.type != "runs" for row in rows):
        stale = stale | {"ranking"} | ({"languages"} if _needs_languages(feed, sources, rows) else set())
    rows += differences(feed, _other_sources(view, stale - {"ranking"} if feed.pending else stale))
    if rows:
        feed.version += 1
        save(feed, rows)


def _needs_languages(feed: EventFeed, sources: Sources, rows: list[FeedObject]) -> bool:
    """Return True if a new submission has a language that the feed has not named."""
    used = {item.data["language_id"] for row in rows if row.type == "submissions" for item in sources[row.source][:1]}
    return FeedObject.objects.filter(feed=feed, source="languages", object_id__in=used).exclude(data=DELETED).count() < len(used)


def _other_sources(view: View, stale: set[str]) -> Sources:
    def items(*kinds: str) -> list[Item]:
        return [Item(kind, data) for kind in kinds for data in COLLECTIONS[kind](view)]

    builders = {
        "setup": lambda: [Item("contest", contest.contest(view)), *items("judgement-types", "groups", "organizations"), *team_items(view)],
        "languages": lambda: items("languages"),
        "clarifications": lambda: list(clarification_items(view)),
        # Without facts, a problem's maximum score comes with its first result.
        "ranking": lambda: [Item("state", contest.state(view)), *items("problems", "awards")],
    }
    return {source: build() for source, build in builders.items() if source in stale}
