"""A candidate for a problem while a drop is searched, and the folders that are put together for candidates."""

from collections.abc import Mapping
from contextlib import ExitStack
from dataclasses import dataclass, field
from functools import cached_property
from pathlib import Path, PurePosixPath

from contests.importing.formats import Format, plain
from contests.importing.formats.pairs import Pair, pairs_among
from contests.importing.formats.recognition import MARKERS
from contests.importing.formats.source import files_below, link_or_copy
from contests.importing.formats.statements import SECRET_TEXT
from contests.importing.formats.unit_tests.roles import Exercise
from contests.importing.problems.listing import Entry
from contests.importing.problems.unpacking import Source, Usage, target_within
from contests.problems.packages import scratch
from contests.problems.titles import title_in
from runners.agent.errors import Invalid
from runners.agent.packages.settings_files import check_settings


@dataclass(eq=False)
class Place:
    """A problem's folder, or a ZIP or an FPS file that is not opened yet. The rules change it, and in the end it becomes a `Found`."""

    name: str
    path: PurePosixPath
    """Its path in the drop. A ZIP counts as a folder."""

    folder: Path = Path()
    root: Path = Path()
    format: Format | None = None
    """None for a file that is not opened yet, and with a fault."""

    entry: Entry = field(default_factory=Entry)
    archive: Source | None = None
    fault: str = ""
    title: str = ""
    doubt: str = ""
    ticked: bool = True
    rivals: list[Place] = field(default_factory=list)
    """The other reading of its folder: the problems in it, or its finished ZIPs."""

    rival_of: Place | None = None
    is_other_reading: bool = False
    """True for a rival that takes other files of the same folder for inputs or answers. It is the same problem, and has its name."""

    has_unknown_names: bool = False
    """True if only the pairs of its files suggest that it is a problem."""

    passed_over: list[str] = field(default_factory=list)
    beside: dict[str, Path] = field(default_factory=dict)
    """Files from elsewhere in the drop, by the names that they get in its folder."""

    around: Place | None = None
    """For tests that lie alone among the statement and the programs of a problem: that folder."""

    notes: list[str] = field(default_factory=list)
    home: tuple[Path, Path] | None = None
    """Its folder and root in the drop, if it is read from another folder."""

    is_missing: bool = False
    is_empty: bool = False
    """True for an archive without any problem."""

    exercise: Exercise | None = None
    has_made_up_name: bool = False
    question: str = ""
    """As in `Found`."""

    excludes: list[Place] = field(default_factory=list)
    """For unit tests: the problems that their data files would be."""

    @property
    def key(self) -> str:
        return str(self.path)

    @cached_property
    def files(self) -> list[Path]:
        files = files_below(self.folder) if self.format else []
        return [path for path in files if not path.is_symlink() or target_within(path, self.root)]

    @cached_property
    def tests(self) -> list[Pair]:
        """The files that are named like tests. A package can have others, which only its importer finds."""
        return pairs_among(plain.current_files(self.files, self.folder), self.folder)

    @cached_property
    def stated_title(self) -> str:
        """An ICPC package's own title. Damaged settings give none, and are reported later."""
        try:
            check_settings(self.folder)
            return title_in(self.folder)
        except Invalid:
            return ""

    @property
    def has_document(self) -> bool:
        """True if one of its files could be its statement."""
        names = [path.relative_to(self.folder) for path in self.files]
        names += map(Path, self.beside)
        documents = [name for name in names if plain.is_document(name)]
        is_public = any(not SECRET_TEXT.search(str(name)) for name in documents)
        return is_public or self.format is Format.FPS

    @property
    def is_package(self) -> bool:
        """True if its own settings say that it is one problem. A folder with nothing but `data/secret` is not."""
        if self.format is Format.NATIVE:
            return any((self.folder / name).is_file() for name in MARKERS)
        return self.format not in (None, Format.PLAIN)

    def add_doubt(self, sentence: str) -> None:
        self.doubt = f"{self.doubt} {sentence}".strip()

    def move_to(self, folder: Path) -> None:
        """Read the problem from a folder that was put together for it."""
        self.home = self.home or (self.folder, self.root)
        self.folder = self.root = folder
        self.archive = None
        for cached in ("files", "tests"):
            self.__dict__.pop(cached, None)


@dataclass(frozen=True, slots=True)
class Workspace:
    """The temporary folders of one search. They last until `cleanup` closes."""

    cleanup: ExitStack
    usage: Usage

    def new_folder(self) -> Path:
        return self.cleanup.enter_context(scratch()).resolve()

    def assemble(self, name: str, files: Mapping[str, Path]) -> Path:
        """Return a new folder with these files, by hard links where possible. The dropped folder itself is never changed."""
        # Any number of problems can link to the same files.
        self.usage.add([path.stat().st_size for path in files.values() if path.is_symlink()])
        folder = self.new_folder() / name
        for inside, path in files.items():
            link_or_copy(path, folder / inside)
        return folder


def by_name(files: list[Path], folder: Path) -> dict[str, Path]:
    """Return files by their names below a folder."""
    return {str(path.relative_to(folder)): path for path in files}
