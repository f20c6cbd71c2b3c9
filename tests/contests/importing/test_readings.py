"""A dropped repository is read as a person would read it, and every guess has a doubt."""

import hashlib
import io
import os
from pathlib import Path

import pytest

from contests.errors import PackageRefused
from contests.importing.problems import finding
from contests.importing.problems.finding import Search
from contests.importing.problems.summaries import Summary, summary_of
from tests.support.problems.dropping import archive, problem, under
from tests.support.problems.foreign_problems import polygon, write_files
from tests.support.problems.other_systems import hydro
from tests.support.problems.repositories import PDF, numbered, rime, themis

SUM, MAX = numbered("sum"), numbered("max")
SAMPLES = numbered("sum", count=1)


def package(title, tests, settings="problem.yaml"):
    text = f"name: {title}\n" if settings == "problem.yaml" else f"name = {title}\ntimelimit = 3\n"
    return {settings: text} | {f"data/secret/{name.replace('.out', '.ans')}": content for name, content in tests.items()}


def reading(files):
    """Return each candidate as `name`, with `?` if it has a doubt and in brackets if it is not ticked, and the skipped paths."""
    search = Search()
    with search.readings_of(io.BytesIO(archive(files)), name="cup.zip") as readings:
        shown = []
        for found in readings.candidates:
            name = found.name + "?" * bool(found.doubt)
            shown.append(name if found.ticked else f"[{name}]")
    return " ".join(shown), search.skipped


def summaries(files):
    with Search().readings_of(io.BytesIO(archive(files)), name="cup.zip") as readings:
        return [summary_of(found) for found in readings.best()]


def single_tests(folder, given, answer):
    return {f"{folder.format(at)}/{name}": str(at) for at in (1, 2) for name in (given, answer)}


