"""The account for a package that runners read as it is. Nothing is converted, but a file can lie where its format does not look."""

from contextlib import suppress
from pathlib import Path

from contests.importing.formats.account import account_for_rest
from contests.importing.formats.source import Source, beginning, files_below
from runners.agent.errors import Invalid
from runners.agent.packages import icpc
from runners.agent.packages.formats import type_of
from runners.agent.packages.icpc.package import CHECKER, KNOWN_AT_TOP

OF_TESTS = frozenset({".in", ".ans", ".yaml", ".interaction", ".args", ".statement", ".download"})
FOR_PEOPLE = frozenset({"solution", "solutions"})
READ_AT_TOP = frozenset({"config.yml", "submissions", "attachments", "statement", "problem_statement"})
"""In a package of Assize's own format. Its settings name all other files that count."""


def account_for_package(root: Path) -> list[str]:
    """Return the warnings. The package's reader has its own notes on what it ignores."""
    source = Source(root, root)
    files = files_below(root)
    with suppress(Invalid):
        if type_of(root) == icpc.TYPE:
            _mark_icpc(files, source)
        else:
            _mark_own(files, source)
        account_for_rest(source)
    return [note for note in source.notes if note.startswith("warning: ")]


def _mark_icpc(files: list[Path], source: Source) -> None:
    for path in files:
        top, *below = path.relative_to(source.root).parts
        if top != "data":
            # The reader warns of a checker in one of the two highest levels.
            is_named = top not in KNOWN_AT_TOP and any(map(CHECKER.fullmatch, (top, *below[:1])))
            if top in FOR_PEOPLE:
                source.spare.add(path)
            elif top in KNOWN_AT_TOP or is_named:
                source.used.add(path)
            continue
        # Only a sample can have an output to show beside its answer.
        is_shown = path.suffix == ".out" and below[0] == "sample"
        is_judged = bool(below) and below[0] in {"sample", "secret"}
        if path.suffix in OF_TESTS or is_shown or any(part.endswith(".files") for part in below):
            source.used.add(path)
        elif not is_judged:
            source.spare.add(path)
        if path.suffix == ".ans" and is_judged:
            source.tests_taken.append((path.with_suffix(".in"), path))


def _mark_own(files: list[Path], source: Source) -> None:
    settings = beginning(source.root / "config.yml")
    for path in files:
        top = path.relative_to(source.root).parts[0]
        is_test = top == "tests" and path.suffix in {".in", ".out"}
        if top in READ_AT_TOP or is_test or path.name in settings:
            source.used.add(path)
        if is_test and path.suffix == ".out":
            source.tests_taken.append((path.with_suffix(".in"), path))
