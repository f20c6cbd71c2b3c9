"""The record of all that teams may read of a problem, and the folder that keeps it."""

from collections.abc import Collection
from dataclasses import dataclass, field, replace
from pathlib import PurePosixPath

from django.utils.text import slugify

from contests.problems.statements import cache
from contests.problems.statements.cache import Download
from contests.problems.statements.samples import Sample
from contests.problems.statements.sources import Text
from judging.verification.wrong_programs import WrongProgram
from runners.agent.packages.fact_records import Limits
from runners.agent.rules.findings import Finding

MODEL_SOLUTION = PurePosixPath("submissions/accepted/model")
"""Without its ending. The form for writing problems shows this solution, and has it compute answers."""
MAX_SOLUTION_BYTES = 256 << 10
MAX_NAMED_ANSWERS = 20


@dataclass(frozen=True)
class UnitTests:
    """The facts that pages need of a problem's unit tests. Other problems have the defaults."""

    names: dict[int, str] = field(default_factory=dict)
    """By number. The package's files can have only some letters in their names."""

    hidden: frozenset[int] = frozenset()
    """The numbers of those of which teams read only the points."""

    files: tuple[str, ...] = ()
    """The names of the files that teams send."""

    shows_printed: bool = False


@dataclass(frozen=True)
class AnswerFiles:
    """The names of the files that teams send instead of a program. Other problems have the defaults."""

    advised: tuple[str, ...] = ()
    """One for each secret test."""

    taken: frozenset[str] = frozenset()
    """All that a runner looks for."""

    takes_any_single: bool = False
    """True if the only file is the answer to the only secret test, whatever its name."""

    @property
    def in_words(self) -> str:
        """Return the advised names. Of a long series, the first ones and the last are enough."""
        if len(self.advised) <= MAX_NAMED_ANSWERS:
            return ", ".join(self.advised)
        return ", ".join([*self.advised[: MAX_NAMED_ANSWERS - 1], "…", self.advised[-1]])

    def are_missing_among(self, names: Collection[str]) -> bool:
        """Return True if the problem wants answers, and none of these files is one."""
        if self.takes_any_single and len(names) == 1:
            return False
        return bool(self.taken) and self.taken.isdisjoint(names)


@dataclass(frozen=True, kw_only=True)
class Statement:
    """Everything a team may read of a problem. What a package does not say is None or empty."""

    package: tuple[str, str] = ("", "")
    """Its digest and its problem type."""

    # What teams read and download.
    texts: tuple[Text, ...] = ()
    samples: tuple[Sample, ...] = ()
    samples_zip: Download | None = None
    attachments: tuple[Download, ...] = ()
    pdfs: dict[str, Download] = field(default_factory=dict)
    pdf_faults: dict[str, str] = field(default_factory=dict)
    """Both by language."""
    sources: Download | None = None
    """A ZIP for the converter. Never for teams: it has the jury's comments."""

    # Limits.
    time_ms: int | None = None
    memory_bytes: int | None = None
    output_bytes: int | None = None
    """The package's own output limit. A configuration does not change this value."""
    languages: tuple[str, ...] = ()
    override_limits: dict[str, dict[str, int]] = field(default_factory=dict)
    own_factors: dict[str, float] = field(default_factory=dict)
    """The package's own limits by language, and its factors for time by family."""
    code_bytes: int = 0
    """The package's own limit for a source; 0 if it has none."""
    needs_limit: bool = False
    time_factor: float = 2.0
    time_step: float = 1.0
    """A missing time limit is the slowest correct solution times the factor, rounded up to a step of so many seconds."""

    # How it is judged.
    tests: int = 0
    wants_answers: bool = False
    answer_files: AnswerFiles = field(default_factory=AnswerFiles)
    has_own_points: bool = False
    """False for a pass-fail problem, which is worth what its contest says."""
    has_partial_points: bool = False
    own_program: str = ""
    """What runners must build of the package: a checker, an interactor or a grader."""
    checker_files: tuple[str, ...] = ()
    """The names of its checker's sources. A conversion keeps the author's names."""
    accepts_by_default: bool = False
    """True if its checker accepts by ending with 0, as one made for another system may always do."""
    included: tuple[str, ...] = ()
    """The names of the files that are added to a team's program."""
    secret_files: tuple[tuple[str, str], ...] = ()
    """The name and SHA-256 of those that teams cannot download, and that are not Assize's own."""
    has_token: bool = False
    """True if the grader of a converted problem prints a secret, by which its checker knows the grader's output."""

    # Function exercises and unit tests.
    calls_functions: bool = False
    """True if a test's input is a call of the team's function, and its answer is the value."""
    has_hidden_code: bool = False
    has_old_driver: bool = False
    """True if an earlier release has written the program that makes the calls."""
    runs_unit_tests: bool = False
    """True if a test's input names a unit test, which an included driver runs."""
    test_libraries: tuple[str, ...] = ()
    """The modules that those tests import beyond Python's standard library."""
    unit_tests: UnitTests = field(default_factory=UnitTests)

    # The jury's programs.
    solutions: int = 0
    """The number of the jury's submissions in the package, by the verdicts that they must get."""
    solution_endings: tuple[str, ...] = ()
    """Those of the files of its correct solutions."""
    has_model_solution: bool = False
    model_solution: Download | None = None
    """A secret until `contests.problems.model_solutions` says otherwise."""
    wrong_programs: tuple[WrongProgram, ...] = ()
    """For the trial. Never for teams: they are made of the model solution."""

    # What the director is told.
    notes: tuple[str, ...] = ()
    package_notes: tuple[str, ...] = ()
    """What the package's reader ignored, or why it refused."""
    findings: tuple[Finding, ...] = ()
    """The records of `package_notes`, and the reasons why nobody can solve it."""
    weaknesses: tuple[str, ...] = ()
    """What is plainly wrong, and passes all the same."""

    @property
    def limits(self) -> Limits:
        return Limits(self.time_ms, self.memory_bytes, self.languages, self.wants_answers, self.needs_limit)

    @property
    def seconds(self) -> str:
        return self.limits.seconds

    @property
    def megabytes(self) -> str:
        return self.limits.megabytes


def with_limits(statement: Statement, limits: Limits) -> Statement:
    return replace(
        statement,
        time_ms=limits.time_ms,
        memory_bytes=limits.memory_bytes,
        languages=limits.languages,
        wants_answers=limits.wants_answers,
        needs_limit=limits.needs_time_limit,
    )


def without_text(statement: Statement) -> Statement:
    """Return what teams get while the statement's document is only a guess."""
    return replace(statement, texts=(), pdfs={}, pdf_faults={}, sources=None)


def contents_folder(sha256: str, problem_type: str) -> str:
    return cache.folder_of(f"{sha256}-{slugify(problem_type)}")
