"""Claims, reports and sweeps that meet other transactions: what they wait for, and what a timeout leaves behind."""

import importlib
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from typing import Any
from uuid import UUID

import pytest
from django.db import OperationalError, connection, transaction

from judging import queue
from judging.errors import RunnerNotApproved, StorageBusy, StorageUnavailable
from judging.models import Job, Lane, LeaseToken, LedgerRecord, Maintenance, Problem, Result
from judging.queue import Nothing
from judging.rules.states import Priority
from runners import registration
from runners.models import Runner
from tests.factories import ProblemFactory, ProblemVersionFactory
from tests.support.harness.database_limits import bounded
from tests.support.jobs.ledger import equal
from tests.support.jobs.locks import until_waiting
from tests.support.jobs.meeting import in_threads, one_after_the_other
from tests.support.jobs.queue import OPERATOR, OneProblem, claimed, report, stored
from tests.support.jobs.verb_scenes import stands

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.quick]
reap = importlib.import_module("judging.queue.reap")
MORE_THAN_ONE_CLAIM_LOOKS = 17


def test_a_claim_that_gave_up_as_many_as_it_may_is_to_look_again_soon(one_problem, box_1):
    """The jobs behind them were announced long ago: this runner will not be woken for them."""
    Problem.objects.update(max_deliveries=1)
    for _ in range(MORE_THAN_ONE_CLAIM_LOOKS):
        one_problem.submit()
    for job in [claimed(box_1).row.id for _ in range(MORE_THAN_ONE_CLAIM_LOOKS)]:
        queue.give_back(job, by=OPERATOR, reason="stuck")
    wanted = one_problem.submit()

    assert queue.claim(box_1) is Nothing.PASSED_BY
    assert claimed(box_1).row.id == wanted.job
    assert Job.objects.filter(state="failed").count() == MORE_THAN_ONE_CLAIM_LOOKS


@pytest.mark.parametrize("verb", ["claim", "report"])
def test_a_verb_that_waits_too_long_in_its_middle_leaves_nothing_of_itself(one_problem, box_1, verb):
    """A claim waits for its runner's row before it does anything, a report after it has written nearly everything."""
    one_problem.submit()
    one_problem.submit()
    job = claimed(box_1)
    act = {"claim": lambda: queue.claim(box_1), "report": lambda: report(job)}[verb]
    before = stands(connection)
    with transaction.atomic():
        Runner.objects.select_for_update().get(id=box_1)
        met = bounded(act, "lock_timeout")

    assert isinstance(met, StorageBusy)
    assert stands(connection) == before
    act()
    assert stands(connection) != before
    equal()


def test_a_report_behind_a_delete_and_a_delete_behind_a_report_each_find_what_the_first_left(one_problem, box_1):
    for order in (1, -1):
        receipt = one_problem.submit()
        job = claimed(box_1)
        acts: list[Callable[[], Any]] = [
            partial(report, job),
            partial(queue.delete_submission, receipt.submission, by=OPERATOR, reason="gone"),
        ]
        said, _ = one_after_the_other(job.row.id, *acts[::order])[::order]

        row = stored(job.row.id)
        taken = order == 1
        assert (row.state, row.was_deleted, Result.objects.filter(job=row.id).exists()) == (
            "completed" if taken else "cancelled", not taken, taken,
        )  # fmt: skip
        assert taken or said.code == "runner.lease.stale"
    equal()


def test_what_a_report_uncovers_is_what_its_thread_holds_after_the_lock(one_problem, box_1):
    """Three verbs wait for one thread before the report does: it must see all their changes, though it began before they ended."""
    first = one_problem.submit(thread_key="t")
    job = claimed(box_1)
    waits, later = one_problem.submit(thread_key="t"), one_problem.submit(thread_key="t")
    one_after_the_other(
        job.row.id,
        lambda: queue.cancel(waits.job, by=OPERATOR, reason="no"),
        lambda: queue.prioritise(later.job, Priority.JURY, by=OPERATOR, reason="later"),
        lambda: one_problem.rejudge(first.submission, urgent=True),
        lambda: report(job),
    )

    urgent = Job.objects.get(submission=first.submission, attempt=2)
    assert [stored(row).state for row in (job.row.id, waits.job, later.job)] == ["completed", "cancelled", "queued"]
    assert claimed(box_1).row.id == urgent.id
    equal()


@pytest.mark.parametrize("meets_at", ["early", "late"])
def test_a_sweep_waits_for_no_rerouting_of_resting_lanes_and_the_next_one_wakes_them(one_problem, box_1, clock, monkeypatch, meets_at):
    """The lease that expired first is in the lane that a rerouting takes last, though it is first in its table."""
    early, late = one_problem.other_lane(id=UUID(int=1)), one_problem.lane
    for lane in (late, early):
        one_problem.submit(lane=lane)
        claimed(box_1)
        clock.forward(seconds=1)
    queue.sweep()
    assert not Lane.objects.filter(active=True).exists()
    for lane in (early, early):
        Lane.objects.filter(id=lane).update(paused_reason="")  # which lays it behind the other in its table
    clock.forward(seconds=601)
    alone: list[object] = []
    monkeypatch.setattr(reap, "require_database", lambda: alone.append("a batch failed"))

    with ThreadPoolExecutor(2) as pool:
        with transaction.atomic():
            Lane.objects.select_for_update(no_key=True).get(id={"early": early, "late": late}[meets_at])
            rerouting = pool.submit(in_threads, lambda: queue.reroute([late, early], pools=["finals"]))
            until_waiting(1)
            [swept] = pool.submit(in_threads, queue.sweep).result(60)
        [rerouted] = rerouting.result(60)

    assert (rerouted, swept.expired, swept.bad, alone) == (2, 2, 0, [])
    queue.sweep()
    assert Lane.objects.filter(active=True, pools=["finals"]).count() == 2


