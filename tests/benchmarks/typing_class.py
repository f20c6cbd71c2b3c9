"""What the drafts of a confined contest cost: the processor time of the server and PostgreSQL, with typing pupils and without."""

import asyncio
import re
import time
from collections.abc import Awaitable, Callable, Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from datetime import timedelta
from functools import partial
from itertools import cycle
from pathlib import Path
from tempfile import TemporaryDirectory
from urllib.parse import urlencode

from django.conf import settings

from config.shared.database import database_now
from contests.features.runs.site.views import WAIT_SECONDS
from contests.models import Activity, Assignment, Computer, ContestOptions, Participant, ProgramDraft
from contests.site.confinement import COOKIE, computer_at
from tests.benchmarks import runs
from tests.benchmarks.idle_sites import seconds_of_tree
from tests.benchmarks.measure import Figure, in_turn, ratio
from tests.benchmarks.opening import stored_in, team_sessions
from tests.benchmarks.scratch import direct
from tests.benchmarks.server import serving
from tests.benchmarks.size import SMALL, Size
from tests.benchmarks.whole_verdicts import CSRF, PAGE, OpenPage, send_form
from tests.benchmarks.wire import Answer, Wire

PUPILS = 300
SAVE_SECONDS = 10
"""`EVERY_MS` of contests/static/site/drafts.js."""
ROUND_SECONDS = 5
"""Many short rounds, because the pages' streams are checked in bursts that spoil single rounds."""
SUBMISSION_SECONDS = 300
RUN_SECONDS = 150
LINES = 80
MOST = 1.2


@dataclass(frozen=True, slots=True)
class Pupil:
    """A confirmed browser with an open page. `drafts` is the connection that it keeps for them."""

    page: OpenPage
    port: int
    drafts: Wire

    async def submit(self) -> None:
        wire = await Wire.open(self.port)
        submission = await send_form(wire, self.page.session)
        wire.close()
        await self.page.wait_until_shown(submission, state='data-verdict="Accepted: A"')

    async def run(self) -> None:
        wire = await Wire.open(self.port)
        form = urlencode({"code": runs.fresh_program("python3"), "problem": "A", "language": "python3", "run": "samples"})
        started = await self._post(wire, f"{PAGE}/runs", form, content_type="application/x-www-form-urlencoded")
        assert started.status == 303, started
        address = re.search(rb"location: (\S+)", started.head, re.IGNORECASE)[1].decode()
        answer = await wire.get(address, Cookie=self._cookies, X_Requested_With="fetch")
        while "data-again" in answer.text:
            answer = await wire.get(f"{address}?waitSeconds={WAIT_SECONDS}", Cookie=self._cookies, X_Requested_With="fetch")
        wire.close()
        assert "Samples passed: 2 of 2" in answer.text, answer

    async def save(self, lane: str) -> int:
        """Send a program of about 3 kB that differs from the last one. Return the status."""
        typed = time.time_ns() // 10**6
        code = "".join(f"total_{line} = total_{line - 1} + {typed * line % 999983}  # add\n" for line in range(LINES))
        address = f"{PAGE}/draft?page={lane}&language=python3&typed={typed}"
        answer = await self._post(self.drafts, address, code, content_type="text/plain")
        return answer.status

    @property
    def _cookies(self) -> str:
        return f"{settings.SESSION_COOKIE_NAME}={self.page.session}; {settings.CSRF_COOKIE_NAME}={CSRF}"

    async def _post(self, wire: Wire, address: str, body: str, *, content_type: str) -> Answer:
        head = [
            f"POST {address} HTTP/1.1",
            "Host: bench",
            "Origin: http://bench",
            f"Cookie: {self._cookies}",
            f"X-CSRFToken: {CSRF}",
            "X-Requested-With: fetch",
            f"Content-Type: {content_type}",
            f"Content-Length: {len(body)}",
        ]
        return await wire.send("\r\n".join([*head, "", body]).encode())


