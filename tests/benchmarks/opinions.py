"""What second opinions cost a team: its wait for a verdict, and claims with reports, with opinions on against off."""

import statistics
import time
from collections.abc import Iterator
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory

from django.conf import settings

from contests.models import Assignment, Participant, VerdictCheck
from contests.pools.routing import configure
from judging import files, queue
from judging.models import Job
from judging.queue import NewSubmission, Receipt, SourceFile
from runners.agent.packages import icpc
from runners.models import Runner
from tests.benchmarks import load, pairs, runs
from tests.benchmarks.measure import Figure, in_turn, ratio
from tests.benchmarks.opening import stored_in, team_sessions
from tests.benchmarks.scratch import direct
from tests.benchmarks.server import serving
from tests.benchmarks.size import SMALL, Size

IDLE_SECONDS = 3.5
"""Between two submissions. By then the runner has begun its next opinion."""
CHECKED = {
    "between short opinions": "print(sum(map(int, input().split())))\n",
    "in the middle of a long test": "while True: pass\n",
}


def opinions(address: str, size: Size) -> Iterator[Figure]:
    """Each round starts a server and one runner, for which another maker's runner has left verdicts to check."""
    rounds, waits = (1, 1) if size is SMALL else (4, 5)
    with TemporaryDirectory() as folder, stored_in(Path(folder, "data")):
        team_sessions(runs._class_with_a_problem(), 1)
        configure(Assignment.objects.get(), config='{"limits":{"timeMs":60000}}')
        for case, checked in CHECKED.items():
            wait = partial(_median_wait, address, Path(folder), checked, waits)
            on, off = in_turn(partial(wait, is_on=True), partial(wait, is_on=False), rounds=rounds)
            yield Figure("opinions", f"a verdict, {case}", "s", on, off, ratio(on, off), most=1.1)
    yield _pairs(address, size)


def _median_wait(address: str, folder: Path, checked: str, waits: int, *, is_on: bool) -> float:
    _leave_verdicts(checked, count=3 * waits + 5)
    site = {
        "ASSIZE_DATA": str(folder / "data"),
        "ASSIZE_SECRET_KEY": settings.SECRET_KEY,
        "ASSIZE_SECOND_OPINIONS": str(int(is_on)),
    }
    checks = VerdictCheck.objects.count()
    is_isolated = runs._has_sandbox(folder)
    with (
        serving(address, **site) as server,
        runs._runner(f"http://127.0.0.1:{server.port}", folder, is_isolated=is_isolated),
    ):
        # The first job fetches the package.
        seconds = [_wait() for _ in range(waits + 1)][1:]
    if is_on != (VerdictCheck.objects.count() > checks):
        raise RuntimeError("the runner did not follow the setting")
    return statistics.median(seconds)


def _wait() -> float:
    receipt = _submit(runs.fresh_program("python3"))
    time.sleep(IDLE_SECONDS)
    while (job := Job.objects.get(id=receipt.job)).finished_at is None:
        time.sleep(IDLE_SECONDS)
    return (job.finished_at - job.created_at).total_seconds()


def _leave_verdicts(source: str, *, count: int) -> None:
    other = Runner.objects.filter(problem_types=[icpc.TYPE]).first() or load.machines(1)[0]
    Runner.objects.filter(id=other.id).update(problem_types=[icpc.TYPE], tags=[])
    for _ in range(count):
        _submit(source)
        job = queue.claim(other.id).row
        queue.report(job.id, queue.Report(verdict="Accepted"), token=job.token, runner=other.id)


def _submit(source: str) -> Receipt:
    problem = Assignment.objects.get()
    file = files.store([source.encode()], name="a.py", most_bytes=settings.LIMITS.upload_bytes)
    new = NewSubmission(
        lane=problem.lane_id,
        version=problem.problem.versions.get().id,
        files=(SourceFile("source", "a.py", file.id, file.sha256),),
        author=Participant.objects.get().id,
        props='{"language":"python3"}',
    )
    return queue.submit(new, actor="system")


def _pairs(address: str, size: Size) -> Figure:
    with direct(address) as straight, serving(address) as on, serving(address, ASSIZE_SECOND_OPINIONS="0") as off:
        into, crew = load.library(lanes=8), load.machines(size.runners)
        load.give_tokens(straight, crew)
        wanted = int(2 * pairs._RATE * size.seconds * (size.rounds + 1))
        load.queued(straight, into, wanted, lane_of=lambda place: into.lanes[place % 8], begin=datetime.now(UTC))
        sides = [partial(pairs._rate, server, crew, size.seconds, pairs._pair) for server in (on, off)]
        in_turn(*sides, rounds=1)
        ours, floor = in_turn(*sides, rounds=size.rounds)
    return Figure("opinions", "claim + report", "pairs/s", ours, floor, ratio(ours, floor), least=0.95)
