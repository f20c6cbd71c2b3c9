"""Whole verdicts a second of one server process, with their submissions. test_whole_verdicts.py keeps the calls equal to our runner's."""

import asyncio
import hashlib
import json
import re
import time
from base64 import b64encode
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from functools import cache, partial
from itertools import cycle, islice
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from urllib.parse import urlencode

from django.conf import settings
from django.middleware.csrf import CSRF_SECRET_LENGTH

from contests.models import Assignment, Participant
from judging import files, queue
from judging.ledger.audit import audit
from judging.models import Attachment, Job
from runners.agent import VERSION
from runners.agent.client.claim import Claim
from runners.agent.client.finished import Finished
from runners.agent.jobs.verdict import attachments_of, report_of
from runners.agent.packages import icpc
from runners.agent.rules.judgement import Judged, Judgement, RunLimits, Test
from runners.agent.rules.verdicts import Verdict
from runners.models import Runner
from tests.benchmarks import load, runs
from tests.benchmarks.idle_sites import Site, checkouts, site_with_contest
from tests.benchmarks.measure import Figure, in_turn, ratio
from tests.benchmarks.opening import stored_in, team_sessions
from tests.benchmarks.pairs import Act
from tests.benchmarks.scratch import direct
from tests.benchmarks.scripted_page import OwnList
from tests.benchmarks.server import Server, serving
from tests.benchmarks.size import Size
from tests.benchmarks.streams import Stream
from tests.benchmarks.wire import Wire

PREFIX = "/api/v1/runner/"
PAGE = "/contests/class"
LONGEST_WAIT_SECONDS = 120
MACHINE = '{"languages":["python3"]}'
CSRF = "x" * CSRF_SECRET_LENGTH
TEAMS, TESTS = 200, 40
JOBS_PER_RUNNER = 3
"""In one round."""
LONG_JOB_NOTES = 10
"""The runner tells its progress every two seconds, so this job takes 20."""


def whole_verdicts(address: str, size: Size) -> Iterator[Figure]:
    yield from costs(size)
    yield from _rates(address, size)


def costs(size: Size) -> Iterator[Figure]:
    """Measure the processor time of a verdict, on whole sites that each have their own PostgreSQL.

    The site of another checkout takes turns with ours, and gets the same calls.
    """
    this, *beside = checkouts()
    with ExitStack() as running:
        sides = []
        for checkout in (this, *beside):
            starting = site_with_contest(checkout, "serve", runners=size.runners, teams=TEAMS)
            site = running.enter_context(starting)
            teams = cycle(site.sessions)
            with_pages = partial(rate_with_pages, site.server, site.crew, teams)
            without = partial(rate, site.server, site.crew, teams, verdict)
            # The server's threads load their code and connect.
            with_pages()
            sides += [partial(_cost, site, with_pages), partial(_cost, site, without)]
        spreads = in_turn(*sides, rounds=size.rounds)
    for place, page in enumerate(("with the team's open page", "without the page")):
        ours, case = spreads[place], f"processor time {page}"
        if beside:
            other = spreads[place + 2]
            case += f", against {beside[0].name}"
            yield Figure("verdicts", case, "ms", ours, other, ratio(ours, other))
        else:
            yield Figure("verdicts", case, "ms", ours, None, ours.median)


def _cost(site: Site, one_round: Callable[[], object]) -> float:
    """Return the milliseconds of processor time for each verdict of a round."""
    before = site.processor_seconds()
    one_round()
    used = site.processor_seconds() - before
    return used * 1000 / (JOBS_PER_RUNNER * len(site.crew))


def _rates(address: str, size: Size) -> Iterator[Figure]:
    """Measure a short job, also with its team's open page or an older runner's calls, and a long job. Then audit it all."""
    acts = (verdict, partial(verdict, one_by_one=True), partial(verdict, notes=LONG_JOB_NOTES))
    with contest_at_work(address, runners=size.runners) as (server, crew, sessions):
        teams = cycle(sessions)

        def one_round(act: Act) -> float:
            return rate(server, crew, teams, act)

        def round_with_pages() -> float:
            return rate_with_pages(server, crew, teams)

        # The server's threads load their code and connect.
        round_with_pages()
        sides = [round_with_pages, *(partial(one_round, act) for act in acts)]
        watched, short, older, long = in_turn(*sides, rounds=size.rounds)
        proof = f"afterwards the audit says: {prove()}"
    case = "with the team's open page, against without"
    yield Figure("verdicts", case, "verdicts/s", watched, short, ratio(watched, short))
    case = f"{size.runners} runners, against the calls of older ones"
    yield Figure("verdicts", case, "verdicts/s", short, older, ratio(short, older))
    case = "jobs of 20 seconds, against short ones"
    yield Figure("verdicts", case, "verdicts/s", long, short, ratio(long, short), note=proof)


