"""Find the problems in an unpacked contest package, and match them with the contest's list."""

import shutil
from collections.abc import Callable, Sequence
from pathlib import Path

from contests.importing.contest_problems.entries import ContestProblems, add_own_type, add_package
from contests.importing.formats import format_of
from contests.importing.problems import Found, Search
from contests.importing.problems.finding import NOTHING
from contests.importing.problems.listing import Entry, entries_in


def prepare_problems(
    root: Path,
    folder: Path,
    *,
    report: Callable[[int, int], None],
) -> ContestProblems:
    """Convert, check and store the problems, outside a transaction. Raises PackageRefused.

    `root` is the unpacked ZIP, and `folder` is where the contest's own files lie in it.
    This moves and deletes files there. Before each problem, `report` gets the number of those
    that are done and the number of all.
    """
    problems = ContestProblems()
    entries = entries_in(folder)
    folders = _folders_by_entry(folder, entries)
    for entry, entry_folder in folders.items():
        if entry.own_type:
            add_own_type(problems, entry, entry_folder)
            # The search must not take a judge's file for a package.
            shutil.rmtree(entry_folder, ignore_errors=True)
        else:
            _lift_package(entry_folder, entry)

    # Files can often be read as problems in several ways. Nobody is asked here.
    with Search().readings_of(root) as readings:
        present = [found for found in readings.best() if _is_ready(found)]
        for done, found in enumerate(present):
            report(done, len(present))
            if entries and not found.entry.file and found.name != root.name:
                note = f"{found.name} is left out: {entries[0].file} does not list it."
                problems.notes.append(note)
            else:
                add_package(problems, found, folders.get(found.entry))
        others = [found.key for found in readings.candidates if not found.ticked or found.needs_answers]

    _note_passed_over(problems, others, present)
    of_own_types = {entry for entry in folders if entry.own_type}
    if of_own_types:
        # They were added before the search, and so stand first.
        places = {entry.letter: place for place, entry in enumerate(entries)}
        problems.ready.sort(key=lambda problem: places.get(problem.package.letter, len(places)))
    arrived = of_own_types | {found.entry for found in present}
    _note_missing(problems, [entry for entry in entries if entry not in arrived])
    return problems


def _folders_by_entry(folder: Path, entries: Sequence[Entry]) -> dict[Entry, Path]:
    """Return the folder below problems/ that has each entry's name. Its first name wins."""
    by_name = {path.name.casefold(): path for path in folder.glob("problems/*") if path.is_dir()}
    found: dict[Entry, Path] = {}
    for entry in entries:
        for name in map(str.casefold, entry.names):
            if name in by_name:
                found.setdefault(entry, by_name[name])
    return found


def _note_passed_over(problems: ContestProblems, others: list[str], present: list[Found]) -> None:
    copies = [path for found in present for path in found.passed_over]
    problems.passed_over = list(dict.fromkeys([*others, *copies]))
    if others:
        remedy = "To choose among them, drop the ZIP in step 2."
        problems.notes.append(f"Passed over: {', '.join(others)}. {remedy}")


def _note_missing(problems: ContestProblems, missing: list[Entry]) -> None:
    names = [f"{entry.letter} {entry.title or entry.names[0]}".strip() for entry in missing]
    if names:
        remedy = "Drop their ZIP files in step 2."
        problems.notes.append(f"Not in the ZIP: the packages of {', '.join(names)}. {remedy}")


def _is_ready(found: Found) -> bool:
    return not _is_absent(found) and not found.needs_answers


def _is_absent(found: Found) -> bool:
    """Return True if the search only reports that a package is missing. A contest may come without its problems."""
    if found.entry.file:
        return found.is_missing
    return found.fault == NOTHING


def _lift_package(folder: Path, entry: Entry) -> None:
    """Move problems/c/package.zip to problems/c.zip, where it has its problem's name."""
    archives = [path for path in folder.glob("*.zip") if path.is_file() and not path.is_symlink()]
    named = [path for path in archives if path.name in entry.files] or archives
    if len(named) == 1 and not format_of(folder):
        named[0].replace(folder.with_name(f"{folder.name}.zip"))
