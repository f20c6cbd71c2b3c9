"""Settle the question about dropped unit tests with what the teacher has answered, now or before."""

import filecmp
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import replace
from itertools import count
from pathlib import Path

from contests.importing.formats.source import Unconvertible, files_below
from contests.importing.formats.unit_tests.choosing import tested_names
from contests.importing.formats.unit_tests.layout import LAYOUT_FILE, Layout, Role, layout_among
from contests.importing.formats.unit_tests.modules import Modules
from contests.importing.formats.unit_tests.roles import Exercise, Row
from contests.importing.problems.found import Found, Readings
from contests.importing.problems.places import by_name
from contests.importing.problems.unit_tests import AS_UNIT_TESTS, write_layout
from contests.importing.problems.unpacking import unpacked
from contests.models import Assignment, Drop, DropPurpose
from contests.problems import file_names
from contests.problems.statements import statement_of
from judging.files.blobs import has_content, open_file
from judging.models import present_version
from judging.text import storable

SAME_NAME = "Same name"
NEW_PROBLEM, REPLACE = "add a new problem", "replace that problem"
READ_BY_PUPILS = (Role.GIVEN, Role.STARTER)


def with_earlier_answers(drop: Drop, readings: Readings) -> Readings:
    """Return the readings, in which unit tests ask only what is still open."""
    candidates = [answered(drop, found, {}) for found in readings.candidates]
    # Unit tests that replace unit tests need no other reading.
    certain = [found for found in candidates if found.exercise and not found.doubt]
    settled = {key for found in certain for key in found.excludes}
    return Readings([found for found in candidates if found.key not in settled])


def answered(drop: Drop, found: Found, answers: Mapping[str, str]) -> Found:
    """Return a candidate as the answers make it. It has a doubt if a row is still open."""
    exercise = found.exercise
    if exercise is None:
        return found
    is_replacement = drop.purpose == DropPurpose.REPLACEMENT
    problem = file_names.from_file(drop.contest, f"{found.name}.zip")
    if is_replacement:
        problem = Assignment.objects.filter(id=drop.replaces_id).first() if drop.replaces_id else None
    with _original_of(problem) as earlier:
        rows = _with_kept_answers(exercise, earlier)
        is_other_problem = not is_replacement and _only_shares_name(drop, found, exercise, earlier)
    if problem and is_other_problem:
        # The kept answers may be about another exercise.
        rows = [
            replace(row, is_open=True) if reading.is_open or row.answer != reading.answer else row
            for reading, row in zip(exercise.rows, rows, strict=True)
        ]
        hint = f"Problem {problem.slug} {problem.problem.title} has the name that Assize made up for this one."
        rows.insert(0, Row(SAME_NAME, NEW_PROBLEM, [NEW_PROBLEM, REPLACE], True, hint))
    if drop.asks_again:
        rows = [replace(row, is_open=True) for row in rows]
    rows = exercise.answered(rows, {row.name: answers.get(storable(row.name), "") for row in rows})

    if rows[0].name == SAME_NAME and rows[0].answer == NEW_PROBLEM and answers:
        numbered = (f"{found.name}-{number}" for number in count(2))
        name = next(name for name in numbered if not file_names.from_file(drop.contest, f"{name}.zip"))
        found = replace(found, name=name, title=name)
    question, fault = write_layout(exercise, rows, found.folder)
    other_doubt = found.doubt.replace(found.question, "").strip()
    is_as_before = other_doubt == AS_UNIT_TESTS and bool(earlier) and not is_other_problem
    if answers or is_as_before:
        found, other_doubt = replace(found, ticked=True), ""
    return replace(found, rows=tuple(rows), doubt=f"{other_doubt} {question}".strip(), question=question, fault=fault)


