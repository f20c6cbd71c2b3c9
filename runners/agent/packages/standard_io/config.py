"""`config.yml` of a `standard-io@1` package, and the same document after the job's own was laid over it."""

import contextlib
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from runners.agent.packages.standard_io import TYPE
from runners.agent.rules.judgement import Group, RunLimits
from runners.agent.rules.languages import Language
from runners.agent.rules.limits import MEMBERS, Allowance, read_allowance, read_limits
from runners.agent.rules.sums import add_points
from runners.agent.rules.validation import Reading

OLD_TYPE = frozenset({"format", "version"})
"""Older packages say `format: standard-io` and `version: 1` instead of `type`."""

TOP = MEMBERS | OLD_TYPE | {"groups", "checker", "interactor", "modelSolution", "modelSolutions", "calibration", "extraCompilationFiles"}
GROUP = frozenset({"group", "points", "examples", "limits", "tests"})
PROGRAM = frozenset({"source", "language"})
MOST_TESTS = 26


@dataclass(frozen=True, slots=True)
class Jury:
    """A program of the package."""

    role: str
    """The key that names it: also the folder in which it lies if `source` says none."""

    source: str
    """Its main file, by the path from the package's root."""

    language: str

    def path(self, root: Path) -> Path | None:
        """Return where the source lies in the package at `root`; None if it does not."""
        return file_of(root, self.source) or file_of(root, f"{self.role}/{self.source}")


@dataclass(frozen=True, slots=True)
class Config:
    """A valid configuration."""

    allowance: Allowance
    groups: tuple[Group, ...]
    checker: Jury | None
    interactor: Jury | None
    models: tuple[Jury, ...] = ()
    """Solutions that must be accepted. They are judged when the package is verified."""

    compiled_along: tuple[str, ...] = ()
    """Files that lie beside every submission when it is compiled, by their paths from the package's root."""

    wants_answers: bool = False
    """True if answers are sent instead of a program. The limits of time and memory then mean nothing."""

    @property
    def max_score(self) -> float:
        return add_points(group.points for group in self.groups)

    def limits_for(self, group: Group | None, language: Language) -> RunLimits:
        """See Allowance.limits_of."""
        return self.allowance.limits_of(language, group.limits if group else None)


def file_of(root: Path, name: str) -> Path | None:
    """Return the package's regular file of that name; None if there is none or it lies elsewhere."""
    path = root / name
    with contextlib.suppress(OSError):
        if ".." not in path.parts and path.is_file() and path.resolve().is_relative_to(root.resolve()):
            return path
    return None


def type_said(top: Mapping[str, Any]) -> Any:
    """Return the problem type that a configuration says, in either spelling; None if it says none."""
    return top.get("type", f"{top['format']}@{top['version']}" if top.keys() >= OLD_TYPE else None)


def read_config(document: Any, reading: Reading) -> Config:
    """The configuration a document says; its faults are noted in `reading`, which the caller must look at."""
    top = reading.members(document, "config", known=TOP, required=frozenset({"limits", "groups"}))
    if type_said(top) not in {TYPE, None}:
        reading.fault("config.type", f"must be {TYPE!r}")
    along = reading.items(top.get("extraCompilationFiles", []), "config.extraCompilationFiles")
    return Config(
        allowance=read_allowance(top, reading),
        groups=read_groups(reading.items(top.get("groups", []), "config.groups"), reading),
        checker=read_jury(top, "checker", reading),
        interactor=read_jury(top, "interactor", reading),
        models=_models(top, reading),
        compiled_along=tuple(reading.text(item, "config.extraCompilationFiles") for item in along),
    )


def read_groups(items: list[Any], reading: Reading) -> tuple[Group, ...]:
    """Of `groups`; faults are noted in `reading`."""
    groups = tuple(_group(item, f"config.groups[{at}]", reading) for at, item in enumerate(items))
    numbers = [group.group for group in groups]
    for number in dict.fromkeys(number for number in numbers if numbers.count(number) > 1):
        reading.fault("config.groups", f"group {number} occurs twice")
    return groups


def _group(item: Any, where: str, reading: Reading) -> Group:
    members = reading.members(item, where, known=GROUP, required=frozenset({"group", "points"}))
    number = members.get("group", 0)
    if isinstance(number, str) and number.isascii() and number.isdigit() and len(number) < 9:
        number = int(number)
    return Group(
        group=reading.whole(number, f"{where}.group", low=0, high=10**9),
        points=reading.points(members.get("points", 0), f"{where}.points"),
        examples=reading.flag(members.get("examples", False), f"{where}.examples"),
        limits=read_limits(members.get("limits", {}), f"{where}.limits", reading),
        tests=reading.whole(members.get("tests", 0), f"{where}.tests", low=0, high=MOST_TESTS),
    )


def read_jury(top: Mapping[str, Any], role: str, reading: Reading) -> Jury | None:
    """Of `checker` or `interactor`, if it is there."""
    return _jury(top[role], role, f"config.{role}", reading) if role in top else None


def _models(top: Mapping[str, Any], reading: Reading) -> tuple[Jury, ...]:
    """Of `modelSolution` and `modelSolutions`, which are two spellings of one thing."""
    one = [top["modelSolution"]] if "modelSolution" in top else []
    several = reading.items(top.get("modelSolutions", []), "config.modelSolutions")
    return tuple(_jury(item, "solutions", "config.modelSolutions", reading) for item in (*one, *several))


def _jury(item: Any, role: str, where: str, reading: Reading) -> Jury:
    members = reading.members(item, where, known=PROGRAM, required=PROGRAM)
    said = {member: reading.text(members.get(member, "?"), f"{where}.{member}") for member in PROGRAM}
    return Jury(role, said["source"], said["language"])
