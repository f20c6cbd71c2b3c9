"""Find the present state of a contest's open pages. One thread at a time calls it, and it knows no connections."""

import random
import time
from collections.abc import Collection, Hashable, Iterable
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from django.http import Http404, QueryDict
from django.utils.translation import override

from contests.access import Access
from contests.models import Activity, Participant
from contests.site.board_pages import hall_page, page_for
from contests.site.live.fingerprints import read_stored
from contests.site.live.memo import Memo
from contests.site.live.news import News, news_versions
from contests.site.live.page import OwnFacts, PageRenderer, PageState
from contests.site.live.rows import RenderedRows, RowsState
from contests.site.live.snapshot import Snapshot
from contests.site.live.subscription import PageKind, Subscription
from contests.site.scoreboard import has_table

TEAMS_A_SECOND = 50
"""So many teams' pages are checked in turn, for changes without an announcement: a place, or a ruling of the jury."""
CHECK_SECONDS = (2, 30)
"""The shortest and the longest time between two such checks of one page."""
WAITING_SPEEDUP = 5
"""A team that waits for a verdict is checked this many times as often, for its progress, but at most once a second."""
MOST_TEAMS_A_POLL = 250
MOST_BOARD_PAGES = 200
"""Different pages of one contest's scoreboard that a process follows. The readers of others poll."""


class BoardPageKey(NamedTuple):
    """The rows that the readers with this access share."""

    access: Access
    kind: PageKind
    language: str
    query: str


@dataclass(slots=True)
class Poll:
    """The result of one poll. `pages` lacks those that were not due. `rows` and `boards` are None unless the poll was a regular one."""

    pages: dict[Subscription, PageState] = field(default_factory=dict)
    refused: set[Subscription] = field(default_factory=set)
    boards: dict[Subscription, BoardPageKey] | None = None
    rows: dict[BoardPageKey, RowsState] | None = None


class _Checked(NamedTuple):
    """When a team's page is due again, and the version whose change makes it due at once."""

    due_at: float
    version: Hashable


