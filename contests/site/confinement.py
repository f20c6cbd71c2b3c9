"""Keep a team's requests to its contest's networks, and to one computer, while its work counts.

Pages, downloads, streams and both APIs all call `require_in_room`. Shared pages are not used in such a contest.
"""

import hashlib
import re
import secrets
from contextlib import suppress
from datetime import datetime, timedelta
from http import HTTPStatus
from typing import Any

from django.conf import settings
from django.db import IntegrityError
from django.db.models import F, Q, QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import render
from django.utils.translation import gettext as _
from django.utils.translation import gettext_noop

from config.shared.database import Clock, database_now
from config.shared.limit import may, reaches
from config.shared.pages.refusals import RefusalWithPage, typed_in
from config.shared.prepared import Parameter, prepared
from contests.accounts.login_addresses import note_visit
from contests.models import Activity, Computer, Participant, options_of
from contests.models.options import confined_contests, is_in_networks
from contests.site.wording import translated
from contests.standings.timetable import Phase, Timetable
from contests.submissions.submit import arrival
from contests.visibility.lookups import HELPER, JURY, limit_of
from judging.errors import StorageBusy, StorageUnavailable
from judging.transactions import one_transaction, side_write

COOKIE = "assize_computer"
COOKIE_LASTS = timedelta(days=400)
"""Browsers keep no cookie longer."""
STARTING = frozenset({"start_window", "activity-start", "use_computer"})
"""These routes lead to the start of a personal window, which must not begin to run outside the room."""
CLIENT_CALLS = (
    # The manual's client enrols first, which changes nothing for a team.
    ("POST", re.compile(r"/api/v1/activities/[^/]+/(enroll?ment|problems/[^/]+/submissions)/?")),
    ("GET", re.compile(r"/api/v1/activities/[^/]+(/languages|/submissions|/submissions/[^/]+)?/?")),
    ("POST", re.compile(r"/api(/ccs)?/contests/[^/]+/submissions/?")),
    ("GET", re.compile(r"/api(/ccs(/[-\d]+)?)?/contests/[^/]+(/(languages|problems|submissions|judgements|judgement-types)(/[^/]+)?)?/?")),
)
"""All that a submit client may do. It has no cookie, and a phone behind the same router has the same address."""
BY_ADDRESS = "assize.by_address"
"""The key of a request's META that marks a call which has passed as a submit client's."""
MOST_REFUSED = 5
"""So many refused computers are kept for each team."""
RELOAD_SECONDS = 10


class Confined(RefusalWithPage, code="contest.confined", status=HTTPStatus.FORBIDDEN):
    """This contest is confined to a room."""

    asks = False
    """True if the team itself can confirm this computer."""
    is_earlier = False
    """True if the team was moved away from this computer, and has not asked for it since."""

    def __init__(self, detail: str, *, contest: Activity) -> None:
        super().__init__(detail)
        self.contest = contest

    def page(self, request: HttpRequest) -> HttpResponse:
        if _is_background(request):
            # The open page shows these words, and keeps what was typed in it.
            headers = {"X-Confined": "1"}
            return HttpResponse(self.detail, content_type="text/plain; charset=utf-8", status=self.status, headers=headers)
        is_get = request.method == "GET"
        context = {"refusal": self, "text": typed_in(request), "back": request.get_full_path() if is_get else ""}
        computer = _computer_of(request)
        if options_of(self.contest).one_computer:
            context["computer"] = computer
        context["contest"] = self.contest
        context["opens_once_allowed"] = is_get and isinstance(self, OtherComputer)
        response = render(request, "site/confined.html", context, status=self.status)
        if is_get and not self.asks:
            # The team gets in by itself, once the jury allows it.
            response["Refresh"] = str(RELOAD_SECONDS)
        return with_cookie(request, response)


class OutsideNetworks(Confined, code="contest.outsideNetworks"):
    """The request does not come from one of the contest's networks."""


class OtherComputer(Confined, code="contest.otherComputer"):
    """The team works at another computer."""


class ComputerUnconfirmed(Confined, code="contest.computerUnconfirmed"):
    """The team has not chosen its computer yet."""

    asks = True


def enter(request: HttpRequest, account: Any, slug: str) -> None:
    """Note an account's call of a contest, and keep a team to its room. For callers without `viewer_of`. Raises Confined."""
    note_visit(request, account, slug)
    for team in _confined_teams(slug, account.pk):
        require_in_room(request, team, account)


