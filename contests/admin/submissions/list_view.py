"""The submissions of a contest: live, and narrowed down by team, number, problem, language and verdict."""

import re
from urllib.parse import urlencode
from uuid import UUID

from django.db.models import Q
from django.http import HttpRequest, HttpResponse

from config.shared.pages.not_done import with_form_status
from contests.accounts.logins import Namesakes
from contests.admin.shared.page import contest_page, shown
from contests.admin.submissions.more_filters import NAMES, MoreFilters
from contests.admin.submissions.rows import rows_of, with_test_names
from contests.models import Activity, Assignment, Participant
from contests.models.letters import named
from contests.models.submissions import ContestSubmissionQuerySet
from contests.problems.metric_bounds import beyond_bounds
from contests.scoreboard.board import board_of
from contests.site.submissions import VERDICTS
from contests.site.viewer import Viewer
from contests.standings.points import ACCEPTED
from contests.visibility.access import EVERYTHING
from contests.visibility.lookups import PAGE, page_before, submissions_in
from judging.models import Lane
from judging.rules.states import OPEN, JobState

NUMBER = re.compile(r"[sS]?([0-9]{1,18})")
KINDS = {
    "": "All verdicts",
    "open": "No verdict yet",
    "error": "Judge errors",
    "accepted": "Accepted",
    "rejected": "Rejected",
    "manual": "Set by hand",
    "beyond": "Beyond a bound",
} | {verdict: verdict for verdict in VERDICTS}
_FILTERS = {
    "open": Q(verdict=None, state__in=sorted(OPEN)),
    "error": Q(verdict=None, state=JobState.FAILED),
    "accepted": Q(verdict=ACCEPTED),
    "rejected": Q(verdict__isnull=False) & ~Q(verdict=ACCEPTED),
    "manual": Q(manual_verdict__isnull=False),
} | {verdict: Q(verdict=verdict) for verdict in VERDICTS}


@contest_page("judging.view_submission")
def listed(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """List the submissions of a contest, newest first; the page fetches itself again."""
    board = board_of(viewer.contest, EVERYTHING, now=viewer.now)
    before = request.GET.get("before")
    found, sent = narrowed(viewer, request), viewer.contest.submissions.all()
    rows = page_before(found, UUID(before) if before and _is_id(before) else None, among=sent)
    chosen = filters(request)
    # The list goes on with the same problem, and its button rejudges that one, whatever becomes of its letter.
    balloon = next((one for one in board.balloons if chosen.get("problem") in (one.id, one.letter)), None)
    query = urlencode(chosen | {"problem": balloon.id} if balloon else chosen)
    if balloon:
        chosen["problem"] = balloon.letter
    facts = {
        "rows": with_test_names(rows_of(rows, board, now=viewer.now)),
        "balloons": board.balloons,
        "kinds": KINDS.items(),
        "chosen": chosen,
        "form": MoreFilters(chosen, viewer.contest),
        "query": query,
        "live_address": f"{request.path}?{query}" if balloon else "",
        "is_first": not before,
        "before": rows[-1].id if len(rows) == PAGE else None,
        "rejudge": f"Rejudge {chosen['problem']}" if set(chosen) == {"problem"} else "Rejudge these",
    }
    return with_form_status(request, shown(request, "operators/submissions/list.html", viewer, "Submissions", **facts))


def filters(request: HttpRequest) -> dict[str, str]:
    """Return what the list is narrowed down by, without what is empty."""
    found = {name: request.GET.get(name, "").replace("\x00", "").strip() for name in ("q", "problem", "kind", *NAMES)}
    return {name: value for name, value in found.items() if value}


def narrowed(viewer: Viewer, request: HttpRequest) -> ContestSubmissionQuerySet:
    """Return the submissions that the address asks for, newest first."""
    found, chosen = submissions_in(viewer.contest), filters(request)
    if problem := chosen.get("problem"):
        found = found.filter(lane__in=Assignment.objects.filter(named(problem), round__activity=viewer.contest).values("lane"))
    if words := chosen.get("q"):
        found = found.filter(_fits(viewer.contest, words))
    if chosen.get("kind") == "beyond":
        found = found.filter(beyond_bounds(Lane.objects.filter(assignment__round__activity=viewer.contest)))
    return found.filter(_FILTERS.get(chosen.get("kind", ""), Q()), MoreFilters(chosen, viewer.contest).condition())


def _fits(contest: Activity, words: str) -> Q:
    """Return the condition for submissions of this number or team. The button that rejudges one submission says s1042: never a team."""
    number = NUMBER.fullmatch(words)
    if number and not words.isdecimal():
        return Q(number=int(number[1]))
    teams = Participant.objects.filter(Q(name__icontains=words) | Q(user__in=Namesakes([words]).of(words)), activity=contest)
    return Q(team__in=teams.values("id")) | Q(number=int(number[1]) if number else None)


def _is_id(text: str) -> bool:
    try:
        return bool(UUID(text))
    except ValueError:
        return False
