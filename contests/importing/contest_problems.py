"""The problems of a contest package, with the limits and statements that the contest lays over their own."""

import re
import shutil
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from django.conf import settings
from django.core.exceptions import ValidationError

from contests.errors import PackageRefused
from contests.importing.formats import format_of
from contests.importing.problems import Found, Search
from contests.importing.problems.adding import PreparedPackage, prepare_limited, typed_work_lost
from contests.importing.problems.finding import NOTHING
from contests.importing.problems.limits import points_of, set_limits
from contests.importing.problems.listing import HANDOUT_FILE, Entry, entries_in
from contests.models import Activity, Assignment, Round
from contests.models.external_ids import keep_problem_id
from contests.models.problems import HANDOUT, PyPyByDefault
from contests.pools.routing import configure
from contests.problems import hidden_output, letters, packages
from contests.problems.own_types import is_own_type, validate_config, validate_new_type
from contests.problems.statements import statement_of
from contests.problems.statements.contents import extracted
from contests.problems.statements.pdf import pdf_fault
from contests.problems.statements.sources import MAX_FILE_MB
from contests.problems.trials import prove_later
from contests.schedule.part_changes import MoveProblem
from contests.schedule.store import save_change
from contests.tasks import LimitExceeded
from judging.errors import Refusal
from judging.files import store
from judging.files.images import IMAGE_TYPE
from judging.json_documents import compact, read_object
from judging.models import StoredFile, present_version
from judging.text import cut
from runners.agent.packages.fact_records import Limits


@dataclass(frozen=True, slots=True)
class PreparedProblem:
    """`doubt` is empty for a recognised problem."""

    package: packages.Package
    file: StoredFile
    limits: dict[str, int]
    statements: dict[str, StoredFile]
    points: float | None
    external_id: str
    format: str
    doubt: str
    passed_over: tuple[str, ...]
    hides_output: bool = False
    config: str | None = None
    hides_messages: bool = False
    prefers_pypy: bool = False
    settings: dict[str, Any] = field(default_factory=dict)
    """Columns of its `Assignment`."""

    @property
    def seconds(self) -> float | None:
        """Return the time limit that it will have in the contest."""
        own = self.package.facts.limits if self.package.facts else Limits()
        time_ms = self.limits.get("timeMs", own.under(read_object(self.config or "")).time_ms)
        return time_ms / 1000 if time_ms else None


@dataclass(slots=True)
class ContestProblems:
    ready: list[PreparedProblem] = field(default_factory=list)
    faults: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    passed_over: list[str] = field(default_factory=list)


def prepare_problems(root: Path, folder: Path, *, report: Callable[[int, int], None]) -> ContestProblems:
    """Convert, check and store the problems of the best reading, outside a transaction. Raises PackageRefused.

    Before each problem, `report` gets the number of those that are done and the number of all.
    """
    problems, entries = ContestProblems(), entries_in(folder)
    folders = {path.name.casefold(): path for path in folder.glob("problems/*") if path.is_dir()}
    own = {entry: folders[name.casefold()] for entry in entries for name in reversed(entry.names) if name.casefold() in folders}
    for entry, own_folder in own.items():
        if entry.own_type:
            _add_own_type(problems, entry, own_folder)
            # The search must not take a judge's file for a package.
            shutil.rmtree(own_folder, ignore_errors=True)
        else:
            _lift_package(own_folder, entry)

    with Search().readings_of(root) as readings:
        present = [found for found in readings.best() if not (_is_absent(found) or found.needs_answers)]
        for done, found in enumerate(present):
            report(done, len(present))
            if entries and not found.entry.file and found.name != root.name:
                problems.notes.append(f"{found.name} is left out: {entries[0].file} does not list it.")
            else:
                _add(problems, found, own.get(found.entry))
        others = [found.key for found in readings.candidates if not found.ticked or found.needs_answers]

    copies = [path for found in present for path in found.passed_over]
    problems.passed_over = list(dict.fromkeys([*others, *copies]))
    if others:
        problems.notes.append(f"Passed over: {', '.join(others)}. To choose among them, drop the ZIP in step 2.")
    present_entries = {found.entry for found in present}
    if of_own_types := {entry for entry in own if entry.own_type}:
        present_entries |= of_own_types
        places = {entry.letter: place for place, entry in enumerate(entries)}
        problems.ready.sort(key=lambda problem: places.get(problem.package.letter, len(places)))
    missing = [entry for entry in entries if entry not in present_entries]
    if names := ", ".join(f"{entry.letter} {entry.title or entry.names[0]}".strip() for entry in missing):
        problems.notes.append(f"Not in the ZIP: the packages of {names}. Drop their ZIP files in step 2.")
    return problems


