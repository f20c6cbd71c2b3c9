"""A director drops a contest on a real server. Its worker imports it while a runner claims jobs."""

from __future__ import annotations

import itertools
import json
import random
import shutil
import time
import zipfile
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from dataclasses import dataclass, field
from datetime import UTC, datetime, timedelta
from http.client import HTTPConnection
from multiprocessing import get_context
from pathlib import Path
from tempfile import TemporaryDirectory

from django.conf import settings
from django.contrib.auth.models import User
from django.middleware.csrf import CSRF_SECRET_LENGTH

from config.shared.database import database_now
from contests.models import Activity, Organization
from tests.benchmarks import load
from tests.benchmarks.measure import Figure, Spread, ratio
from tests.benchmarks.opening import claims, sessions_of
from tests.benchmarks.scratch import direct
from tests.benchmarks.server import serving
from tests.benchmarks.size import Size

PROBLEMS = 10
TESTS = 20
BYTES_FOR_ONE_ZIPPED = 2
"""Lines of random numbers shrink to about half."""
AS_NUMBERS = bytes(b"0123456789012345678901234567 \n\n "[byte % 32] for byte in range(256))
"""Turns random bytes into numbers with spaces and line ends."""
POLL_SECONDS = 0.1
MAX_IMPORT_SECONDS = 600
CSRF = "x" * CSRF_SECRET_LENGTH


@dataclass(frozen=True, slots=True)
class Load:
    """The size of the large ZIP, the number of problems in the smaller of two ZIPs, and how often each is dropped."""

    megabytes: int
    few_problems: int
    rounds: int
    usual_seconds: float


LOADS = {"small": Load(1, 1, 1, 0.3), "medium": Load(100, 20, 2, 4), "full": Load(100, 20, 3, 4)}


@dataclass(frozen=True, slots=True)
class Timing:
    """When a drop's last byte was sent, and the seconds from then to the answer and to the last problem."""

    sent_at: float
    answer: float
    imported: float


@dataclass(slots=True)
class Director:
    """Drops each ZIP into a new contest, as the page's script does."""

    port: int
    session: str
    folder: Path
    numbers: Iterator[int] = field(default_factory=itertools.count)

    def contest_zip(self, *, problems: int, megabytes: float, is_plain: bool = False) -> Path:
        """Write a contest of ICPC packages or of plain folders. No two have the same tests, so nothing is stored already."""
        number = next(self.numbers)
        chance = random.Random(number)
        file_bytes = int(megabytes * 1e6 * BYTES_FOR_ONE_ZIPPED / (problems * TESTS * 2))
        path = self.folder / f"contest-{number}.zip"
        with zipfile.ZipFile(path, "w", zipfile.ZIP_DEFLATED, compresslevel=1) as archive:
            for problem in range(problems):
                tests = f"contest/task{problem}" if is_plain else f"contest/task{problem}/data/secret"
                if not is_plain:
                    archive.writestr(f"contest/task{problem}/problem.yaml", "limits: {time_limit: 1}\n")
                for test, ending in itertools.product(range(TESTS), ("in", "ans")):
                    archive.writestr(f"{tests}/{test}.{ending}", chance.randbytes(file_bytes).translate(AS_NUMBERS) + b"\n")
        return path

    def drop(self, path: Path, *, problems: int) -> Timing:
        organization, _ = Organization.objects.get_or_create(slug="bench", name="Bench")
        slug = f"drop-{next(self.numbers)}"
        Activity.objects.create(organization=organization, slug=slug, title=slug, opens_at=database_now() + timedelta(days=1))
        head = f'--edge\r\nContent-Disposition: form-data; name="package"; filename="{path.name}"\r\n\r\n'.encode()
        body = head + path.read_bytes() + b"\r\n--edge--\r\n"
        headers = {"Content-Type": "multipart/form-data; boundary=edge", "X-Requested-With": "XMLHttpRequest", "X-CSRFToken": CSRF}

        line = HTTPConnection("127.0.0.1", self.port, timeout=MAX_IMPORT_SECONDS)
        line.request("POST", f"/admin/contest/{slug}/problems/add", body, headers | self._cookie())
        sent_at = time.monotonic()
        answer = line.getresponse()
        answer.read()
        answered_at = time.monotonic()
        if answer.status != 204:
            raise RuntimeError(f"the drop was answered with the status {answer.status}")
        self._wait_for(line, slug, problems)
        line.close()
        return Timing(sent_at, answered_at - sent_at, time.monotonic() - sent_at)

    def _wait_for(self, line: HTTPConnection, slug: str, problems: int) -> None:
        deadline = time.monotonic() + MAX_IMPORT_SECONDS
        while time.monotonic() < deadline:
            line.request("GET", f"/api/v1/activities/{slug}/drops", headers=self._cookie())
            (drop,) = json.loads(line.getresponse().read())["results"]
            if drop["state"] not in ("waiting", "running"):
                break
            time.sleep(POLL_SECONDS)
        states = [candidate["state"] for candidate in drop["candidates"]]
        if states != ["added"] * problems:
            raise RuntimeError(f"not every problem was added: {drop}")

    def _cookie(self) -> dict[str, str]:
        return {"Cookie": f"{settings.SESSION_COOKIE_NAME}={self.session}; {settings.CSRF_COOKIE_NAME}={CSRF}"}


