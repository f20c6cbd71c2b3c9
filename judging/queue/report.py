"""report: the holder's result ends the job; its infrastructure failure sends it back."""

from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any
from uuid import UUID

from django.conf import settings
from django.db import connection

from config.shared.database import prepared_cursor
from judging import files as stored_files
from judging.errors import LeaseMalformed, LeaseStale, Refusal, VerdictMissing, VerdictTooLong
from judging.ledger.records import canonical, documents_digest
from judging.ledger.salts import new_salt, public_documents
from judging.models import Result
from judging.notify import Judged, Work, announce
from judging.queue.attach import attach_held
from judging.queue.fallback_leases import return_from_fallback
from judging.queue.larger_runner import ask_for_larger_runner
from judging.queue.lock import LockedThread, is_of_fallback
from judging.queue.public_reasons import public_reason
from judging.queue.refusals import lock_by_lease
from judging.queue.renew import hear
from judging.rules.failures import FOR_ANOTHER_VERSION
from judging.rules.job import JobRow, Scalar
from judging.rules.states import OPEN, Cause, JobState, RecordType
from judging.text import cut, storable
from judging.transactions import one_read, one_statement
from runners.agent.rules.verdicts import known_verdict
from runners.keys import new_id

_FIELDS = Result._meta.concrete_fields
STORE = f"INSERT INTO judging_result ({', '.join(str(field.column) for field in _FIELDS)}) VALUES ({', '.join(['%s'] * len(_FIELDS))})"


@dataclass(frozen=True, slots=True, kw_only=True)
class Report:
    """A runner's report on a delivery. `extra`, `props` and `metrics` are compact JSON or empty, and are checked already.

    `unjudgeable` says of an infrastructure failure that no runner can ever judge the job as it is; `failure_reason` is then a
    sentence for its author.
    `room_mib` says of one that the job needs more memory than this, which is all that its runner had.
    `files` are (role, file id) pairs, attached like any, but none of them can fail the report.
    """

    infrastructure_failure: bool = False
    unjudgeable: bool = False
    failure_reason: str = ""
    verdict: str | None = None
    score: float | None = None
    max_score: float | None = None
    runner_version: str = ""
    extra: str = ""
    props: str = ""
    files: tuple[tuple[str, UUID | None], ...] = ()
    room_mib: int | None = None
    metrics: str = ""
    public_reason: str = ""
    """Replaces a `failure_reason` that has a judge's own words in the ledger. `report` sets it."""

    @property
    def judged(self) -> bool:
        """Return True if the report brings a verdict."""
        return not self.infrastructure_failure


def data_of(said: Report, *, token: UUID, result: UUID, salt: str, verdict: str, judged: bool, reason: str | None) -> dict[str, Scalar]:
    """Return what the record says; it carries the result's digest, so that no result can be altered unseen."""
    data: dict[str, Scalar] = {
        "token": str(token),
        "judged": judged,
        "reason": reason,
        "result": str(result),
        "verdict": verdict,
        "score": _written(said.score) if judged else None,
        "max_score": _written(said.max_score) if judged else None,
        "documents": documents_digest(*public_documents(documents_of(said), salt, said.metrics)),
    }
    return data | {"unjudgeable": True} if said.unjudgeable else data


def documents_of(said: Report) -> tuple[str, str, str, str]:
    """Return what a result holds besides verdict and scores, as it is stored."""
    return cut(storable(said.failure_reason), settings.LIMITS.reason_bytes), storable(said.runner_version), said.extra, said.props


def stored_score(value: float | None) -> float | None:
    """Return a score as it is stored. Negative zero becomes zero: both are equal, but their text differs."""
    return None if value is None else float(value) + 0.0


def _written(score: float | None) -> str | None:
    """A score as the ledger writes it: its shortest exact text."""
    return None if score is None else repr(stored_score(score))


def result_of(locked: LockedThread, row: JobRow, said: Report, *, verdict: str) -> Result:
    """The row that is stored; its delivery and its runner are those that `row` names."""
    assert row.token is not None
    judged = said.judged
    failure_reason, runner_version, extra, props = documents_of(said)
    return Result(
        id=new_id(),
        token=row.token,
        job_id=row.id,
        submission_id=row.submission,
        attempt=row.attempt,
        runner_id=row.runner,
        verdict=verdict,
        score=stored_score(said.score) if judged else None,
        max_score=stored_score(said.max_score) if judged else None,
        infrastructure_failure=said.infrastructure_failure and not said.unjudgeable,
        failure_reason=failure_reason,
        runner_version=runner_version,
        extra=extra,
        props=props,
        metrics=said.metrics,
        salt=new_salt(),
        created_at=locked.at,
    )


def store(locked: LockedThread, result: Result) -> None:
    """Write the row together with the verb's outcome."""
    locked.also_run(STORE, [getattr(result, field.attname) for field in _FIELDS])


