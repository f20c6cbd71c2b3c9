"""Send the job that generates a version's tests, and follow it. Every sweep does that, whichever way the version came to a contest."""

from uuid import UUID

from django.db.models import QuerySet

from contests.importing.generating.runs import SYSTEM, end_run, wanted_versions
from contests.models import Assignment
from contests.models.problems import GeneratorRun, GeneratorState
from judging import queue
from judging.errors import Refusal
from judging.files.failure_texts import failure_text
from judging.models import Job, Lane, ProblemVersion, Result, present_version
from judging.queue.background.batches import each_safely
from judging.queue.cancel import cancel_all
from judging.queue.submit import NewSubmission, submit_within
from judging.rules.states import OPEN, JobState, Priority
from judging.transactions import one_read, one_transaction
from runners.agent.errors import IN_THE_LOG
from runners.agent.packages.icpc.generating_plan import GENERATED, GENERATING_TYPE

# It imports the readers of all package formats, which few sweeps need.
lazy from contests.importing.generating.building import build_version

NOT_WANTED = "no contest waits for these tests any more"


class NotFailed(Refusal, code="generating.notFailed"):
    """Generating the tests of this problem has not failed."""


def follow_jobs() -> bool:
    """Take the next step for each version that lacks tests. Return True if anything changed."""
    with one_read():
        # The runs are read first: one that another sweep begins meanwhile must not look unwanted.
        running = list(GeneratorRun.objects.filter(state=GeneratorState.RUNNING))
        wanted = wanted_versions()
    changes = each_safely([run for run in running if run.version_id not in wanted], _cancel, of="generating")
    changes += each_safely(wanted, lambda version: _step(version, wanted[version]), of="generating")
    changes += queue.carry_over()
    changes += queue.lend_priority()
    return changes > 0


def has_failed(assignment: Assignment) -> bool:
    """Return True if the tests of a problem's present version could not be generated."""
    return _failed_runs(assignment).exists()


def _failed_runs(assignment: Assignment) -> QuerySet[GeneratorRun]:
    return GeneratorRun.objects.filter(version=present_version(assignment), state=GeneratorState.FAILED)


def generate_again(assignment: Assignment, *, by: str) -> None:
    """Send a new job after a failure. Raises NotFailed."""
    with one_transaction():
        run = _failed_runs(assignment).select_for_update().first()
        if run is None:
            raise NotFailed
        _set_job(run, _submit(run.lane, by=by))


def _step(version: UUID, pools: list[str]) -> bool:
    with one_read():
        run = GeneratorRun.objects.select_related("lane").filter(version=version).first()
    if run is None:
        return _begin(version, pools)
    if sorted(run.lane.pools) != pools:
        queue.reroute([run.lane_id], pools=pools)
    with one_transaction():
        run = GeneratorRun.objects.select_for_update().get(version=version)
        return _follow(run)


def _begin(version: UUID, pools: list[str]) -> bool:
    with one_transaction():
        # The version's row is the lock, so that two sweeps send one job.
        row = ProblemVersion.objects.select_for_update(no_key=True).get(id=version)
        if GeneratorRun.objects.filter(version=row).exists():
            return False
        lane = Lane.objects.create(
            problem_id=row.problem_id, problem_type=GENERATING_TYPE, pools=pools, version=row, priority=Priority.JURY
        )
        GeneratorRun.objects.create(version=row, lane=lane, job=_submit(lane, by=SYSTEM))
    return True


def _submit(lane: Lane, *, by: str) -> UUID:
    """Open a job without an author or files: the version's package has all that the runner needs."""
    assert lane.version_id is not None
    new = NewSubmission(lane=lane.id, version=lane.version_id, files=(), organization=lane.problem.organization)
    return submit_within(new, actor=by).job


def _set_job(run: GeneratorRun, job: UUID) -> None:
    GeneratorRun.objects.filter(pk=run.pk).update(state=GeneratorState.RUNNING, job=job, failure="")


def _follow(run: GeneratorRun) -> bool:
    """Act on what became of a locked run's job."""
    if run.state == GeneratorState.DONE:
        return False
    if run.state == GeneratorState.BUILDING:
        # Nothing else would end this state if the task were lost.
        return _have_built(run)
    if run.state == GeneratorState.CANCELLED:
        _set_job(run, _submit(run.lane, by=SYSTEM))
        return True
    job = Job.objects.filter(lane=run.lane_id).order_by("-place").first()
    if job and job.id != run.job:
        # An operator has rejudged the job.
        _set_job(run, job.id)
        return True
    if run.state == GeneratorState.FAILED or (job and job.state in OPEN):
        return False
    return _after_job(run, job)


def _after_job(run: GeneratorRun, job: Job | None) -> bool:
    """Have the version built if the job brought tests, and note its failure otherwise."""
    result = Result.objects.filter(job=run.job).first()
    if result is None or result.verdict != GENERATED:
        return end_run(run, GeneratorState.FAILED, failure=_failure(job, result))
    GeneratorRun.objects.filter(pk=run.pk).update(state=GeneratorState.BUILDING)
    return _have_built(run)


def _have_built(run: GeneratorRun) -> bool:
    """Defer the task that makes the version. Return False if it waits or runs already."""
    arguments = {"version": str(run.version_id), "job": str(run.job)}
    if build_version.is_pending(**arguments):
        return False
    build_version.defer_first(**arguments)
    return True


def _failure(job: Job | None, result: Result | None) -> str:
    if result and job and result.failure_reason.endswith(IN_THE_LOG) and (text := failure_text(job)):
        return text
    if result:
        return result.failure_reason or f"The runner reported {result.verdict} and no tests."
    if job is None:
        return "The job is gone."
    if job.state == JobState.CANCELLED:
        return f"The job was cancelled: {job.reason}"
    return f"The job was given up: {job.reason}"


def _cancel(run: GeneratorRun) -> bool:
    """The job first: if the process dies in between, the next sweep finds the run again."""
    cancel_all([run.job], by=SYSTEM, reason=NOT_WANTED)
    with one_transaction():
        return end_run(run, GeneratorState.CANCELLED)
