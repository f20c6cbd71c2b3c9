"""A contest opens: a thousand teams want its first problem at once, while thousands of open scoreboards refresh."""

from __future__ import annotations

import asyncio
import random
import re
import time
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from http.client import HTTPConnection
from multiprocessing import get_context
from pathlib import Path
from tempfile import TemporaryDirectory

import uvloop
from django.conf import settings
from django.contrib.auth import BACKEND_SESSION_KEY, HASH_SESSION_KEY, SESSION_KEY
from django.contrib.auth.models import User
from django.contrib.sessions.backends.db import SessionStore
from django.contrib.sessions.models import Session
from django.core.files.storage import default_storage
from django.middleware.csrf import CSRF_SECRET_LENGTH
from django.test import override_settings

from config.shared.database import database_now
from contests.demo import lakes, seed
from contests.models import Activity, Organization, Participant, Round
from contests.pools.routing import assign
from tests.benchmarks import load
from tests.benchmarks.measure import Figure, Spread
from tests.benchmarks.scratch import direct
from tests.benchmarks.server import serving
from tests.benchmarks.size import Size
from tests.benchmarks.wire import Wire

PAGE = "/contests/opening"
CROWDS = {"small": (40, 100), "medium": (1_000, 5_000), "full": (1_000, 5_000)}
"""How many teams there are, and how many open scoreboards."""

REFRESH_SECONDS = 10.0
"""How often a scoreboard's page asks again (templates/site/scoreboard.html)."""
LATE_SECONDS = (0.2, 1.7)
"""How long after the start a team's page asks (contests/static/site/site.js)."""
USUAL_SECONDS = 4.0
TAG = re.compile(rb'etag: (?:W/)?("[^"]+")')


@dataclass(slots=True)
class Crowd:
    """What the readers met: seconds from the start to each team's statement, seconds for each scoreboard, and wrong answers."""

    statements: list[float] = field(default_factory=list)
    boards: list[float] = field(default_factory=list)
    wrong: int = 0


def opening(address: str, size: Size) -> Iterator[Figure]:
    """The longest waits of teams and readers, and how long a claim takes before the start and until the last team can read."""
    teams, boards = CROWDS[size.name]
    with TemporaryDirectory() as data, stored_in(Path(data)), direct(address) as straight:
        sessions = team_sessions(contest(opens_in=timedelta(hours=1)), teams)
        into, (machine,) = load.library(lanes=1), load.machines(1)
        load.give_tokens(straight, [machine])
        load.queued(straight, into, 5_000, lane_of=lambda _: into.lanes[0], begin=datetime.now(UTC))
        server = serving(address, ASSIZE_DATA=data, ASSIZE_SECRET_KEY=settings.SECRET_KEY)
        with server as ours, ProcessPoolExecutor(1, get_context("fork")) as runner:
            usual = [took for _, took in runner.submit(claims, ours.port, machine.token, USUAL_SECONDS).result()]
            with asyncio.Runner(loop_factory=uvloop.new_event_loop) as loop:
                crowd, began, claimed = loop.run(_open(ours.port, sessions, boards, runner, machine))
    meanwhile = [took for at, took in claimed if began <= at <= began + max(crowd.statements)]
    case = f"{teams:,} teams, {boards:,} scoreboards"
    for name, waits in (("the last statement", crowd.statements), ("the slowest scoreboard", crowd.boards)):
        yield Figure("opening", f"{case}: {name}", "s", Spread.of(waits), None, max(waits))
    yield Figure("opening", f"{case}: wrong answers", "", Spread.of([crowd.wrong]), None, crowd.wrong, most=0)
    sides = Spread.of(meanwhile), Spread.of(usual)
    yield Figure("opening", f"{case}: a claim until then", "ms", *sides, sides[0].median / sides[1].median, most=2.0)


def claims(port: int, token: str, seconds: float) -> list[tuple[float, float]]:
    """Claim one job after the other, in a process of its own. Return when each claim began, and its milliseconds."""
    line, taken = HTTPConnection("127.0.0.1", port, timeout=60), []
    until = time.monotonic() + seconds
    while (began := time.monotonic()) < until:
        line.request("POST", "/api/v1/runner/jobs/claim", b"{}", {"Authorization": f"Bearer {token}"})
        answer = line.getresponse()
        answer.read()
        assert answer.status == 200, answer.status
        taken.append((began, (time.monotonic() - began) * 1000))
        time.sleep(0.01)
    return taken


