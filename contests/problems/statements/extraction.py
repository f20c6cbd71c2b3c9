"""Take the parts for teams out of a package. A package can have gigabytes, so that is done when it is uploaded."""

import filecmp
import hashlib
import shutil
import zipfile
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Any

from contests.models.problems import HANDOUT
from contests.problems.functions.signing import has_old_driver
from contests.problems.naming_tests import names_of_unit_tests
from contests.problems.statements import cache
from contests.problems.statements.answer_files import answer_files_of
from contests.problems.statements.cache import Download
from contests.problems.statements.handout import unpack_handout
from contests.problems.statements.pdf import pdf_fault
from contests.problems.statements.samples import has_dialogues, read_samples, sample_files
from contests.problems.statements.sources import fill_in_constants, texts_in, usable_files
from contests.problems.statements.statement import MAX_SOLUTION_BYTES, MODEL_SOLUTION, Statement, UnitTests, contents_folder, with_limits
from contests.problems.wrong_programs.answers import all_tests
from contests.problems.wrong_programs.finding import weaknesses_of
from contests.problems.wrong_programs.sources import runs_unit_tests
from contests.problems.wrong_programs.unsolvable import why_unsolvable
from contests.tasks import scratch
from judging.files.blobs import open_whole
from judging.json_documents import read_object
from runners.agent.errors import AgentError, Invalid
from runners.agent.packages.examples import promised_by
from runners.agent.packages.facts import is_pass_fail, limits_of_package
from runners.agent.packages.features import FUNCTION_CALLS
from runners.agent.packages.formats import KINDS, unpacked
from runners.agent.packages.icpc.limits import PackageLimits
from runners.agent.packages.icpc.unit_tests import read_driver_settings
from runners.agent.packages.standard_io.config import file_of
from runners.agent.rules.findings import finding_of
from runners.agent.rules.language_table import language_of

CONVERTED_CHECKING = "output_validator/assize.json"
"""Where the conversion of another system's problem says how its checker is called."""
MAX_TEST_ID = 1000
NO_DIALOGUE = "Teams see no sample: the sample tests are for the validator. Add a dialogue as a file such as 1.interaction beside them."


def extract_stored(sha256: str, problem_type: str) -> Statement:
    """Store the contents of a package that is in the storage."""
    with scratch() as work, open_whole(sha256) as stream:
        root = work / "package"
        root.mkdir()
        try:
            if problem_type == HANDOUT:
                unpack_handout(stream, root)
                return extract(root, sha256, HANDOUT, ())
            notes = unpacked(stream, root, skim=True)
        except AgentError as error:
            return _with_notes([str(error)])
        return extract(root, sha256, problem_type, notes)


def extract(root: Path, sha256: str, problem_type: str, unpacking_notes: tuple[str, ...]) -> Statement:
    """Store the contents of the package that is unpacked at `root`. Drafts are written beside that folder."""
    folder = contents_folder(sha256, problem_type)
    statement = replace(_read(root, problem_type, folder, unpacking_notes), package=(sha256, problem_type))
    cache.write_index(folder, statement)
    return statement