@contextmanager
def contest_at_work(address: str, *, runners: int) -> Iterator[tuple[Server, list[load.Machine], list[str]]]:
    with TemporaryDirectory() as data, stored_in(Path(data)), direct(address) as straight:
        sessions = team_sessions(runs._class_with_a_problem(), TEAMS)
        crew = load.machines(runners)
        Runner.objects.update(problem_types=[icpc.TYPE], machine=MACHINE)
        load.give_tokens(straight, crew)
        with serving(address, ASSIZE_DATA=data, ASSIZE_SECRET_KEY=settings.SECRET_KEY) as server:
            yield server, crew, sessions


def submit(count: int) -> None:
    """Let the teams take turns to send a right program."""
    problem = Assignment.objects.get()
    version = problem.problem.versions.get()
    program = runs.fresh_program("python3").encode()
    file = files.store([program], name="a.py", most_bytes=len(program))
    for team in islice(cycle(Participant.objects.all()), count):
        new = queue.NewSubmission(
            lane=problem.lane_id,
            version=version.id,
            files=(queue.SourceFile("source", "a.py", file.id, file.sha256),),
            author=team.id,
            props='{"language":"python3"}',
        )
        queue.submit(new, actor="system")


def rate(server: Server, crew: Sequence[load.Machine], teams: Iterator[str], act: Act) -> float:
    """Return the verdicts a second of all runners together."""

    async def work(machine: load.Machine) -> None:
        wire = await Wire.open(server.port, machine.token)
        for _ in range(JOBS_PER_RUNNER):
            await send_form(wire, next(teams))
            await act(wire)
        wire.close()

    async def together() -> float:
        began = time.perf_counter()
        await asyncio.gather(*map(work, crew))
        return JOBS_PER_RUNNER * len(crew) / (time.perf_counter() - began)

    return asyncio.run(together())


def rate_with_pages(server: Server, crew: Sequence[load.Machine], teams: Iterator[str]) -> float:
    """Return the verdicts a second that teams see on their open pages."""

    async def work(machine: load.Machine, page: OpenPage) -> None:
        wire = await Wire.open(server.port, machine.token)
        for _ in range(JOBS_PER_RUNNER):
            submission = await send_form(wire, page.session)
            await page.wait_until_shown(submission)
            await verdict(wire)
            # Another runner may have this team's job.
            await page.wait_until_shown(submission, state='data-verdict="Accepted: A"')
        wire.close()
        page.stream.close()

    async def together() -> float:
        pages = [OpenPage(server.port, next(teams)) for _ in crew]
        for page in pages:
            await page.open()
        began = time.perf_counter()
        await asyncio.gather(*map(work, crew, pages, strict=False))
        return JOBS_PER_RUNNER * len(crew) / (time.perf_counter() - began)

    return asyncio.run(together())


class OpenPage:
    """A team's page with its stream."""

    def __init__(self, port: int, session: str) -> None:
        self.session = session
        self._port = port
        self._cookie = f"{settings.SESSION_COOKIE_NAME}={session}"
        self._list = OwnList(self._fetch)

    async def open(self) -> None:
        address = f"{PAGE}/events?kind=contest&language=en"
        self.stream = await Stream.open(self._port, address, self._cookie, self._list.hear)
        assert self.stream.status == 200, self.stream.status

    async def wait_until_shown(self, submission: str, *, state: str = "") -> None:
        """Wait until the page has this submission's row, whose next attribute begins with `state`. Raises TimeoutError."""
        row = re.compile(rf'data-id="{submission}"\s+{state}')
        while not row.search(self._list.html):
            self._list.has_changed.clear()
            await asyncio.wait_for(self._list.has_changed.wait(), LONGEST_WAIT_SECONDS)

    async def _fetch(self) -> str:
        wire = await Wire.open(self._port)
        # Not marked as a poll: this scenario keeps the server busy, and it then refuses polls.
        answer = await wire.get(PAGE, Cookie=self._cookie)
        wire.close()
        assert answer.status == 200, answer
        return answer.text


