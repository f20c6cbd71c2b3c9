"""Take the parts for teams out of a package. A package can have gigabytes, so that is done when it is uploaded."""

import shutil
import threading
import zipfile
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import lru_cache
from pathlib import Path, PurePosixPath
from typing import Any

from django.core.files.storage import default_storage
from django.utils.text import slugify

from contests.problems.functions.signing import has_old_driver
from contests.problems.statements import cache
from contests.problems.statements.cache import Download
from contests.problems.statements.pdf import pdf_fault
from contests.problems.statements.samples import Sample, has_dialogues, read_samples, sample_files
from contests.problems.statements.sources import Text, fill_in_constants, texts_in, usable_files
from contests.problems.wrong_programs.finding import weaknesses_of
from contests.tasks import scratch
from judging.files import blob_name
from judging.json_documents import read_object
from judging.models import ProblemVersion
from judging.verification.wrong_programs import WrongProgram
from runners.agent.errors import AgentError, Invalid
from runners.agent.judging.language_table import language_of
from runners.agent.packages.examples import promised_by
from runners.agent.packages.facts import Limits, is_pass_fail, limits_of_package
from runners.agent.packages.features import FUNCTION_CALLS
from runners.agent.packages.formats import KINDS, unpacked
from runners.agent.packages.icpc.limits import PackageLimits

KEPT = 256
"""A process remembers this many versions."""
MODEL_SOLUTION = PurePosixPath("submissions/accepted/model")
"""Without its ending. The form for writing problems shows this solution, and has it compute answers."""
MAX_SOLUTION_BYTES = 256 << 10
CONVERTED_CHECKING = "output_validator/assize.json"
"""Where the conversion of another system's problem says how its checker is called."""
NO_DIALOGUE = "Teams see no sample: the sample tests are for the validator. Add a dialogue as a file such as 1.interaction beside them."

_locks: dict[str, threading.Lock] = {}


@dataclass(frozen=True)
class Statement:
    """Everything a team may read of a problem. What a package does not say is None or empty."""

    texts: tuple[Text, ...] = ()
    samples: tuple[Sample, ...] = ()
    time_ms: int | None = None
    memory_bytes: int | None = None
    languages: tuple[str, ...] = ()
    tests: int = 0
    solutions: int = 0
    """The number of the jury's submissions in the package, by the verdicts that they must get."""

    attachments: tuple[Download, ...] = ()
    samples_zip: Download | None = None
    pdfs: dict[str, Download] = field(default_factory=dict)
    pdf_faults: dict[str, str] = field(default_factory=dict)
    """Both by language."""

    sources: Download | None = None
    """A ZIP for the converter. Never for teams: it has the jury's comments."""

    notes: tuple[str, ...] = ()
    package_notes: tuple[str, ...] = ()
    """For the director: what the package's reader ignored, or why it refused."""

    time_factor: float = 2.0
    time_step: float = 1.0
    """A missing time limit is the slowest correct solution times the factor, rounded up to a step of so many seconds."""

    has_own_points: bool = False
    """False for a pass-fail problem, which is worth what its contest says."""
    has_partial_points: bool = False

    own_program: str = ""
    """What runners must build of the package: a checker, an interactor or a grader."""
    accepts_by_default: bool = False
    """True if its checker accepts by ending with 0, as one made for another system may always do."""

    package: tuple[str, str] = ("", "")
    """Its digest and its problem type."""

    wants_answers: bool = False
    needs_limit: bool = False
    has_model_solution: bool = False
    solution_endings: tuple[str, ...] = ()
    """Those of the files of its correct solutions."""
    model_solution: Download | None = None
    """A secret until `contests.problems.model_solutions` says otherwise."""

    included: tuple[str, ...] = ()
    """The names of the files that are added to a team's program."""
    has_token: bool = False
    """True if the grader of a converted problem prints a secret, by which its checker knows the grader's output."""
    calls_functions: bool = False
    """True if a test's input is a call of the team's function, and its answer is the value."""
    has_hidden_code: bool = False
    has_old_driver: bool = False
    """True if an earlier release has written the program that makes the calls."""

    weaknesses: tuple[str, ...] = ()
    """For the director: what is plainly wrong, and passes all the same."""
    wrong_programs: tuple[WrongProgram, ...] = ()
    """For the trial. Never for teams: they are made of the model solution."""

    @property
    def limits(self) -> Limits:
        return Limits(self.time_ms, self.memory_bytes, self.languages, self.wants_answers, self.needs_limit)

    @property
    def seconds(self) -> str:
        return self.limits.seconds

    @property
    def megabytes(self) -> str:
        return self.limits.megabytes


def statement_of(version: ProblemVersion, config: str = "") -> Statement:
    """Return what a version's package says, with an assignment's configuration laid over its limits."""
    statement = _contents(version)
    if not config or not statement.tests:
        return statement
    return _with_limits(statement, statement.limits.under(read_object(config)))


def _with_limits(statement: Statement, limits: Limits) -> Statement:
    return replace(
        statement,
        time_ms=limits.time_ms,
        memory_bytes=limits.memory_bytes,
        languages=limits.languages,
        wants_answers=limits.wants_answers,
        needs_limit=limits.needs_time_limit,
    )


