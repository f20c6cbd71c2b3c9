"""The result of searching a drop: the candidates for problems, and the best reading of them."""

from collections.abc import Collection, Mapping
from dataclasses import KW_ONLY, dataclass, field
from pathlib import Path

from contests.errors import PackageRefused
from contests.importing.formats.unit_tests.roles import Exercise, Row
from contests.importing.problems.listing import Entry
from contests.importing.problems.unpacking import Source, Usage


@dataclass(frozen=True, slots=True)
class Found:
    """A problem's folder, whose links may lead anywhere below `root`. A candidate with a `fault` lacks a folder."""

    name: str
    folder: Path = Path()
    root: Path = Path()
    entry: Entry = field(default_factory=Entry)
    archive: Source | None = None
    """The ZIP that it came in, if that holds nothing else."""

    fault: str = ""
    usage: Usage = field(default_factory=Usage, compare=False)
    """Of the whole drop. The files that the problem takes from outside its folder are added to it."""

    _: KW_ONLY
    key: str = ""
    """Its path in the drop. It is unique, and the same whenever the same files are searched."""

    doubt: str = ""
    """The reason to ask the director. It is empty for a recognised problem."""

    ticked: bool = True
    """True if it is part of the best reading."""

    excludes: frozenset[str] = frozenset()
    """The keys of the candidates that read the same tests in another way."""

    passed_over: tuple[str, ...] = ()
    """The copies and rivals that the best reading leaves out in favour of it."""

    title: str = ""
    """Set only where the folder's own name would be the title and says nothing, as with `src`."""

    beside: Mapping[str, Path] = field(default_factory=dict, compare=False)
    """Files from elsewhere in the drop, by the names that they get in its folder."""

    notes: tuple[str, ...] = ()
    home: tuple[Path, Path] | None = None
    """Its folder and root in the drop, if `folder` was put together for it."""

    is_missing: bool = False
    """True if a list names it, but the drop lacks it."""

    exercise: Exercise | None = field(default=None, compare=False)
    """Set for unit tests. `rows` is their question, once it is known what they replace."""

    rows: tuple[Row, ...] = ()
    has_made_up_name: bool = False
    question: str = ""
    """The part of their doubt that the rows answer."""

    @property
    def needs_answers(self) -> bool:
        """Return True if it cannot be imported yet, because the teacher must say what its files are."""
        return bool(self.exercise and self.doubt)


@dataclass(frozen=True, slots=True)
class Readings:
    """All candidates of one drop, in the order in which they are imported."""

    candidates: list[Found]

    @property
    def has_doubt(self) -> bool:
        return any(found.doubt for found in self.candidates)

    def best(self) -> list[Found]:
        return [found for found in self.candidates if found.ticked]

    def chosen(self, keys: Collection[str]) -> list[Found]:
        """Return the candidates with these keys. Raises PackageRefused if one is unknown, or if two exclude each other."""
        wanted = set(keys)
        unknown = wanted - {found.key for found in self.candidates}
        if unknown:
            raise PackageRefused(f"No problem was found at {min(unknown)[:200]}.")
        chosen = [found for found in self.candidates if found.key in wanted]
        for found in chosen:
            if rivals := found.excludes & wanted:
                raise PackageRefused(f"{found.key} and {min(rivals)} are two readings of the same tests. Choose one of them.")
        return chosen