TASK = "## Input\n\n## Output\n"
WITH_MORE = package("Sum", SUM) | {"x.py": ""}
WITH_FEWER = package("Sum", numbered("sum", count=2))
CERTAIN = {
    "tests in a zip beside samples": (under("samples", SAMPLES) | {"tests.zip": archive(SUM)}, "cup"),
    "settings above packages": (
        {"problem.yaml": ""} | under("oak", problem("Oak")) | under("elm", problem("Elm")),
        "elm oak",
    ),
    "an export under another name": (
        under("A", package("Sum", SUM)) | {"cup-A.zip": archive(package("Sum", SUM))},
        "A",
    ),
    "the same tests under two titles": (
        under("A", package("Easy", SUM)) | {"B.zip": archive(package("Hard", SUM))},
        "A B",
    ),
    "folders of tests with a statement for each": (
        under("tests/sum", SUM) | under("tests/max", MAX) | {"doc/Sum.md": "", "doc/Max.md": ""},
        "max sum",
    ),
    "tests side by side with a statement for each": (
        numbered("a", "sum{}") | numbered("b", "max{}") | {"sum.md": TASK, "max.md": TASK},
        "max sum",
    ),
    "roles that are joined to a name": ({"Ain1.TXT": "1 2", "Aout1.TXT": "3"}, "cup"),
    "subtasks": (under("tests/subtask1", SUM) | under("tests/subtask2", MAX), "cup"),
    "subtasks at the top": (under("sum/Subtask 1", SUM) | under("sum/Subtask 2", MAX), "cup"),
    "public and private tests": (under("sum/public", SAMPLES) | under("sum/private", SUM) | under("max", MAX), "max sum"),
    "kinds of tests": (under("tests/small", SUM) | under("tests/random", MAX) | under("samples", SAMPLES), "cup"),
    "a folder for each test": (single_tests("sum/test{}", "a.in", "a.out"), "cup"),
    "named folders for each test": (single_tests("tests/star{}", "input.txt", "output.txt"), "cup"),
    "one named folder": (under("tests/sum", SUM), "cup"),
    "descriptive names": (numbered("a", "star{}") | numbered("b", "small{}"), "cup"),
    "descriptive names and a solution": (numbered("a", "star{}") | numbered("b", "path{}", count=1) | {"solution.py": ""}, "cup"),
    "usual groups and a statement": (numbered("a", "small{}") | numbered("b", "large{}") | {"statement.pdf": PDF}, "cup"),
    "difficulties and a statement": (numbered("a", "easy{}") | numbered("b", "hard{}") | {"statement.pdf": PDF}, "cup"),
    "another tool's limits above problems": ({"config.yaml": "time: 2s"} | under("A", SUM) | under("B", MAX), "A B"),
    "a test in a solution of rime": (rime() | under("ann", SAMPLES), "cup"),
    "hydro with settings beside its tests": (hydro("checker_type: default"), "cup"),
    "folders that the settings name": (
        {"init.yml": "test_cases: [{in: star/1.in, out: star/1.out}, {in: path/1.in, out: path/1.out}]"}
        | under("star", SUM)
        | under("path", MAX),
        "cup",
    ),
    "old tests": (under("cases", SUM) | under("io_old", MAX), "cup"),
    "themis": (under("Week 3/test/SUM", themis("SUM")) | under("Week 3/test/MAX", themis("MAX")), "MAX SUM"),
    "themis without a folder of tests": (under("SUM", themis("SUM")) | under("MAX", themis("MAX")), "MAX SUM"),
    "themis with a statement": (
        under("test/SUM", themis("SUM")) | under("test/MAX", themis("MAX")) | {"SUM.pdf": PDF},
        "MAX SUM",
    ),
    "one name on two days": (under("day1/A", SUM) | under("day2/A", MAX), "day1-A day2-A"),
    "neighbours with equal tests": (under("easy", SUM) | under("hard", SUM), "easy hard"),
    "packages with equal tests": (under("a/oak", package("Oak", SUM)) | under("b/elm", package("Elm", SUM)), "oak elm"),
    "packages of one name": (under("a/tree", problem("Oak")) | under("b/tree", problem("Elm")), "a-tree b-tree"),
}
GUESSED = {
    "examples": (under("examples/sum", SUM) | under("examples/max", MAX), "[cup?] max? sum?"),
    "examples with one test": (under("examples/sum", SAMPLES) | under("examples/max", numbered("max", count=1)), "[cup?] max? sum?"),
    "numbered groups": (under("tests/1", SUM) | under("tests/2", MAX), "cup? [1?] [2?]"),
    "numbered tests": (single_tests("{}", "input.txt", "output.txt"), "cup? [1?] [2?]"),
    "named groups and a statement": (
        under("tests/star", SUM) | under("tests/path", MAX) | {"statement.pdf": PDF},
        "cup? [path?] [star?]",
    ),
    "inputs apart from answers": (
        numbered("a", given="input/A/{}.txt", answer="output/A/{}.txt") | numbered("b", given="input/B/{}.txt", answer="output/B/{}.txt"),
        "[cup?] A? B?",
    ),
    "letters in one folder": (numbered("a", "A{}") | numbered("b", "B{}"), "[cup?] A? B?"),
    "namesakes in one folder": (
        numbered("a", "sum.{}") | numbered("b", "max.{}") | {"sum.pdf": PDF, "max.pdf": PDF},
        "[cup?] max? sum?",
    ),
    "letters and a sample": (numbered("a", "A{}") | numbered("b", "B{}") | numbered("c", "sample{}", count=1), "[cup?] A? B?"),
    "letters and a folder of samples": (numbered("a", "A{}") | numbered("b", "B{}") | under("samples", SAMPLES), "[cup?] A? B?"),
    "names and the contest's statement": (numbered("a", "sum{}") | numbered("b", "max{}") | {"statement.pdf": PDF}, "cup? [max?] [sum?]"),
    "only samples": (under("A/sample", SAMPLES) | {"A/statement.md": "Add."} | under("judge/A_full", MAX), "A? A_full"),
    "examples beside an archive": (under("examples", SAMPLES) | {"tests.7z": "x"}, "[cup?]"),
    "tests beside an archive": (SAMPLES | {"data/all.rar": "x"}, "cup?"),
    "a zip in a folder of tests": (SAMPLES | {"data/tests.zip": archive(SUM)}, "[cup?] tests?"),
    "secret tests apart from their problems": (
        under("src/p1", SAMPLES | {"Sum.java": ""}) | under("src/p2", numbered("max", count=1) | {"Max.java": ""}) | under("tests", MAX),
        "[cup?] [p1?] [p2?]",
    ),
    "settings above folders of tests": ({"config.yaml": "checker_type: default"} | under("A", SUM) | under("B", MAX), "[cup?] A? B?"),
    "settings above problems deep in a repository": (
        {"day1/problem.conf": "n_tests 3"} | under("day1/set/A", SUM) | under("day1/set/B", MAX) | under("oak", problem("Oak")),
        "[day1?] A? B? oak",
    ),
    "a package with two drafts": (package("Sum", SUM) | under("first", SAMPLES) | under("second", SAMPLES), "cup? [first?] [second?]"),
    "a tool's tests at the top": (under("tests", SAMPLES) | under("set/oak", problem("Oak")), "[cup?] oak?"),
    "a tool's tests and no built tests": (under("tests", SAMPLES) | under("set/sum", {"problem.xml": "<problem/>"}), "cup? [sum?]"),
    "a corrected ZIP under another name": (
        under("A", package("Sum", SUM)) | {"final.zip": archive(WITH_MORE)},
        "A? [final?]",
    ),
    "groups with a document for each": (
        under("tests/easy", SUM) | under("tests/hard", MAX) | {"x/easy.md": "", "x/hard.md": ""},
        "cup? [easy?] [hard?]",
    ),
    "an older export under another name": (
        under("A", package("Sum", SUM)) | {"cup-A.zip": archive(WITH_FEWER)},
        "A? [cup-A?]",
    ),
    "public samples": (under("jury/sum", SUM) | under("public/sum", SAMPLES), "jury-sum? [public-sum?]"),
    "public package": (
        under("jury/sum", SUM) | under("public/sum", package("Sum", MAX)),
        "jury-sum? [public-sum?]",
    ),
    "public samples of another name": (under("jury/sum", SUM) | under("public/A", SAMPLES), "sum [A?]"),
    "only public samples": (under("public/A", SAMPLES) | under("public/B", MAX), "A? B?"),
    "some of the tests": (under("a/sum", SAMPLES) | under("b/sum", SUM), "[a-sum?] b-sum?"),
    "samples of a refused package": (under("a/sum", SAMPLES) | {"b/sum/problem.xml": "<problem/>"}, "[a-sum?] b-sum?"),
    "other samples of a package": (under("a/sum", SAMPLES) | under("b/sum", package("Sum", MAX)), "[a-sum?] b-sum?"),
    "few other tests": (under("a/sum", SAMPLES) | under("b/sum", MAX), "a-sum? b-sum"),
    "old answers": (under("a/sum", SUM) | under("a/runs/sum", SUM | {"1.out": "0", "2.out": "0"}), "[runs-sum?] a-sum?"),
    "three times": (
        under("7/cases", SUM) | {"7/gen.py": "", "export/7.zip": archive(SUM)} | under("all/Ferry", SUM),
        "cup-7? [Ferry?] [export-7?]",
    ),
    "built tests of rime": (under("B", rime()) | under("Data/B", SUM), "B?"),
    "public samples of rime": (under("B", rime()) | under("public/B", SAMPLES), "B? [B-2?]"),
}


