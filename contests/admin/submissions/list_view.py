"""The submissions of a contest: live, and narrowed down by team, number, problem, language and verdict."""

import re
from urllib.parse import urlencode
from uuid import UUID

from django.db.models import Q, QuerySet
from django.http import HttpRequest, HttpResponse

from contests.access import EVERYTHING
from contests.accounts.logins import Namesakes
from contests.admin.shared.page import contest_page, shown
from contests.admin.submissions.more_filters import NAMES, MoreFilters
from contests.admin.submissions.rows import rows_of
from contests.admin.submissions.submission_filters import has_verdict
from contests.models import Activity, Participant
from contests.scoreboard.board import board_of
from contests.site.submissions import VERDICTS
from contests.site.viewer import Viewer
from contests.standings.compute import ACCEPTED
from contests.visibility import PAGE, page_before, sent_to, submissions_in
from judging.models import Submission
from judging.rules.states import OPEN, JobState

NUMBER = re.compile(r"[sS]?([0-9]{1,18})")
KINDS = {
    "": "All verdicts",
    "open": "No verdict yet",
    "error": "Judge errors",
    "accepted": "Accepted",
    "rejected": "Rejected",
    "manual": "Set by hand",
} | {verdict: verdict for verdict in VERDICTS}
_UNJUDGED = Q(counting__verdict=None, manual_verdict=None)
_FILTERS = {
    "open": Q(counting__state__in=sorted(OPEN)) & _UNJUDGED,
    "error": Q(counting__state=JobState.FAILED) & _UNJUDGED,
    "accepted": has_verdict(ACCEPTED),
    "rejected": ~_UNJUDGED & ~has_verdict(ACCEPTED),
    "manual": Q(manual_verdict__isnull=False),
} | {verdict: has_verdict(verdict) for verdict in VERDICTS}


@contest_page("judging.view_submission")
def listed(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """List the submissions of a contest, newest first; the page fetches itself again."""
    board = board_of(viewer.contest, EVERYTHING, now=viewer.now)
    before = request.GET.get("before")
    found, sent = narrowed(viewer, request), sent_to(viewer.contest, author=None)
    rows = page_before(found, UUID(before) if before and _is_id(before) else None, among=sent)
    chosen = filters(request)
    facts = {
        "rows": rows_of(viewer.contest, rows, board.balloons, now=viewer.now),
        "balloons": board.balloons,
        "kinds": KINDS.items(),
        "chosen": chosen,
        "form": MoreFilters(chosen, viewer.contest),
        "query": urlencode(chosen),
        "is_first": not before,
        "before": rows[-1].id if len(rows) == PAGE else None,
        "rejudge": f"Rejudge {chosen['problem']}" if set(chosen) == {"problem"} else "Rejudge these",
    }
    return shown(request, "operators/submissions/list.html", viewer, "Submissions", **facts)


def filters(request: HttpRequest) -> dict[str, str]:
    """Return what the list is narrowed down by, without what is empty."""
    found = {name: request.GET.get(name, "").replace("\x00", "").strip() for name in ("q", "problem", "kind", *NAMES)}
    return {name: value for name, value in found.items() if value}


def narrowed(viewer: Viewer, request: HttpRequest) -> QuerySet[Submission]:
    """Return the submissions that the address asks for, newest first."""
    found, chosen = submissions_in(viewer.contest, author=None, evidence=True), filters(request)
    if letter := chosen.get("problem"):
        found = found.filter(lane__assignment__slug=letter)
    if words := chosen.get("q"):
        found = found.filter(_fits(viewer.contest, words))
    return found.filter(_FILTERS.get(chosen.get("kind", ""), Q()), MoreFilters(chosen, viewer.contest).condition())


def _fits(contest: Activity, words: str) -> Q:
    """Return the condition for submissions of this number or team. The button that rejudges one submission says s1042: never a team."""
    number = NUMBER.fullmatch(words)
    if number and not words.isdecimal():
        return Q(number=int(number[1]))
    teams = Participant.objects.filter(Q(name__icontains=words) | Q(user__in=Namesakes([words]).of(words)), activity=contest)
    return Q(author__in=teams.values("id")) | Q(number=int(number[1]) if number else None)


def _is_id(text: str) -> bool:
    try:
        return bool(UUID(text))
    except ValueError:
        return False
