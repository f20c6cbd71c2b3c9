"""Read the attempts of many submissions with a few queries."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from uuid import UUID

from django.db.models import Exists, F, OuterRef, Subquery

from contests.models import ContestSubmission
from contests.problems.reported import Test, read_details
from contests.visibility.secrecy import Secrecy, Sight
from judging.errors import StorageUnavailable
from judging.models import Attachment, Job, LeaseToken, RejudgingItem, Result, StoredFile
from judging.models.counting import on_hold
from judging.queue.finished_tests import stored_runs
from judging.rules.states import JobState

_DELIVERY = LeaseToken.objects.filter(token=OuterRef("token")).order_by()


@dataclass(frozen=True, slots=True)
class Attempt:
    """One judging of a submission. It has no verdict while it runs, and no job if the jury gave the verdict."""

    name: str
    job: UUID | None
    started_at: datetime
    ended_at: datetime | None = None
    verdict: str = ""
    score: float | None = None
    max_score: float | None = None
    slowest_ms: int | None = None
    tests: tuple[Test, ...] = ()
    test_times: Mapping[int, datetime] = field(default_factory=dict)
    version: UUID | None = None

    @property
    def by_hand(self) -> bool:
        return self.job is None


def attempts_of(rows: Sequence[ContestSubmission], secrecy: Secrecy) -> dict[UUID, list[Attempt]]:
    """Redact these rows, and return the attempts that the reader may see of each. Select the rows with `manual_verdict`."""
    for row in rows:
        secrecy.redact(row)
    shown = [row.id for row in rows if secrecy.sight_of(row) is Sight.RESULT]
    of_runners = _of_runners(shown, with_tests=secrecy.feedback.tests)
    return {row.id: [*of_runners.get(row.id, []), *_by_hand(row)] for row in rows}


def _by_hand(row: ContestSubmission) -> Iterator[Attempt]:
    """Yield the jury's verdict as one more attempt, if there is one."""
    if ruling := row.manual_verdict:
        yield Attempt(f"m{ruling.id.hex[-8:]}", None, ruling.at, ruling.at, row.verdict or "", row.score, row.max_score)


def _of_runners(submissions: Sequence[UUID], *, with_tests: bool) -> dict[UUID, list[Attempt]]:
    """Return the attempts that run or have a verdict, the oldest first. Those on hold and removed verdicts are left out."""
    found: dict[UUID, dict[int, Attempt]] = defaultdict(dict)
    # Running jobs first: one that ends between the two queries must not be missed by both.
    running = Job.objects.filter(~on_hold(), submission__in=submissions, state=JobState.RUNNING).order_by()
    for submission, number, job, claimed_at, column in running.values_list(
        "submission", "attempt", "id", "claimed_at", Subquery(_DELIVERY.values("runs"))
    ):
        runs = dict(stored_runs(column)) if with_tests else {}
        tests = tuple(Test(*run, megabytes=None, is_sample=False) for run in runs)
        found[submission][number] = Attempt(str(number), job, claimed_at, tests=tests, test_times={run.no: at for run, at in runs.items()})
    for result, attempt in _finished(submissions, with_tests=with_tests):
        found[result.submission_id][result.attempt] = attempt
    return {submission: [attempts[number] for number in sorted(attempts)] for submission, attempts in found.items()}


def _finished(submissions: Sequence[UUID], *, with_tests: bool) -> Iterator[tuple[Result, Attempt]]:
    is_held = Exists(RejudgingItem.objects.filter(job=OuterRef("job"), aside=True))
    is_voided = Exists(Job.objects.filter(id=OuterRef("job"), voided_at__isnull=False))
    claimed_at, runs = Subquery(_DELIVERY.values("claimed_at")), Subquery(_DELIVERY.values("runs"))
    counted = Result.objects.filter(~is_held, ~is_voided, submission__in=submissions).exclude(verdict="")
    results = counted.annotate(claimed_at=claimed_at, runs=runs, job_version=F("job__version"))
    attached = Attachment.objects.filter(delivery__in=[result.token for result in results if with_tests], name="details")
    files = {one.delivery_id: one.file for one in attached.select_related("file")}
    for result in results:
        attempt = Attempt(
            str(result.attempt),
            result.job_id,
            started_at=result.claimed_at or result.created_at,
            ended_at=result.created_at,
            verdict=result.verdict,
            score=result.score,
            max_score=result.max_score,
            slowest_ms=result.slowest_ms,
            tests=_tests(files.get(result.token)),
            test_times={run.no: at for run, at in stored_runs(result.runs)},
            version=result.job_version,
        )
        yield result, attempt


def _tests(file: StoredFile | None) -> tuple[Test, ...]:
    """A lost file costs its runs. It must not stop the verdicts of a whole contest."""
    try:
        return read_details(file).tests if file else ()
    except StorageUnavailable:
        return ()