@pytest.mark.parametrize("kind", CERTAIN)
def test_one_clear_reading_needs_no_question(kind):
    files, expected = CERTAIN[kind]

    assert reading(files)[0] == expected


@pytest.mark.parametrize("kind", GUESSED)
def test_a_guess_has_a_doubt_and_the_likelier_reading_is_ticked(kind):
    files, expected = GUESSED[kind]

    assert reading(files)[0] == expected


def test_the_finished_packages_of_a_working_folder_are_ticked():
    easy, hard = (archive(package(title, tests, "domjudge-problem.ini")) for title, tests in (("Easy", SUM), ("Hard", MAX)))
    draft = archive(package("Draft", numbered("draft", count=5), "domjudge-problem.ini"))
    zips = {"gate_easy.zip": easy, "gate_hard.zip": draft, "gate_hard_final.zip": hard, "compare.zip": archive({"run": ""})}
    files = under("gate", zips | {"data/secret/1.in": "1", "data/secret/1.ans": "1"}) | under("oak", problem("Oak"))

    assert reading(files)[0] == "[gate?] gate_easy? [gate_hard?] gate_hard_final? oak"
    assert [(one.title, one.tests, one.seconds) for one in summaries(files)] == [("Easy", 3, 3), ("Hard", 3, 3), ("Oak", 2, 2)]


@pytest.mark.parametrize("export", ["oak/oak.zip", "oak.zip", "zips/oak.zip"])
def test_a_packages_own_export_is_named_without_a_question(export):
    shown, skipped = reading(under("oak", problem("Oak")) | under("elm", problem("Elm")) | {export: archive(problem("Oak"))})

    assert ("?" in shown, len(shown.split()), skipped) == (False, 2, [export])


def test_whatever_may_hold_tests_and_is_not_imported_is_named():
    files = under("set/sum", SUM) | {"later/max/1.in": "1", "set/more.7z": "x"} | under("public/sum", SAMPLES)
    search = Search()

    names = [found.name for found in search.problems_in(io.BytesIO(archive(files)))]

    assert (names, sorted(search.skipped)) == (["set-sum"], ["later", "public/sum", "set/more.7z"])


def test_without_a_best_reading_the_question_is_the_reason_for_a_refusal():
    files, _ = GUESSED["secret tests apart from their problems"]

    (found,) = Search().problems_in(io.BytesIO(archive(files)))

    assert "move each one's tests into its folder" in found.fault