def _read(root: Path, problem_type: str, folder: str, unpacking_notes: tuple[str, ...]) -> Statement:
    if problem_type == HANDOUT:
        return _with_texts(Statement(attachments=_keep_attachments(root, folder)), root, folder, [])
    try:
        package = KINDS[problem_type].read(root, unpacking_notes)
    except (Invalid, ValueError) as error:
        return _with_texts(_with_notes([str(error)]), root, folder, [])
    files = sample_files(package)
    offered = {f"{number}.{ending}": path for number, one in enumerate(files, 1) for ending, path in one.offered.items()}
    samples = tuple(read_samples(files))
    notes = [f"Sample {number} is too large for the page. Teams download it." for number, one in enumerate(samples, 1) if one.too_large]
    statement = replace(
        _limits(package),
        samples=samples,
        answer_files=answer_files_of(package),
        has_model_solution=any(root.glob(f"{MODEL_SOLUTION}.*")),
        solution_endings=tuple(sorted({path.suffix.lower() for path in root.glob("submissions/accepted/*")})),
        model_solution=_keep_model_solution(root, folder),
        samples_zip=_keep_zip(folder, offered, root.with_name("samples.zip")),
        attachments=_keep_attachments(root, folder),
        notes=(NO_DIALOGUE,) if has_dialogues(package) and not samples else tuple(notes),
    )
    weaknesses = weaknesses_of(package, own_program=statement.own_program, model=_model_solution(root))
    unsolvable = why_unsolvable(package, own_program=statement.own_program)
    # A weakness without a kind of its own only lets wrong programs pass.
    found = [finding_of(note) for note in (*weaknesses.warnings, *unsolvable)]
    statement = replace(
        statement,
        weaknesses=tuple(one.text for one in found if not one.kind),
        wrong_programs=weaknesses.programs,
        findings=(*statement.findings, *(one for one in found if one.kind)),
    )
    return _with_texts(statement, root, folder, list(offered.values()))


def _keep_attachments(root: Path, folder: str) -> tuple[Download, ...]:
    attached = [path for path in sorted(root.glob("attachments/**/*")) if path.is_file()]
    return tuple(cache.keep(folder, path, str(path.relative_to(root / "attachments"))) for path in attached)


def _with_notes(notes: Sequence[str]) -> Statement:
    return Statement(package_notes=tuple(map(str, notes)), findings=tuple(map(finding_of, notes)))


def _keep_model_solution(root: Path, folder: str) -> Download | None:
    source = _model_solution(root)
    return cache.keep(folder, source) if source else None


def _model_solution(root: Path) -> Path | None:
    sources = [path for path in sorted(root.glob(f"{MODEL_SOLUTION}.*")) if path.is_file() and language_of(path.name)]
    if not sources or sources[0].stat().st_size > MAX_SOLUTION_BYTES:
        return None
    return sources[0]


def _limits(package: Any) -> Statement:
    statement = replace(_with_notes(package.notes), tests=len(all_tests(package)))
    statement = _with_programs(_with_scoring(statement, package), package)
    if isinstance(limits := getattr(package, "limits", None), PackageLimits):
        statement = replace(statement, time_factor=max(limits.multiplier, 1.0), time_step=limits.resolution_s)
        statement = replace(statement, own_factors=package.declared.limit_factors.own_times, code_bytes=limits.code_bytes)
    else:
        statement = replace(statement, override_limits=package.config.allowance.override_limits)
    with suppress(Invalid):
        statement = replace(statement, solutions=len(promised_by(package)))
    own = limits or package.config.allowance.limits
    statement = replace(statement, output_bytes=own.output_bytes)
    return with_limits(statement, limits_of_package(package))


def _with_scoring(statement: Statement, package: Any) -> Statement:
    if metadata := getattr(package, "metadata", None):
        return replace(statement, has_own_points=not is_pass_fail(package), has_partial_points=metadata.scoring)
    with_points = [subtask for subtask in package.subtasks if subtask.points]
    return replace(statement, has_own_points=not is_pass_fail(package), has_partial_points=len(with_points) > 1)


def _with_programs(statement: Statement, package: Any) -> Statement:
    if metadata := getattr(package, "metadata", None):
        if FUNCTION_CALLS in package.declared.features and not metadata.interactive:
            # The driver and the validator are Assize's own: they hold no secret, and need no trial.
            return replace(statement, calls_functions=True, has_old_driver=has_old_driver(package.root))
        if runs_unit_tests(package):
            # Its validator is Assize's own, and needs no trial.
            statement = replace(statement, runs_unit_tests=True, own_program="grader")
            return replace(statement, test_libraries=tuple(package.cases[0].flags), unit_tests=_unit_tests(package))
        interactor, checker = metadata.interactive, package.validators or package.static_validator
        sources = [name for one in package.validators for name in one.recipe.files if language_of(name)]
        checker_files = [name for name in sources if not name.startswith("assize_")]
        beside = [path for path in sorted(package.root.glob("include/*/**/*")) if path.is_file()]
        included = [path.name for path in beside]
        grader = package.grader or [name for name in included if not _gives_only_streams(name, package.root)]
        statement = replace(statement, has_token=_has_token(package.root), has_hidden_code=bool(package.hidden_code))
    else:
        interactor, checker, grader = package.config.interactor, package.config.checker, package.config.compiled_along
        checker_files = [checker.source] if checker else []
        included = list(package.config.compiled_along)
        beside = [file_of(package.root, name) for name in included]
    name = "interactor" if interactor else "checker" if checker else "grader" if grader else ""
    statement = replace(statement, included=tuple(dict.fromkeys(included)), secret_files=_secret_files(beside, package.root))
    return replace(statement, own_program=name, checker_files=tuple(checker_files), accepts_by_default=bool(checker) and not metadata)