@contextmanager
def _original_of(problem: Assignment | None) -> Iterator[dict[str, Path]]:
    """Provide the files of which a problem was made, if those were unit tests."""
    origin = getattr(present_version(problem), "origin", None) if problem else None
    with ExitStack() as cleanup:
        files = []
        if origin and origin.original and has_content(origin.original) and statement_of(origin.version).runs_unit_tests:
            content = cleanup.enter_context(open_file(origin.original))
            files = files_below(cleanup.enter_context(unpacked(content, name=origin.original.name)))
        tops = [path.parent for path in files if path.name == LAYOUT_FILE]
        yield by_name([path for path in files if tops[0] in path.parents], tops[0]) if tops else {}


def _only_shares_name(
    drop: Drop,
    found: Found,
    exercise: Exercise,
    earlier: Mapping[str, Path],
) -> bool:
    """Return True if a name that we made up is all that links it to the earlier files."""
    if found.has_made_up_name:
        names = (earlier.keys() | exercise.modules.files.keys()) - {LAYOUT_FILE}
        return not all(_is_unchanged(name, exercise, earlier) for name in names)
    # Loose files are named after their tests, which can be `test_homework.py` every week.
    return drop.has_made_up_name and not _is_same_exercise(exercise, earlier)


def _is_same_exercise(exercise: Exercise, earlier: Mapping[str, Path]) -> bool:
    """Return True if the tests are the earlier ones, or still use all that those used."""
    if all(_is_unchanged(name, exercise, earlier) for name in exercise.tests):
        return True
    with suppress(KeyError, Unconvertible):
        before = tested_names(Modules(earlier), layout_among(earlier)) - {"main"}
        now = tested_names(exercise.modules, Layout(exercise.tests, sorted(exercise.programs)))
        return bool(before) and before <= now
    return False


def _own_reading(files: Mapping[str, Path]) -> dict[str, str]:
    """Return how we read the files without any answers."""
    with suppress(Unconvertible):
        exercise = Exercise(Modules({name: path for name, path in files.items() if name != LAYOUT_FILE}))
        return {row.name: row.answer for row in exercise.rows}
    return {}


def _with_kept_answers(exercise: Exercise, earlier: Mapping[str, Path]) -> list[Row]:
    """Keep the earlier answers, but ask about new files, new uses, and changed files that pupils can read."""
    try:
        layout = layout_among(earlier)
    except KeyError, Unconvertible:
        return list(exercise.rows)
    kept = layout.answers()
    if exercise.stated:
        kept |= exercise.stated.answers()
    before, now = _own_reading(earlier), _own_reading(exercise.modules.files)
    rows = []
    for reading, row in zip(exercise.rows, exercise.answered(exercise.rows, kept, layout.declared), strict=True):
        names = exercise.files_of_rows.get(row.name, [])
        has_changed = not all(_is_unchanged(name, exercise, earlier) for name in names)
        use = now.get(row.name, row.answer)
        is_used_otherwise = use in row.choices and use not in (before.get(row.name, use), row.answer)
        if not earlier.keys() >= set(names):
            rows.append(replace(reading, is_open=True, hint=f"It is new. {row.hint}".strip()))
        elif is_used_otherwise and row.answer in (Role.GIVEN, Role.UNUSED):
            # The tests have begun to read it, or the autograder to take it from pupils.
            rows.append(replace(row, answer=use, is_open=True, hint="Its use has changed."))
        elif has_changed and row.answer in READ_BY_PUPILS:
            # The teacher may have solved the starter code since.
            likeliest = reading if row.answer == Role.STARTER else row
            rows.append(replace(likeliest, is_open=True, hint="It has changed, and pupils could read it."))
        elif not names and row.name in earlier:
            rows.append(replace(reading, is_open=True))
        else:
            rows.append(row)
    return rows


def _is_unchanged(name: str, exercise: Exercise, earlier: Mapping[str, Path]) -> bool:
    now = exercise.modules.files.get(name)
    return now is not None and name in earlier and filecmp.cmp(now, earlier[name], shallow=False)