async def send_form(wire: Wire, session: str) -> str:
    """Submit a new program, as the script of a team's page does. Return the submission's id."""
    form = urlencode({"key": "bench", "problem": "A", "language": "python3", "code": runs.fresh_program("python3")})
    head = [
        f"POST {PAGE}/submit HTTP/1.1",
        "Host: bench",
        f"Cookie: {settings.SESSION_COOKIE_NAME}={session}; {settings.CSRF_COOKIE_NAME}={CSRF}",
        f"X-CSRFToken: {CSRF}",
        "X-Requested-With: fetch",
        "Content-Type: application/x-www-form-urlencoded",
        f"Content-Length: {len(form)}",
    ]
    answer = await wire.send("\r\n".join([*head, "", form]).encode())
    assert answer.status == 201, answer
    return str(json.loads(answer.body)["id"])


def prove() -> str:
    """Return the audit's words. Raises RuntimeError if a job lacks its result or a file."""
    wanted = Job.objects.count() * len(_accepted().attachments)
    if Job.objects.filter(result=None).exists() or Attachment.objects.count() != wanted:
        raise RuntimeError("a job lacks its result or a file")
    return audit().words


async def verdict(wire: Wire, *, notes: int = 0, one_by_one: bool = False) -> None:
    """Make the calls of a runner that has the package. Before 0.7.0 it sent its files `one_by_one`."""
    claim = await _post(wire, "jobs/claim", leaseSeconds=60, waitSeconds=25)
    job = HeldJob(wire, claim["jobId"], claim["leaseToken"])
    await job.call("progress")
    source = await wire.download(f"{PREFIX}files/{claim['files'][0]['fileId']}")
    assert source.status == 200, source
    for note in range(notes):
        await job.tell_tests(first=note * TESTS // notes + 1, last=(note + 1) * TESTS // notes)
    if notes >= LONG_JOB_NOTES:
        await job.call("lease", leaseSeconds=90)
    # The storage keeps equal content once, and real jobs' files differ.
    attachments = {role: data.replace(b"JOB", job.id.encode()) for role, data in _accepted().attachments.items()}
    if one_by_one:
        for role, data in attachments.items():
            await job.upload_and_attach(role, data)
    else:
        await job.attach_batch(attachments)
    await job.call("report", **_accepted().report)


@dataclass(frozen=True, slots=True)
class HeldJob:
    wire: Wire
    id: str
    token: str

    async def call(self, verb: str, **members: Any) -> None:
        await _post(self.wire, f"jobs/{self.id}/{verb}", leaseToken=self.token, **members)

    async def tell_tests(self, *, first: int, last: int) -> None:
        results = [{"no": number, "status": "Accepted", "timeMs": 12} for number in range(first, last + 1)]
        await self.call("progress", testsDone=last, tests=TESTS, runs=results)

    async def attach_batch(self, attachments: dict[str, bytes]) -> None:
        batch = [
            {"name": role, "sha256": hashlib.sha256(data).hexdigest(), "content": b64encode(data).decode()}
            for role, data in attachments.items()
        ]
        await _post(self.wire, "files/batch", jobId=self.id, leaseToken=self.token, files=batch)

    async def upload_and_attach(self, role: str, data: bytes) -> None:
        part = "--edge\r\nContent-Disposition: form-data; name="
        head = f'{part}"sha256"\r\n\r\n{hashlib.sha256(data).hexdigest()}\r\n'
        head += f'{part}"file"; filename="{role}"\r\nContent-Type: application/octet-stream\r\n\r\n'
        form = head.encode() + data + b"\r\n--edge--\r\n"
        answer = await self.wire.post(f"{PREFIX}files", form, content_type="multipart/form-data; boundary=edge")
        assert answer.status == 201, answer
        await self.call("files", fileId=json.loads(answer.body)["id"], name=role)


async def _post(wire: Wire, path: str, **members: Any) -> Any:
    answer = await wire.post(PREFIX + path, json.dumps(members).encode())
    assert answer.status in (200, 204), answer
    return json.loads(answer.body or "null")


@cache
def _accepted() -> Finished:
    """Return the report and the files that the runner itself writes for a right program."""
    tests = [Test(number, f"secret/{number}", "secret", Path(), None) for number in range(1, TESTS + 1)]
    judgement = Judgement(
        icpc.TYPE,
        Verdict.ACCEPTED,
        1.0,
        RunLimits(2000, 256 << 20),
        compiler_log="JOB",
        tests=tuple(Judged(test, Verdict.ACCEPTED, time_ms=12, memory_bytes=9 << 20) for test in tests),
        total=1.0,
        test_scores={test.number: (0.0, 0.0) for test in tests},
    )
    claim = Claim("", "", 0, {"props": {"language": "python3"}})
    report = {**report_of(claim, judgement, isolated=True), "runnerVersion": VERSION}
    return Finished("", "", report, attachments_of(judgement, ()))
