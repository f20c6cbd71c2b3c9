"""The problems of a contest package, with the limits and statements that the contest lays over their own."""

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field, replace
from pathlib import Path

from contests.errors import PackageRefused
from contests.importing.formats import format_of
from contests.importing.problems import Found, Search
from contests.importing.problems.adding import PreparedPackage, prepare_limited, typed_work_lost
from contests.importing.problems.finding import NOTHING
from contests.importing.problems.limits import points_of, set_limits
from contests.importing.problems.listing import Entry, entries_in
from contests.models import Activity, Assignment
from contests.models.external_ids import keep_problem_id
from contests.problems import hidden_output, packages
from contests.problems.statements import statement_of
from contests.problems.statements.pdf import pdf_fault
from contests.problems.statements.sources import MAX_FILE_MB
from contests.tasks import LimitExceeded
from judging.files import store
from judging.models import StoredFile, present_version
from judging.text import cut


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
    is_read_as_ever: bool = False
    hides_output: bool = False

    @property
    def seconds(self) -> float | None:
        """Return the time limit that it will have in the contest."""
        own = self.package.facts.limits.time_ms if self.package.facts else None
        time_ms = self.limits.get("timeMs", own)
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
        _lift_package(own_folder, entry)

    with Search().readings_of(root) as readings:
        present = [found for found in readings.best() if not _is_absent(found)]
        for done, found in enumerate(present):
            report(done, len(present))
            if entries and not found.entry.file and found.name != root.name:
                problems.notes.append(f"{found.name} is left out: {entries[0].file} does not list it.")
            else:
                _add(problems, found, own.get(found.entry))
        others = [found.key for found in readings.candidates if not found.ticked]

    copies = [path for found in present for path in found.passed_over]
    problems.passed_over = list(dict.fromkeys([*others, *copies]))
    if others:
        problems.notes.append(f"Passed over: {', '.join(others)}. To choose among them, drop the ZIP in step 2.")
    present_entries = {found.entry for found in present}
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
        problem = PreparedProblem(
            package=replace(prepared.package, title=title),
            file=prepared.file,
            limits=prepared.limits,
            statements=_statements(folder, entry),
            points=points_of(entry),
            external_id=prepared.external_id,
            format=str(format_of(found.folder) or ""),
            doubt=found.doubt,
            passed_over=found.passed_over,
            is_read_as_ever=found.is_read_as_ever,
            hides_output=entry.hides_output,
        )
        problems.ready.append(problem)
    except (PackageRefused, LimitExceeded) as refusal:
        problems.faults.append(f"{name}: {refusal.detail}")
    if entry.unused:
        problems.notes.append(f"{name}: not used from {entry.file}: {', '.join(entry.unused)}.")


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
        known = packages.from_file(contest, problem.file.name)
        if known is None or packages.was_edited_since(known, problem.package, problem.file):
            continue
        if loss := typed_work_lost(known, PreparedPackage(problem.package, problem.file, problem.limits, problem.external_id)):
            yield loss


def use_problem(contest: Activity, problem: PreparedProblem) -> None:
    """Add a problem under its own letter, unless another problem has that. Runs in the caller's transaction."""
    package = problem.package
    task = packages.use(contest, package, problem.file, after_start=True)  # the import may just have set a past start
    letter = package.letter if package.letter and not packages.with_letter(contest, package.letter, but=task.id) else task.slug
    Assignment.objects.filter(id=task.id).update(slug=letter, color=package.color or task.color, points=problem.points or task.points)
    keep_problem_id(task, problem.external_id)
    if not packages.was_edited_since(task, package, problem.file):
        set_limits(task, problem.limits)
    if problem.hides_output:
        hidden_output.mark(task)
    version = present_version(task)
    own = statement_of(version, task.lane.config).pdfs if version and problem.statements else {}
    for language, file in problem.statements.items():
        # A copy of the package's own PDF would hide the statement as a page, and that of a later package.
        if language not in own or not own[language].path.endswith(file.sha256):
            task.statement_pdfs.update_or_create(language=language, defaults={"file": file})
