"""Prepare one entry of a contest package's list of problems."""

import re
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

from django.conf import settings
from django.core.exceptions import ValidationError

from contests.errors import PackageRefused
from contests.importing.formats import format_of
from contests.importing.problems import Found
from contests.importing.problems.adding import PreparedPackage, prepare_limited
from contests.importing.problems.limits import points_of
from contests.importing.problems.listing import HANDOUT_FILE, Entry
from contests.models.problems import HANDOUT
from contests.problems import packages
from contests.problems.own_types import validate_config, validate_new_type
from contests.problems.statements.pdf import pdf_fault
from contests.problems.statements.sources import MAX_FILE_MB
from contests.tasks import LimitExceeded
from judging.errors import Refusal
from judging.files import store
from judging.files.images import IMAGE_TYPE
from judging.json_documents import compact, read_object
from judging.models import StoredFile
from judging.text import cut
from runners.agent.packages.fact_records import Limits


@dataclass(frozen=True, slots=True)
class PreparedProblem:
    """A stored package, and what the contest's list says about it.

    `doubt` is empty for a recognised problem. `limits` and `config` go over the package's own.
    A drop stores this as JSON while it waits, also through an upgrade. So rename no member.
    """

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
    """Further columns of its `Assignment`."""

    @property
    def seconds(self) -> float | None:
        """Return the time limit that it will have in the contest."""
        own = self.package.facts.limits if self.package.facts else Limits()
        time_ms = self.limits.get("timeMs", own.under(read_object(self.config or "")).time_ms)
        return time_ms / 1000 if time_ms else None


@dataclass(slots=True)
class ContestProblems:
    """The problems that can be imported, and sentences about the others."""

    ready: list[PreparedProblem] = field(default_factory=list)
    faults: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    passed_over: list[str] = field(default_factory=list)


def add_package(problems: ContestProblems, found: Found, folder: Path | None) -> None:
    """Add a package that the search found, or the reason why it cannot be used."""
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


def add_own_type(problems: ContestProblems, entry: Entry, folder: Path) -> None:
    """Add a problem that the jury's own function judges, or the reason why it cannot be used."""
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
        is_too_large = path.stat().st_size > MAX_FILE_MB << 20
        fault = f"A statement may have {MAX_FILE_MB} MB." if is_too_large else pdf_fault(content)
        if fault:
            raise PackageRefused(f"{path.name}: {fault}")
        return store(content, name=path.name, mime_type="application/pdf", most_bytes=MAX_FILE_MB << 20)