def contents_folder(sha256: str, problem_type: str) -> str:
    return cache.folder_of(f"{sha256}-{slugify(problem_type)}")


def extract_again(statement: Statement) -> None:
    """Restore files that the storage has lost."""
    cache.remove_index(contents_folder(*statement.package))
    extracted(*statement.package)


@lru_cache(maxsize=KEPT)
def _contents(version: ProblemVersion) -> Statement:
    return extracted(version.package.sha256, version.problem.problem_type) if version.package else Statement()


def extracted(sha256: str, problem_type: str) -> Statement:
    """Return the contents of a stored package. Needs no database."""
    if problem_type not in KINDS:
        return Statement()
    folder = contents_folder(sha256, problem_type)
    with _locks.setdefault(folder, threading.Lock()):
        if known := cache.read_index(folder, Statement):
            return known
        with scratch() as work, default_storage.open(blob_name(sha256)) as stream:
            root = work / "package"
            root.mkdir()
            try:
                notes = unpacked(stream, root, skim=True)
            except AgentError as error:
                return Statement(package_notes=(str(error),))
            return extract(root, sha256, problem_type, notes)


def extract(root: Path, sha256: str, problem_type: str, unpacking_notes: tuple[str, ...]) -> Statement:
    """Store the contents of the package that is unpacked at `root`. Drafts are written beside that folder."""
    folder = contents_folder(sha256, problem_type)
    statement = replace(_read(root, problem_type, folder, unpacking_notes), package=(sha256, problem_type))
    cache.write_index(folder, statement)
    return statement


def _read(root: Path, problem_type: str, folder: str, unpacking_notes: tuple[str, ...]) -> Statement:
    try:
        package = KINDS[problem_type].read(root, unpacking_notes)
    except (Invalid, ValueError) as error:
        return _with_texts(Statement(package_notes=(str(error),)), root, folder, [])
    files = sample_files(package)
    offered = {f"{number}.{ending}": path for number, one in enumerate(files, 1) for ending, path in one.offered.items()}
    samples = tuple(read_samples(files))
    notes = [f"Sample {number} is too large for the page. Teams download it." for number, one in enumerate(samples, 1) if one.too_large]
    attached = [path for path in sorted(root.glob("attachments/**/*")) if path.is_file()]
    statement = replace(
        _limits(package),
        samples=samples,
        has_model_solution=any(root.glob(f"{MODEL_SOLUTION}.*")),
        solution_endings=tuple(sorted({path.suffix.lower() for path in root.glob("submissions/accepted/*")})),
        model_solution=_keep_model_solution(root, folder),
        samples_zip=_keep_zip(folder, offered, root.with_name("samples.zip")),
        attachments=tuple(cache.keep(folder, path, str(path.relative_to(root / "attachments"))) for path in attached),
        notes=(NO_DIALOGUE,) if has_dialogues(package) and not samples else tuple(notes),
    )
    weaknesses = weaknesses_of(package, own_program=statement.own_program, model=_model_solution(root))
    statement = replace(statement, weaknesses=weaknesses.warnings, wrong_programs=weaknesses.programs)
    return _with_texts(statement, root, folder, list(offered.values()))


def _keep_model_solution(root: Path, folder: str) -> Download | None:
    source = _model_solution(root)
    return cache.keep(folder, source) if source else None


def _model_solution(root: Path) -> Path | None:
    sources = [path for path in sorted(root.glob(f"{MODEL_SOLUTION}.*")) if path.is_file() and language_of(path.name)]
    if not sources or sources[0].stat().st_size > MAX_SOLUTION_BYTES:
        return None
    return sources[0]


def _limits(package: Any) -> Statement:
    statement = Statement(tests=len(getattr(package, "cases", None) or package.tests), package_notes=tuple(package.notes))
    statement = _with_programs(_with_scoring(statement, package), package)
    if isinstance(limits := getattr(package, "limits", None), PackageLimits):
        statement = replace(statement, time_factor=max(limits.multiplier, 1.0), time_step=max(limits.resolution_s, 0.001))
    with suppress(Invalid):
        statement = replace(statement, solutions=len(promised_by(package)))
    return _with_limits(statement, limits_of_package(package))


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
        interactor, checker = metadata.interactive, package.validators or package.static_validator
        included = [path.name for path in sorted(package.root.glob("include/*/**/*")) if path.is_file()]
        grader = package.grader or [name for name in included if not _gives_only_streams(name, package.root)]
        statement = replace(statement, has_token=_has_token(package.root), has_hidden_code=bool(package.hidden_code))
    else:
        interactor, checker, grader = package.config.interactor, package.config.checker, package.config.compiled_along
        included = list(package.config.compiled_along)
    name = "interactor" if interactor else "checker" if checker else "grader" if grader else ""
    statement = replace(statement, included=tuple(dict.fromkeys(included)))
    return replace(statement, own_program=name, accepts_by_default=bool(checker) and not metadata)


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
