"""PURE: a problem as its form describes it, and how two people's changes to it combine."""

import hashlib
import re
from collections.abc import Mapping
from dataclasses import dataclass, field, fields, replace
from enum import StrEnum

from contests.errors import PackageRefused
from contests.importing.formats.cleaning import with_unix_line_ends
from judging.errors import Refusal
from runners.agent.rules.hidden_code import HiddenCode

MAX_TESTS = 150
"""A test has six fields, and Django takes 1,000 in a request."""

MAX_TESTS_BYTES = 100 << 20
"""Of all tests together. A request unpacks and packs them."""

MAX_TYPED_BYTES = 4000
"""A longer input or output is shown as a file, so that the whole form fits into a request."""

FUNCTION_LANGUAGE = "python3"
NO_LIMIT = 0.0
USUAL_POINTS = 100
MAX_POINTS = 10**9

COMPUTED_MARK = "description: The answer is computed by the model solution.\n"
"""The settings file of a test whose output was not typed. So an edit knows which answers to compute again."""


class EditedMeanwhile(Refusal, code="writing.editedMeanwhile"):
    """Somebody else changed the same part of this problem."""


class Written(StrEnum):
    """What teams write: a whole program, functions that the tests call, or a part that hidden code surrounds."""

    PROGRAM = "program"
    FUNCTION = "function"
    PART = "part"


class PointsRule(StrEnum):
    """The unit that earns points."""

    WHOLE = "whole"
    TESTS = "tests"
    SUBTASKS = "subtasks"


class Comparison(StrEnum):
    """How a program's output is compared with the expected one."""

    WORDS = "words"
    ANY_CASE = "any-case"
    NUMBERS = "numbers"
    EXACT = "exact"


@dataclass(frozen=True, slots=True)
class TestFile:
    """An input or output that is not shown as text. It was uploaded for the draft, or it is in the edited package."""

    sha256: str
    size: int = field(compare=False)
    name: str = field(compare=False)

    def __str__(self) -> str:
        """Return the value of its field in the form."""
        return f"{self.sha256} {self.size} {self.name}"

    @classmethod
    def parse(cls, value: str) -> TestFile | None:
        """Return the file that a field names; None for any other text."""
        found = re.fullmatch(r"([0-9a-f]{64}) ([0-9]{1,12}) (.{1,255})", value)
        return cls(found[1], int(found[2]), found[3]) if found else None


TestData = str | TestFile
"""A text has Unix line ends. It ends with one, unless it is empty."""


@dataclass(frozen=True, slots=True)
class WrittenTest:
    """One row. `answer` is None if the model solution computes it. `points` and `subtask` are 0 where they mean nothing."""

    input: TestData
    answer: TestData | None
    is_sample: bool = False
    points: int = 0
    subtask: int = 0
    computed: TestData | None = field(default=None, compare=False)
    """The output of the model solution, if it has run."""
    name: str = field(default="", compare=False)
    """Empty for a new test, which is named when it is saved."""


@dataclass(frozen=True, slots=True)
class ModelSolution:
    language: str
    code: str


@dataclass(frozen=True, slots=True)
class WrittenTests:
    """The tests in judging order, and all that depends on them."""

    rows: tuple[WrittenTest, ...] = ()
    points_rule: PointsRule = PointsRule.WHOLE
    subtask_points: tuple[int, ...] = ()
    comparison: Comparison = Comparison.WORDS
    tolerance: float | None = None
    solution: ModelSolution | None = None
    written: Written = Written.PROGRAM
    hidden_code: Mapping[str, HiddenCode] = field(default_factory=dict)
    """By the name of a family of languages."""
    has_old_driver: bool = False
    """True if an earlier release has written the package's driver. Any change of the tests renews it."""

    @property
    def computing(self) -> object:
        """Return all that the computed outputs follow from, beside their inputs."""
        return self.solution, self.written, self.hidden_code, self.has_old_driver


@dataclass(frozen=True, slots=True)
class WrittenProblem:
    """Each field is a part that one person can change while another changes the next. None marks one that the form cannot edit."""

    title: str = ""
    text: str | None = ""
    tests: WrittenTests | None = WrittenTests()
    time_limit: float | None = None
    """NO_LIMIT for a dropped problem that has none yet."""

    starter_code: Mapping[str, str] = field(default_factory=dict)
    """By the name of a language or of a family."""


def as_file_content(typed: str) -> str:
    """Return a typed text as a program expects it. Browsers send CR LF, and people leave out the last line end."""
    text = with_unix_line_ends(typed)
    if text and not text.endswith("\n"):
        return f"{text}\n"
    return text


def as_typed(content: str) -> str:
    """Return the shortest text that `as_file_content` turns into this content."""
    shorter = content.removesuffix("\n")
    return shorter if as_file_content(shorter) == content else content


def as_text(content: bytes, *, max_bytes: int) -> str | None:
    """Return the content as a text that a form gives back unchanged; None if there is no such text."""
    if len(content) > max_bytes or b"\0" in content:
        return None
    try:
        text = content.decode()
    except UnicodeDecodeError:
        return None
    return text if as_file_content(text) == text else None


def as_test_data(content: bytes, *, name: str) -> TestData:
    """Return an input or output as the form shows it. A blank one stays a file, since its field would look empty."""
    text = as_text(content, max_bytes=MAX_TYPED_BYTES)
    if text and text.strip():
        return text
    return TestFile(hashlib.sha256(content).hexdigest(), len(content), name)


def combine(base: WrittenProblem, *, mine: WrittenProblem, theirs: WrittenProblem, overwrite: bool) -> WrittenProblem:
    """Lay my changes of `base` over the present problem. Raises EditedMeanwhile if both changed a part, unless I `overwrite` it."""
    changes = {}
    for part in fields(WrittenProblem):
        value = getattr(mine, part.name)
        if value != getattr(base, part.name) and value != getattr(theirs, part.name):
            changes[part.name] = value

    clashes = [name for name in changes if getattr(theirs, name) != getattr(base, name)]
    names = " and the ".join(name.replace("_", " ") for name in clashes)
    if any(getattr(theirs, name) is None for name in clashes):
        raise PackageRefused(f"Somebody else has replaced the package, and this form cannot change the {names} of the new one.")
    if clashes and not overwrite:
        raise EditedMeanwhile(f"Somebody else changed the {names} while you were editing. Nothing of yours is saved yet.")
    return replace(theirs, **changes)
