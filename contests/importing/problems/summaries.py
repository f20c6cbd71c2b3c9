"""Describe a candidate for the director, from its settings and the names of its files. Nothing is stored."""

from dataclasses import dataclass
from pathlib import Path

from contests.errors import PackageRefused
from contests.importing.formats import IMPORTERS, Format, format_of, read_problem
from contests.importing.formats.source import Source
from contests.importing.problems.found import Found
from contests.importing.problems.preparing import copy_of
from contests.importing.problems.unpacking import Usage
from contests.problems import packages
from contests.problems.titles import title_in
from runners.agent.errors import Invalid
from runners.agent.packages.facts import limits_of_package
from runners.agent.packages.formats import KINDS, type_of
from runners.agent.packages.icpc.package import Package as IcpcPackage
from runners.agent.packages.settings_files import check_settings


@dataclass(frozen=True, slots=True)
class Summary:
    """The problem that a candidate would become."""

    title: str
    format: str = ""
    tests: int = 0
    seconds: float | None = None
    """None if the problem gives no time limit."""

    fault: str = ""
    """The reason for which it would be refused. A problem without a fault here can still be refused when it is imported."""


def summary_of(found: Found) -> Summary:
    """Return the title, format, number of tests and time limit of a candidate, or the reason for its refusal."""
    title = found.title or found.entry.title or found.name
    if found.fault:
        return Summary(title, fault=found.fault)
    kind = format_of(found.folder)
    try:
        with packages.scratch() as scratch:
            folder, _, _ = copy_of(found, scratch, usage=Usage())
            check_settings(folder)
            if kind in IMPORTERS:
                return _of_foreign(folder, kind, scratch)
            return _of_package(folder, kind or Format.NATIVE, title)
    except Invalid as error:
        return Summary(title, kind or "", fault=packages.refusal(error.faults).detail)
    except PackageRefused as refusal:
        return Summary(title, kind or "", fault=refusal.detail)


def _of_foreign(folder: Path, kind: Format, scratch: Path) -> Summary:
    (scratch / "work").mkdir()
    problem = read_problem(kind, Source(folder.resolve(), (scratch / "work").resolve()))
    titles = {"en": problem.name} if isinstance(problem.name, str) else problem.name
    title = titles.get("en") or next(iter(titles.values()), folder.name)
    tests = {(test.input, test.answer) for group in problem.groups for test in group.tests}
    return Summary(title, kind, len(tests), problem.seconds)


def _of_package(folder: Path, kind: Format, title: str) -> Summary:
    package = KINDS[type_of(folder)].read(folder, ())
    time_ms = limits_of_package(package).time_ms
    tests = len(package.cases) if isinstance(package, IcpcPackage) else sum(len(subtask.tests) for subtask in package.subtasks)
    return Summary(title_in(folder) or title, kind, tests, time_ms / 1000 if time_ms else None)