async def _open(
    port: int, sessions: list[str], boards: int, runner: ProcessPoolExecutor, machine: load.Machine
) -> tuple[Crowd, float, list[tuple[float, float]]]:
    """Let everybody come before the start, open the contest, and wait for the last team. Return when it began, and the claims."""
    crowd = Crowd()
    readers = [asyncio.create_task(_watch(port, crowd, REFRESH_SECONDS * place / boards)) for place in range(boards)]
    await asyncio.sleep(REFRESH_SECONDS + 2)
    lines = [await Wire.open(port) for _ in sessions]
    lead = 3.0
    await asyncio.to_thread(lambda: Activity.objects.update(opens_at=database_now() + timedelta(seconds=lead)))
    began = time.monotonic() + lead
    claimed = asyncio.get_running_loop().run_in_executor(runner, claims, port, machine.token, lead + 12)
    crowd.boards.clear()
    await asyncio.gather(*(_read(line, session, crowd, began) for line, session in zip(lines, sessions, strict=True)))
    found = await claimed
    for reader in readers:
        reader.cancel()
    return crowd, began, found


async def _watch(port: int, crowd: Crowd, first: float) -> None:
    """One open scoreboard: it asks every ten seconds for what has changed."""
    await asyncio.sleep(first)
    line, tag = await Wire.open(port), ""
    with suppress(ConnectionError):
        while True:
            began = time.monotonic()
            answer = await line.get(f"{PAGE}/scoreboard", If_None_Match=tag)
            crowd.boards.append(time.monotonic() - began)
            crowd.wrong += answer.status not in (200, 304)
            if found := TAG.search(answer.head):
                tag = found[1].decode()
            await asyncio.sleep(REFRESH_SECONDS)


async def _read(line: Wire, session: str, crowd: Crowd, began: float) -> None:
    """One team: its page reloads when the contest starts, and the first thing it opens is problem A."""
    await asyncio.sleep(began + random.uniform(*LATE_SECONDS) - time.monotonic())
    cookie = f"{settings.SESSION_COOKIE_NAME}={session}; {settings.CSRF_COOKIE_NAME}={'x' * CSRF_SECRET_LENGTH}"
    listed = await line.get(PAGE, Cookie=cookie)
    statement = await line.get(f"{PAGE}/problems/A", Cookie=cookie)
    crowd.statements.append(time.monotonic() - began)
    crowd.wrong += b"/problems/A" not in listed.body or b'class="statement"' not in statement.body


@contextmanager
def stored_in(data: Path) -> Iterator[None]:
    """Let this process keep packages where the server to be measured looks for them."""
    storage = {"BACKEND": "django.core.files.storage.FileSystemStorage", "OPTIONS": {"location": data / "files"}}
    with override_settings(STORAGES=settings.STORAGES | {"default": storage}):
        load.put_source(default_storage)
        yield


def contest(*, opens_in: timedelta) -> Activity:
    """Return a public contest with eight problems."""
    organization = Organization.objects.create(slug="bench", name="Bench")
    start = database_now() + opens_in
    times = {"opens_at": start, "closes_at": start + timedelta(hours=5), "freeze_at": start + timedelta(hours=4)}
    activity = Activity.objects.create(organization=organization, slug="opening", title="Opening", public=True, **times)
    round_ = Round.objects.create(activity=activity, title="Final")
    for place, part in enumerate(lakes.PARTS, start=1):
        assign(round_, seed.make_problem(organization, part, folder="lakes"), slug=part.letter, position=place)
    return activity


def team_sessions(activity: Activity, count: int) -> list[str]:
    """Make so many teams that have logged in. Return the key of each session."""
    users = User.objects.bulk_create(User(username=f"team-{number}", password="!") for number in range(count))
    Participant.objects.bulk_create(
        Participant(activity=activity, user=user, name=f"Team {user.pk}", affiliation="Bench") for user in users
    )
    return sessions_of(users)


def sessions_of(users: list[User]) -> list[str]:
    """Log the users in. Return the key of each session."""
    rows, until = [], database_now() + timedelta(hours=12)
    for user in users:
        said = {SESSION_KEY: str(user.pk), HASH_SESSION_KEY: user.get_session_auth_hash()}
        said[BACKEND_SESSION_KEY] = settings.AUTHENTICATION_BACKENDS[0]
        rows.append(Session(session_key=f"bench-session-{user.pk:020}", session_data=SessionStore().encode(said), expire_date=until))
    return [row.session_key for row in Session.objects.bulk_create(rows)]