AT_ONCE = f"SELECT * FROM judge_report({', '.join(['%s'] * 14)})"
"""The gate, the result, its record and the thread's next head: one statement, which is its own transaction."""
COUNT = "UPDATE runners_runner SET jobs_done = jobs_done + 1 WHERE id = %s"


@dataclass(frozen=True, slots=True)
class Reported:
    """The answer to a report. `result` is None when the job went back to the queue."""

    result: UUID | None
    state: JobState
    duplicate: bool


def report(job: UUID, said: Report, *, token: UUID | None, runner: UUID) -> Reported:
    """Take a report, exactly once a lease token: a repeat answers the stored result again.

    `token` is None when what came could not be a token. Raises, in this order: NotFound, LeaseMalformed,
    (repeat), LeaseStale, LeaseForeign, JobStateWrong, VerdictMissing, VerdictTooLong. The last two keep the delivery
    heard: anything its runner did answer against counts.
    """
    taken = _at_once(job, said, token=token, runner=runner)
    if taken is not None:
        return taken
    if not said.judged:
        said = _with_public_reason(job, said, runner=runner)
    answer = _under_lock(job, said, token=token, runner=runner)
    if isinstance(answer, Refusal):
        raise answer
    return answer


def _with_public_reason(job: UUID, said: Report, *, runner: UUID) -> Report:
    """Move a reason that has a judge's own words to the job's log."""
    reason = cut(storable(said.failure_reason), settings.LIMITS.reason_bytes)
    with one_read():
        public = public_reason(reason, job=job, runner=runner)
    if public == reason:
        return said
    files = said.files
    content = reason.encode()
    # The job must go back to the queue even while the storage is away.
    with suppress(Refusal):
        log = stored_files.store([content], name="error.txt", uploaded_by=runner, most_bytes=len(content))
        # A file is attached once, so it gets the second role only if the runner has left a log.
        files += (("log", log.id), ("error", log.id))
    return replace(said, public_reason=public, files=files)


def _under_lock(job: UUID, said: Report, *, token: UUID | None, runner: UUID) -> Reported | Refusal:
    """As report; a refusal of the verdict is answered, so that what it leaves is committed before it is raised."""
    answer: Reported | Refusal
    claimed = cut(storable(said.verdict or ""), settings.LIMITS.verdict_length) if said.judged else None
    with lock_by_lease(job, "report", token=token, runner=runner, verdict=claimed) as locked:
        if token is None:
            raise LeaseMalformed
        repeated = _repeat(locked.jobs[job], token=token, runner=runner)
        if repeated is not None:
            return repeated
        row = locked.gate(job, token=token, runner=runner)
        take = judge if said.judged else _fail
        try:
            answer = take(locked, row, said)
        except (VerdictMissing, VerdictTooLong) as refused:
            hear(locked, row)
            answer = refused
        locked.write()
        if locked.jobs[job].state in OPEN:
            # Clients that wait for the verdict hear of this too: the job went back to the queue.
            announce(Judged(row.submission))
    return answer


def _at_once(job: UUID, said: Report, *, token: UUID | None, runner: UUID) -> Reported | None:
    """The holder's plain verdict, which nearly every report is; None for all else, and nothing was done then."""
    if token is None or not said.judged or said.files:
        return None
    try:
        verdict = verdict_in(said)
    except Refusal:
        return None
    result, documents, salt = new_id(), documents_of(said), new_salt()
    data = data_of(said, token=token, result=result, salt=salt, verdict=verdict, judged=True, reason=None)
    scores = stored_score(said.score), stored_score(said.max_score)
    values = [job, token, runner, result, verdict, *scores, *documents, salt, canonical(data).decode(), said.metrics]
    with one_statement(), prepared_cursor() as cursor:
        cursor.execute(AT_ONCE, values)
        answer, submission, fresh, problem_type, external, pools = cursor.fetchone()
    if answer != "taken":
        return None
    announce(Judged(submission), *([Work(problem_type, external, frozenset(pools))] if fresh else []))
    return Reported(result, JobState.COMPLETED, duplicate=False)


def check_lease(job: UUID, *, token: UUID | None, runner: UUID) -> Reported | None:
    """The part of `report` that comes before its documents are looked at: a repeat's answer, or None.

    Doors that must refuse a document first ask this, so that a stale holder hears of its lease and not of
    its document. `report` asks again under its own lock. Raises as report does, up to JobStateWrong.
    """
    with lock_by_lease(job, "report", token=token, runner=runner) as locked:
        if token is None:
            raise LeaseMalformed
        repeated = _repeat(locked.jobs[job], token=token, runner=runner)
        if repeated is None:
            locked.gate(job, token=token, runner=runner)
        return repeated


def _repeat(row: JobRow, *, token: UUID, runner: UUID) -> Reported | None:
    """The stored answer when this very lease has reported before, by this very runner.

    A lease that is still the job's has not: a report retires its token in the transaction that stores the result.
    """
    if row.token == token:
        return None
    result = Result.objects.filter(token=token).only("id", "job_id", "runner_id").first()
    if result is None:
        return None
    if result.job_id != row.id or result.runner_id != runner:
        raise LeaseStale
    return Reported(result.id, row.state, duplicate=True)


