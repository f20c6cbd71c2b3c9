"""Read a contest package once, and keep the result as a file until the director has seen and imported it."""

import json
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import msgspec

from contests.errors import PackageRefused
from contests.importing import import_contest
from contests.importing.contest_package import ContestPackage, contest_file, read_contest
from contests.importing.contest_problems.entries import ContestProblems, PreparedProblem
from contests.importing.contest_problems.preparing import prepare_problems
from contests.importing.drops import states
from contests.importing.drops.problem_import import permitted_user
from contests.importing.problems import unpacked
from contests.importing.teams.lines import Line
from contests.models import Drop, DropState
from contests.tasks import limited
from contests.visibility.lookups import limit_of
from judging.files import open_file, remove_unattached, store
from judging.models import StoredFile
from judging.text import storable
from judging.transactions import one_transaction
from runners.agent.rules.findings import Finding, finding_of

MOST_FAULTS = 20
TOO_OLD = "This preview is out of date. Choose the ZIP file again."


@dataclass(frozen=True, slots=True)
class ContestReading:
    package: ContestPackage
    problems: ContestProblems
    findings: dict[str, Finding] = field(default_factory=dict)
    """The records of the packages' notes, which JSON keeps only as text."""


def read_contest_drop(drop: Drop, upload: Path) -> None:
    """Store the package's problems and let the drop wait for the director. Raises DropEnded, or a Refusal with a fault on each line."""

    def report(done: int, total: int) -> None:
        with one_transaction():
            states.lock_running(drop)
            Drop.objects.filter(id=drop.id).update(done=done, total=total)

    with unpacked(upload, name="contest.zip") as root:
        path = contest_file(root)
        package = limited(read_contest, root, path)
        # The lists come first, because their faults are found in a moment.
        lines, _ = import_contest.teams_in(package, drop.contest, only=limit_of(permitted_user(drop)))
        refuse_faults(faults_of(lines))
        import_contest.plan_times(package, drop.contest)
        problems = prepare_problems(root, path.parent, report=report)
    refuse_faults(problems.faults)

    skipped = [storable(path) for path in problems.passed_over]
    kept = _keep(ContestReading(package, problems))
    try:
        with one_transaction():
            states.lock_running(drop)
            Drop.objects.filter(id=drop.id).update(state=DropState.ASKING, upload=None, kept_id=kept.id, skipped=skipped)
            # The list of problems no longer offers this ZIP.
            Drop.objects.filter(contest=drop.contest_id, kept_id=drop.upload_id).update(kept_id=None, contest_files=[])
    except states.DropEnded:
        remove_unattached(kept.id)
        raise


def faults_of(lines: list[Line]) -> list[str]:
    return [f"{line.name}: {'; '.join(line.faults)}" for line in lines if line.faults]


def refuse_faults(faults: list[str]) -> None:
    if faults:
        raise PackageRefused("\n".join(faults[:MOST_FAULTS]))


def _keep(reading: ContestReading) -> StoredFile:
    for problem in reading.problems.ready:
        reading.findings.update({str(note): finding_of(note) for note in problem.package.notes})
    document = msgspec.to_builtins(reading, enc_hook=_as_text, str_keys=True)
    content = json.dumps(document).encode()
    return store([content], name="contest.json", mime_type="application/json", most_bytes=len(content))


def reading_of(drop: Drop) -> ContestReading:
    """Return what was read from a drop that waits for the director. Raises PackageRefused once its files are collected."""
    assert drop.kept_id is not None
    try:
        with open_file(StoredFile.objects.get(id=drop.kept_id)) as content:
            reading = msgspec.convert(json.load(content), ContestReading, dec_hook=_stored_file, str_keys=True)
    except (StoredFile.DoesNotExist, msgspec.ValidationError) as error:
        raise PackageRefused(TOO_OLD) from error
    ready = reading.problems.ready
    ready[:] = [_with_records(problem, reading.findings) for problem in ready]
    return reading


def _with_records(problem: PreparedProblem, findings: dict[str, Finding]) -> PreparedProblem:
    notes = (findings[note].note if note in findings else note for note in problem.package.notes)
    return replace(problem, package=replace(problem.package, notes=tuple(notes)))


def _as_text(value: StoredFile | str) -> str:
    return str(value.id if isinstance(value, StoredFile) else value)


def _stored_file(_kind: type, key: Any) -> StoredFile:
    return StoredFile.objects.get(id=key)


def finish(drop: Drop) -> None:
    """End a drop whose contest was imported, and delete its reading, which may hold passwords."""
    with one_transaction():
        if row := Drop.objects.select_for_update().filter(id=drop.id, state=DropState.ASKING).first():
            states.end(row, DropState.DONE)
    if drop.kept_id:
        remove_unattached(drop.kept_id)