class ContestWatch:
    """The open pages of one contest in one process."""

    def __init__(self, slug: str) -> None:
        self._slug = slug
        self._memo = Memo()
        self._checked: dict[Subscription, _Checked] = {}
        self._rendered: dict[tuple[Access, str | None, str], RenderedRows] = {}
        self._news: dict[str, str] = {}

    def poll(self, subscriptions: Collection[Subscription], *, urgent: Collection[Subscription], is_regular: bool) -> Poll:
        """Look at the `urgent` pages. A regular poll also looks at the scoreboards, at everybody's access, and at the teams that are due.

        Only the clock may cause a regular poll. If a verdict did, readers of a frozen scoreboard could tell when it came.
        """
        setup = read_stored(self._slug, ()).setup
        contest = Activity.objects.select_related("options").filter(slug=self._slug).first()
        if contest is None:
            return Poll(refused=set(subscriptions))
        snapshot = Snapshot(contest, setup)
        self._memo.clean()
        looked_at = subscriptions if is_regular else urgent
        found = Poll(refused={wanted for wanted in looked_at if not _is_allowed(wanted, snapshot)})
        shared = [wanted for wanted in looked_at if not wanted.reader.team]
        found.refused.update(shared[MOST_BOARD_PAGES:])
        allowed = [wanted for wanted in looked_at if wanted not in found.refused]
        if any(wanted.reader.team for wanted in allowed):
            self._news = news_versions(contest)
        if is_regular:
            self._add_rows(found, allowed, snapshot)
            self._checked = {wanted: self._checked[wanted] for wanted in allowed if wanted in self._checked}
        admitted = [wanted for wanted in allowed if wanted not in found.refused]
        self._add_pages(found, self._due(admitted, urgent, snapshot), snapshot)
        return found

    def _add_rows(self, found: Poll, subscriptions: Iterable[Subscription], snapshot: Snapshot) -> None:
        found.boards, found.rows = {}, {}
        earlier, self._rendered = self._rendered, {}
        for wanted in subscriptions:
            if not wanted.kind.is_board:
                continue
            audience = snapshot.audience(wanted.reader)
            if not has_table(audience.viewer, is_hall=wanted.kind is PageKind.HALL):
                continue
            key = BoardPageKey(audience.standings, wanted.kind, wanted.language, wanted.query)
            try:
                if key not in found.rows and len(found.rows) < MOST_BOARD_PAGES:
                    found.rows[key] = self._rows(key, snapshot, earlier)
            except Http404:
                pass
            if key in found.rows:
                found.boards[wanted] = key
            else:
                found.refused.add(wanted)

    def _rows(self, key: BoardPageKey, snapshot: Snapshot, earlier: dict[Any, RenderedRows]) -> RowsState:
        query = QueryDict(key.query)
        group = query.get("group")
        board = snapshot.board(key.access, group)
        paging = hall_page(query, board) if key.kind is PageKind.HALL else page_for(query, board)
        board_key = key.access, group, key.language
        with override(key.language):
            if board_key not in self._rendered:
                self._rendered[board_key] = earlier.get(board_key) or RenderedRows()
                self._rendered[board_key].update(snapshot.contest, board)
            return self._rendered[board_key].state(snapshot.contest, board, paging.positions, language=key.language)

    def _due(self, subscriptions: Iterable[Subscription], urgent: Collection[Subscription], snapshot: Snapshot) -> list[Subscription]:
        """Return the pages to render now: all that are shared, and of the teams' pages those that have waited longest."""
        now = time.monotonic()
        shared, due_at = [], {}
        for wanted in subscriptions:
            checked = self._checked.get(wanted)
            if not wanted.reader.team:
                shared.append(wanted)
            elif checked is None or wanted in urgent:
                # If it does not get its turn now, the next regular poll finds it so.
                self._checked.pop(wanted, None)
                due_at[wanted] = -2.0
            elif checked.version != self._version(wanted, snapshot):
                due_at[wanted] = -1.0
            elif checked.due_at <= now:
                due_at[wanted] = checked.due_at
        return shared + sorted(due_at, key=due_at.__getitem__)[:MOST_TEAMS_A_POLL]

    def _version(self, wanted: Subscription, snapshot: Snapshot) -> Hashable:
        return snapshot.audience(wanted.reader, wanted.part).fingerprint, self._news[""], self._news.get(wanted.reader.team)

    def _add_pages(self, found: Poll, due: list[Subscription], snapshot: Snapshot) -> None:
        teams = self._own_facts([wanted for wanted in due if wanted.reader.team], snapshot)
        once: dict[Hashable, Any] = {}
        for wanted in due:
            own = teams.get(wanted)
            if wanted.reader.team and own is None:
                found.refused.add(wanted)
                continue
            try:
                with override(wanted.language):
                    found.pages[wanted] = PageRenderer(wanted, snapshot, own, memo=self._memo, once=once).state()
            except Http404:
                found.refused.add(wanted)
            if own:
                self._checked[wanted] = _Checked(time.monotonic() + self._pause(own), self._version(wanted, snapshot))

    def _pause(self, own: OwnFacts) -> float:
        """Return the seconds until a team's page is checked again."""
        shortest, longest = CHECK_SECONDS
        seconds = min(max(shortest, len(self._checked) / TEAMS_A_SECOND), longest)
        if any(in_part.is_waiting for in_part in own.sent):
            return max(1, seconds / WAITING_SPEEDUP)
        # Pages that were opened together must not be due together for ever.
        return seconds * random.uniform(0.8, 1.2)

    def _own_facts(self, subscriptions: list[Subscription], snapshot: Snapshot) -> dict[Subscription, OwnFacts]:
        """Read these pages' teams. One that was removed is left out."""
        if not subscriptions:
            return {}
        readers = {wanted.reader.team: wanted.reader.account for wanted in subscriptions}
        stored = read_stored(self._slug, readers.values())
        rows = Participant.objects.filter(activity=snapshot.contest, id__in=readers).select_related("disqualification")
        teams = {str(team.id): team for team in rows}
        news = News(snapshot.contest, teams, with_own=teams.keys() & self._news.keys())
        found = {}
        for wanted in subscriptions:
            _, team, account = wanted.reader
            if team in teams and teams[team].user_id == account:
                seen = news.seen_by(team, snapshot.audience(wanted.reader))
                version = self._news[""], self._news.get(team)
                found[wanted] = OwnFacts(teams[team], stored.sent.get(account, []), seen, news.unread(team, seen), version)
        return found


def _is_allowed(wanted: Subscription, snapshot: Snapshot) -> bool:
    """Return True if the reader may know of the contest, and the page has anything that changes for this reader."""
    audience = snapshot.audience(wanted.reader)
    if not audience.viewer.access.contest:
        return False
    if not wanted.kind.is_board:
        return bool(wanted.reader.team)
    if "group=" not in wanted.query or not audience.standings.scoreboard:
        return True
    # Each group's ranking takes memory, so strangers must not make up groups.
    return QueryDict(wanted.query).get("group") in (None, *snapshot.board(audience.standings).groups)
