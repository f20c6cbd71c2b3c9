"""An unpacked `standard-io@1` package: its tests in order, and its configuration with the job's over it."""

import re
import string
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from runners.agent.errors import Invalid
from runners.agent.packages.standard_io.config import Config, file_of, read_config
from runners.agent.rules.judgement import NO_FILE, Group, Subtask, Test
from runners.agent.rules.limits import FACTORS
from runners.agent.rules.validation import PackageReading, Reading, overlay
from runners.agent.rules.yaml_documents import parse_yaml

TEST_NAME = re.compile(r"(?P<group>[0-9]{1,9})(?P<letters>[A-Za-z]*)\.(?P<kind>in|out)")
KNOWN_AT_TOP = frozenset({"config.yml", "tests", "checker", "interactor", "submissions", "solutions"})
FOR_PEOPLE = re.compile(r"\.|(?:statement|problem|readme|license)\b", re.IGNORECASE)
"""Begins the names of hidden files and of texts, such as `statement.en.md`."""

ReadConfig = Callable[[Any, Reading], Config]
"""Read a document for the problem type; faults go to the reading."""


@dataclass(frozen=True, slots=True)
class Package:
    """Read a package of this layout, before any job's configuration; `read` is its type's function for a configuration."""

    root: Path
    document: Mapping[str, Any]
    config: Config
    tests: tuple[Test, ...]
    notes: tuple[str, ...]
    read: ReadConfig

    @property
    def subtasks(self) -> tuple[Subtask, ...]:
        """Return the groups, which are the subtasks, in the order of a report."""
        tests: dict[int | str, list[Test]] = {group.group: [] for group in self.config.groups}
        for test in self.tests:
            tests[test.group].append(test)
        return tuple(Subtask(str(group.group), group.points, tuple(tests[group.group])) for group in self.config.groups)

    @property
    def max_score(self) -> float:
        return self.config.max_score

    @property
    def longest_ms(self) -> int:
        """How much time all tests together may take, in the slowest language."""
        allowance, groups = self.config.allowance, {group.group: group.limits for group in self.config.groups}
        slowest = max((own.get("timeMs", 0) for own in allowance.override_limits.values()), default=0)
        return sum(max(allowance.limits.overridden(groups[test.group]).time_ms, slowest) for test in self.tests)

    def configured(self, over: Mapping[str, Any]) -> Config:
        """The package's configuration with the job's laid over it, validated again. Raises Invalid."""
        reading = Reading()
        config = self.read(overlay(self.document, over), reading)
        match(config, self.tests, self.root, reading)
        # A key that means nothing is a fault of the job's configuration, but none of the package's own.
        if faults := [fault for fault in reading.faults if fault not in self.notes]:
            raise Invalid("configuration", faults)
        return config


def read_package(root: Path, *, notes: tuple[str, ...] = (), read: ReadConfig = read_config) -> Package:
    """Read the package unpacked at `root`; `notes` are those of the unpacking. Raises Invalid with every fault found."""
    if not (root / "config.yml").is_file():
        raise Invalid("package", ["config.yml is missing"])
    document = parse_yaml((root / "config.yml").read_bytes(), "config.yml")
    reading = PackageReading()
    config = read(document, reading)
    if config.allowance.factors:
        reading.fault("config.yml", f"{FACTORS} is a setting of the contest: use overrideLimits")
    tests = read_tests(root / "tests", reading)
    if config.interactor:
        tests = _with_fileless(tests, config.groups)
    match(config, tests, root, reading)
    if reading.faults:
        raise Invalid("package", reading.faults)
    return Package(root, document, config, tests, (*notes, *reading.notes, *notes_on(root, config)), read)


def read_tests(folder: Path, reading: Reading) -> tuple[Test, ...]:
    """The tests by group, then by letters: a, b, … z, aa, ab, …"""
    found: dict[tuple[int, int, str], dict[str, Path]] = {}
    for path in sorted(folder.iterdir()) if folder.is_dir() else ():
        parts = TEST_NAME.fullmatch(path.name)
        if not parts or path.is_symlink() or not path.is_file():
            say = reading.fault if path.suffix in {".in", ".out"} else reading.note
            say(f"tests/{path.name}", "not a test: tests are called like 1a.in and 1a.out")
            continue
        key = (int(parts["group"]), len(parts["letters"]), parts["letters"])
        if parts["kind"] in found.setdefault(key, {}):
            reading.fault(f"tests/{path.name}", "the same test as another")
        found[key][parts["kind"]] = path
    for files in found.values():
        if "in" not in files:
            reading.warn("unpaired tests", f"tests/{files['out'].name}", "has no .in beside it, ignored")
    whole = [(key, files) for key, files in sorted(found.items()) if "in" in files]
    return tuple(
        Test(number, files["in"].stem, key[0], files["in"], files.get("out")) for number, (key, files) in enumerate(whole, start=1)
    )


def _with_fileless(tests: tuple[Test, ...], groups: Iterable[Group]) -> tuple[Test, ...]:
    """Add the tests of the groups that only say how many they have: the interactor needs no files for them."""
    with_files = {test.group for test in tests}
    added = [
        Test(0, f"{group.group}{letter}", group.group, NO_FILE, None)
        for group in groups
        if group.group not in with_files
        for letter in string.ascii_lowercase[: group.tests]
    ]
    ordered = sorted((*tests, *added), key=lambda test: int(test.group))
    return tuple(replace(test, number=number) for number, test in enumerate(ordered, start=1))


def match(config: Config, tests: tuple[Test, ...], root: Path, reading: Reading) -> None:
    """Groups have tests, tests have groups and answers, and files that are named are there."""
    if not tests:
        reading.fault("tests", "there are none")
    groups = {group.group for group in config.groups}
    for number in sorted(groups - {test.group for test in tests}):
        reading.fault("config.groups", f"group {number} has no tests")
    for number in sorted({test.group for test in tests} - groups):
        reading.fault("config.groups", f"group {number} is missing, but there are tests of it")
    if config.checker is None and config.interactor is None:
        for test in tests:
            if test.answer is None:
                reading.fault(f"tests/{test.input.name}", "has no .out beside it")
    _match_files(config, root, reading)


def _match_files(config: Config, root: Path, reading: Reading) -> None:
    """Check that the files which the configuration names exist."""
    for jury in (config.checker, config.interactor):
        if jury and not jury.path(root):
            reading.fault(f"config.{jury.role}.source", f"{jury.source} is no file of the package")
    for model in config.models:
        if not model.path(root):
            reading.note("config.modelSolutions", f"{model.source} is no file of the package")
    for name in config.compiled_along:
        if not file_of(root, name):
            reading.fault("config.extraCompilationFiles", f"{name} is no file of the package")


def notes_on(root: Path, config: Config) -> tuple[str, ...]:
    """Note what lies in the package and is not needed."""
    programs = (jury for jury in (config.checker, config.interactor, *config.models) if jury)
    named = {top for name in (*config.compiled_along, *(jury.source for jury in programs)) for top in Path(name).parts[:1]}
    extra = sorted(path.name for path in root.iterdir() if path.name not in KNOWN_AT_TOP | named and not FOR_PEOPLE.match(path.name))
    return tuple(f"{name}: not part of the format, ignored" for name in extra)