def _is_absent(found: Found) -> bool:
    """Return True if the search only reports that a package is missing. A contest may come without its problems."""
    if found.entry.file:
        return found.is_missing
    return found.fault == NOTHING


def _lift_package(folder: Path, entry: Entry) -> None:
    """Move problems/c/package.zip to problems/c.zip, where it has its problem's name."""
    archives = [path for path in folder.glob("*.zip") if path.is_file() and not path.is_symlink()]
    named = [path for path in archives if path.name in entry.files] or archives
    if len(named) == 1 and not format_of(folder):
        named[0].replace(folder.with_name(f"{folder.name}.zip"))


def _add(problems: ContestProblems, found: Found, folder: Path | None) -> None:
    entry = found.entry
    name = f"Problem {', '.join(filter(None, (entry.letter, entry.title or found.name)))}"
    try:
        prepared = prepare_limited(found)
        title = cut(entry.title, packages.TITLE_LENGTH) or prepared.package.title
        config = _config_of(entry) if entry.config or entry.settings else None
        problem = PreparedProblem(
            package=replace(prepared.package, title=title),
            file=prepared.file,
            limits=prepared.limits if config is None else _changed_limits(prepared, config),
            statements=_statements(folder, entry),
            points=points_of(entry),
            external_id=prepared.external_id,
            format=str(format_of(found.folder) or ""),
            doubt=found.doubt,
            passed_over=found.passed_over,
            hides_output=entry.hides_output,
            hides_messages=entry.hides_messages,
            prefers_pypy=entry.prefers_pypy,
            config=config,
            settings=dict(entry.settings),
        )
        problems.ready.append(problem)
    except (PackageRefused, LimitExceeded) as refusal:
        if entry.has_no_tests:
            problems.notes.append(f"{name} is left out: it has no tests. Add it as a problem of your own type.")
        else:
            problems.faults.append(f"{name}: {refusal.detail}")
    if entry.unused:
        problems.notes.append(f"{name}: not used from {entry.file}: {', '.join(entry.unused)}.")


