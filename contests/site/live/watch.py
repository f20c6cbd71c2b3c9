"""Find the present state of a contest's open pages. One thread at a time calls it, and it knows no connections."""

import random
import re
import time
from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from itertools import islice
from typing import Any, NamedTuple
from uuid import UUID

from django.db.models import Exists, F, OuterRef, QuerySet
from django.http import Http404
from django.utils.translation import override

from config.shared.prepared import InArray, Parameter, prepared
from contests.models import Activity, Interruption, Participant
from contests.registry import NEWS
from contests.site.board_pages import HALL_COLUMN, hall_page, page_for
from contests.site.live.change_markers import ChangeMarkers, TeamMarkers, read_markers
from contests.site.live.memo import Memo
from contests.site.live.own_parts import OwnParts
from contests.site.live.page import changed_submissions, state_of
from contests.site.live.page_state import PageState
from contests.site.live.part_renderer import PartRenderer
from contests.site.live.rows import RenderedRows, RowsState
from contests.site.live.snapshot import Moment, Snapshot, read_moment
from contests.site.live.subscription import PageKind, Subscription, parsed
from contests.site.live.team_parts import OwnFacts
from contests.site.scoreboard import has_table
from contests.visibility.access import Access, Role

TEAMS_A_SECOND = 50
"""So many teams' pages are checked in turn, for changes without an announcement: a place, or a ruling of the jury."""
CHECK_SECONDS = (2, 28)
"""The shortest and the longest time between two such checks of one page."""
MANY_TEAMS = 400
"""From so many open pages of teams on, the time is always the longest."""
WAITING_SPEEDUP = 5
"""A team that waits for a verdict is checked this many times as often, for its progress, but at most once a second."""
MOST_TEAMS_A_POLL = 250
MOST_BOARD_PAGES = 200
"""Different pages of one contest's scoreboard that a process follows. The readers of others poll."""
PLAIN_NUMBER = re.compile(r"0|[1-9][0-9]{0,5}")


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
    own_parts: dict[Subscription, Callable[[], OwnParts | None]] = field(default_factory=dict)
    """What renders the submissions of each team's page on which they have changed. A poll does not wait for that."""
    boards: dict[Subscription, BoardPageKey] | None = None
    rows: dict[BoardPageKey, RowsState] | None = None


class _Checked(NamedTuple):
    """When a team's page is due again, and the version whose change makes it due at once."""

    due_at: float
    version: Hashable
    state: PageState
    commits: str | None
    """Those of the snapshot in which all of the page was checked. None if its news were left out."""


