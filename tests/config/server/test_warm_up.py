"""A new server process reads the running contests before it serves readers, unless it serves only runners."""

import asyncio
import os
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from types import SimpleNamespace
from unittest.mock import AsyncMock

import pytest
from django.utils import timezone

from config.launcher.launch import PROJECT
from config.operations.server import process
from config.operations.server.app import Application
from config.shared.registry import WARM_UP
from contests.scoreboard import warm_up
from tests import factories

pytestmark = pytest.mark.quick


def start(monkeypatch, *work):
    """Return when a process with this work would serve readers."""
    monkeypatch.setattr(process, "WARM_UP", work)
    pool = ThreadPoolExecutor(1)

    async def begin():
        hub = SimpleNamespace(loop=asyncio.get_running_loop())
        await process.ServerProcess.warm_up(SimpleNamespace(hub=hub, pools=SimpleNamespace(shared=pool)))

    asyncio.run(begin())
    pool.shutdown(wait=False)


@pytest.mark.parametrize(("for_runners", "expected"), [(False, ["read"]), (True, [])])
def test_only_a_server_for_people_reads_first(monkeypatch, settings, for_runners, expected):
    settings.FOR_RUNNERS = for_runners
    done = []

    start(monkeypatch, lambda: done.append("read"))

    assert done == expected


def test_a_process_starts_although_the_reading_fails(monkeypatch, caplog):
    start(monkeypatch, lambda: 1 / 0)

    assert "warm_up failed" in caplog.text


def test_a_process_starts_although_the_reading_hangs(monkeypatch):
    monkeypatch.setattr(process, "WARM_UP_SECONDS", 0.01)
    release, ended = threading.Event(), threading.Event()

    start(monkeypatch, release.wait, ended.set)

    assert not ended.is_set()
    release.set()


@pytest.mark.parametrize(
    ("method", "path", "waits"),
    [
        ("GET", "/contests/cup/scoreboard", True),
        ("GET", "/api/v1/health/ready", True),
        ("POST", "/contests/cup/submit", False),
        ("GET", "/api/v1/runner/files/1", False),
    ],
)
def test_only_readers_wait_for_the_reading(method, path, waits):
    async def ask():
        reading = asyncio.get_running_loop().create_future()
        application = Application(None)
        service = AsyncMock(return_value=True)
        application._process = SimpleNamespace(warming_up=reading, services=[service])
        asking = asyncio.create_task(application._serve({"method": method, "path": path, "headers": []}, None, AsyncMock()))
        await asyncio.sleep(0)
        assert service.called is not waits
        reading.set_result(None)
        await asking
        assert service.called

    asyncio.run(ask())


def test_the_largest_running_contests_are_read(db, monkeypatch):
    hour, now = timedelta(hours=1), timezone.now()
    times = {"past": (-2, -1), "coming": (1, 2), "small": (-1, 1), "large": (-1, 1), "empty": (-1, 1)}
    contests = {
        slug: factories.ActivityFactory(slug=slug, opens_at=now + opens * hour, closes_at=now + closes * hour)
        for slug, (opens, closes) in times.items()
    }
    for number, slug in enumerate(["past", "past", "coming", "coming", "large", "large", "small"]):
        factories.ParticipantFactory(activity=contests[slug], name=f"team{number}")
    read, board_of = {}, warm_up.board_of
    monkeypatch.setattr(warm_up, "MOST_CONTESTS", 2)
    monkeypatch.setattr(warm_up, "board_of", lambda contest, *rest, now: read.update({contest.slug: board_of(contest, *rest, now=now)}))

    warm_up.read_running_contests()

    assert [(slug, len(board.rows)) for slug, board in read.items()] == [("small", 1), ("large", 2)]
    assert warm_up.read_running_contests in list(WARM_UP)


@pytest.mark.exhaustive
@pytest.mark.parametrize(("for_runners", "companions"), [("0", "5"), ("1", "1")])
def test_the_runners_server_starts_no_background_worker(for_runners, companions):
    code = "import config.wsgi as site; print(len(list(site.COMPANIONS)))"
    env = os.environ | {"ASSIZE_FOR_RUNNERS": for_runners}

    said = subprocess.check_output([sys.executable, "-c", code], cwd=PROJECT, env=env, text=True)

    assert said.strip() == companions
