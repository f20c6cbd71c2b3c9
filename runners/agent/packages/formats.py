"""The problem types this runner judges: how a package of each is read. `engines/` judges them.

Whoever takes packages from people asks `look_over`
what is wrong with one before it is used.
"""

import tempfile
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import IO, Any, Protocol

from runners.agent.errors import Invalid
from runners.agent.packages import icpc, output_only, standard_io
from runners.agent.packages.archive import unpack
from runners.agent.packages.fact_records import PackageFacts
from runners.agent.packages.facts import facts_of_package
from runners.agent.packages.icpc.constants import fill_in
from runners.agent.packages.icpc.package import read_package as read_icpc
from runners.agent.packages.line_ends import saved_on_windows
from runners.agent.packages.output_only.package import read_package as read_answers
from runners.agent.packages.standard_io.package import read_package as read_standard
from runners.agent.rules.judgement import Subtask, Test
from runners.agent.rules.yaml_documents import parse_yaml


class Readable(Protocol):
    """The common members of packages of all types."""

    @property
    def root(self) -> Path: ...

    @property
    def notes(self) -> tuple[str, ...]:
        """Return notes for the package's author. They do not prevent judging."""

    @property
    def tests(self) -> tuple[Test, ...]:
        """Return all tests, in the order of judging."""

    @property
    def subtasks(self) -> tuple[Subtask, ...]:
        """Return the parts whose scores add up to a submission's, in the order of a report's `groupScores`."""

    @property
    def max_score(self) -> float:
        """Return the highest score. It is infinite where nothing says."""

    @property
    def longest_ms(self) -> int:
        """How much time all tests together may take."""

    def configured(self, over: Mapping[str, Any]) -> object:
        """Return the settings for judging: a job's configuration laid over the package's own. Raises Invalid."""


@dataclass(frozen=True, slots=True)
class Kind:
    """One problem type."""

    read: Callable[[Path, tuple[str, ...]], Readable]
    """An unpacked package and the notes of the unpacking. Raises Invalid with every fault found."""


KINDS: Mapping[str, Kind] = {
    standard_io.TYPE: Kind(lambda root, notes: read_standard(root, notes=notes)),
    output_only.TYPE: Kind(lambda root, notes: read_answers(root, notes=notes)),
    icpc.TYPE: Kind(lambda root, notes: read_icpc(root, notes=notes)),
}


def unpacked(source: Path | IO[bytes], folder: Path, *, skim: bool = False, copies: Path | None = None) -> tuple[str, ...]:
    """Unpack a package into the empty folder, ready to be read. Return notes for its author. Raises as `unpack` does."""
    notes = unpack(source, folder, skim=skim, copies=copies)
    fill_in(folder)
    return (*saved_on_windows(folder), *notes)


def type_of(folder: Path) -> str:
    """The problem type a package is of, by what lies in it."""
    if (folder / "config.yml").is_file():
        document = parse_yaml((folder / "config.yml").read_bytes(), "config.yml")
        said = document.get("type", standard_io.TYPE) if isinstance(document, Mapping) else standard_io.TYPE
        return said if said in KINDS else standard_io.TYPE
    return icpc.TYPE if (folder / "problem.yaml").exists() or (folder / "data").is_dir() else standard_io.TYPE


@dataclass(frozen=True, slots=True)
class Looked:
    """The faults and notes of a package."""

    faults: tuple[str, ...]
    """It cannot be judged while there is one."""

    notes: tuple[str, ...]
    longest_s: float = 0
    """How much time all tests together may take."""

    facts: PackageFacts | None = None


def look_over(package: IO[bytes], problem_type: str) -> Looked | None:
    """Read a zipped package as its problem type does, without judging anything. None for an unknown type."""
    kind = KINDS.get(problem_type)
    if kind is None:
        return None
    with tempfile.TemporaryDirectory(prefix="assize-package-") as folder:
        try:
            notes = unpacked(package, Path(folder))
            found = kind.read(Path(folder), notes)
            return Looked((), found.notes, found.longest_ms / 1000, facts_of_package(found))
        except Invalid as error:
            return Looked(error.faults, ())
        except OSError as error:
            return Looked((f"it could not be unpacked here, which is not its fault: {error.strerror}",), ())
