"""Make a problem's next version from the tests that a runner has generated. This is a background task, and safe to repeat."""

import shutil
from dataclasses import dataclass
from pathlib import Path
from uuid import UUID

from contests.errors import PackageRefused
from contests.importing.generating.filling import fill_in_tests
from contests.importing.generating.runs import SYSTEM, end_run, wanted_versions
from contests.importing.problems.folders import digests, pack
from contests.models import Assignment, VersionOrigin
from contests.models.problems import GeneratorRun, GeneratorState
from contests.pools.routing import pin
from contests.problems import packages, trials
from contests.problems.stored_findings import records_of
from contests.tasks import LimitExceeded, Queue, limited, scratch, task
from judging import queue
from judging.files.blobs import open_whole
from judging.files.problem_versions import add_version
from judging.models import Attachment, Problem, Result, StoredFile
from judging.transactions import one_transaction
from runners.agent.errors import Invalid
from runners.agent.packages.archive import unpack
from runners.agent.packages.fact_records import PackageFacts
from runners.agent.packages.icpc.generating_plan import PART_PREFIX
from runners.agent.rules.sizes import max_package_bytes


@dataclass(frozen=True, slots=True)
class CompletePackage:
    """The stored package with its tests, and notes for the director."""

    file: StoredFile
    facts: PackageFacts | None
    notes: list[str]


def _fail(reason: str, *, version: str, job: str) -> None:
    if run := _building(version, job):
        end_run(run, GeneratorState.FAILED, failure=f"The generated tests could not be stored. {reason}")


@task(Queue.IMPORTS, on_failure=_fail)
def build_version(*, version: str, job: str) -> None:
    """Store the result of a job, unless that was done, or the problem was replaced or removed meanwhile."""
    if run := _building(version, job):
        _build(run)
    # Also in a repeat: the last attempt may have been killed just after it added the version.
    for assignment in Assignment.objects.filter(problem__versions=UUID(version)):
        trials.prove(assignment, by=SYSTEM)


def _build(run: GeneratorRun) -> None:
    try:
        with scratch() as folder:
            package = limited(_complete, run, folder)
    except (PackageRefused, LimitExceeded) as refusal:
        with one_transaction():
            _fail(refusal.detail, version=str(run.version_id), job=str(run.job))
        return
    with one_transaction():
        _add_version(run, package)
    queue.carry_over()


def _building(version: str, job: str) -> GeneratorRun | None:
    return (
        GeneratorRun.objects.select_related("version__package")
        .filter(version=UUID(version), job=job, state=GeneratorState.BUILDING)
        .first()
    )


def _complete(run: GeneratorRun, folder: Path) -> CompletePackage:
    """Put the tests into the version's package, and store that. Raises PackageRefused, and what storing a file raises."""
    incomplete = run.version.package
    assert incomplete is not None
    root = folder / "package"
    root.mkdir()
    result = _joined_parts(run, folder / "tests.zip")
    try:
        with open_whole(incomplete.sha256) as content:
            unpack(content, root)
        notes = fill_in_tests(root, result)
    except Invalid as error:
        raise packages.refusal(error.faults) from error
    result.unlink()
    with pack(root, digests(root), folder / "package.zip").open("rb") as content:
        facts = packages.read(content, name=incomplete.name, copies=root).facts
        # Under the same name, since a drop finds its problem by that.
        return CompletePackage(packages.keep(content, name=incomplete.name), facts, notes)


def _joined_parts(run: GeneratorRun, target: Path) -> Path:
    """Write the ZIP of the lease that reported. Earlier leases may have left parts too."""
    token = Result.objects.get(job=run.job).token
    attachments = Attachment.objects.filter(delivery=token, name__startswith=PART_PREFIX).select_related("file")
    parts = {attachment.name: attachment.file for attachment in attachments}
    names = [f"{PART_PREFIX}{number}" for number in range(1, len(parts) + 1)]
    if not parts or set(names) != set(parts):
        raise PackageRefused("A part of the runner's ZIP is missing.")
    if sum(part.size_bytes for part in parts.values()) > max_package_bytes():
        raise PackageRefused("The runner's ZIP is larger than a package can be.")
    with target.open("wb") as joined:
        for name in names:
            with open_whole(parts[name].sha256) as part:
                shutil.copyfileobj(part, joined)
    return target


def _add_version(run: GeneratorRun, package: CompletePackage) -> None:
    """Add the version and end the run, in the caller's transaction."""
    incomplete = run.version
    # Every new version takes this lock, so the incomplete one stays the newest until the commit.
    Problem.objects.select_for_update().get(id=incomplete.problem_id)
    if incomplete.id not in wanted_versions():
        end_run(run, GeneratorState.CANCELLED)
        return
    if not end_run(run, GeneratorState.DONE):
        return
    version = add_version(incomplete.problem_id, package=package.file, props=incomplete.props, facts=package.facts)
    if origin := VersionOrigin.objects.filter(version=incomplete).first():
        # It keeps the digest of what was dropped, so the same drop is found unchanged.
        origin.version = version
        origin.notes += package.notes
        origin.findings |= records_of(package.notes)
        origin.save(force_insert=True)
    for assignment in Assignment.objects.filter(version=incomplete):
        pin(assignment.id, version)