def verdict_in(said: Report) -> str:
    """Return the verdict as it is stored: one of ours in our spelling. Raises VerdictMissing, VerdictTooLong."""
    verdict = known_verdict(storable(said.verdict or ""))
    if not verdict.strip():
        raise VerdictMissing
    if len(verdict) > settings.LIMITS.verdict_length:
        raise VerdictTooLong
    return verdict


def judge(locked: LockedThread, row: JobRow, said: Report) -> Reported:
    """End a held job with a verdict. `row` names the delivery and the runner whose result it is.

    Raises VerdictMissing, VerdictTooLong.
    """
    verdict = verdict_in(said)
    _attach_all(locked, row, said)
    result = result_of(locked, row, said, verdict=verdict)
    after = _finish(locked, row, result, said, judged=True, reason=None, actor=f"runner:{row.runner}")
    store(locked, result)
    # Now and not with the write, which locks the lane: the runner comes first, as in report.sql.
    with prepared_cursor() as cursor:
        cursor.execute(COUNT, [row.runner])
    return Reported(result.id, after.state, duplicate=False)


# A runner's version stands for what it knows, such as its languages. others_first.sql then leaves the job to that runner.
# What a fallback's runner could not judge, one of the pool's own still tries, whatever its version.
_OTHER_VERSION = """
SELECT EXISTS (SELECT FROM judge_takers(%(job)s, %(silent)s, %(connected)s) m JOIN runners_runner u ON u.id = m.id
    WHERE NOT EXISTS (SELECT FROM judging_delivery d JOIN runners_runner h ON h.id = d.runner_id
        WHERE d.job_id = %(job)s AND h.version = u.version AND (m.is_fallback OR NOT d.is_fallback)))
"""


def _is_final(row: JobRow, said: Report) -> bool:
    """Return True if a failure ends the job: at the cap, or when no version of the connected runners can judge it."""
    if row.deliveries >= row.cap:
        return True
    if not said.unjudgeable:
        return False
    limits = settings.LIMITS
    values: dict[str, Any] = {"job": row.id, "silent": limits.silent_after, "connected": limits.connected_within}
    with connection.cursor() as cursor:
        cursor.execute(_OTHER_VERSION, values)
        return not cursor.fetchone()[0]


def _fail(locked: LockedThread, row: JobRow, said: Report) -> Reported:
    """After an infrastructure failure below the cap the job goes back with its reason kept. At the cap, and when no runner can
    judge it, it fails with a result that has neither verdict nor score."""
    reason = cut(storable(said.failure_reason), settings.LIMITS.reason_bytes) or "no reason given"
    _attach_all(locked, row, said)
    actor = f"runner:{row.runner}"
    if said.room_mib is None:
        is_final = _is_final(row, said)
    else:
        has_larger = ask_for_larger_runner(row, room_mib=said.room_mib)
        is_final = not has_larger or row.deliveries >= row.cap
        said = replace(said, unjudgeable=True, failure_reason=reason)
    reason = said.public_reason or reason
    is_fallback = is_of_fallback(row.token)
    if said.unjudgeable and is_fallback:
        return Reported(None, return_from_fallback(locked, row, actor=actor, reason=reason).state, duplicate=False)
    if is_fallback or not is_final:
        if said.unjudgeable and said.room_mib is None:
            reason = cut(FOR_ANOTHER_VERSION + reason, settings.LIMITS.reason_bytes)
        returned = locked.end_lease(row.id, RecordType.REQUEUED, actor=actor, cause=Cause.INFRASTRUCTURE, reason=reason)
        return Reported(None, returned.state, duplicate=False)
    return give_up(locked, row, said, reason=reason, actor=actor)


def give_up(locked: LockedThread, row: JobRow, said: Report, *, reason: str, actor: str) -> Reported:
    """End a held job with a result that has neither verdict nor score."""
    result = result_of(locked, row, said, verdict="")
    after = _finish(locked, row, result, said, judged=False, reason=reason, actor=actor)
    store(locked, result)
    return Reported(result.id, after.state, duplicate=False)


def _finish(locked: LockedThread, row: JobRow, result: Result, said: Report, *, judged: bool, reason: str | None, actor: str) -> JobRow:
    """The record that ends the job."""
    assert row.token is not None
    data = data_of(said, token=row.token, result=result.id, salt=result.salt, verdict=result.verdict, judged=judged, reason=reason)
    return locked.move(row.id, RecordType.REPORTED, actor=actor, **data)


def _attach_all(locked: LockedThread, row: JobRow, said: Report) -> None:
    """Attach what came with the report; a file that cannot be attached is left out, the result stands."""
    for name, file in said.files:
        try:
            attach_held(locked, row, file=file, name=name)
        except Refusal:
            continue