class ContestWatch:
    """The open pages of one contest in one process."""

    def __init__(self, slug: str) -> None:
        self._slug = slug
        self._memo = Memo()
        self._checked: dict[Subscription, _Checked] = {}
        self._rendered: dict[tuple[Access, str | None, str], RenderedRows] = {}
        self._news: list[Mapping[str, str]] = []
        """The versions of each of NEWS."""
        self._settled: Snapshot | None = None
        """That of the last regular poll, if it left no page for later."""

    def poll(
        self,
        subscriptions: Collection[Subscription],
        *,
        urgent: Collection[Subscription],
        is_regular: bool,
        has_new_readers: bool = True,
        most_teams: int = MOST_TEAMS_A_POLL,
    ) -> Poll:
        """Look at the `urgent` pages. A regular poll also looks at the scoreboards, at everybody's access, and at the teams that are due.

        Only the clock may cause a regular poll. If a verdict did, readers of a frozen scoreboard could tell when it came.
        """
        moment = read_moment()
        if not urgent and not has_new_readers and self._is_quiet(moment):
            return Poll()
        # An urgent poll is about submissions. The news can wait for the next regular one.
        with_news = is_regular or has_new_readers or not self._checked.keys() >= set(urgent)
        now = time.monotonic()
        expected = list(islice(urgent, most_teams))
        if is_regular:
            # The teams whose turn has come would need the same statement once more.
            in_turn = [wanted for wanted, checked in self._checked.items() if checked.due_at <= now]
            if len(expected) + len(in_turn) <= most_teams:
                expected += in_turn
        markers = read_markers(self._slug, {wanted.reader.account for wanted in expected})
        contest = next(iter(_contests(self._slug)), None)
        if contest is None:
            return Poll(refused=set(subscriptions))
        snapshot = Snapshot(contest, markers.setup, moment, is_interrupted=contest.is_interrupted)
        self._memo.clean()
        looked_at = subscriptions if is_regular else urgent
        found = Poll(refused={wanted for wanted in looked_at if not _is_allowed(wanted, snapshot)})
        shared = [wanted for wanted in looked_at if not wanted.reader.team]
        candidates = [wanted for wanted in shared if wanted not in found.refused]
        found.refused.update(sorted(candidates, key=_precedence)[MOST_BOARD_PAGES:])
        allowed = looked_at
        if found.refused:
            allowed = [wanted for wanted in looked_at if wanted not in found.refused]
        if with_news and len(shared) < len(looked_at):
            self._news = [news.versions(contest) for news in NEWS]
        if is_regular and len(self._checked) > len(looked_at) - len(shared):
            self._checked = {wanted: self._checked[wanted] for wanted in allowed if wanted in self._checked}
        due = self._due(allowed, urgent, snapshot, most_teams, now=now)
        of_teams = [wanted for wanted in due if wanted.reader.team]
        teams = self._own_facts(of_teams, snapshot, markers, with_news=with_news)
        # The scoreboard is read last, so that it is as new as can be when it is sent.
        if is_regular:
            self._add_rows(found, allowed, snapshot)
        self._add_pages(found, [wanted for wanted in due if wanted not in found.refused], teams, snapshot)
        if is_regular:
            self._settled = snapshot if len(of_teams) < most_teams else None
        return found

    def _is_quiet(self, moment: Moment) -> bool:
        """Return True if a regular poll would find nothing new."""
        now = time.monotonic()
        for checked in self._checked.values():
            if checked.due_at <= now and checked.commits != moment.commits:
                return False
        return self._settled is not None and self._settled.holds_at(moment)

    def _add_rows(self, found: Poll, subscriptions: Iterable[Subscription], snapshot: Snapshot) -> None:
        found.boards = {}
        positions: dict[BoardPageKey, Sequence[int]] = {}
        boards = [wanted for wanted in subscriptions if wanted.kind.is_board]
        for wanted in sorted(boards, key=_precedence):
            audience = snapshot.audience(wanted.reader)
            if not has_table(audience.viewer, is_hall=wanted.kind is PageKind.HALL):
                continue
            key = BoardPageKey(audience.standings, wanted.kind, wanted.language, wanted.query)
            if key not in positions and len(positions) < MOST_BOARD_PAGES:
                with suppress(Http404):
                    positions[key] = _positions(key, snapshot)
            if key in positions:
                found.boards[wanted] = key
            else:
                found.refused.add(wanted)
        found.rows = self._rows(positions, snapshot)

    def _rows(self, positions: dict[BoardPageKey, Sequence[int]], snapshot: Snapshot) -> dict[BoardPageKey, RowsState]:
        """Render the pages of each scoreboard together. Forget the scoreboards that nobody watches."""
        by_board = defaultdict(list)
        for key in positions:
            by_board[key.access, parsed(key.query).get("group"), key.language].append(key)
        self._rendered = {board: self._rendered.get(board) or RenderedRows() for board in by_board}
        rows: dict[BoardPageKey, RowsState] = {}
        for (access, group, language), keys in by_board.items():
            rendered = self._rendered[access, group, language]
            with override(language):
                states = rendered.states(snapshot.contest, snapshot.board(access, group), [positions[key] for key in keys])
            rows.update(zip(keys, states, strict=True))
        return rows

    def _due(
        self,
        subscriptions: Iterable[Subscription],
        urgent: Collection[Subscription],
        snapshot: Snapshot,
        most_teams: int,
        *,
        now: float,
    ) -> list[Subscription]:
        """Return the pages to render now: all that are shared, and of the teams' pages those that have waited longest."""
        shared, due_at = [], {}
        for wanted in subscriptions:
            checked = self._checked.get(wanted)
            if not wanted.reader.team:
                shared.append(wanted)
            elif checked is None:
                due_at[wanted] = -2.0
            elif urgent and wanted in urgent:
                # A verdict goes before the first events of new streams.
                due_at[wanted] = -3.0
            elif checked.version != self._version(wanted, snapshot):
                due_at[wanted] = -1.0
            elif checked.due_at <= now:
                due_at[wanted] = checked.due_at
        in_order = sorted(due_at, key=due_at.__getitem__)
        for wanted in in_order[most_teams:]:
            # The next regular poll must find it as urgent as it is now.
            if checked := self._checked.get(wanted):
                self._checked[wanted] = checked._replace(due_at=due_at[wanted], commits=None)
        return shared + in_order[:most_teams]

    def _version(self, wanted: Subscription, snapshot: Snapshot) -> Hashable:
        news = tuple((versions[""], versions.get(wanted.reader.team)) for versions in self._news)
        return snapshot.audience(wanted.reader, wanted.part).fingerprint, news

    def _add_pages(self, found: Poll, due: list[Subscription], teams: dict[Subscription, OwnFacts], snapshot: Snapshot) -> None:
        once: dict[Hashable, Any] = {}
        for wanted in due:
            own = teams.get(wanted)
            if wanted.reader.team and own is None:
                found.refused.add(wanted)
                continue
            audience = snapshot.audience(wanted.reader, wanted.part)
            viewer = snapshot.viewer_as(own.team, audience) if own else audience.viewer
            page = PartRenderer(wanted, snapshot, audience, viewer, self._memo, once)
            try:
                with override(wanted.language):
                    state = state_of(page, own)
            except Http404:
                found.refused.add(wanted)
                continue
            if own:
                earlier = self._checked.get(wanted)
                render = changed_submissions(page, state, earlier.state if earlier else None)
                if render:
                    found.own_parts[wanted] = render
                state = self._note_check(wanted, state, own, snapshot)
            found.pages[wanted] = state

    def _note_check(self, wanted: Subscription, state: PageState, own: OwnFacts, snapshot: Snapshot) -> PageState:
        """Remember a team's page until its next check. Return its state, with the earlier news if none were read."""
        due_at = time.monotonic() + self._pause(own)
        if own.news is None:
            earlier = self._checked[wanted]
            state = replace(state, parts=earlier.state.parts | state.parts)
            self._checked[wanted] = _Checked(min(due_at, earlier.due_at), earlier.version, state, commits=None)
        else:
            self._checked[wanted] = _Checked(due_at, self._version(wanted, snapshot), state, snapshot.commits)
        return state

    def _pause(self, own: OwnFacts) -> float:
        """Return the seconds until a team's page is checked again."""
        shortest, longest = CHECK_SECONDS
        seconds = min(max(shortest, len(self._checked) / TEAMS_A_SECOND), longest)
        if any(in_part.is_waiting for in_part in own.rows.sent):
            return max(1, seconds / WAITING_SPEEDUP)
        if len(self._checked) >= MANY_TEAMS:
            seconds = longest
        # Pages that were opened together must not be due together for ever.
        return seconds * random.uniform(0.8, 1)

    def _own_facts(
        self,
        subscriptions: list[Subscription],
        snapshot: Snapshot,
        markers: ChangeMarkers,
        *,
        with_news: bool,
    ) -> dict[Subscription, OwnFacts]:
        """Read these pages' teams, of which `markers` may have some. One that was removed is left out."""
        if not subscriptions:
            return {}
        readers = {wanted.reader.team: wanted.reader.account for wanted in subscriptions}
        if not markers.teams.keys() >= set(readers.values()):
            markers = read_markers(self._slug, readers.values())
            snapshot.forget_boards()
        teams = {str(team.id): team for team in _teams(snapshot.contest.id, [UUID(team) for team in readers])}
        news = None
        if with_news:
            news = [one.read(snapshot.contest, teams, versions) for one, versions in zip(NEWS, self._news, strict=True)]
        found = {}
        for wanted in subscriptions:
            team, account = wanted.reader.team, wanted.reader.account
            if team in teams and teams[team].user_id == account:
                found[wanted] = OwnFacts(teams[team], markers.teams.get(account, TeamMarkers()), news)
        return found