def test_sweeps_reports_and_cancels_among_threads_of_many_lanes_end_each_hold_once(one_problem, clock):
    lanes = [one_problem.lane, *(one_problem.other_lane() for _ in range(3))]
    boxes = [one_problem.runner(f"box {n}") for n in range(3)]
    held = []
    for n in range(24):
        one_problem.submit(lane=lanes[n * 7 % 4])
        held.append(claimed(boxes[n % 3]))
    queue.sweep()
    clock.forward(seconds=601)

    def reports():
        return [report(job).state for job in held[::-3]]

    def cancels():
        for job in held[1::4]:
            queue.cancel(job.row.id, by=OPERATOR, reason="no")

    revoke = partial(queue.revoke, boxes[0], by=OPERATOR, reason="lost")
    swept = in_threads(queue.sweep, queue.sweep, reports, cancels, revoke)[:2]

    assert sum(one.bad for one in swept) == 0
    assert sum(one.expired for one in swept) == LedgerRecord.objects.filter(type="expired").count()
    assert sum(one.orphaned for one in swept) == LedgerRecord.objects.filter(type="requeued", actor="reaper").count()
    assert not Job.objects.filter(state="running").exists()
    assert not LeaseToken.objects.filter(ended_at=None).exists()
    equal()


def test_a_sweep_whose_database_goes_away_stops_at_once_and_the_next_one_goes_on(one_problem, box_1, clock, monkeypatch):
    for _ in range(3 * reap.TOGETHER):
        one_problem.submit()
        claimed(box_1)
    clock.forward(seconds=601)
    expired, tried = reap.find_expired(), []

    def gone(*_: object) -> None:
        tried.append(1)
        connection.close()
        raise OperationalError("the server closed the connection unexpectedly")

    with monkeypatch.context() as patched:
        patched.setattr(reap, "find_expired", lambda: expired)
        patched.setattr("django.db.backends.base.base.BaseDatabaseWrapper.ensure_connection", gone)
        connection.close()
        with pytest.raises(StorageUnavailable):
            queue.sweep()

    assert len(tried) < reap.TOGETHER
    assert queue.sweep().expired == 3 * reap.TOGETHER


def _meanwhile(one_problem, box: UUID, receipt: queue.Receipt) -> dict[str, Callable[[], Any]]:
    """Changes to the queue while a claim waits for its runner's row, which the test has locked."""
    row = Runner.objects.filter(id=box)
    return {
        "maintenance": lambda: in_threads(partial(queue.switch_maintenance, Maintenance.CLOSED, reason="power")),
        "no external judging": lambda: in_threads(partial(queue.switch_external, False)),
        "a pause": lambda: in_threads(partial(queue.pause, one_problem.lane, reason="wrong data")),
        "a rerouting": lambda: in_threads(partial(queue.reroute, [one_problem.lane], pools=["finals"])),
        "a cancel": lambda: in_threads(partial(queue.cancel, receipt.job, by=OPERATOR, reason="no")),
        "a withdrawal": lambda: in_threads(partial(queue.delete_submission, receipt.submission, by=OPERATOR, reason="no")),
        "an urgent rejudge": lambda: in_threads(partial(one_problem.rejudge, receipt.submission, urgent=True)),
        "a revocation": lambda: registration.revoke(box, reason="lost"),
        "other tags": lambda: row.update(tags=["finals"]),
        "other problem types": lambda: row.update(problem_types=["icpc@1"]),
    }


WHILE_A_CLAIM_WAITS = {
    "maintenance": Nothing.SHUT,
    "no external judging": Nothing.SHUT,
    "a pause": Nothing.WANT_OF_WORK,
    "a rerouting": Nothing.WANT_OF_WORK,
    "a cancel": Nothing.WANT_OF_WORK,
    "a withdrawal": Nothing.WANT_OF_WORK,
    "an urgent rejudge": 2,
    "a revocation": "unapproved",
    "other tags": Nothing.WANT_OF_WORK,
    "other problem types": Nothing.WANT_OF_WORK,
}
"""The claim's result: nothing, the number of its attempt, or a refusal."""


@pytest.mark.gate
@pytest.mark.parametrize("what", WHILE_A_CLAIM_WAITS)
def test_a_claim_that_began_before_sees_everything_that_was_committed_before_it_chose(one_problem, what):
    """Its one statement began earlier than all of it; each statement within looks anew."""
    problem = ProblemFactory(slug="b", title="B", external=True)
    version = ProblemVersionFactory(problem=problem).id
    one_problem = OneProblem(version, one_problem.other_lane(problem=problem, external=True))
    box = one_problem.runner("outside", external=True)
    queue.switch_external(True)
    receipt = one_problem.submit()

    with ThreadPoolExecutor(1) as pool:
        with transaction.atomic():
            Runner.objects.select_for_update().get(id=box)
            claiming = pool.submit(in_threads, partial(_attempt, box))
            until_waiting(1)
            _meanwhile(one_problem, box, receipt)[what]()
        [answer] = claiming.result(60)

    assert answer == WHILE_A_CLAIM_WAITS[what]
    equal()


def _attempt(box: UUID) -> object:
    """The attempt that a claim takes, or why it takes none."""
    try:
        answer = queue.claim(box)
    except RunnerNotApproved:
        return "unapproved"
    return answer.row.attempt if isinstance(answer, queue.ClaimedJob) else answer