def confined_contest(slug: str) -> Activity | None:
    """Return this contest with its options, if it is confined."""
    return next(iter(_confined(slug)), None)


@prepared
def _confined(slug: Parameter) -> QuerySet[Activity]:
    return Activity.objects.filter(confined_contests(), slug=slug).select_related("options").order_by()


@prepared
def _confined_teams(slug: Parameter, account: Parameter) -> QuerySet[Participant]:
    teams = Participant.objects.filter(confined_contests("activity__"), activity__slug=slug, user=account)
    return teams.select_related("activity__options").order_by()


def require_in_room(request: HttpRequest, team: Participant, account: Any) -> None:
    """Raise Confined unless a team's account may send this request from where it does."""
    contest = team.activity
    if not contest.is_confined or not _holds(request, team, account):
        return
    options, computer = options_of(contest), _computer_of(request)
    if not is_in_networks(computer.address, options.networks):
        _note_refusal(request, team, computer)
        text = _("You can work on this only from the room's network. Your address %(address)s is outside it.")
        raise OutsideNetworks(text % {"address": computer.address}, contest=contest)
    if not options.one_computer:
        return
    bound = team.computers.filter(is_bound=True).first()
    if bound is None:
        text = translated(
            gettext_noop("You can use only one computer. Once you have confirmed it, only the $organisers can move you to another."),
            contest,
        )
        if _is_api(request):
            text += " Confirm it in its browser."
        raise ComputerUnconfirmed(text, contest=contest)
    if bound.digest and bound.digest == computer.digest:
        return
    if _is_api(request) and bound.address == computer.address and not _is_shared(bound):
        _admit_client(request, contest)
        return
    text = translated(
        gettext_noop("You have confirmed another computer or browser. Go back to it, or ask the $organisers to allow this one."), contest
    )
    refusal = OtherComputer(text, contest=contest)
    refusal.is_earlier = _is_earlier(request, team, computer)
    _note_refusal(request, team, computer)
    raise refusal


def _admit_client(request: HttpRequest, contest: Activity) -> None:
    """Let a call from the bound address pass if a submit client needs it. Raises OtherComputer."""
    if not any(method == request.method and path.fullmatch(request.path_info) for method, path in CLIENT_CALLS):
        text = "In this contest, a program can only submit and follow its submissions. Use the confirmed browser for all else."
        raise OtherComputer(text, contest=contest)
    request.META[BY_ADDRESS] = True


def is_submit_client(request: HttpRequest) -> bool:
    """Return True if `require_in_room` has let this request pass by its address alone."""
    return BY_ADDRESS in request.META


def is_plainly_in_room(contest: Activity, computer: Computer, *, bound_digest: str | None) -> bool:
    """Return True if a team's computer passes. This needs no query. With False, only `require_in_room` can tell."""
    options = options_of(contest)
    is_own = bool(bound_digest) and bound_digest == computer.digest
    return is_in_networks(computer.address, options.networks) and (is_own or not options.one_computer)


def _holds(request: HttpRequest, team: Participant, account: Any) -> bool:
    """Return True while the team's work counts, unless its account runs the contest."""
    contest = team.activity
    if any(may(account, right) for right in (JURY, *HELPER)) and reaches(limit_of(account), contest):
        return False
    times, now = contest.timetable(team.id), database_now()
    is_starting = request.resolver_match and request.resolver_match.url_name in STARTING
    if is_starting and any(times.may_start(part, str(team.id), at=now) for part in times.parts):
        return True
    # A submission counts from the moment its upload began.
    return any(is_working(times, str(team.id), at=at) for at in (now, arrival(request.META)))


def is_working(times: Timetable, team: str, *, at: datetime) -> bool:
    return any(times.phase(part, team, at=at) is Phase.OPEN for part in times.parts)


def _is_shared(bound: Computer) -> bool:
    """Return True if another team works at this address, or was seen there and has no computer yet."""
    contest = bound.team.activity
    computers = Computer.objects.filter(team__activity=contest, is_bound=True)
    is_bound_here = Q(id__in=computers.filter(address=bound.address).values("team"))
    was_seen_here = Q(logins__address=bound.address) & ~Q(id__in=computers.values("team"))
    others = contest.participants.filter(is_bound_here | was_seen_here).exclude(id=bound.team_id)
    teams = set(others.values_list("id", flat=True))
    if not teams:
        return False
    # A team of an earlier sitting has left the computer.
    times, now = contest.timetable(teams=teams), database_now()
    return any(is_working(times, str(team), at=now) for team in teams)