def imports(address: str, size: Size) -> Iterator[Figure]:
    """Time the answer and the import of a large contest, ten times as many problems, and claims during an import."""
    amount = LOADS[size.name]
    (session,) = sessions_of([User.objects.create_superuser("director")])
    with TemporaryDirectory() as data, TemporaryDirectory() as zips, direct(address) as straight:
        into = load.library(lanes=1)
        (machine,) = load.machines(1)
        load.give_tokens(straight, [machine])
        load.queued(straight, into, int(1000 * amount.usual_seconds), lane_of=lambda _: into.lanes[0], begin=datetime.now(UTC))
        with serving(address, ASSIZE_DATA=data, ASSIZE_SECRET_KEY=settings.SECRET_KEY) as server:
            director = Director(server.port, session, Path(zips))
            # The first drop waits for the worker to start.
            director.drop(director.contest_zip(problems=2, megabytes=0.01), problems=2)
            yield from _large_contests(director, amount)
            yield _more_problems(director, amount)
            yield _claims_meanwhile(director, amount, machine.token)


def _large_contests(director: Director, amount: Load) -> Iterator[Figure]:
    answers = []
    for kind, is_plain in (("ICPC packages", False), ("plain folders", True)):
        ours, floor = [], []
        for _ in range(amount.rounds):
            path = director.contest_zip(problems=PROBLEMS, megabytes=amount.megabytes, is_plain=is_plain)
            timing = director.drop(path, problems=PROBLEMS)
            answers.append(timing.answer)
            ours.append(timing.imported)
            floor.append(_unzip_and_zip(path))
            case = f"{path.stat().st_size / 1e6:.0f} MB of {kind}, against unzip and zip"
            path.unlink()
        sides = Spread.of(ours), Spread.of(floor)
        yield Figure("imports", case, "s", *sides, ratio(*sides), most=2)
    yield Figure("imports", "from the last byte to the answer, at most", "s", Spread.of(answers), None, max(answers))


def _unzip_and_zip(path: Path) -> float:
    """Return the seconds that Python takes for both, at the usual level of compression."""
    with TemporaryDirectory(dir=path.parent) as folder:
        began = time.monotonic()
        shutil.unpack_archive(path, f"{folder}/files")
        shutil.make_archive(f"{folder}/again", "zip", f"{folder}/files")
        return time.monotonic() - began


def _more_problems(director: Director, amount: Load) -> Figure:
    counts = (10 * amount.few_problems, amount.few_problems)
    seconds: dict[int, list[float]] = {count: [] for count in counts}
    for _, count in itertools.product(range(amount.rounds), counts):
        path = director.contest_zip(problems=count, megabytes=0.02 * count)
        seconds[count].append(director.drop(path, problems=count).imported)
    many, few = (Spread.of(seconds[count]) for count in counts)
    return Figure("imports", f"{counts[0]} small problems, against {counts[1]}", "s", many, few, ratio(many, few), most=12)


def _claims_meanwhile(director: Director, amount: Load, token: str) -> Figure:
    path = director.contest_zip(problems=PROBLEMS, megabytes=amount.megabytes)
    with ProcessPoolExecutor(1, get_context("fork")) as runner:
        usual = runner.submit(claims, director.port, token, amount.usual_seconds).result()
        claimed = runner.submit(claims, director.port, token, 2 * amount.usual_seconds)
        timing = director.drop(path, problems=PROBLEMS)
        meanwhile = [took for at, took in claimed.result() if at <= timing.sent_at + timing.imported]
    sides = Spread.of(meanwhile), Spread.of([took for _, took in usual])
    return Figure("imports", "a claim during an import, against its usual time", "ms", *sides, ratio(*sides), most=1.5)
