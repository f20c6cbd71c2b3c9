"""What a page costs after one new verdict, against a tenth of the teams and against a minimal view."""

import time
from collections import defaultdict
from collections.abc import Iterator
from uuid import UUID

from django.conf import settings
from django.contrib.auth.models import User
from django.core.handlers.wsgi import WSGIHandler
from django.http import HttpRequest, HttpResponse
from django.test import Client, RequestFactory, override_settings
from django.urls import include, path, reverse

from config.shared.database import database_now
from contests.scoreboard.board import board_of
from contests.visibility.access import EVERYTHING
from judging import queue
from tests.benchmarks.large_contest import LargeContest, large_contest
from tests.benchmarks.measure import WARM, Figure, Spread, ratio
from tests.benchmarks.scratch import scratch_database
from tests.benchmarks.size import Size

TEAMS = {"small": 20, "medium": 200, "full": 1_000}
PUBLIC, JURY = "the scoreboard", "the jury's scoreboard"
PERSONAL_TEAMS = {"small": 100, "medium": 2_000, "full": 2_000}
MINIMAL = "/minimal"


def minimal(request: HttpRequest) -> HttpResponse:
    """The floor of a personal page: all middleware, the session and its account."""
    return HttpResponse(request.user.get_username())


urlpatterns = [path(MINIMAL.lstrip("/"), minimal), path("", include(settings.ROOT_URLCONF))]


def scoreboard(address: str, size: Size) -> Iterator[Figure]:
    """The server's processor time for each page, and the elapsed time, which includes the database."""
    teams = TEAMS[size.name]
    few = _costs(large_contest(address, teams=teams, each=8), rounds=4 * size.rounds)
    with scratch_database(durable=False, beside="_large") as other:
        many = _costs(large_contest(other, teams=10 * teams, each=8), rounds=4 * size.rounds)
    for (page, clock), cost in many.items():
        case = f"{10 * teams:,} teams against {teams:,}: {page}, {clock}"
        yield Figure("scoreboard", case, "ms", cost, few[page, clock], ratio(cost, few[page, clock]), most=2.0)
    sides = many[JURY, "processor"], many[PUBLIC, "processor"]
    yield Figure("scoreboard", f"{JURY}, with its side bar, against the public's", "ms", *sides, ratio(*sides))
    with scratch_database(durable=False, beside="_personal") as other:
        yield from _personal_pages(large_contest(other, teams=PERSONAL_TEAMS[size.name], each=8), rounds=8 * size.rounds)


def _personal_pages(contest: LargeContest, *, rounds: int) -> Iterator[Figure]:
    """Each page in processor time. Every round follows a new verdict, and is the first visit of another team."""
    home = f"/contests/{contest.activity.slug}"
    pages = {"the team's page": home, "the problem": f"{home}/problems/A", "the logged-in scoreboard": f"{home}/scoreboard"}
    spent = defaultdict(list)
    with override_settings(ALLOWED_HOSTS=["*"], SECURE_SSL_REDIRECT=False, ROOT_URLCONF=__name__):
        site = WSGIHandler()
        for session in contest.sessions[: WARM + rounds]:
            solve(contest)
            # A process ranks each verdict once, whatever it serves afterwards. The rows above measure that.
            board_of(contest.activity, EVERYTHING.to_standings(), now=database_now())
            for address in (MINIMAL, *pages.values()):
                spent[address].append(milliseconds(site, address, session))
    floor = Spread.of(spent[MINIMAL][WARM:])
    for page, address in pages.items():
        cost = Spread.of(spent[address][WARM:])
        case = f"{len(contest.teams):,} teams: {page} against a minimal logged-in view, processor"
        yield Figure("scoreboard", case, "ms", cost, floor, ratio(cost, floor))


def milliseconds(site: WSGIHandler, address: str, session: str) -> float:
    """Return the processor time of middleware and view. The test client's own work would count for both sides, and flatter the ratio."""
    request = RequestFactory().get(address, HTTP_COOKIE=f"{settings.SESSION_COOKIE_NAME}={session}")
    began = time.process_time()
    response = site.get_response(request)
    spent = time.process_time() - began
    assert response.status_code == 200, address
    return spent * 1000


@override_settings(ALLOWED_HOSTS=["*"], SECURE_SSL_REDIRECT=False, OPERATOR_2FA=False)
def _costs(contest: LargeContest, *, rounds: int) -> dict[tuple[str, str], Spread]:
    team, jury = Client(), Client()
    team.cookies[settings.SESSION_COOKIE_NAME] = contest.sessions[0]
    jury.force_login(User.objects.create(username="chief", is_staff=True, is_superuser=True))
    pages = {PUBLIC: (Client(), "scoreboard"), "a team's page": (team, "contest"), JURY: (jury, "jury_scoreboard")}
    spent = defaultdict(list)
    for page, (client, route) in pages.items():
        address = reverse(route, args=[contest.activity.slug])
        client.get(address)
        for _ in range(rounds):
            solve(contest)
            processor, elapsed = time.process_time(), time.perf_counter()
            assert client.get(address).status_code == 200
            spent[page, "processor"].append((time.process_time() - processor) * 1000)
            spent[page, "elapsed"].append((time.perf_counter() - elapsed) * 1000)
    return {key: Spread.of(values) for key, values in spent.items()}


def solve(contest: LargeContest) -> None:
    """Let a team on the first page solve one more problem, and overtake others."""
    row = board_of(contest.activity, EVERYTHING, now=database_now()).rows[:100][-1]
    contest.submit(UUID(row.team.id), next(UUID(lane) for lane, cell in row.cells.items() if not cell.solved))
    job = queue.claim(contest.machine.id)
    assert isinstance(job, queue.ClaimedJob)
    queue.report(job.row.id, queue.Report(verdict="Accepted"), token=job.row.token, runner=contest.machine.id)
