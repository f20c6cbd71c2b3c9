"""What only the model knows: which programs are right, which packages are broken, and so each verdict."""

import io
import re
import zipfile
from dataclasses import dataclass
from enum import Enum, auto

from tests.support.problems.dropping import archive

ACCEPTED, WRONG_ANSWER, TIME_LIMIT = "Accepted", "Wrong answer", "Time limit exceeded"
CPP, CPYTHON, PYPY = "cpp", "python3", "pypy3"
MISSPELT_KEY = "validator_flag"
RELEASES = {"old": {CPP: "12", CPYTHON: "3.11", PYPY: "3.9"}, "new": {CPP: "16", CPYTHON: "3.15", PYPY: "3.9"}}
"""The versions that a machine has."""


class Named(Enum):
    def __repr__(self) -> str:
        """Print a step as it is written in a test."""
        return f"{type(self).__name__}.{self.name}"


class Flaw(Named):
    NONE = auto()
    WRONG_ANSWER_FILE = auto()
    """Right programs fail."""
    MISSPELT_KEY = auto()
    """The allowed error is not applied, so programs fail that round unlike the jury's."""
    LAX_CHECKER = auto()
    """Wrong programs pass."""


class Program(Named):
    """The jury and the teams choose from the same programs. The values are their files' names."""

    FAST = "fast.cpp"
    SLOW = "slow.cpp"
    AUTHORS = "authors.cpp"
    """It wrote the answer files, so it agrees with wrong ones too."""
    BUGGY = "buggy.cpp"
    PYTHON = "plain.py"
    NEEDS_PYPY = "loops.py"
    ROUNDING = "rounding.py"
    """Right within the allowed error."""
    WRONG = "wrong.py"

    @property
    def is_python(self) -> bool:
        return self.value.endswith(".py")

    @property
    def is_right(self) -> bool:
        return self not in {Program.BUGGY, Program.WRONG}

    def seconds(self, language: str, slowness: float) -> float:
        if self is Program.SLOW:
            return 1.5 * slowness
        if self is Program.NEEDS_PYPY and language == CPYTHON:
            return 4.5 * slowness
        return 0.2 * slowness

    def source(self, owner: str) -> str:
        comment = "#" if self.is_python else "//"
        code = "print(input())" if self.is_python else "int main() {}"
        return f"{comment} {self.name} of {owner}\n{code}\n"


def read_source(source: str) -> tuple[Program, str] | None:
    """Return the program and its owner, or None for the trial of a checker."""
    found = re.search(r"([A-Z_]+) of (.+)", source)
    return (Program[found[1]], found[2].strip()) if found else None


@dataclass(frozen=True)
class Files:
    """The part of a package that can change a verdict. Its secret test adds 1 to `number`."""

    number: int
    flaw: Flaw = Flaw.NONE
    has_checker: bool = False

    @property
    def is_plain(self) -> bool:
        """Return True if the form for writing problems can change its tests. The others are in the older format."""
        return not self.has_checker and self.flaw is not Flaw.MISSPELT_KEY

    @property
    def secret_test(self) -> tuple[str, str]:
        error = self.flaw is Flaw.WRONG_ANSWER_FILE
        return f"{self.number} 1\n", f"{self.number + 1 + error}\n"

    def verdict(self, program: Program, *, seconds: float, limit: float) -> str:
        """A wrong answer comes at the first test, so it does not depend on a runner's speed."""
        if self._rejects(program):
            return WRONG_ANSWER
        return ACCEPTED if seconds <= limit else TIME_LIMIT

    def _rejects(self, program: Program) -> bool:
        if self.flaw is Flaw.LAX_CHECKER:
            return False
        if self.flaw is Flaw.WRONG_ANSWER_FILE:
            return program is not Program.AUTHORS
        if self.flaw is Flaw.MISSPELT_KEY and program is Program.ROUNDING:
            return True
        return not program.is_right


@dataclass(frozen=True)
class Package:
    """All `solutions` are in the folder `accepted`. Without `seconds`, Assize measures a time limit."""

    title: str
    files: Files
    solutions: tuple[Program, ...] = (Program.FAST,)
    seconds: float | None = 2
    statement: str = "Add."

    def zipped(self) -> bytes:
        settings = [f"name: {self.title}"]
        statement_folder = "problem_statement"
        if self.files.is_plain:
            settings.append("problem_format_version: 2025-09")
            statement_folder = "statement"
        if self.seconds:
            settings.append(f"limits: {{time_limit: {self.seconds}}}")
        if self.files.flaw is Flaw.MISSPELT_KEY:
            settings.append(f"{MISSPELT_KEY}: float_tolerance 1e-4")

        secret_input, secret_answer = self.files.secret_test
        members = {
            f"{statement_folder}/problem.en.md": self.statement,
            "data/sample/1.in": "0 0\n",
            "data/sample/1.ans": "0\n",
            "data/secret/1.in": secret_input,
            "data/secret/1.ans": secret_answer,
        }
        if self.files.has_checker:
            settings.append("validation: custom")
            is_lax = self.files.flaw is Flaw.LAX_CHECKER
            members["output_validators/check/check.py"] = "exit(42)" if is_lax else "exit(42 if input() else 43)"
        for program in self.solutions:
            members[f"submissions/accepted/{program.value}"] = program.source(self.title)
        return archive({"problem.yaml": "\n".join(settings), **members})


def read_package(content: bytes) -> tuple[Files, float | None]:
    """Return the files and the time limit that a runner finds in a job's package."""
    with zipfile.ZipFile(io.BytesIO(content)) as package:
        texts = {name: package.read(name).decode() for name in package.namelist()}

    def text_of(pattern: str) -> str:
        return next((text for name, text in texts.items() if re.search(pattern, name)), "")

    settings, checker = text_of(r"problem\.yaml$"), text_of(r"check\.py$")
    number = int(text_of(r"secret/.*\.in$").split()[0])
    flaw = Flaw.NONE
    if int(text_of(r"secret/.*\.ans$")) != number + 1:
        flaw = Flaw.WRONG_ANSWER_FILE
    elif MISSPELT_KEY in settings:
        flaw = Flaw.MISSPELT_KEY
    elif checker == "exit(42)":
        flaw = Flaw.LAX_CHECKER

    limit = re.search(r"time_limit: ([\d.]+)", settings)
    return Files(number, flaw, has_checker=bool(checker)), float(limit[1]) if limit else None
