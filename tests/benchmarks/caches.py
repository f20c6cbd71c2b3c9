"""What each home-made cache buys: the processor time of some work without it, against the same work with it."""

import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from functools import partial
from itertools import cycle
from unittest import mock

from django.core.handlers.wsgi import WSGIHandler
from django.test import override_settings

from config.shared.database import database_now
from config.shared.prepared import prepared
from contests.models import Participant
from contests.scoreboard.board import board_of
from contests.site import board_rows, cells, problem_set, viewer
from contests.site.live import rows
from contests.site.live.memo import Memo
from contests.site.live.subscription import PageKind, Reader, Subscription
from contests.site.live.watch import ContestWatch
from contests.visibility.access import EVERYTHING, Role
from tests.benchmarks.large_contest import LargeContest, large_contest
from tests.benchmarks.measure import Figure, in_turn, ratio
from tests.benchmarks.scoreboard import milliseconds, solve
from tests.benchmarks.size import Size

TEAMS = {"small": 300, "medium": 2_000, "full": 10_000}
ROWS_A_PAGE = 100
WATCHED_TEAMS = 20
WORTH_KEEPING = 1.5

TEAM, PROBLEM, BOARD = "the team's page", "the problem", "the scoreboard"
BOARD_POLL, TEAM_POLL = "a poll of all open scoreboards", "a poll of twenty teams' open pages"


@dataclass(frozen=True, slots=True)
class Cache:
    """The work that a cache serves, and what replaces which attribute to switch it off."""

    name: str
    serves: tuple[str, ...]
    replaced: tuple[tuple[object, str, object], ...]


def _compiled_anew(query, *values, **shape):
    return query._compile(len(values), **shape).run(values)


def _looked_up_anew(_watched, contest, board, pages):
    positions = [position for page in pages for position in page]
    return board_rows.results_at(board, positions, rows.affiliations_at(contest, board, positions))


def _rank_anew(_language, *, is_blank):
    return lambda rank, won: cells._compact("site/rank.html", {"rank": rank, "won": won, "is_blank": is_blank})


CACHES = (
    Cache("@prepared", (TEAM, PROBLEM), ((prepared, "__call__", _compiled_anew),)),
    Cache("the problem set", (TEAM, PROBLEM), ((viewer, "problem_set_of", problem_set.read_problem_set),)),
    Cache("the rendered results", (BOARD,), ((cells, "_results", cells._results.__wrapped__),)),
    Cache("the rendered ranks", (BOARD_POLL,), ((cells, "_rank_renderer", _rank_anew),)),
    Cache("RenderedRows", (BOARD_POLL,), ((rows.RenderedRows, "_results_in", _looked_up_anew),)),
    Cache("Memo", (TEAM_POLL,), ((Memo, "get", lambda _memo, _key, render: render()),)),
)


def caches(address: str, size: Size) -> Iterator[Figure]:
    """Every measurement follows a new verdict."""
    contest = large_contest(address, teams=TEAMS[size.name], each=8)
    with override_settings(ALLOWED_HOSTS=["*"], SECURE_SSL_REDIRECT=False):
        works = _works(contest)
        for cache in CACHES:
            for name in cache.serves:
                with_it = partial(_after_a_verdict, contest, works[name], ())
                without = partial(_after_a_verdict, contest, works[name], cache.replaced)
                slow, quick = in_turn(without, with_it, rounds=3 * size.rounds)
                case = f"{len(contest.teams):,} teams: {name} without {cache.name}, processor"
                yield Figure("caches", case, "ms", slow, quick, ratio(slow, quick), least=WORTH_KEEPING)


def _works(contest: LargeContest) -> dict[str, Callable[[], float]]:
    """Return, by its name, what does each work once and returns its milliseconds."""
    site, sessions = WSGIHandler(), cycle(contest.sessions)
    home = f"/contests/{contest.activity.slug}"
    addresses = {TEAM: home, PROBLEM: f"{home}/problems/A", BOARD: f"{home}/scoreboard"}
    works: dict[str, Callable[[], float]] = {
        name: lambda address=address: milliseconds(site, address, next(sessions)) for name, address in addresses.items()
    }

    pages = range(1, len(contest.teams) // ROWS_A_PAGE + 1)
    boards = [Subscription(Reader(), PageKind.SCOREBOARD, "en", query=f"page={page}") for page in pages]
    teams = Participant.objects.order_by("user")[:WATCHED_TEAMS]
    own = [Subscription(Reader(Role.TEAM, str(team.id), team.user_id), PageKind.CONTEST, "en") for team in teams]
    works[BOARD_POLL] = partial(_poll, ContestWatch(contest.activity.slug), boards)
    works[TEAM_POLL] = partial(_poll, ContestWatch(contest.activity.slug), own)
    return works


def _poll(watch: ContestWatch, pages: list[Subscription]) -> float:
    began = time.process_time()
    found = watch.poll(pages, urgent=pages, is_regular=True)
    spent = time.process_time() - began
    assert set(found.pages) == set(pages), found.refused
    return spent * 1000


def _after_a_verdict(contest: LargeContest, work: Callable[[], float], replaced: tuple[tuple[object, str, object], ...]) -> float:
    with ExitStack() as patches:
        for owner, name, replacement in replaced:
            patches.enter_context(mock.patch.object(owner, name, replacement))
        # The other caches then hold all but what the verdict changes, as in a running server.
        work()
        solve(contest)
        # A process ranks each verdict once, whatever it serves afterwards.
        board_of(contest.activity, EVERYTHING.to_standings(), now=database_now())
        return work()
