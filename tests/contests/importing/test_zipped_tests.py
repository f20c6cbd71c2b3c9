"""A ZIP that holds only tests is joined with its problem's folder."""

import io

import pytest

from contests.importing.problems.finding import Search
from contests.importing.problems.preparing import prepare
from judging.files.blobs import open_file
from runners.agent.packages.archive import unpack
from runners.agent.packages.icpc.package import read_package
from tests.support.problems.dropping import archive, under

pytestmark = [pytest.mark.django_db, pytest.mark.quick]

TESTS = archive({name: text for n in range(1, 8) for name, text in ((f"{n}.in", f"{n}\n"), (f"{n}.ans", f"{2 * n}\n"))})
SOLUTION = '#include "twice.h"\nint twice(int n) { return 2 * n; }\n'
STATEMENT = {"statements/en.md": "Double it.\n\nTime limit: 3 s\n"}
GRADER = {
    "public/grader.cpp": '#include <cstdio>\n#include "twice.h"\nint main() { int n; scanf("%d", &n); printf("%d", twice(n)); }',
    "public/twice.h": "int twice(int);\n",
    "solutions/solution.cpp": SOLUTION,
}
SAMPLE = {"public/input0.txt": "10\n", "public/output0.txt": "20\n"}
WHOLE = {"solutions/solution.py": "print(2 * int(input()))"}


def imported(tmp_path, files):
    """Return the best reading, and its package as the server and as a runner read it."""
    search = Search()
    with search.readings_of(io.BytesIO(archive(under("cup/twice", files))), name="cup.zip") as readings:
        (found,) = readings.best()
        stored, kept = prepare(found)
    with open_file(kept) as content:
        (tmp_path / "package.zip").write_bytes(content.read())
    (tmp_path / "package").mkdir()
    unpack(tmp_path / "package.zip", tmp_path / "package")
    return found, stored, read_package(tmp_path / "package")


def warnings_of(stored):
    return [note for note in stored.notes if note.startswith("warning")]


@pytest.mark.parametrize("sample", [SAMPLE, {}])
def test_the_grader_of_the_folder_judges(tmp_path, runner, sample):
    found, stored, package = imported(tmp_path, {"tests/twice.zip": TESTS} | STATEMENT | GRADER | sample)

    assert (found.doubt, warnings_of(stored), package.limits.time_ms) == ("", [], 3000)
    assert [case.group for case in package.cases].count("sample") == len(sample) // 2
    assert {path.name for path in package.root.glob("attachments/*")} == {"grader.cpp", "twice.h"}
    assert runner.judge(package, SOLUTION, "main.cpp").verdict == "Accepted"


@pytest.mark.parametrize("name", ["tests/twice.zip", "tests/all.zip", "tests/secret/all.zip", "twice_tests.zip", "data.zip"])
def test_the_statement_and_the_solution_are_kept(tmp_path, name):
    found, stored, package = imported(tmp_path, {name: TESTS} | STATEMENT | WHOLE)

    assert (found.doubt, stored.title, package.limits.time_ms, len(package.cases)) == ("", "twice", 3000, 7)
    assert (package.root / "submissions/accepted/solution.py").is_file()


def test_a_checker_that_cannot_be_called_gets_a_warning_and_the_rest_is_kept(tmp_path):
    _, stored, package = imported(tmp_path, {"tests/twice.zip": TESTS, "checker/checker.py": "print(1)"} | STATEMENT)

    assert ["checker/checker.py" in note for note in warnings_of(stored)] == [True]
    assert package.limits.time_ms == 3000


def test_other_tests_in_the_folder_are_asked_about_and_the_zip_keeps_the_statement(tmp_path):
    found, _, package = imported(tmp_path, {"tests/twice.zip": TESTS, "1.in": "1\n", "1.out": "5\n"} | STATEMENT)

    assert "looks like a working folder" in found.doubt
    assert (package.limits.time_ms, len(package.cases)) == (3000, 7)
