"""For how long an operator's change holds others up: retagging a hall, and the changes that wait for senders."""

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import timedelta
from functools import partial
from itertools import count, cycle
from unittest import mock

from django.db import DEFAULT_DB_ALIAS, connection, connections
from django.test import Client

from contests.changes.path import make_change
from contests.models import Activity, Assignment, Participant
from contests.pools.routing import assign
from contests.problems import removal
from contests.schedule import store
from contests.schedule.contest_changes import EndNow, SetTimes
from contests.submissions.submit import submit
from judging import queue
from judging.errors import Refusal
from judging.files.problem_versions import add_version
from judging.models import Lane
from runners.models import Pool
from tests.benchmarks import load
from tests.benchmarks.large_contest import large_contest
from tests.benchmarks.measure import Figure, Spread, in_turn, ratio
from tests.benchmarks.previews import TEAMS, TRIES_OF_A_TEAM, as_operator, milliseconds
from tests.benchmarks.size import SMALL, Size

HALL, REPORTING = 200, 7
MOST_AGAINST_TWO = 5
LARGE_ROUNDS = 2
"""To plan a change of times takes seconds there."""
HOUR = timedelta(hours=1)


def retagging(address: str, size: Size) -> Iterator[Figure]:
    """Add two hundred runners to a pool and take them out, against two. Then again, beside reports and revocations."""
    into, hall = load.library(lanes=1), load.machines(HALL, tags=["default"])
    pool = Pool.objects.create(name="finals")

    def retag(client: Client, runners: int) -> None:
        for member in ("add", "remove"):
            body = {member: [machine.id for machine in hall[:runners]]}
            answer = client.post(f"/api/v1/pools/{pool.uuid}/runners", body, content_type="application/json")
            assert answer.status_code == 200, answer.content

    def judge(machine: load.Machine) -> None:
        queue.submit(queue.NewSubmission(lane=into.lanes[0], version=into.version, files=()), actor="user:1")
        if isinstance(job := queue.claim(machine.id), queue.ClaimedJob):
            queue.report(job.row.id, queue.Report(verdict="Accepted"), token=job.row.token, runner=machine.id)

    def revoke() -> None:
        queue.revoke(load.machines(1)[0].id, by="user:1", reason="lost")

    with as_operator() as client:
        retag(client, 1)
        sides = [partial(milliseconds, partial(retag, client, runners)) for runners in (HALL, 2)]
        ours, floor = in_turn(*sides, rounds=size.rounds)
        yield Figure("retagging", f"{HALL} runners against 2", "ms", ours, floor, ratio(ours, floor), most=MOST_AGAINST_TWO)

        with _beside(revoke, *(partial(judge, machine) for machine in hall[:REPORTING])) as refused:
            spent = Spread.of([sides[0]() for _ in range(size.rounds)])
        yield Figure("retagging", "refused reports and revocations", "ms", spent, None, sum(refused), most=0, note=f"of {len(refused)}")


def senders(address: str, size: Size) -> Iterator[Figure]:
    """The longest time for which each change holds senders, in a large contest whose teams keep sending."""
    contest = large_contest(address, teams=TEAMS // 50 if size is SMALL else TEAMS, each=TRIES_OF_A_TEAM).activity
    problems = list(Assignment.objects.select_related("round__activity", "problem"))
    sending = zip(cycle(Participant.objects.all()), cycle(problems))
    numbers = count()

    def send() -> None:
        submit(*next(sending), files=(), props="", key=None)

    def remove() -> None:
        removal.remove(assign(problems[0].round, problems[0].problem, slug=f"X{next(numbers)}"))

    def extend() -> None:
        row = Activity.objects.get(id=contest.id)
        plan = store.change_times(row.id, SetTimes(row.opens_at, row.closes_at + HOUR))
        store.count_late(row, plan, by="user:1", reason="More time", tell_newer=lambda _: None)

    changes = {
        "removing a problem": remove,
        "new tests": lambda: add_version(Lane.objects.get(id=problems[0].lane_id).problem_id, package=None),
        "ending now": lambda: store.change_times(contest.id, EndNow()),
        "a later end that counts late submissions": extend,
    }
    held: dict[str, list[float]] = {name: [] for name in changes}
    with _beside(send) as refused:
        for _ in range(LARGE_ROUNDS):
            for name, change in changes.items():
                held[name].append(_holds_for(partial(make_change, [contest.id], change)))
    for name, times in held.items():
        yield Figure("senders", f"held by {name}", "ms", Spread.of(times), None, max(times))
    yield Figure("senders", "refused submissions", "", Spread.of([sum(refused)]), None, sum(refused), most=0, note=f"of {len(refused)}")


def _holds_for(change: Callable[[], object]) -> float:
    """Return the longest time, in milliseconds, from asking for the senders' lock until the end of that transaction."""
    asked: list[float] = []
    held: list[float] = []
    database = connections[DEFAULT_DB_ALIAS]

    def note_lock(execute, sql, *arguments):
        if "pg_advisory_xact_lock(hashtextextended('terms '" in sql:
            asked.append(time.perf_counter())
        return execute(sql, *arguments)

    def note_end(end: Callable[[], None]) -> None:
        end()
        if asked:
            held.append((time.perf_counter() - asked[0]) * 1000)
            asked.clear()

    ends = {name: partial(note_end, getattr(database, name)) for name in ("commit", "rollback")}
    with connection.execute_wrapper(note_lock), mock.patch.multiple(database, **ends):
        change()
    return max(held)


@contextmanager
def _beside(*acts: Callable[[], object]) -> Iterator[list[bool]]:
    """Repeat each act in a thread of its own. Provide for each call whether it was refused."""
    refused: list[bool] = []
    stop = threading.Event()

    def repeat(act: Callable[[], object]) -> None:
        while not stop.wait(0.1):
            try:
                act()
            except Refusal:
                refused.append(True)
            else:
                refused.append(False)
        connection.close()

    threads = [threading.Thread(target=repeat, args=[act]) for act in acts]
    for thread in threads:
        thread.start()
    try:
        yield refused
    finally:
        stop.set()
        for thread in threads:
            thread.join()