def _secret_files(included: Sequence[Path | None], root: Path) -> tuple[tuple[str, str], ...]:
    """The content decides, because a sample grader for teams often has the name of the secret one."""
    given = [path for path in root.glob("attachments/**/*") if path.is_file()]
    secret = []
    for path in included:
        if path is None or not path.stat().st_size or _gives_only_streams(path.name, root):
            continue
        if not any(filecmp.cmp(path, other, shallow=False) for other in given):
            with path.open("rb") as content:
                secret.append((path.name, hashlib.file_digest(content, "sha256").hexdigest()))
    return tuple(dict.fromkeys(secret))


def _unit_tests(package: Any) -> UnitTests:
    settings = read_driver_settings(package.root)
    ids = {}
    for case in package.cases:
        with case.input.open(encoding="utf-8", errors="replace") as text:
            ids[case.number] = text.readline(MAX_TEST_ID).strip()
    return UnitTests(
        names=dict(zip(ids, names_of_unit_tests(list(ids.values())), strict=True)),
        hidden=frozenset(number for number, test in ids.items() if test in settings.hidden),
        files=tuple(Path(name).name for name in settings.expected),
        shows_printed=settings.shows_printed,
    )


def _gives_only_streams(name: str, root: Path) -> bool:
    """Return True for an included file that the conversion wrote so that programs can use files. It needs no trial."""
    is_launcher = name in {"__main__.py", "assize.json"} and (root / "include/python/assize.json").is_file()
    return is_launcher or name.startswith("assize_streams")


def _has_token(root: Path) -> bool:
    """The package itself is asked, so that this also holds for one that an earlier release converted."""
    settings = root / CONVERTED_CHECKING
    if not settings.is_file():
        return False
    with settings.open(encoding="utf-8", errors="replace") as text:
        return bool(read_object(text.read(1 << 20)).get("token"))


def _with_texts(statement: Statement, root: Path, folder: str, samples: list[Path]) -> Statement:
    texts = texts_in(root)
    pdfs, faults = {}, {}
    for text in texts:
        if text.kind == "pdf":
            pdfs[text.language] = cache.keep(folder, root / text.name, text.name)
            with (root / text.name).open("rb") as content:
                faults[text.language] = pdf_fault(content)
    files = usable_files(root, texts, samples)
    try:
        fill_in_constants(root, files)
    except Invalid as error:
        statement = replace(statement, notes=(*statement.notes, *error.faults))
    return replace(statement, texts=texts, pdfs=pdfs, pdf_faults=faults, sources=_keep_zip(folder, files, root.with_name("sources.zip")))


def _keep_zip(folder: str, files: dict[str, Path], draft: Path) -> Download | None:
    """Store files as a ZIP without dates or compression, so that the same files always have the same digest."""
    if not files:
        return None
    with zipfile.ZipFile(draft, "w") as archive:
        for name, path in files.items():
            entry = zipfile.ZipInfo(name)
            entry.file_size, entry.external_attr = path.stat().st_size, 0o100644 << 16
            with path.open("rb") as content, archive.open(entry, "w") as packed:
                shutil.copyfileobj(content, packed)
    return cache.keep(folder, draft)