def _changed_limits(prepared: PreparedPackage, config: str) -> dict[str, int]:
    """Return the listed limits that somebody has changed since our export. The others follow from package and configuration."""
    own = prepared.package.facts.limits if prepared.package.facts else Limits()
    own = own.under(read_object(config))
    # The list has whole megabytes.
    exported = {"timeMs": own.time_ms, "memoryBytes": own.memory_bytes and own.memory_bytes // 2**20 * 2**20}
    return {name: limit for name, limit in prepared.limits.items() if limit != exported[name]}


def _add_own_type(problems: ContestProblems, entry: Entry, folder: Path) -> None:
    name = f"Problem {entry.letter}, {entry.title}"
    path = folder / f"{folder.name}.zip"
    if entry.own_type == IMAGE_TYPE or not _is_plain_file(path):
        problems.notes.append(f"{name} is left out: the ZIP lacks its image or file. Add it from the Problem library.")
        return
    title = cut(entry.title or folder.name, packages.TITLE_LENGTH)
    if any((one.package.problem_type, one.package.title) == (entry.own_type, title) for one in problems.ready):
        # It would replace its namesake.
        title = cut(f"{entry.letter} {title}", packages.TITLE_LENGTH)
    try:
        problems.ready.append(_prepare_own_type(entry, path, title))
        if entry.left_behind:
            problems.notes.append(f"{name}: set these again in the Problem library. {entry.left_behind[:1000]}.")
    except ValidationError as error:
        problems.faults.append(f"{name}: {error.messages[0]}")
    except Refusal as refusal:
        problems.faults.append(f"{name}: {refusal.detail}")


def _is_plain_file(path: Path) -> bool:
    return path.is_file() and not any(one.is_symlink() for one in (path, *path.parents[:2]))


def _prepare_own_type(entry: Entry, path: Path, title: str) -> PreparedProblem:
    """Store its file unread. Raises ValidationError, Refusal."""
    validate_new_type(entry.own_type)
    config = _config_of(entry)
    statements = _statements(path.parent, entry)
    handout = path.with_name(HANDOUT_FILE)
    if _is_plain_file(handout):
        with handout.open("rb") as content:
            packages.check_handout(content)
            statements[HANDOUT] = packages.keep(content, name="statement.zip")
    with path.open("rb") as content:
        file = packages.keep(content, name=path.stem)
    return PreparedProblem(
        package=packages.Package(entry.own_type, title, letter=entry.letter, color=entry.color),
        file=file,
        limits={},
        statements=statements,
        points=points_of(entry),
        external_id=entry.external_id,
        format=entry.own_type,
        doubt="",
        passed_over=(),
        hides_output=entry.hides_output,
        hides_messages=entry.hides_messages,
        config=config,
        settings=dict(entry.settings),
    )


def _config_of(entry: Entry) -> str:
    """Raises PackageRefused."""
    try:
        config = compact(entry.config or None, most_bytes=settings.LIMITS.opaque_bytes)
        validate_config(config)
    except ValidationError as error:
        raise PackageRefused(error.messages[0]) from error
    except Refusal as refusal:
        raise PackageRefused(refusal.detail) from refusal
    return config


def _statements(folder: Path | None, entry: Entry) -> dict[str, StoredFile]:
    """Store the PDFs by language, which statement.de.pdf names. Any other is for all languages."""
    found: dict[str, Path] = {}
    for path in filter(Path.is_file, sorted(folder.glob("*.pdf")) if folder else []):
        if named := re.fullmatch(r"statement\.([a-z]{2,3}(?:-[A-Za-z]{2,4})?)\.pdf", path.name):
            found[named[1]] = path
        elif path.name in {"statement.pdf", *entry.files}:
            found.setdefault("", path)
    return {language: _store_pdf(path) for language, path in found.items()}


def _store_pdf(path: Path) -> StoredFile:
    with path.open("rb") as content:
        if fault := f"A statement may have {MAX_FILE_MB} MB." if path.stat().st_size > MAX_FILE_MB << 20 else pdf_fault(content):
            raise PackageRefused(f"{path.name}: {fault}")
        return store(content, name=path.name, mime_type="application/pdf", most_bytes=MAX_FILE_MB << 20)


def typed_work_in_danger(contest: Activity, problems: Iterable[PreparedProblem]) -> Iterator[str]:
    """Yield in words what was typed on the site and would be replaced by these problems."""
    for problem in problems:
        known = packages.namesake(contest, problem.package, problem.file)
        if known is None or packages.was_edited_since(known, problem.package, problem.file):
            continue
        if loss := typed_work_lost(known, PreparedPackage(problem.package, problem.file, problem.limits, problem.external_id)):
            yield loss


def use_problem(contest: Activity, problem: PreparedProblem, *, part: Round | None = None) -> None:
    """Add a problem under its own letter, unless another problem has that. Runs in the caller's transaction."""
    package = problem.package
    task = packages.use(contest, package, problem.file, after_start=True, part=part)  # the import may just have set a past start
    if part and task.round_id != part.id:
        save_change(contest, MoveProblem(task.id, part.id))
    letter = package.letter if package.letter and not letters.with_letter(contest, package.letter, but=task.id) else task.slug
    points = task.points if problem.points is None else problem.points
    Assignment.objects.filter(id=task.id).update(slug=letter, color=package.color or task.color, points=points, **problem.settings)
    keep_problem_id(task, problem.external_id)
    prove_later.defer(assignment=str(task.id))
    is_edited = packages.was_edited_since(task, package, problem.file)
    if problem.config is not None and (is_own_type(package.problem_type) or not is_edited):
        task.lane.config = problem.config
        configure(task, config=problem.config)
    if not is_edited:
        set_limits(task, problem.limits)
    if problem.hides_output:
        hidden_output.mark(task)
    if problem.prefers_pypy:
        PyPyByDefault.objects.get_or_create(assignment=task)
    if problem.hides_messages:
        packages.hide_messages(task)
    version = present_version(task)
    own = statement_of(version, task.lane.config).pdfs if version and problem.statements else {}
    if handout := problem.statements.get(HANDOUT):
        own = extracted(handout.sha256, HANDOUT).pdfs
    for language, file in problem.statements.items():
        # A copy of the package's own PDF would hide the statement as a page, and that of a later package.
        if language not in own or not own[language].path.endswith(file.sha256):
            task.statement_pdfs.update_or_create(language=language, defaults={"file": file})
