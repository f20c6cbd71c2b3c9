"""The samples of a package, to show and to download. The tests of an interactive or multi-pass problem are its validator's secret."""

import re
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path
from typing import Any

from runners.agent.packages.features import TESTS_TO_GENERATE

MOST_SAMPLE = 64 * 1024
MOST_SHOWN = 1024 * 1024
"""Bytes on the page: of one file, and of all samples together."""
SAMPLE_FILE = re.compile(r"(.+)\.(?:in|interaction|in\.statement|in\.download)")


@dataclass(frozen=True, slots=True)
class Turn:
    """Lines that one side of a dialogue writes in a row."""

    by_team: bool
    text: str


@dataclass(frozen=True, slots=True)
class Sample:
    """An example of input and output, or a dialogue in one or more passes. `is_test` if programs are run on this very input."""

    input: str = ""
    output: str = ""
    passes: tuple[tuple[Turn, ...], ...] = ()
    is_test: bool = False
    too_large: bool = False


@dataclass(frozen=True, slots=True)
class SampleFiles:
    """The files of one sample by their endings: `in`, `ans` and `interaction`."""

    shown: dict[str, Path]
    offered: dict[str, Path]
    is_test: bool


def has_dialogues(package: Any) -> bool:
    if hasattr(package, "metadata"):
        return bool(package.metadata.interactive or package.metadata.multi_pass)
    return getattr(package.config, "interactor", None) is not None


def sample_files(package: Any) -> list[SampleFiles]:
    """Return the samples of which teams may see anything."""
    if hasattr(package, "cases"):
        stems: dict[Path, Path | None] = {stem: Path(f"{stem}.ans") for stem in _stems(package.root / "data" / "sample")}
    else:
        groups = {group.group for group in package.config.groups if group.examples}
        stems = {test.input.with_suffix(""): test.answer for test in package.tests if test.group in groups}
    found = (_files(stem, answer, secret=has_dialogues(package)) for stem, answer in stems.items() if stem.is_relative_to(package.root))
    lacks_tests = hasattr(package, "declared") and TESTS_TO_GENERATE in package.declared.features
    return [files for files in found if files.offered and not (lacks_tests and _has_placeholder(files))]


def _has_placeholder(files: SampleFiles) -> bool:
    """Teams would take an answer that is yet to be generated for an empty output."""
    return "ans" in files.shown and not files.shown["ans"].stat().st_size


def _stems(folder: Path) -> list[Path]:
    # Where dialogues stand for themselves, the tests behind them lie in a subfolder.
    paths = folder.glob("*" if any(folder.glob("*.interaction")) else "**/*")
    found = set()
    for path in paths:
        if (named := SAMPLE_FILE.fullmatch(path.name)) and ".files/" not in str(path.relative_to(folder)):
            found.add((folder if path.parent in (folder / "statement", folder / "download") else path.parent) / named[1])
    return sorted(found)


def _files(stem: Path, answer: Path | None, *, secret: bool) -> SampleFiles:
    def replacements(purpose: str) -> dict[str, Path]:
        in_folder = {ending: stem.parent / purpose / f"{stem.name}.{ending}" for ending in ("in", "ans", "interaction")}
        return _existing(in_folder) | _existing({ending: Path(f"{stem}.{ending}.{purpose}") for ending in ("in", "ans")})

    shown = _existing({"interaction": Path(f"{stem}.interaction")}) | replacements("statement")
    is_public = not secret and "interaction" not in shown
    is_test = is_public and "in" not in shown and Path(f"{stem}.in").is_file()
    if is_public:
        shown = _existing({"in": Path(f"{stem}.in"), "ans": answer}) | _existing({"ans": Path(f"{stem}.out")}) | shown
    return SampleFiles(shown, shown | replacements("download"), is_test)


def _existing(paths: dict[str, Any]) -> dict[str, Path]:
    return {ending: path for ending, path in paths.items() if path and path.is_file()}


def read_samples(samples: list[SampleFiles]) -> Iterator[Sample]:
    room = MOST_SHOWN
    for files in samples:
        shown = files.shown or files.offered
        sizes = [path.stat().st_size for path in shown.values()]
        if max(sizes) > MOST_SAMPLE or sum(sizes) > room:
            yield Sample(too_large=True)
            continue
        room -= sum(sizes)
        texts = {ending: path.read_bytes().decode(errors="replace") for ending, path in shown.items()}
        yield Sample(texts.get("in", ""), texts.get("ans", ""), _passes(texts.get("interaction", "")), files.is_test)


def _passes(dialogue: str) -> tuple[tuple[Turn, ...], ...]:
    parts = re.split(r"^---\s*$", dialogue.removeprefix("\ufeff"), flags=re.MULTILINE)
    return tuple(tuple(_turns(part.strip().splitlines())) for part in parts if part.strip())


def _turns(lines: list[str]) -> Iterator[Turn]:
    """Group lines by their marks. A line without a mark continues the turn."""
    marked = [line for line in lines if line.startswith(("<", ">"))]
    width = 2 if all(line[1:2] in ("", " ") for line in marked) else 1
    spoken, by_team = [], False
    for line in lines:
        has_mark = line.startswith(("<", ">"))
        by_team = line[0] == ">" if has_mark else by_team
        spoken.append(Turn(by_team, line[width:] if has_mark else line))
    for side, turns in groupby(spoken, key=lambda turn: turn.by_team):
        yield Turn(side, "\n".join(turn.text for turn in turns))
