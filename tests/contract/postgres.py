"""The store that Assize ships, plugged into the contract: the verbs of `judging.queue` on the test database."""

from __future__ import annotations

import json
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager, suppress
from datetime import UTC, datetime
from typing import Any
from uuid import UUID

from django.db import OperationalError, connection, connections, transaction

from judging import queue
from judging.errors import Refusal
from judging.models import Job as JobRow
from judging.models import Maintenance, Result, Thread
from judging.models import Submission as SubmissionRow
from judging.queue import ClaimedJob, NewSubmission, Nothing, Report, SourceFile
from judging.rules.states import Priority
from queue_contract.interface import CAP, Act, Answer, Client, Delivery, Id, Job, Receipt, Refused, Submission, Swept
from runners import keys
from runners.authentication import Bearer, seen
from runners.models import Runner
from tests.factories import LaneFactory, ProblemFactory, ProblemVersionFactory, RunnerFactory, stored_file
from tests.support.jobs.locks import until_waiting

OPERATOR = "user:1"
WHY = "the contract"


class PostgresStore:
    """`clock` is the movable clock of tests/conftest.py."""

    def __init__(self, clock: Any) -> None:
        self.clock = clock
        self.names = iter(range(1_000_000))
        self.versions: dict[UUID, UUID] = {}

    @contextmanager
    def client(self) -> Iterator[Client]:
        try:
            _connect()
            yield self.new_client()
        finally:
            if threading.current_thread() is not threading.main_thread():
                connections.close_all()

    def new_client(self) -> PostgresClient:
        return PostgresClient(self)

    def reopen(self) -> None:
        connections.close_all()

    def forward(self, seconds: float) -> None:
        self.clock.forward(seconds=seconds)

    def now(self) -> float:
        return self.clock.now().timestamp()

    def lane(self, *, problem_type="standard-io@1", external=False, pools=("default",), priority=1, cap=CAP, timeout=3600, event=0) -> UUID:
        slug = f"problem-{next(self.names)}"
        own = {"problem_type": problem_type, "external": external, "max_deliveries": cap, "timeout_seconds": timeout}
        problem = ProblemFactory(slug=slug, title=slug, **own)
        version = ProblemVersionFactory(problem=problem)
        routing = {"pools": list(pools), "priority": priority, "event": UUID(int=event)}
        lane = LaneFactory(problem=problem, problem_type=problem_type, external=external, **routing)
        self.versions[lane.id] = version.id
        return lane.id

    def runner(self, *, types=("standard-io@1",), external=False, tags=(), approved=True) -> UUID:
        row = RunnerFactory(name="box", problem_types=list(types), external=external, tags=list(tags), turns={})
        if approved:
            queue.approve(row.id)
        return row.id

    def unknown(self) -> UUID:
        return keys.new_id()

    def in_order(self, job: Any, *acts: Act) -> list[Any]:
        """Holds the thread's lock until each act waits for it: PostgreSQL lets them pass in the order of coming."""

        def run(act: Act) -> Any:
            with self.client() as client:
                return answer_of(lambda: act(client))

        futures: list[Future[Any]] = []
        with ThreadPoolExecutor(len(acts)) as pool:
            with transaction.atomic():
                list(Thread.objects.select_for_update(no_key=True).filter(jobs=job))
                for n, act in enumerate(acts, start=1):
                    futures.append(pool.submit(run, act))
                    until_waiting(n)
            return [future.result(60) for future in futures]


def _connect() -> None:
    """Connect before a race begins. Tests have no pool, and a busy machine can outlast `connect_timeout`."""
    for _ in range(2):
        with suppress(OperationalError):
            connection.ensure_connection()
    connection.ensure_connection()


def answer_of(act: Callable[[], Any]) -> Any:
    """Return the result of an act, or the Refused that it raised."""
    try:
        return act()
    except Refused as refused:
        return refused


@contextmanager
def refusals() -> Iterator[None]:
    """The verbs' refusals in the contract's words; anything else is a fault and stays one."""
    try:
        yield
    except Refusal as refusal:
        raise Refused(refusal.code) from refusal


