"""The tests of an ICPC package: `data/sample` and `data/secret`, in judging order, each with its settings."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, replace
from pathlib import Path

from runners.agent.packages.icpc.grading import DEFAULT, Grading, read_grading
from runners.agent.packages.icpc.metadata import FILE, Metadata, Version
from runners.agent.packages.icpc.plans import Plan
from runners.agent.packages.icpc.settings import FILES, Flags, Settings, SettingsReader
from runners.agent.rules.findings import warning
from runners.agent.rules.judgement import MAX_DESCRIPTION, NO_FILE, Test
from runners.agent.rules.validation import Reading, first_names

SAMPLE, SECRET = "sample", "secret"
VISIBLE = re.compile(r"[a-zA-Z0-9_][a-zA-Z0-9_.-]{0,254}")
"""2025-09: files with other names are ignored."""

MAX_FLAGS = 1000
"""Each test has its own list."""

FOR_PEOPLE = {"sample/statement", "sample/download"}
"""Folders of 2023-07-draft with what is shown instead of the samples."""

BESIDE = (".in.statement", ".ans.statement", ".in.download", ".ans.download", ".interaction", ".out", ".hint", ".desc", ".args")
PICTURES = (".png", ".jpg", ".jpeg", ".svg")


@dataclass(frozen=True, slots=True)
class Case(Test):
    """A test, and what is particular to it."""

    args: tuple[str, ...] = ()
    """For the submission."""

    flags: tuple[str, ...] = ()
    """For the output validators."""

    input_flags: Flags = ()
    """For the input validators; by their names, when given so."""

    files: Mapping[str, Path] = field(default_factory=dict)
    """Placed in the submission's working directory."""

    is_static: bool = False
    """True if the static validator tests the sources, with `flags`."""

    worth: float | None = None
    """Its points, where it says them itself."""