class Lesson:
    """The pupils, who take turns to submit and to run. `statuses` has the answer to each draft."""

    def __init__(self, pupils: list[Pupil], lane: str) -> None:
        self.statuses: list[int] = []
        self._pupils = pupils
        self._turns = cycle(pupils)
        self._typists = cycle(pupils)
        self._lane = lane

    async def warm_up(self) -> None:
        """Let the runner fetch the package, and the server's threads load their code and connect."""
        await asyncio.gather(*(act() for pupil in self._pupils[-4:] for act in (pupil.submit, pupil.run)))
        await asyncio.gather(*(pupil.save(self._lane) for pupil in self._pupils))

    async def one_round(self, *, is_typing: bool) -> None:
        count = len(self._pupils)
        submitting = [next(self._turns).submit for _ in range(count * ROUND_SECONDS // SUBMISSION_SECONDS)]
        running = [next(self._turns).run for _ in range(count * ROUND_SECONDS // RUN_SECONDS)]
        saves = count * ROUND_SECONDS // SAVE_SECONDS if is_typing else 0
        saving = [partial(self._save, next(self._typists)) for _ in range(saves)]
        await asyncio.gather(_spread(submitting), _spread(running), _spread(saving), asyncio.sleep(ROUND_SECONDS))

    async def _save(self, pupil: Pupil) -> None:
        self.statuses.append(await pupil.save(self._lane))


async def _spread(acts: list[Callable[[], Awaitable[None]]]) -> None:
    """Begin these evenly over a round, and wait until all have ended."""

    async def in_its_turn(place: int) -> None:
        await asyncio.sleep(place * ROUND_SECONDS / len(acts))
        await acts[place]()

    await asyncio.gather(*map(in_its_turn, range(len(acts))))


def typing_class(address: str, size: Size) -> Iterator[Figure]:
    """A real runner judges, and its time is not counted. PostgreSQL must run on this machine, and have no other work."""
    count, rounds = (60, 1) if size is SMALL else (PUPILS, 5)
    with TemporaryDirectory() as name, ExitStack() as stack:
        folder = Path(name)
        stack.enter_context(stored_in(folder / "data"))
        sessions, lane = _seated(runs._class_with_a_problem(), count), str(Assignment.objects.get().lane_id)
        server = stack.enter_context(serving(address, ASSIZE_DATA=str(folder / "data"), ASSIZE_SECRET_KEY=settings.SECRET_KEY))
        # The programs are our own. A sandbox would only make one worker too slow for this class.
        stack.enter_context(runs._runner(f"http://127.0.0.1:{server.port}", folder, is_isolated=False))
        processes = server.process.pid, postmaster(address)
        loop = stack.enter_context(asyncio.Runner())
        lesson = Lesson(loop.run(_open_pages(server.port, sessions)), lane)

        def cost(*, is_typing: bool) -> float:
            before = sum(map(seconds_of_tree, processes))
            loop.run(lesson.one_round(is_typing=is_typing))
            return sum(map(seconds_of_tree, processes)) - before

        loop.run(lesson.warm_up())
        typing, usual = in_turn(partial(cost, is_typing=True), partial(cost, is_typing=False), rounds=rounds)
    note = f"{lesson.statuses.count(204)} of {len(lesson.statuses)} drafts saved"
    if not ProgramDraft.objects.exists():
        raise RuntimeError("no draft was stored")
    case = f"{count} pupils: processor time of {ROUND_SECONDS} seconds"
    yield Figure("typing", case, "s", typing, usual, ratio(typing, usual), most=None if size is SMALL else MOST, note=note)


def _seated(contest: Activity, count: int) -> list[str]:
    """Confine a running exam, and give each pupil a computer. Return each session's key, followed by that computer's cookie."""
    now = database_now()
    Activity.objects.update(opens_at=now - timedelta(minutes=10), closes_at=now + timedelta(hours=1))
    ContestOptions.objects.update(kind="class", networks=["127.0.0.0/8"], one_computer=True)
    sessions = team_sessions(contest, count)
    for team, session in zip(Participant.objects.order_by("user"), sessions, strict=True):
        digest = computer_at(None, session).digest
        Computer.objects.create(team=team, address="127.0.0.1", digest=digest, is_bound=True, at=now)
    return [f"{session}; {COOKIE}={session}" for session in sessions]


async def _open_pages(port: int, sessions: list[str]) -> list[Pupil]:
    pages = [OpenPage(port, session) for session in sessions]
    await asyncio.gather(*(page.open() for page in pages))
    return [Pupil(page, port, await Wire.open(port)) for page in pages]


def postmaster(address: str) -> int:
    """Return the process whose descendants are all of PostgreSQL's. Raises OSError if that is on another machine."""
    with direct(address) as straight:
        status = Path(f"/proc/{straight.info.backend_pid}/stat").read_text()
    _state, parent, *_ = status.rpartition(")")[2].split()
    return int(parent)
