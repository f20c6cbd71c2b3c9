"""A file or folder that only looks like a statement or a known format is not taken for one in silence."""

import unicodedata

import pytest

from contests.importing.formats import Format, format_of
from runners.agent.errors import Invalid
from tests.support.problems.foreign_problems import PDF, converted, pairs, write_files
from tests.support.problems.other_systems import boca, hydro, hydro_subtasks, sinol, uoj
from tests.support.problems.repositories import numbered, rime, themis

PLAIN = pairs("{}.in", "{}.out")
LIKE_SINOL = pairs("in/sum{}.in", "out/sum{}.out") | {"prog/sum.cpp": ""}
CHECKER = {"checker.cpp": "registerTestlibCmd", "testlib.h": ""}
BUILT_RIME = rime() | numbered("sum", "rime-out/tests/{}") | {"tests/00_sample.diff": "1\n"}
EDITORIALS = ["题解", "解説", "loigiai", "Lời giải", "huong_dan", "Omówienie", "soluzione", "풀이", "sum_sol"]


def statements(package):
    return [path.read_bytes() for path in package.root.glob("statement/*")]


@pytest.mark.parametrize("name", EDITORIALS)
def test_an_editorial_is_not_the_statement(tmp_path, name):
    for form in ("NFC", "NFD"):
        package, _ = converted(tmp_path / form, PLAIN | {unicodedata.normalize(form, f"{name}.pdf"): PDF})

        assert statements(package) == []


@pytest.mark.parametrize(("name", "is_doubtful"), [("notes", True), ("sum-hints", True), ("Sum", False), ("题面", False)])
def test_the_only_pdf_gets_a_warning_unless_its_name_fits(tmp_path, name, is_doubtful):
    package, notes = converted(tmp_path, PLAIN | {f"{name}.pdf": PDF})

    assert statements(package) == [PDF]
    assert (f"Check that teams may see it: {name}.pdf" in notes) == is_doubtful


def test_a_statement_wins_over_its_namesake_in_a_subfolder(tmp_path):
    package, _ = converted(tmp_path, PLAIN | {"statement.pdf": PDF, "hints/statement.pdf": PDF + b"hints"})

    assert statements(package) == [PDF]


@pytest.mark.parametrize("name", ["config.yaml", "config.yml", "data/config.yaml"])
def test_limits_alone_do_not_make_a_hydro_problem(tmp_path, name):
    tests = numbered("a", "tests/{}") | numbered("b", "tests/big/{}") | numbered("c", "samples/{}", count=1)

    package, notes = converted(tmp_path, tests | CHECKER | {name: "time: 2s\nmemory: 256M\n"})

    assert len({case.input.read_text() for case in package.cases}) == 7
    assert "checker.cpp is taken as the checker" in notes
    assert (package.limits.time_ms, package.metadata.scoring) == (2000, False)


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (hydro() | {"problem.yaml": None}, Format.HYDRO),
        (PLAIN | {"config.yml": "time: 1s\nsubtasks: [{score: 100}]"}, Format.HYDRO),
        (LIKE_SINOL, Format.SINOL),
        (LIKE_SINOL | CHECKER, Format.PLAIN),
        (LIKE_SINOL | {"statement.pdf": PDF}, Format.PLAIN),
        (LIKE_SINOL | {"statement.pdf": PDF, "prog/sumchk.cpp": ""}, Format.SINOL),
        (pairs("in/{}.in", "out/{}.out") | {"config.yml": "title: Sum"}, Format.PLAIN),
        ({"config.yml": "title: Sum", "prog/sumingen.cpp": ""}, Format.SINOL),
    ],
)
def test_a_format_needs_names_that_only_it_has(tmp_path, files, expected):
    assert format_of(write_files(tmp_path, files)) is expected


@pytest.mark.parametrize("files", [hydro(), sinol(), boca(), uoj(), BUILT_RIME], ids=["hydro", "sinol", "boca", "uoj", "rime"])
def test_unused_tests_and_checkers_get_a_warning(tmp_path, files):
    _, notes = converted(tmp_path, files | numbered("more", "more/{}", count=1) | {"checker.cpp": "int main() {}"})

    assert "warning: These look like tests, but the format does not use them: more/1.in." in notes
    assert "warning: These look like checkers or graders, but the format does not use them: checker.cpp." in notes


def test_a_checker_for_windows_beside_themis_tests_gets_a_warning(tmp_path):
    _, notes = converted(tmp_path, themis("sum") | {"SumChecker.exe": "MZ"})

    assert "does not use them: SumChecker.exe." in notes


def test_hydros_ini_file_gives_tests_points_and_limits(tmp_path):
    ini = "2\r\n3.IN|3.out|5|30|131072\r\n1.in|1.out|5|70|131072\r\n"

    package, notes = converted(tmp_path, hydro(None) | {"testdata/config.ini": ini})

    assert (package.limits.time_ms, package.limits.memory_bytes) == (5000, 128 << 20)
    assert [share.most for name, share in package.points.shares.items() if name.count("/") == 1] == [30, 70]
    assert "does not use them: testdata/2.in." in notes


@pytest.mark.parametrize("ini", ["", "[judge]", "2\n1.in|1.out|1|10", "1\n1.in|1.out"])
def test_a_damaged_ini_file_is_refused_by_name(tmp_path, ini):
    with pytest.raises(Invalid) as refusal:
        converted(tmp_path, hydro(None) | {"testdata/config.ini": ini})

    assert "testdata/config.ini" in refusal.value.faults[0]


@pytest.mark.parametrize(
    ("files", "applies"),
    [
        (hydro(""), True),
        (hydro_subtasks(first="time: 1s,"), True),
        (hydro_subtasks(first="time: 1s,", second="time: 1s,"), False),
        (uoj() | {"problem.conf": uoj()["problem.conf"].replace("time_limit 1.5", "")}, True),
        (uoj(), False),
        (sinol() | {"config.yml": "time_limits: {1: 500}"}, True),
        (sinol(), False),
    ],
)
def test_a_default_time_limit_gets_a_note(tmp_path, files, applies):
    _, notes = converted(tmp_path, files)

    assert ("Where the problem gives no time limit" in notes) == applies
