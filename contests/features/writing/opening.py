"""Read a version's package as its form shows it."""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import lru_cache
from pathlib import Path

from contests.errors import PackageRefused
from contests.features.writing.content import MAX_TESTS_BYTES, NO_LIMIT, WrittenProblem, as_file_content
from contests.features.writing.tests_reader import NotEditable, read_tests
from contests.problems import packages
from contests.problems.starter_code import MAX_BYTES, folders_for
from contests.problems.statements.converter.source import Source, Unconvertible
from contests.problems.statements.sources import MAX_TEXT_KB, texts_in
from contests.problems.titles import title_in
from judging.files import open_file
from judging.models import ProblemVersion
from runners.agent.errors import Invalid
from runners.agent.packages import icpc
from runners.agent.packages.archive import unpack
from runners.agent.packages.formats import KINDS
from runners.agent.packages.icpc.constants import constants_in
from runners.agent.packages.icpc.package import read_package
from runners.agent.rules.language_table import languages

NEW_TEXT = "statement/problem.en.md"
KEPT = 16
"""A process remembers this many versions: each draft, preview and upload asks for one."""


@dataclass(frozen=True, slots=True)
class OpenedProblem:
    """The form's content, and its places in the package. The defaults are those of a new problem."""

    content: WrittenProblem = field(default_factory=WrittenProblem)
    text_file: str = NEW_TEXT
    language: str = "en"
    languages: tuple[str, ...] = ()
    """Of all its texts."""

    has_pdf: bool = False
    starter_files: Mapping[str, str] = field(default_factory=dict)
    constants: Mapping[str, bytes] = field(default_factory=dict)
    why_no_tests: str = ""
    """Why the form cannot edit the tests."""


def can_edit(version: ProblemVersion | None) -> bool:
    """Return True if the version has a package of a type that Assize reads."""
    return version is not None and version.package is not None and version.problem.problem_type in KINDS


@lru_cache(maxsize=KEPT)
def open_problem(version: ProblemVersion, language: str) -> OpenedProblem:
    """Return a version with its text in this language, or else in its first. Raises PackageRefused, StorageUnavailable.

    The title is the package's own, which the problem's may differ from.
    """
    assert version.package is not None
    is_large = version.package.size_bytes > MAX_TESTS_BYTES
    with packages.scratch() as root:
        try:
            with open_file(version.package) as content:
                unpack(content, root, skim=is_large)
            opened = _with_starter_code(_with_text(root, language), root)
            return _with_tests(opened, root, problem_type=version.problem.problem_type, is_large=is_large)
        except Invalid as error:
            raise PackageRefused(f"Its package cannot be read: {packages.refusal(error.faults).detail}") from error


def _with_text(root: Path, language: str) -> OpenedProblem:
    texts = texts_in(root)
    sources = {text.language: text.name for text in texts if text.kind != "pdf"}
    known = sorted(sources or {text.language for text in texts} or {"en"})
    if language not in known:
        language = "en" if "en" in known else known[0]
    folder = "problem_statement" if (root / "problem_statement").is_dir() else "statement"
    name = sources.get(language, f"{folder}/problem.{language}.md")
    return OpenedProblem(
        WrittenProblem(title=title_in(root), text=_text_of(root, name) if language in sources else ""),
        text_file=name,
        language=language,
        languages=tuple(sorted(sources)),
        has_pdf=any(text.kind == "pdf" and text.language == language for text in texts),
        constants=constants_in(root / "problem.yaml"),
    )


def _text_of(root: Path, name: str) -> str | None:
    """Decode a file as the converter does. None if it is not a text, or too large for the form because of embedded pictures."""
    path = root / name
    if path.stat().st_size > MAX_TEXT_KB << 10:
        return None
    try:
        return as_file_content(Source(root, path, root).read(path))
    except Unconvertible:
        return None


def _with_starter_code(opened: OpenedProblem, root: Path) -> OpenedProblem:
    """A template of several files, or in an unknown language, stays as it is."""
    files, code = {}, {}
    for language in languages():
        for name in (language.family, language.id):
            paths = [path for folder in folders_for(name) for path in root.glob(f"attachments/{folder}/*")]
            sources = [path for path in paths if language.takes(path.name)]
            if len(sources) != 1 or not sources[0].is_file() or sources[0].stat().st_size > MAX_BYTES:
                continue
            files[name] = str(sources[0].relative_to(root))
            text = _text_of(root, files[name])
            if text and text.strip():
                code[name] = text
    return replace(opened, content=replace(opened.content, starter_code=code), starter_files=files)


def _with_tests(opened: OpenedProblem, root: Path, *, problem_type: str, is_large: bool) -> OpenedProblem:
    without = replace(opened, content=replace(opened.content, tests=None))
    if problem_type != icpc.TYPE:
        return replace(without, why_no_tests="its package has another format")
    if is_large:
        return replace(without, why_no_tests=f"its package has more than {MAX_TESTS_BYTES >> 20} MB")
    if opened.constants:
        return replace(without, why_no_tests="its package has constants")
    package = read_package(root)
    try:
        tests = read_tests(package)
    except NotEditable as reason:
        return replace(without, why_no_tests=str(reason))
    seconds = package.limits.time_ms / 1000 if package.limits.time_ms else NO_LIMIT
    return replace(opened, content=replace(opened.content, tests=tests, time_limit=seconds))
