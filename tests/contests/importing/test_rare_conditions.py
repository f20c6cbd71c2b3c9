"""Conditions of the readers that only unusual files meet. Each has a case on both sides."""

import io
from datetime import timedelta
from pathlib import Path

import pytest

from config.shared.database import database_now
from contests.importing.contest_problems.entries import PreparedProblem
from contests.importing.drops.states import expire
from contests.importing.formats import plain, tps_generating
from contests.importing.formats.account import _Originals
from contests.importing.formats.source import Source
from contests.importing.problems.finding import Search
from contests.importing.problems.listing import entries_in
from contests.models import Drop
from contests.models.drops import DropState
from contests.problems.packages import Package
from tests import factories
from tests.support.problems.dropping import archive
from tests.support.problems.foreign_problems import write_files
from tests.support.problems.unit_test_drops import PAIRS, PLAIN, RIGHT, TESTS, dropped  # noqa: F401


def source_of(tmp_path, files, **more):
    write_files(tmp_path / "problem", files)
    return Source(tmp_path / "problem", tmp_path / "scratch", **more)


@pytest.mark.parametrize("is_described", [True, False])
def test_only_settings_make_a_zip_with_known_tests_and_a_new_program_an_export(tmp_path, is_described):
    tests = {"1.in": "1", "1.out": "2"}
    source = source_of(tmp_path, tests, is_described=is_described)
    export = tmp_path / "export.zip"
    export.write_bytes(archive(tests | {"checker.cpp": "int main() {}"}))

    assert _Originals(source).is_export(export) is is_described


@pytest.mark.parametrize(("name", "is_program"), [("gen.rs", True), ("gen.h", False), ("gen.exe", False)])
def test_a_header_or_a_built_file_is_not_the_generator_of_its_name(tmp_path, name, is_program):
    source = source_of(tmp_path, {f"gen/{name}": "x"})

    assert (tps_generating._program("gen", "gen", source) is not None) is is_program


@pytest.mark.parametrize(("problem", "is_exercise"), [("03-Queens", True), ("03-knights", False)])
def test_a_module_with_the_problems_name_is_what_pupils_write(problem, is_exercise):
    assert plain._is_exercise(Path("queens.py"), Path("main.py"), problem) is is_exercise


@pytest.mark.parametrize(("mark", "is_left_out"), [("@dataclass\n", True), ("", False)])
def test_pytest_takes_no_dataclass(dropped, mark, is_left_out):  # noqa: F811
    tests = f"from dataclasses import dataclass\n{TESTS}{mark}class TestMore:\n    def test_one(self): assert double(1) == 2\n"

    _, notes = dropped({"test_twice.py": tests, "twice.py": RIGHT})

    assert ("no class with a constructor" in notes) is is_left_out


def test_what_lies_outside_an_exercise_with_data_files_is_still_named_as_skipped():
    exercise = PLAIN | PAIRS | {"twice.py": RIGHT + "open('input.txt')", "run_autograder": "python3 test_twice.py"}
    files = {f"week/{name}": text for name, text in exercise.items()} | {"marks/all.csv": "7"}

    search = Search()
    with search.readings_of(io.BytesIO(archive(files)), name="term.zip") as found:
        assert any(one.exercise for one in found.candidates)
        assert search.skipped == ["marks"]


@pytest.mark.parametrize(("state", "is_cancelled"), [(DropState.ASKING, True), (DropState.RUNNING, False)])
def test_only_a_drop_that_still_asks_expires(transactional_db, state, is_cancelled):
    long_ago = database_now() - timedelta(days=2)
    drop = Drop.objects.create(
        contest=factories.ActivityFactory(), name="cup.zip", upload=factories.stored_file(), state=state, created_at=long_ago
    )

    expire(drop=str(drop.id))

    assert (Drop.objects.get().state == DropState.CANCELLED) is is_cancelled


@pytest.mark.parametrize(("config", "seconds"), [('{"limits":{"timeMs":3000}}', 3), (None, None)])
def test_the_preview_of_a_contest_has_the_time_limit_of_its_configuration(config, seconds):
    package = Package("icpc@1", "Sum")
    problem = PreparedProblem(package, None, {}, {}, None, "", "", "", (), config=config)

    assert problem.seconds == seconds


@pytest.mark.parametrize(("more", "unused"), [("", ()), ("  output_limit: 8\n", ("output_limit",))])
def test_only_a_limit_that_the_list_has_is_named_as_unused(tmp_path, more, unused):
    (tmp_path / "problems.yaml").write_text(f"- id: sum\n  label: A\n{more}")

    [entry] = entries_in(tmp_path)

    assert entry.unused == unused
