"""Put the state of one open page together, from the parts that its kind of page has.

The rows of a scoreboard are not among them: see `rows.py`.
"""

from collections.abc import Callable, Iterable
from functools import partial
from typing import Any

from contests.site.confinement import is_working
from contests.site.live.board_parts import board_parts
from contests.site.live.fingerprints import features_fingerprint, own_fingerprint
from contests.site.live.own_parts import OwnParts, render_own_parts, templates_of
from contests.site.live.page_state import PageState
from contests.site.live.part_renderer import PartRenderer
from contests.site.live.subscription import PageKind
from contests.site.live.team_parts import OwnFacts, contest_parts, news_parts, problem_parts


def state_of(page: PartRenderer, own: OwnFacts | None) -> PageState:
    """Return a page's state. `own` is None unless a team reads it.

    Raises Http404 if the page's own address would.
    """
    kind, reader, viewer = page.wanted.kind, page.wanted.reader, page.viewer
    facts: dict[str, Any] = {"stage": page.once_a_poll("stage", lambda: page.audience.viewer.stage)}
    if reader.may_be_outside and is_working(viewer.timetable, reader.team, at=viewer.now):
        # An exam in a room has begun. The new stage reloads the page, and that request is checked.
        return PageState({}, facts, clock_key=None, clock="")

    parts: dict[str, str] = {}
    final = None
    if kind.is_board:
        parts, of_board, final = board_parts(page)
        facts |= of_board
    # The hall's screen is public, even if a team has opened it.
    if own and kind is not PageKind.HALL:
        of_team, facts["fingerprints"] = _of_team(page, own)
        parts |= of_team

    clock_key = page.audience.fingerprint, final and final.id
    clock = page.once_a_poll(clock_key, lambda: page.render("site/clock.html", {"final": final}))
    return PageState(parts, facts, clock_key, clock)


def _of_team(page: PartRenderer, own: OwnFacts) -> tuple[dict[str, str], dict[str, str]]:
    """Return a team's own parts of a page, and its fingerprints."""
    kind = page.wanted.kind
    parts = news_parts(page, own)
    first_solves: Iterable[str] = ()
    if kind is not PageKind.SCOREBOARD:
        board = page.snapshot.board(page.viewer.access)
        first_solves = board.first_solves.get(page.wanted.reader.team, ())
        if kind is PageKind.CONTEST:
            parts |= contest_parts(page, own, board)
        elif kind is PageKind.PROBLEM:
            parts |= problem_parts(page, board)

    return parts, {
        "setup": page.audience.fingerprint,
        "own": own_fingerprint(page.viewer, own.rows),
        "features": features_fingerprint(own.rows),
        # Another team's verdict can decide that this team was the first to solve.
        "first": ",".join(sorted(first_solves)),
    }


def changed_submissions(
    page: PartRenderer,
    state: PageState,
    earlier: PageState | None,
) -> Callable[[], OwnParts | None] | None:
    """Return a function that renders the team's submissions, if they have changed.

    A new stream has no `earlier` state, and names the fingerprint that its page shows instead.
    """
    now = state.fingerprints
    if not now or not templates_of(page.wanted):
        return None
    if earlier is None:
        has_changed = page.wanted.shown not in ("", now["own"])
    else:
        before = earlier.fingerprints or now
        has_changed = (now["own"], now["first"]) != (before["own"], before["first"])
    if not has_changed:
        return None
    return partial(render_own_parts, page.wanted, page.snapshot, page.viewer)