class DataReader:
    """One walk over `data/`."""

    def __init__(self, root: Path, metadata: Metadata, reading: Reading) -> None:
        self._data = root / "data"
        self._version = metadata.version
        self._general = metadata.flags
        self._needs_answers = not (metadata.interactive or metadata.multi_pass)
        self._reading = reading
        self._without_input: list[str] = []
        self._settings = SettingsReader(self._data, metadata, reading)
        self._top = Settings(grading=read_grading(metadata.grading, FILE, DEFAULT, reading))
        self.gradings: dict[str, Grading] = {}
        self.plans: dict[str, Plan] = {}
        """Both by the folder's path below `data/`, once `cases` has been there."""

    @property
    def has_graders(self) -> bool:
        """True if the folders are graded as in the legacy format."""
        return self._settings.has_graders

    def cases(self) -> tuple[Case, ...]:
        """Sample first, then secret, by name. Faults and notes go to the reading."""
        top = self._settings.of_folder(self._data, self._top)
        self.gradings[""] = top.grading
        found = [case for name in (SAMPLE, SECRET) for case in self._folder(self._data / name, name, top)]
        if not found:
            self._reading.fault("data", "there are no tests")
        elif not any(case.group == SECRET for case in found):
            self._reading.warn("only samples", "data/secret", "there are no tests, so the samples decide")
        if lost := self._without_input:
            text = "tests are left out, since these answers have no .in beside them: {detail}"
            self._reading.notes.append(warning("unpaired tests", text, detail=first_names(lost)))
        return tuple(replace(case, number=number) for number, case in enumerate(found, start=1))

    def groups(self) -> set[str]:
        """Return the folders that are groups in 2025-09: those with settings, and those that another requires. Call `cases` first."""
        with_settings = {name for name in self.plans if any((self._data / name / file).is_file() for file in FILES)}
        return {SAMPLE, SECRET, *with_settings, *(need for plan in self.plans.values() for need in plan.needs)}

    def _folder(self, folder: Path, group: str, above: Settings) -> Iterator[Case]:
        """Tests and folders together in the order of their names."""
        settings = self._settings.of_folder(folder, above)
        name = str(folder.relative_to(self._data))
        self.gradings[name], self.plans[name] = settings.grading, settings.plan
        if settings.static:
            args, worth = settings.static.args, settings.static.worth
            yield Case(0, f"{name}/static validation", group, NO_FILE, None, flags=args, is_static=True, worth=worth)
        entries = self._entries(folder)
        inputs = {path.name.removesuffix(".in"): path for path in entries if path.suffix == ".in" and path.is_file()}
        folders = {path.name: path for path in entries if path.is_dir() and not path.name.endswith(".files")}
        folders = {name: path for name, path in folders.items() if str(path.relative_to(self._data)) not in FOR_PEOPLE}
        tests = set(inputs)
        beside = {path.name: path for path in entries}
        self._check(folder, tests, folders)
        for path in entries:
            self._check_beside(path, tests)
        for name in sorted(inputs.keys() | folders.keys()):
            if name in folders:
                yield from self._folder(folders[name], group, settings)
            if name in inputs:
                yield self._case(inputs[name], beside, group, settings)

    def _entries(self, folder: Path) -> list[Path]:
        entries = sorted(folder.iterdir(), key=str) if folder.is_dir() else []
        if self._version is not Version.NEW:
            return entries
        for path in entries:
            if VISIBLE.fullmatch(path.name):
                continue
            has_tests = path.suffix == ".in" or any(path.glob("**/*.in"))
            if has_tests and not path.name.startswith("."):
                self._reading.warn("misnamed tests", self._name(path), "not a name of the format, so its tests are left out")
            else:
                self._reading.note(self._name(path), "not a name of the format, ignored")
        return [path for path in entries if VISIBLE.fullmatch(path.name)]

    def _name(self, path: Path) -> str:
        return f"data/{path.relative_to(self._data)}"

    def _case(self, path: Path, beside: Mapping[str, Path], group: str, settings: Settings) -> Case:
        """`beside` lists its folder. Every job reads all tests, and few have more than two files."""

        def file(extension: str) -> Path | None:
            found = beside.get(path.stem + extension)
            return found if found and found.is_file() else None

        answer, args = file(".ans"), file(".args")
        if self._needs_answers and not answer:
            self._reading.fault(self._name(path), "has no .ans beside it")
        description = _description(file(".desc"))
        if self._version.is_new and (own := file(".yaml")):
            settings = self._settings.of_file(own, settings)
            description = settings.description or description
        inside = {}
        if files := beside.get(f"{path.stem}.files"):
            inside = {str(item.relative_to(files)): item for item in sorted(files.rglob("*")) if item.is_file()}
        return Case(
            number=0,
            name=str(path.relative_to(self._data)).removesuffix(".in"),
            group=group,
            input=path,
            answer=answer,
            args=tuple(args.read_text(errors="replace").split()) if args else settings.args,
            flags=self._flags(path, settings),
            input_flags=settings.input_flags,
            files=inside,
            description=description,
        )

    def _flags(self, path: Path, settings: Settings) -> tuple[str, ...]:
        if len(self._general) + len(settings.flags) > MAX_FLAGS:
            self._reading.fault(self._name(path), f"its output validator would get more than {MAX_FLAGS:,} arguments")
            return ()
        return (*self._general, *settings.flags)

    def _check(self, folder: Path, inputs: set[str], folders: Mapping[str, Path]) -> None:
        """Note where tests and groups do not lie as 2025-09 wants it. They are judged all the same."""
        if self._version is not Version.NEW:
            return
        for name in sorted(inputs & folders.keys()):
            self._reading.note(self._name(folder / name), "a test and a folder of one name")
        if folder == self._data / SECRET and inputs and folders:
            self._reading.note("data/secret", "holds both tests and groups")
        if folder == self._data / SAMPLE and folders:
            self._reading.note("data/sample", "holds groups")

    def _check_beside(self, path: Path, inputs: set[str]) -> None:
        """Report files that belong to no test."""
        name = path.name
        if name in FILES or name.endswith(".in") or name.startswith("."):
            return
        if path.is_dir() and not name.endswith(".files"):
            return
        if path.suffix == ".ans" and path.stem not in inputs and path.is_relative_to(self._data / SECRET):
            self._without_input.append(self._name(path))
            return
        for extension in (*BESIDE, *PICTURES, ".ans", ".yaml", ".files"):
            if name.endswith(extension):
                # A sample interaction may stand for itself.
                if name.removesuffix(extension) not in inputs and extension != ".interaction":
                    self._reading.note(self._name(path), "belongs to no test, ignored")
                return
        self._reading.note(self._name(path), "not part of the format, ignored")


def _description(path: Path | None) -> str:
    if path is None:
        return ""
    with path.open(encoding="utf-8-sig", errors="replace") as file:
        return file.read(MAX_DESCRIPTION + 1).strip()