def _is_api(request: HttpRequest) -> bool:
    return request.path_info.startswith("/api/")


def _asks_for_computer(request: HttpRequest) -> bool:
    return request.resolver_match is not None and request.resolver_match.url_name == "use_computer"


def _is_background(request: HttpRequest) -> bool:
    """Return True for what an open page asks for: its updates, its stream, its styles and its pictures."""
    if _asks_for_computer(request):
        return False
    is_of_script = request.headers.get("X-Requested-With") in ("fetch", "poll")
    return is_of_script or request.headers.get("Accept", "").startswith(("text/event-stream", "text/css", "image/"))


def _computer_of(request: HttpRequest) -> Computer:
    """Return the unsaved computer that sent a request. A browser without the cookie gets one with its next page."""
    # A page makes several requests at once. With a cookie for each, one browser would be several computers.
    is_page = not _is_api(request) and not _is_background(request)
    if is_page and not request.COOKIES.get(COOKIE):
        request.COOKIES[COOKIE] = secrets.token_urlsafe()
    return computer_at(request.META.get("REMOTE_ADDR"), request.COOKIES.get(COOKIE))


def computer_at(address: str | None, cookie: str | None) -> Computer:
    digest = hashlib.sha256(cookie.encode(errors="replace")).hexdigest() if cookie else ""
    return Computer(address=address or "0.0.0.0", digest=digest)


def with_cookie(request: HttpRequest, response: HttpResponse) -> HttpResponse:
    """Let the browser keep the cookie that this request was judged by. A logout leaves it."""
    response.set_cookie(
        COOKIE,
        request.COOKIES[COOKIE],
        max_age=COOKIE_LASTS,
        secure=settings.SESSION_COOKIE_SECURE,
        httponly=True,
        samesite="Lax",
    )
    return response


def _is_earlier(request: HttpRequest, team: Participant, computer: Computer) -> bool:
    """Return True for a replaced computer, until somebody there asks for it again. Its open pages go on asking by themselves."""
    if _asks_for_computer(request):
        return False
    left = team.computers.filter(at=F("replaced_at"))
    if computer.digest:
        return left.filter(digest=computer.digest).exists()
    still_used = team.computers.filter(is_bound=True).values("address")
    return left.filter(address=computer.address).exclude(address__in=still_used).exists()


def _note_refusal(request: HttpRequest, team: Participant, computer: Computer) -> None:
    """Keep it for the overview. If that fails, the team still reads why it is refused."""
    is_unknown_browser = not computer.digest and not _is_api(request)
    if is_unknown_browser or _is_earlier(request, team, computer):
        return
    with suppress(IntegrityError, StorageBusy, StorageUnavailable), side_write():
        refused = team.computers.filter(is_bound=False)
        same = refused.filter(digest=computer.digest)
        # A browser stays the same when its address changes. A program has nothing but its address.
        if not computer.digest:
            same = same.filter(address=computer.address)
        if not same.update(address=computer.address, at=Clock()):
            team.computers.create(address=computer.address, digest=computer.digest, at=Clock())
            oldest = refused.filter(replaced_at=None).values("id")[MOST_REFUSED:]
            refused.filter(id__in=oldest).delete()


def confirm_computer(request: HttpRequest, team: Participant) -> None:
    """Bind the computer that sent this request, unless another was quicker."""
    computer = _computer_of(request)
    with one_transaction():
        _lock(team)
        if not team.computers.filter(is_bound=True).exists():
            _bind(team, computer)


def allow_computer(team: Participant, computer: Computer) -> None:
    """Bind a refused computer in place of the team's earlier one."""
    with one_transaction():
        _lock(team)
        _bind(team, computer)


def free_computers(contest: Activity) -> None:
    """Let each team confirm a computer again."""
    with one_transaction():
        _replace(Computer.objects.filter(team__activity=contest))


def _lock(team: Participant) -> None:
    list(Participant.objects.select_for_update(no_key=True).filter(id=team.id).values("id"))


def _bind(team: Participant, computer: Computer) -> None:
    _replace(team.computers.all())
    team.computers.filter(digest=computer.digest).delete()
    team.computers.create(address=computer.address, digest=computer.digest, is_bound=True, at=Clock())


def _replace(computers: QuerySet[Computer]) -> None:
    """Keep those that are or were bound as earlier ones, and forget the other refusals."""
    computers.filter(is_bound=False, replaced_at=None).delete()
    now = database_now()
    computers.update(is_bound=False, at=now, replaced_at=now)
