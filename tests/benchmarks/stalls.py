"""Connections that stand still at the worst moment, and how long a claim, a submission and a page take beside them."""

from __future__ import annotations

import socket
import statistics
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from datetime import UTC, datetime
from http.client import HTTPConnection
from pathlib import Path
from tempfile import TemporaryDirectory

from django.conf import settings
from django.contrib.auth.models import User
from django.test import Client

from contests.models import Activity, Organization, Participant, Round
from contests.pools.routing import assign
from judging import queue
from judging.files import blob_name
from judging.models import ProblemVersion
from tests.benchmarks import load
from tests.benchmarks.measure import Figure, Spread, ratio
from tests.benchmarks.scratch import direct
from tests.benchmarks.server import Server, serving
from tests.benchmarks.size import Size

PACKAGE_BYTES = 16 * 1024 * 1024
AT_ONCE = 8
"""The downloads and uploads that each runner begins: its whole share."""
IDLE = 0.15
"""The share of a core below which the server has done what can be done for those connections."""
TIMES = 10
MOST = 2.0
FORM = b'--b\r\nContent-Disposition: form-data; name="file"; filename="main.py"\r\n\r\nprint(3)\r\n--b--\r\n'

Act = Callable[[], None]


def stalls(address: str, size: Size) -> Iterator[Figure]:
    """Each act alone and beside the stalled connections, in turn: milliseconds to the answer."""
    with TemporaryDirectory() as data, direct(address) as straight:
        into, crew = load.library(lanes=1, package_bytes=PACKAGE_BYTES), load.machines(1 + size.stalled // 4 // AT_ONCE)
        load.give_tokens(straight, crew)
        load.queued(straight, into, 2_000, lane_of=lambda _: into.lanes[0], begin=datetime.now(UTC))
        for machine in crew:
            queue.claim(machine.id, lease_seconds=3600)
        version = ProblemVersion.objects.select_related("problem", "package").get(id=into.version)
        _store(version, Path(data) / "files")
        with serving(address, ASSIZE_DATA=data, ASSIZE_SECRET_KEY=settings.SECRET_KEY) as server:
            yield from _compared(server, _acts(server, crew[0], version), _requests(crew[1:], version, size.stalled), size)


def _store(version: ProblemVersion, folder: Path) -> None:
    """Put a package where the server looks for it."""
    assert version.package is not None
    blob = folder / blob_name(version.package.sha256)
    blob.parent.mkdir(parents=True)
    blob.write_bytes(bytes(PACKAGE_BYTES))


def _compared(server: Server, acts: dict[str, Act], requests: list[bytes], size: Size) -> Iterator[Figure]:
    alone: dict[str, list[float]] = {name: [] for name in acts}
    beside: dict[str, list[float]] = {name: [] for name in acts}
    memory = []
    for act in acts.values():
        _milliseconds(act)
    for _ in range(size.rounds):
        for name, act in acts.items():
            alone[name].append(_milliseconds(act))
        before = server.kilobytes
        with _stalled(server, requests):
            memory.append((server.kilobytes - before) / 1024)
            for name, act in acts.items():
                beside[name].append(_milliseconds(act))
    for name in acts:
        sides = Spread.of(beside[name]), Spread.of(alone[name])
        yield Figure("stalls", f"{name} beside {len(requests):,} that stand still", "ms", *sides, ratio(*sides), most=MOST)
    held = Spread.of(memory)
    yield Figure("stalls", "memory that they take", "MiB", held, None, held.median)


def _milliseconds(act: Act) -> float:
    """Return the median time of some calls."""
    spent = []
    for _ in range(TIMES):
        began = time.perf_counter()
        act()
        spent.append((time.perf_counter() - began) * 1000)
    return statistics.median(spent)


def _acts(server: Server, machine: load.Machine, version: ProblemVersion) -> dict[str, Act]:
    """The requests of a runner, a participant and an operator, each on a connection that stays open."""
    organization = Organization.objects.create(slug="bench", name="Bench")
    activity = Activity.objects.create(organization=organization, slug="BENCH", title="Bench")
    assign(Round.objects.create(activity=activity, title="Bench"), version.problem, slug="A")
    team = User.objects.create_user("team")
    Participant.objects.create(activity=activity, user=team, name="team")
    submissions = "/api/v1/activities/BENCH/problems/A/submissions"
    form = {"Content-Type": "multipart/form-data; boundary=b", **_session(team)}
    return {
        "a claim": _act(server, "POST", "/api/v1/runner/jobs/claim", b"{}", {"Authorization": f"Bearer {machine.token}"}),
        "a submission": _act(server, "POST", submissions, FORM, form),
        "a page": _act(server, "GET", "/admin/judging/job/", b"", _session(User.objects.create_superuser("operator"))),
    }


def _session(user: User) -> dict[str, str]:
    """The cookie of a browser that has logged in."""
    client = Client()
    client.force_login(user)
    return {"Cookie": f"{settings.SESSION_COOKIE_NAME}={client.cookies[settings.SESSION_COOKIE_NAME].value}"}


def _act(server: Server, method: str, path: str, body: bytes, headers: dict[str, str]) -> Act:
    line = HTTPConnection("127.0.0.1", server.port, timeout=60)

    def act() -> None:
        line.request(method, path, body, headers)
        answer = line.getresponse()
        answer.read()
        assert answer.status in (200, 201), f"{path} answered {answer.status}"

    return act


def _requests(crew: list[load.Machine], version: ProblemVersion, count: int) -> list[bytes]:
    """Return one request for each stalled connection: a quarter each of heads, anonymous bodies, uploads and downloads."""
    half_a_head = b"POST /api/v1/runner/jobs/claim HTTP/1.1\r\nHost: bench\r\nX-Half: "
    login = b"POST /api/v1/identity/login HTTP/1.1\r\nHost: bench\r\nContent-Length: 60001\r\n\r\n" + bytes(60_000)
    requests = []
    for place in range(count // 4):
        known = f"Host: bench\r\nAuthorization: Bearer {crew[place % len(crew)].token}\r\n"
        upload = f"POST /api/v1/runner/files HTTP/1.1\r\n{known}Content-Length: 100000000\r\n\r\n".encode() + bytes(2**20)
        download = f"GET /api/v1/runner/files/{version.package_id} HTTP/1.1\r\n{known}\r\n".encode()
        requests += [half_a_head, login, upload, download]
    return requests


@contextmanager
def _stalled(server: Server, requests: list[bytes]) -> Iterator[None]:
    """Connections that send as much of their request as is taken, and then neither send nor take anything."""
    with ExitStack() as opened:
        for request in requests:
            line = opened.enter_context(socket.create_connection(("127.0.0.1", server.port)))
            line.setblocking(False)
            with suppress(BlockingIOError):
                line.send(request)
        while server.busy(0.5) > IDLE:
            pass
        yield