class PostgresClient:
    """The verbs, as thin as a door."""

    def __init__(self, store: PostgresStore) -> None:
        self.store = store

    def submit(
        self, lane, *, organization=None, author=None, scope="", key=None, thread=None,
        content="", source="", only_if_idle=False, urgent=False, language="", rivals=0,
    ) -> Receipt:  # fmt: skip
        # A repeat asks for the version of its first send, as at the doors.
        before = queue.sent_before(organization, scope, key) if key else None
        new = NewSubmission(
            lane=lane,
            version=before[1] if before and before[0] == lane else self.store.versions[lane],
            files=(_file(source),) if source else (),
            organization=organization,
            author=author,
            props=json.dumps({"language": language, "content": content}) if language else content,
            thread_key=thread,
            key=key,
            scope=scope,
            only_if_idle=only_if_idle,
            urgent=urgent,
            rivals=rivals,
        )
        with refusals():
            receipt = queue.submit(new, actor=OPERATOR)
        return Receipt(receipt.submission, receipt.job, receipt.existing)

    def heartbeat(self, runner) -> None:
        seen(Bearer(Runner(id=runner), seconds_left=0, unseen=None), address=None)

    def claim(self, runner, *, lease_seconds=None) -> Delivery | None:
        with refusals():
            job = queue.claim(runner, lease_seconds=lease_seconds)
        return handed(job)

    def undo_delivery(self, job, token) -> None:
        with refusals():
            queue.undo_delivery(job, token=token)

    def renew(self, job, token, runner, *, lease_seconds=None) -> float:
        with refusals():
            told = queue.renew(job, token=token, runner=runner, lease_seconds=lease_seconds).until
            # The contract is about the stored deadline. On the channel a runner is told an earlier one, for its socket's timeout.
            stored = JobRow.objects.filter(token=token, channel=True).values_list("lease_until", flat=True).first()
            return (stored or told).timestamp()

    def progress(self, job, token, runner, *, outside=None) -> None:
        with refusals():
            queue.progress(job, token=token, runner=runner, outside_id=outside)

    def attach(self, job, token, runner, *, name) -> None:
        file = stored_file(b"?", name=name, uploaded_by=runner)
        with refusals():
            queue.attach(job, token=token, runner=runner, file=file.id, name=name)

    def release(self, job, token, runner) -> None:
        with refusals():
            queue.release(job, token=token, runner=runner)

    def report(self, job, token, runner, *, verdict="Accepted", infrastructure=None, unjudgeable=False) -> Answer:
        said = Report(
            unjudgeable=unjudgeable,
            infrastructure_failure=infrastructure is not None,
            failure_reason=infrastructure or "",
            verdict=verdict,
            score=1.0,
            max_score=1.0,
        )
        with refusals():
            answer = queue.report(job, said, token=token, runner=runner)
        return Answer(str(answer.state), answer.result, answer.duplicate)

    def rejudge(self, submission, *, urgent=False) -> UUID:
        with refusals():
            return queue.rejudge(submission, by=OPERATOR, reason=WHY, urgent=urgent)

    def cancel(self, job) -> UUID | None:
        with refusals():
            return queue.cancel(job, by=OPERATOR, reason=WHY)

    def give_back(self, job) -> None:
        with refusals():
            queue.give_back(job, by=OPERATOR, reason=WHY)

    def prioritise(self, job, priority) -> None:
        with refusals():
            queue.prioritise(job, Priority(priority), by=OPERATOR, reason=WHY)

    def void(self, job) -> None:
        with refusals():
            queue.void(job, by=OPERATOR, reason=WHY)

    def delete(self, submission, *, forget_keys=False) -> bool:
        with refusals():
            return queue.delete_submission(submission, by=OPERATOR, reason=WHY, forget_keys=forget_keys)

    def delete_work_of(self, *, authors=(), lanes=()) -> int:
        with refusals():
            return queue.delete_work_of(by=OPERATOR, reason=WHY, authors=authors, lanes=lanes)

    def approve(self, runner) -> None:
        with refusals():
            queue.approve(runner)

    def pause_runner(self, runner) -> None:
        with refusals():
            queue.pause_runner(runner, reason=WHY)

    def resume_runner(self, runner) -> None:
        with refusals():
            queue.resume_runner(runner)

    def revoke(self, runner) -> list[Id]:
        with refusals():
            return list(queue.revoke(runner, by=OPERATOR, reason=WHY))

    def retag(self, runner, tags) -> None:
        queue.retag(runner, tags=tags)

    def reroute(self, lane, pools) -> None:
        queue.reroute([lane], pools=pools)

    def pause(self, lane) -> None:
        queue.pause(lane, reason=WHY)

    def resume(self, lane) -> None:
        queue.resume(lane)

    def maintenance(self, level) -> None:
        queue.switch_maintenance(Maintenance(level), reason=WHY)

    def external_judging(self, *, on) -> None:
        queue.switch_external(on)

    def sweep(self) -> Swept:
        swept = queue.sweep()
        assert swept.bad == 0, swept
        return Swept(swept.expired, swept.returned, swept.given_up, swept.orphaned, swept.processed)

    def prune(self, lane, *, before) -> int:
        with refusals():
            return queue.prune(before=datetime.fromtimestamp(before, UTC), lanes=[lane])

    def job(self, job) -> Job:
        row = JobRow.objects.filter(id=job).first()
        if row is None:
            raise Refused("not_found")
        verdict = Result.objects.filter(job=job).values_list("verdict", flat=True).first()
        return snapshot(row, verdict)

    def submission(self, submission) -> Submission:
        row = SubmissionRow.objects.filter(id=submission).first()
        if row is None:
            raise Refused("not_found")
        jobs = row.jobs.order_by("attempt").values_list("id", flat=True)
        verdicts = Result.objects.filter(submission=row).exclude(verdict="").order_by("attempt").values_list("verdict", flat=True)
        return Submission(row.deleted_at is not None, tuple(jobs), tuple(verdicts))


def handed(job: ClaimedJob | Nothing) -> Delivery | None:
    """Return the answer to a claim in the contract's words."""
    if not isinstance(job, ClaimedJob):
        return None
    row = job.row
    assert row.token is not None
    assert row.runner is not None
    assert row.granted is not None
    until = job.row.lease_until.timestamp()
    return Delivery(row.id, row.submission, row.attempt, row.token, row.runner, row.granted, until, job.outside_id)


def snapshot(row: JobRow, verdict: str | None) -> Job:
    """A stored job in the contract's words."""
    return Job(
        id=row.id,
        submission=row.submission_id,
        attempt=row.attempt,
        state=row.state,
        priority=row.priority,
        urgent=row.urgent,
        deliveries=row.deliveries,
        releases=row.releases,
        refunds=row.refunds,
        fence=row.fence,
        token=row.token,
        runner=row.runner_id,
        until=row.lease_until.timestamp() if row.lease_until else None,
        heard=row.heard,
        admitted=row.admitted,
        outside=row.outside_id,
        finished_at=row.finished_at.timestamp() if row.finished_at else None,
        reason=row.reason or "",
        replaced_by=row.replaced_by,
        voided=row.voided_at is not None,
        marked=row.was_deleted,
        verdict=verdict,
    )


def _file(source: str) -> SourceFile:
    stored = stored_file(source.encode())
    return SourceFile("source", "main.py", stored.id, stored.sha256)