@prepared
def _contests(slug: Parameter) -> QuerySet[Any]:
    found = Activity.objects.filter(slug=slug).select_related("options").order_by()
    return found.annotate(is_interrupted=Exists(Interruption.objects.filter(activity=OuterRef("id"))))


@prepared
def _teams(contest: Parameter, ids: Parameter) -> QuerySet[Participant]:
    return Participant.objects.filter(InArray(F("id"), ids), activity=contest).select_related("disqualification").order_by()


def _positions(key: BoardPageKey, snapshot: Snapshot) -> Sequence[int]:
    """Return the positions of a page's rows. Raises Http404 if its own address would."""
    query = parsed(key.query)
    board = snapshot.board(key.access, query.get("group"))
    paging = hall_page(query, board) if key.kind is PageKind.HALL else page_for(query, board)
    return paging.positions


def _precedence(wanted: Subscription) -> tuple[bool, bool, bool, int]:
    """Return the order in which pages get the places of MOST_BOARD_PAGES. Anybody can make up searches and page numbers without end.

    So searches come last, then what the site's own links do not lead to. Among the rest, readers with a login come first.
    """
    query = parsed(wanted.query)
    is_visitor = wanted.reader.role is Role.PUBLIC
    return "q" in query, not _is_linked(wanted), is_visitor, len(query.get("page") or query.get("from") or "")


def _is_linked(wanted: Subscription) -> bool:
    """Return True if the query has the form of the site's own links to a scoreboard's or a wall's pages."""
    query = parsed(wanted.query)
    is_hall = wanted.kind is PageKind.HALL
    own, other = ("from", "page") if is_hall else ("page", "from")
    number = query.get(own, "0")
    if other in query or not PLAIN_NUMBER.fullmatch(number):
        return False
    return not is_hall or int(number) % HALL_COLUMN == 0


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
    return parsed(wanted.query).get("group") in (None, *snapshot.board(audience.standings).groups)
