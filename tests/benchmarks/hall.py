"""A hall of contestants behind one address: all log in, then all send a program in, alone and beside strangers who hang up."""

from __future__ import annotations

import asyncio
import json
import tempfile
import time
from collections.abc import Awaitable, Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, field
from typing import Any

import httpx
from django.contrib.auth.hashers import make_password
from django.contrib.auth.models import User

from contests.models import Activity, Participant, Round
from contests.pools.routing import assign
from judging.models import Problem
from tests.benchmarks import load
from tests.benchmarks.measure import Figure, Spread
from tests.benchmarks.server import Server, serving
from tests.benchmarks.size import Size

LOGIN = "/api/v1/identity/login"
SUBMISSIONS = "/api/v1/activities/hall/problems/A/submissions"
PASSWORD = "a-password-of-their-own"
PROGRAM: dict[str, Any] = {"props": (None, json.dumps({"type": load.TYPE, "language": "python3"})), "file": ("main.py", b"print(3)\n")}
STRANGERS = 100
HALLS = {"small": (20, 5.0), "medium": (500, 120.0), "full": (500, 120.0)}
"""The number of people who log in, and the seconds in which they do."""

Ask = Callable[[httpx.AsyncClient, int], Awaitable[httpx.Response]]


@dataclass(slots=True)
class Waits:
    """The seconds of each answer, and the number of refusals."""

    seconds: list[float] = field(default_factory=list)
    refused: int = 0


def hall(address: str, size: Size) -> Iterator[Figure]:
    """The longest waits of a hall, and then of the same hall while strangers disturb it."""
    people, seconds = HALLS[size.name]
    _contest(people)
    with tempfile.TemporaryDirectory() as data, serving(address, ASSIZE_DATA=data) as server:
        for strangers in (0, STRANGERS):
            beside = f"{people} beside {strangers} strangers a second"
            for act, waits in asyncio.run(_morning(server, people, seconds, strangers)).items():
                answers = Spread.of(waits.seconds)
                yield Figure("hall", f"{beside}: longest wait to {act}", "s", answers, None, answers.high)
                yield Figure("hall", f"{beside}: refused to {act}", "", Spread.of([waits.refused]), None, waits.refused, most=0)


def _contest(people: int) -> None:
    """Make an open activity with one problem, and so many participants with passwords of their own."""
    load.library(lanes=0)
    activity = Activity.objects.create(slug="hall", title="Hall")
    assign(Round.objects.create(activity=activity, title="First"), Problem.objects.get(), slug="A")
    password = make_password(PASSWORD)
    users = User.objects.bulk_create(User(username=f"team-{number}", password=password) for number in range(people))
    Participant.objects.bulk_create(Participant(activity=activity, user=user, name=user.username) for user in users)


async def _morning(server: Server, people: int, seconds: float, strangers: int) -> dict[str, Waits]:
    """Let everybody log in, evenly over so many seconds, and then send a program in, within half as many."""
    # A new connection for each call, as from as many machines.
    transport = httpx.AsyncHTTPTransport(limits=httpx.Limits(max_keepalive_connections=0), trust_env=False)
    url = f"http://127.0.0.1:{server.port}"
    browsers = [httpx.AsyncClient(base_url=url, transport=transport, trust_env=False, timeout=60) for _ in range(people)]
    disturbing = asyncio.create_task(_disturb(server, strangers))
    logins = await _all(browsers, seconds, lambda browser, number: browser.post(LOGIN, json=_credentials(f"team-{number}")))
    submissions = await _all(browsers, seconds / 2, lambda browser, _: browser.post(SUBMISSIONS, files=PROGRAM))
    disturbing.cancel()
    return {"log in": logins, "submit": submissions}


async def _all(browsers: list[httpx.AsyncClient], seconds: float, ask: Ask) -> Waits:
    waits = Waits()

    async def one(browser: httpx.AsyncClient, number: int) -> None:
        await asyncio.sleep(seconds * number / len(browsers))
        began = time.perf_counter()
        answer = await ask(browser, number)
        waits.seconds.append(time.perf_counter() - began)
        waits.refused += not answer.is_success

    await asyncio.gather(*(one(browser, number) for number, browser in enumerate(browsers)))
    return waits


async def _disturb(server: Server, strangers: int) -> None:
    """Log in under unknown names, this many times a second, and hang up at once each time."""
    began, number = time.perf_counter(), 0
    while strangers:
        number += 1
        await asyncio.sleep(began + number / strangers - time.perf_counter())
        body = json.dumps(_credentials(f"nobody-{number}")).encode()
        head = f"POST {LOGIN} HTTP/1.1\r\nHost: bench\r\nContent-Type: application/json\r\nContent-Length: {len(body)}\r\n\r\n"
        with suppress(OSError):
            _, line = await asyncio.open_connection("127.0.0.1", server.port)
            line.write(head.encode() + body)
            line.close()


def _credentials(name: str) -> dict[str, str]:
    return {"email": name, "password": PASSWORD}