def test_two_readings_of_one_folder_cannot_both_be_chosen():
    with Search().readings_of(io.BytesIO(archive(GUESSED["examples"][0]))) as readings:
        assert [found.name for found in readings.chosen(["examples/sum"])] == ["sum"]
        with pytest.raises(PackageRefused, match="two readings"):
            readings.chosen([".", "examples/sum"])
        with pytest.raises(PackageRefused, match="No problem was found at elsewhere"):
            readings.chosen(["elsewhere"])


@pytest.mark.parametrize("kind", ["inputs apart from answers", "namesakes in one folder"])
def test_a_problem_among_others_gets_only_its_own_tests(kind):
    assert [(one.tests, one.fault) for one in summaries(GUESSED[kind][0])] == [(3, ""), (3, "")]


@pytest.mark.parametrize(
    ("documents", "taken"),
    [
        (["sum.pdf", "tijie/sum.pdf", "notes/sum.pdf", "notes/sum.md"], ["sum.pdf"]),
        (["pdf/sum.pdf", "题解/sum.pdf"], ["pdf/sum.pdf"]),
        (["a/sum.pdf", "b/sum.pdf"], []),
        (["题解/sum.pdf"], []),
    ],
)
def test_a_problem_among_others_gets_the_highest_document_of_its_name_or_none(documents, taken):
    files = numbered("a", "sum{}") | numbered("b", "max{}") | {name: name for name in ("max.pdf", *documents)}

    with Search().readings_of(io.BytesIO(archive(files))) as readings:
        (found,) = readings.chosen(["sum"])
        statements = [path.read_text() for path in found.folder.rglob("*") if path.suffix in (".pdf", ".md")]

    assert statements == taken
    assert all(name in f"{found.doubt} {found.notes}" for name in documents)


@pytest.mark.parametrize("place", ["{}/src/test/resources", "{}/app/src/test/resources", "{}/grading", "{}/judge"])
def test_the_title_is_the_nearest_folder_that_differs(place):
    files = {}
    for name in ("A", "B", "C"):
        files |= under(place.format(name), numbered(name, given=f"input/{name}_{{}}", answer=f"output/{name}_{{}}"))

    assert [one.title for one in summaries(under("main", files))] == ["A", "B", "C"]


def test_a_summary_has_title_format_tests_and_limit_or_the_refusal():
    without_answer = {"problem.yaml": "name: Oak", "data/secret/1.in": "1"}

    oak, sum_ = summaries(under("oak", without_answer) | under("sum", polygon()))

    assert sum_ == Summary("Sum", "Polygon package", 3, 1.5)
    assert "has no .ans" in oak.fault


@pytest.mark.parametrize("name", ["set.xml", "cup.zip"])
def test_an_fps_file_gives_its_problems(name):
    text = '<fps version="1.2"><item><title>Oak</title></item><item><title>Elm</title></item></fps>'
    content = text.encode() if name == "set.xml" else archive({"export/set.xml": text, "pom.xml": "<project/>"})

    assert [(found.name, found.fault) for found in Search().problems_in(io.BytesIO(content), name=name)] == [("Oak", ""), ("Elm", "")]


def test_too_many_problems_are_refused_with_the_limit(monkeypatch):
    monkeypatch.setattr(finding, "MAX_PROBLEMS", 2)
    two = under("a", SUM) | under("b", MAX)

    assert reading(two)[0] == "a b"
    assert summaries(two | {"more.zip": archive(SAMPLES)}) == [Summary("cup.zip", fault=finding.TOO_MANY)]


def test_a_dropped_folder_is_not_changed_and_its_links_stay_inside(tmp_path):
    (tmp_path / "private").write_text("1")
    folder = write_files(tmp_path / "cup", under("B", rime()) | under("Data/B", SUM))
    (folder / "B/secret.txt").symlink_to(tmp_path / "private")
    before = sorted(folder.rglob("*"))

    with Search().readings_of(folder) as readings:
        assert not (readings.best()[0].folder / "secret.txt").exists()

    assert sorted(folder.rglob("*")) == before


def test_ten_times_the_problems_need_ten_times_the_look_ups_and_no_test_is_read(tmp_path, monkeypatch):
    def look_ups(count):
        folder = tmp_path / str(count)
        for at in range(count):
            write_files(folder / f"day{at}/A", numbered("x" * at))
            write_files(folder / f"packages/p{at}", package("Oak", numbered("y" * (count + at))))
        calls = []
        with monkeypatch.context() as patched:
            for module, name in ((os, "stat"), (os, "scandir"), (Path, "__eq__")):
                real = getattr(module, name)
                patched.setattr(module, name, lambda *given, real=real, **named: calls.append(1) or real(*given, **named))
            patched.setattr(hashlib, "file_digest", lambda *given: pytest.fail("a test was read"))
            assert len(list(Search().problems_in(folder))) == 2 * count
        return len(calls)

    assert look_ups(50) <= 11 * look_ups(5)
