"""Rewrite the groups of a scored problem of DOMjudge, which reads `testdata.yaml` in its own way.

There `accept_score` is given once for a whole group, a rejected program keeps the points of the groups that it passed, groups inherit
no grading, and a folder without settings earns nothing.
"""

import re
import shutil
from itertools import chain
from pathlib import Path

import yaml

from contests.importing.formats.source import Source, Unconvertible, is_visible, mapping
from contests.importing.formats.stated_limits import MEMLIMIT
from runners.agent.packages.icpc.limits import TIMELIMIT
from runners.agent.packages.icpc.problem_file import read_problem_file

SETTINGS = "testdata.yaml"
SCORE_TAG = re.compile(rb"@EXPECTED_SCORE@:[ \t]*[0-9]")
UNKNOWN_TO_DOMJUDGE = re.compile(rb"accept_if_any_accepted|always_accept|first_error|worst_error|reject_score|grading:")
READ_BYTES = 1 << 20
NOTE = (
    "Points are counted as in DOMjudge, because the solutions have its @EXPECTED_SCORE@ tags: "
    "accept_score is given once for a group, not for each test."
)


def is_scored(folder: Path) -> bool:
    """Return True if the solutions promise points in DOMjudge's way, and the groups use nothing that it lacks."""
    return (
        (folder / "data" / SETTINGS).is_file()
        and _mentions(folder, "problem.yaml", re.compile(rb"\bscoring\b"))
        and not _mentions(folder, f"data/**/{SETTINGS}", UNKNOWN_TO_DOMJUDGE)
        and _mentions(folder, "submissions/**/*", SCORE_TAG)
    )


def rewrite(source: Source, target: Path) -> None:
    """Copy the package, with settings that give DOMjudge's points by the format's rules."""
    hidden = [source.find(TIMELIMIT), source.find(MEMLIMIT)]
    for path in filter(None, [*source.files(".", "**/*"), *hidden]):
        copy = target / source.name(path)
        copy.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(path, copy)
        source.used.add(path)
    by_validator = _mentions(target, "output_validator*/**/*", re.compile(rb"score\.txt"))
    for folder in chain([target / "data"], target.glob("data/sample/**/"), target.glob("data/secret/**/")):
        name = folder.relative_to(target)
        if not any(part.endswith(".files") for part in name.parts):
            _write(folder / SETTINGS, _settings(name, source, by_validator=by_validator))
    written = read_problem_file(source.root)
    problem = mapping(written.settings, "problem.yaml")
    if written.names:
        problem["name"] = written.names.get("") or dict(written.names)
    if by_validator and problem.get("validation") in ("custom", "custom interactive"):
        _write(target / "problem.yaml", problem | {"validation": f"{problem['validation']} score"})
    source.warn("points of DOMjudge", NOTE, basis="text")


def _write(path: Path, settings: dict[str, object]) -> None:
    if path.is_dir():
        raise Unconvertible(f"{path.parent.name}/{path.name} must be a file, not a folder.")
    path.unlink(missing_ok=True)  # the copy may be read-only
    path.write_text(yaml.safe_dump(settings, sort_keys=False))


def _settings(folder: Path, source: Source, *, by_validator: bool) -> dict[str, object]:
    own = source.settings(str(folder / SETTINGS)) if source.find(folder / SETTINGS) else {}
    flags = f"{own.get('grader_flags') or 'sum'} accept_if_any_accepted"
    if source.files(folder, "*.in") and not by_validator:
        flags = "min"
    if folder == Path("data") and not source.find(f"data/sample/{SETTINGS}"):
        flags += " ignore_sample"
    if "ignore_sample" in flags:
        own["on_reject"] = "continue"
    return {"accept_score": 0, "on_reject": "break", "range": "-inf inf", **own, "grader_flags": f"first_error {flags}"}


def _mentions(folder: Path, names: str, pattern: re.Pattern[bytes]) -> bool:
    for path in folder.glob(names):
        if is_visible(path.relative_to(folder)) and path.is_file() and path.resolve().is_relative_to(folder.resolve()):
            with path.open("rb") as file:
                if pattern.search(file.read(READ_BYTES)):
                    return True
    return False
