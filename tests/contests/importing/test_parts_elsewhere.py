"""A problem gets the parts that its repository keeps in other folders, and no other problem's."""

import io
import stat
import zipfile

import pytest
import yaml

from contests.importing.formats import convert
from contests.importing.formats.own_packages import account_for_package
from contests.importing.problems.finding import Search
from contests.importing.problems.own_limits import add_stated_limits
from contests.importing.problems.preparing import copy_of, prepare
from contests.importing.problems.unpacking import Usage
from runners.agent.packages.icpc.package import read_package
from runners.agent.rules.findings import finding_of
from tests.support.problems.dropping import archive, under
from tests.support.problems.foreign_problems import (
    cms,
    converted,
    pdf_of_pages,
    pdf_saying,
    tps,
    write_files,
)
from tests.support.problems.repositories import numbered, rime

SUM, MAX = numbered("sum"), numbered("max")
STATEMENT = "Add.\n\n## Input\n\nTwo numbers.\n\n## Output\n\nTheir sum.\n"
SOLUTION = "print(sum(map(int, input().split())))\n"
TESTLIB_CHECKER = '#include "testlib.h"\nint main(int c, char **v) { registerTestlibCmd(c, v); }\n'
OWN_CHECKER = "import sys\nassert open(sys.argv[2]).read() == open(sys.argv[3]).read()\n"
UNBUILT_PROBLEM = {"statement.md": STATEMENT, "checker.cpp": TESTLIB_CHECKER}


def package(title, settings=""):
    tests = {"data/secret/1.in": f"{title}\n", "data/secret/1.ans": "3\n"}
    return tests | {"problem.yaml": f"name: {title}\n{settings}"}


def page(title, megabytes=256):
    return [title, "Time limit: 2 s", f"Memory limit: {megabytes} MB", "Input", "Output"]


def candidates(files):
    """Return the names of the files that each problem gets from elsewhere, and its notes."""
    with Search().readings_of(io.BytesIO(archive(files)), name="cup.zip") as readings:
        return {one.key: (sorted(one.beside), " ".join(one.notes)) for one in readings.best()}


@pytest.mark.parametrize(
    ("folder", "document", "is_taken"),
    [
        ("set/Big-Sum", "Problems/Big Sum.md", True),
        ("set/big_sum", "html/B_Big_Sum.md", True),
        ("B-big-sum", "statements/B.md", True),
        ("B", "statements/B_Big_Sum.md", True),
        ("problem2", "statements/2.md", True),
        ("sum", "texts/sum/statement.md", True),
        ("2019/A", "2019/texts/A.md", True),
        ("2019/A", "2020/texts/A.md", False),
        ("B-big-sum", "statements/B-small-sum.md", False),
        ("final/A", "practice/A.md", False),
        ("2024/day1/A", "statements/2024/day2/A.md", False),
        ("2024/day1/A", "statements/2024/day1/A.md", True),
        ("sum", "old/sum.md", False),
        ("final/B", "practiceproblems/B.md", False),
        ("sum", "texts/summit.md", False),
        ("sum", "editorials/sum/text.md", False),
    ],
)
def test_a_statement_belongs_to_the_problem_whose_name_it_bears(folder, document, is_taken):
    files = under(folder, SUM) | under("other", package("Other")) | {document: STATEMENT}

    beside, notes = candidates(files)[folder]

    assert beside == ["statement/statement.md"] * is_taken
    assert "warning" not in notes


@pytest.mark.parametrize("document", ["drafts/A.md", "texts/A Walk.md", "jury/Apples/notes.md"])
def test_a_statement_that_could_be_another_problems_gets_a_warning(document):
    files = under("A", package("Apples")) | under("B", package("Pears")) | {document: STATEMENT}

    assert candidates(files)["A"][1].endswith("Check that it is this problem's.")


def test_a_translation_does_not_hide_the_statement():
    texts = dict.fromkeys(["texts/A.md", "texts/A.vi.md", "texts/A_en.md"], STATEMENT)

    found = candidates(under("A", SUM) | under("B", MAX) | texts)

    assert found["A"][1] == "texts/A.md is taken as its statement."


def test_a_document_with_the_problems_own_name_goes_before_those_that_share_its_number():
    texts = {f"texts/1-{at}.md": STATEMENT for at in range(1, 4)}

    found = candidates(under("1-2", SUM) | under("2-1", MAX) | texts)

    assert found["1-2"][1] == "texts/1-2.md is taken as its statement."


@pytest.mark.parametrize(("rule", "kind"), [("score: 10", "unread points"), ("score: 10, time_limit: 2", "stray settings")])
def test_a_stray_file_with_only_points_matters_only_where_points_count(rule, kind):
    files = under("sum", SUM) | under("max", MAX) | {"round.yml": f"sum: {{{rule}}}"}

    with Search().readings_of(io.BytesIO(archive(files)), name="cup.zip") as readings:
        assert [finding_of(note).kind for one in readings.best() for note in one.notes] == [kind]


@pytest.mark.parametrize(("given", "is_asked"), [("\n", False), ("1\n", True)])
def test_a_problem_without_input_needs_no_test_beside_its_sample(tmp_path, given, is_asked):
    files = {"sample1.in": given, "sample1.out": "Hello"}

    with Search().readings_of(io.BytesIO(archive(under("hello", files) | under("sum", SUM))), name="cup.zip") as readings:
        assert readings.has_doubt is is_asked
    assert ("named as samples" in converted(tmp_path, files)[1]) is is_asked


def test_each_day_keeps_its_own_statement():
    days = under("first/A", SUM) | under("second/A", MAX)

    found = candidates(days | {"first/texts/A.md": STATEMENT, "A.md": STATEMENT})

    assert "first/texts/A.md is taken" in found["first/A"][1]
    assert found["second/A"][0] == []


def test_pieces_of_a_statement_are_not_taken_for_the_whole():
    pieces = {"tex/A/statement.tex": "Add.", "tex/A/input.tex": "Two numbers."}

    found = candidates(under("A", package("Big Sum")) | under("B", package("Big Max")) | pieces)

    assert found["A"][0] == []


def test_the_pdf_that_names_the_problems_is_their_statement():
    problems = under("A", package("Big Sum")) | under("B", package("Big Max"))
    pdfs = {
        "consent.pdf": pdf_saying("Sign here."),
        "tex/main.pdf": pdf_of_pages(page("Big Sum"), page("Big Max")),
        "tex/practice.pdf": pdf_of_pages(page("Hello")),
        "tex/slides.pdf": pdf_of_pages(page("Big Sum"), [*page("Big Max"), "Solution"]),
    }

    found = candidates(problems | pdfs)

    note = "tex/main.pdf lies beside the problems, so each shows it whole as its statement."
    assert list(found.values()) == [(["statement.pdf"], note)] * 2


@pytest.mark.parametrize("pdf", ["final/main.pdf", "final.pdf"])
def test_the_pdf_of_another_round_is_not_shown(pdf):
    practice = under("A", package("Hello World")) | under("B", package("Echo Chamber"))
    final = under("A", package("Big Sum")) | under("B", package("Big Max"))
    booklet = {pdf: pdf_of_pages(page("Big Sum"), page("Big Max"))}

    found = candidates(under("practice", practice) | under("final", final) | booklet)

    assert [key for key, (beside, _) in found.items() if beside] == ["final/A", "final/B"]


def test_a_pdf_above_several_rounds_that_fits_none_gets_a_warning():
    practice = under("A", SUM) | under("B", MAX)
    final = under("A", numbered("c")) | under("B", numbered("d"))
    booklet = {"final.pdf": pdf_of_pages(page("Big Sum"), page("Big Max"))}

    found = candidates(under("practice", practice) | under("final", final) | booklet)

    assert found["practice/A"][1].endswith("Check that teams may see it.")


def test_problems_that_differ_only_in_their_numbers_keep_their_statements():
    texts = dict.fromkeys(["statements/2-sum.md", "statements/3-sum.md"], STATEMENT)

    found = candidates(under("2-sum", SUM) | under("3-sum", MAX) | texts)

    assert found["2-sum"][1] == "statements/2-sum.md is taken as its statement."
    assert found["3-sum"][1] == "statements/3-sum.md is taken as its statement."


def test_the_checker_of_its_own_round_comes_first():
    checkers = dict.fromkeys(["2019/checkers/A.cpp", "2020/checkers/A.cpp"], TESTLIB_CHECKER)

    found = candidates(under("2019/A", SUM) | under("2019/B", MAX) | checkers)

    assert found["2019/A"][1] == "warning: Its checker is 2019/checkers/A.cpp, because of its name."


def test_a_folder_that_is_named_for_checkers_is_no_other_round():
    found = candidates(under("set/A", SUM) | under("set/B", MAX) | {"spj/A.cpp": TESTLIB_CHECKER})

    assert found["set/A"][0] == ["checker.cpp"]


@pytest.mark.parametrize(
    ("folder", "checker"),
    [
        ("sum", "checkers/sum_hard_v2.cpp"),
        ("sum", "unused/2-sat/checker.cpp"),
        ("A_game", "checkers/B_game.cpp"),
        ("Contest Data/A", "Output Checkers/A.cpp"),
    ],
)
def test_a_checker_that_could_be_another_problems_is_not_taken(folder, checker):
    found = candidates(under(folder, SUM) | under("2", MAX) | {checker: TESTLIB_CHECKER})

    assert not any(beside for beside, _ in found.values())
    assert f"are not used: {checker}" in str(found)


def test_solutions_and_a_testlib_checker_are_taken_by_their_names(tmp_path):
    programs = {"Solutions/Sum/ada.py": SOLUTION, "judges/sum_slow.py": SOLUTION}
    programs |= {"Checkers/Sum/check.cpp": TESTLIB_CHECKER, "Solutions/Max/ada.py": SOLUTION}
    files = under("set/Sum", SUM) | under("set/Max", MAX) | programs

    with Search().readings_of(io.BytesIO(archive(files))) as readings:
        given, _, _ = copy_of(readings.best()[1], tmp_path, usage=Usage())
    convert(given, tmp_path / "package")

    assert read_package(tmp_path / "package").validators
    assert len(list(tmp_path.glob("package/submissions/*/*"))) == 2


@pytest.mark.parametrize("problem", [SUM, package("Sum")], ids=["plain", "package"])
def test_a_checker_that_cannot_be_taken_gets_a_warning(problem):
    files = under("sum", problem) | under("max", MAX) | {"checkers/sum.py": OWN_CHECKER}

    found = candidates(files)

    assert found["sum"][1].endswith("lie outside its folder and are not used: checkers/sum.py.")
    assert found["max"] == ([], "")


@pytest.mark.parametrize(
    ("settings", "warns"),
    [("- {dir: sum, score: 20}", True), ("- {dir: sum, author: ada}", False), ("score: 2", False)],
)
def test_a_jurys_own_file_of_points_gets_a_warning(settings, warns):
    files = under("sum", rime()) | under("max", MAX) | {"config/round.yml": settings}

    _, notes = candidates(files)["sum"]

    assert ("does not read them: config/round.yml" in notes) is warns


@pytest.mark.parametrize(
    ("settings", "megabytes"),
    [("", 128), ("limits:\n", 128), ("limits: {output: 4}", 128), ("limits: {memory: 512}", 512)],
)
def test_a_package_gets_the_limits_that_only_its_statement_names(tmp_path, settings, megabytes):
    pages = [page("Big Summit"), page("Big Sum", 128), *[page("Other", 64)] * 5]
    write_files(tmp_path, package("Big Sum", settings) | {"problem.pdf": pdf_of_pages(*pages)})

    notes = add_stated_limits(tmp_path)

    limits = read_package(tmp_path).limits
    assert (limits.time_ms, limits.memory_bytes >> 20) == (2000, megabytes)
    assert yaml.safe_load((tmp_path / "problem.yaml").read_text())["name"] == "Big Sum"
    assert "warning" not in str(notes)


@pytest.mark.parametrize("line_end", ["\n", "\r\n", "\r"])
@pytest.mark.parametrize(
    "labels",
    [
        "Time limit:\n3 seconds\nMemory limit:\n256 MB",
        "## Time limit:\n\n3 seconds\n\n## Memory limit:\n\n256 MB",
        "# Problem 1\n## Time limit\n\n3 seconds\n## Memory limit\n\n256 MB",
        "## Time limit\n\n\n3 seconds\n \n## Memory limit\n\n256 MB",
    ],
)
def test_a_limit_can_stand_below_its_label(tmp_path, labels, line_end):
    text = f"{labels}\n\nThe time limit is 5 seconds.".replace("\n", line_end)
    write_files(tmp_path, package("Race") | {"statement/problem.en.md": text.encode()})

    notes = add_stated_limits(tmp_path)

    limits = read_package(tmp_path).limits
    assert (limits.time_ms, limits.memory_bytes >> 20) == (3000, 256)
    assert [note for note in notes if note.startswith("warning: ")] == [
        'warning: Its statement names another time limit: "The time limit is 5 seconds.".'
    ]


def test_two_limits_below_one_label_get_a_warning(tmp_path):
    text = "## Time limit\n\n1 second (C++)\n\n3 seconds (Python)"
    write_files(tmp_path, package("Race") | {"statement/problem.en.md": text})

    [note] = add_stated_limits(tmp_path)

    assert note.startswith("warning: ")


def test_memory_under_a_short_label_gets_a_warning(tmp_path):
    text = "Time limit: 2 s\n\nMemory: 256 MB"
    write_files(tmp_path, package("Race") | {"statement/problem.en.md": text})

    [warning] = [note for note in add_stated_limits(tmp_path) if note.startswith("warning: ")]

    assert "256 MB" in warning


@pytest.mark.parametrize("statement", ["problem_statement/problem.tex", "statement/problem.en.md"])
@pytest.mark.parametrize("sentence", ["5 seconds.", "5 seconds: then it shuts.", ": 30 seconds."])
def test_a_limit_in_the_story_of_a_package_is_not_taken(tmp_path, statement, sentence):
    story = f"Memory limit: 256 MB\n\nThe time limit is {sentence} A disk has 64 MB."
    write_files(tmp_path, package("Race") | {statement: story})

    on_time, on_memory, *_ = add_stated_limits(tmp_path)

    assert read_package(tmp_path).limits.time_ms is None
    assert f'which says: "The time limit is {sentence}' in on_time
    assert on_memory == "The memory limit of 256 MB is from the statement."


@pytest.mark.parametrize(
    ("statement", "text"),
    [
        ("statement/problem.en.md", "- **Time limit:** 2 s\n- **Memory limit**: 64 MB"),
        ("statement/problem.en.md", "time limit per test: 2 s\nmemory limit per test: 64 MB"),
        ("statement/problem.zh.md", "时间限制\uff1a2 s\n内存限制\uff1a64 MB"),
        ("statement/problem.tex", "\\noindent\\textbf{Time limit}: 2 s\nMemory limit: 64 MB"),
    ],
)
def test_a_limit_on_its_own_line_in_a_package_is_taken(tmp_path, statement, text):
    write_files(tmp_path, package("Race") | {statement: text})

    add_stated_limits(tmp_path)

    limits = read_package(tmp_path).limits
    assert (limits.time_ms, limits.memory_bytes >> 20) == (2000, 64)


def test_a_second_limit_in_a_package_is_not_hidden_by_the_first(tmp_path):
    text = "Time limit: 1 s\n\nAdd the two numbers that are given.\n\nJava time limit: 3 s"
    write_files(tmp_path, package("Race") | {"statement/problem.en.md": text})

    (note,) = add_stated_limits(tmp_path)

    assert note.endswith('"Time limit: 1 s", "Java time limit: 3 s".')


def test_a_limit_after_the_samples_on_a_second_page_is_taken(tmp_path):
    pdf = pdf_of_pages(["Big Sum", "Input", "Output"], ["Sample Input", "Time limit: 2 s"])
    write_files(tmp_path, package("Big Sum") | {"problem.pdf": pdf})

    add_stated_limits(tmp_path)

    assert read_package(tmp_path).limits.time_ms == 2000


@pytest.mark.parametrize("own_pages", [1, 6])
def test_a_limit_on_only_another_problems_page_is_not_taken(tmp_path, own_pages):
    pages = [page("Big Max"), *[["Big Sum", "Input", "Output"]] * own_pages]
    write_files(tmp_path, package("Big Sum") | {"problem.pdf": pdf_of_pages(*pages)})

    notes = add_stated_limits(tmp_path)

    assert read_package(tmp_path).limits.time_ms is None
    assert [note.startswith("warning: ") for note in notes] == [True, True]


def test_no_settings_file_is_added_that_would_switch_off_the_checker(tmp_path):
    files = {"data/secret/1.in": "1\n", "data/secret/1.ans": "3\n"}
    files |= {"output_validators/own/own.py": OWN_CHECKER, "problem.pdf": pdf_saying(*page("Sum"))}
    write_files(tmp_path, files)

    notes = add_stated_limits(tmp_path)

    assert read_package(tmp_path).validators
    assert notes[-1].startswith("warning: It has the default memory limit")


def test_a_converted_problem_with_a_time_limit_gets_its_statements_memory_limit(tmp_path):
    files = rime(testset="") | {"statement.md": "Memory limit: 64 MB"}

    converted_package, _ = converted(tmp_path, files)

    assert converted_package.limits.memory_bytes == 64 << 20


@pytest.mark.parametrize(
    ("more", "warns"),
    [("", False), ("special_compare = compare\n", False), ("special_compare = float\n", True)],
)
def test_tests_can_lie_beside_the_settings_of_domjudge(tmp_path, more, warns):
    settings = {"domjudge-problem.ini": f"name = Big Sum\ntimelimit = 3\n{more}"}

    converted_package, notes = converted(tmp_path, SUM | settings)

    assert (len(converted_package.cases), converted_package.limits.time_ms) == (3, 3000)
    assert ("warning: " in notes) is warns


@pytest.mark.parametrize(("content", "warns"), [("Sum\n", False), ("Max\n", True)])
def test_a_zip_in_a_package_is_harmless_if_it_has_no_new_test(tmp_path, content, warns):
    export = package("Sum", "author: Ada") | {"data/secret/1.in": content}
    write_files(tmp_path, package("Sum") | {"old.zip": archive(export)})

    assert bool(account_for_package(tmp_path)) is warns


def test_a_package_with_only_the_settings_of_domjudge_gets_its_memory_limit(tmp_path):
    files = {"data/secret/1.in": "1\n", "data/secret/1.ans": "3\n"}
    files |= {"domjudge-problem.ini": "timelimit = 1\n", "problem.pdf": pdf_saying(*page("Sum"))}
    write_files(tmp_path, files)

    notes = add_stated_limits(tmp_path)

    assert notes == ["The memory limit of 256 MB is from the statement."]
    assert read_package(tmp_path).limits.memory_bytes == 256 << 20


@pytest.mark.parametrize(("written", "megabytes"), [("512\n", 512), ("half a GB", 2048)])
def test_a_package_gets_the_memory_limit_of_its_hidden_file(tmp_path, written, megabytes):
    content = io.BytesIO(archive(package("Sum") | {".memlimit": written}))
    with Search().readings_of(content) as readings:
        given, _, _ = copy_of(readings.best()[0], tmp_path, usage=Usage())

    (note,) = add_stated_limits(given)

    assert read_package(given).limits.memory_bytes == megabytes << 20
    assert note.startswith("warning: ") is (megabytes == 2048)


def test_a_folder_of_tests_gets_the_limits_of_its_hidden_files(tmp_path):
    files = SUM | {".timelimit": "2.5\r\n", ".memlimit": "128\r\n"}

    converted_package, notes = converted(tmp_path, files)

    limits = converted_package.limits
    assert (limits.time_ms, limits.memory_bytes >> 20) == (2500, 128)
    assert "warning" not in notes


@pytest.mark.parametrize("written", ["2000", "0", "two seconds"])
def test_a_hidden_time_limit_that_is_not_understood_gets_a_warning(tmp_path, written):
    converted_package, notes = converted(tmp_path, SUM | {".timelimit": written})

    assert converted_package.limits.time_ms is None
    assert "warning: .timelimit is not used" in notes


@pytest.mark.parametrize(
    ("settings", "warns"),
    [
        ("", True),
        ("limits: {time_limit: 1, memory: 256}", True),
        ("validator_flags: float_tolerance 1e-6", False),
    ],
)
@pytest.mark.parametrize("name", ["problem.pdf", "problem_statement/problem.tex"])
def test_an_error_that_only_the_statement_allows_gets_a_warning(tmp_path, name, settings, warns):
    text = "Absolute error 1e-6"
    statement = pdf_saying(text) if name.endswith(".pdf") else text
    files = {"data/secret/1.ans": "0.333333\n", name: statement}
    write_files(tmp_path, package("Third", settings) | files)

    notes = add_stated_limits(tmp_path)

    assert ("exactly the digits" in str(notes)) is warns


@pytest.mark.parametrize(
    ("files", "warns"),
    [
        ({"sum.zip": archive(SUM), "max.md": STATEMENT}, False),
        ({"data.zip": archive(SUM | {"domjudge-problem.ini": ""}), "std.py": SOLUTION}, False),
        ({"data.zip": archive(SUM), "A.md": STATEMENT} | under("B", UNBUILT_PROBLEM), True),
    ],
    ids=["other name", "own settings", "other problem"],
)
def test_tests_stay_alone_if_the_folder_around_them_does_not_fit(files, warns):
    with Search().readings_of(io.BytesIO(archive(under("day", files)))) as readings:
        (found,) = readings.best()

        assert found.home is None
        assert ("are not used" in str(found.notes)) is warns


@pytest.mark.parametrize("tests", [{"data.zip": archive(SUM)}, under("Data Set", SUM)])
def test_mere_tests_are_joined_with_the_folder_around_them(tmp_path, tests):
    folder = tests | {"problem.md": STATEMENT, "std.py": SOLUTION, "notes/ideas.md": ""}
    folder |= {".timelimit": "3"}
    files = under("Big Sum", folder) | under("max", MAX)

    with Search().readings_of(io.BytesIO(archive(files))) as readings:
        given, _, _ = copy_of(readings.best()[0], tmp_path, usage=Usage())
    convert(given, tmp_path / "package")

    assert given.name == "Big Sum"
    assert len(read_package(tmp_path / "package").cases) == 3
    assert read_package(tmp_path / "package").limits.time_ms == 3000
    assert (tmp_path / "package/statement/problem.en.md").read_text() == STATEMENT
    assert [path.name for path in tmp_path.glob("package/submissions/*/*")] == ["std.py"]


@pytest.mark.parametrize(("outside", "warns"), [(TESTLIB_CHECKER, False), ("int main() {}", True)])
def test_tests_in_a_zip_keep_their_own_checker(outside, warns):
    tests = archive(SUM | {"checker.cpp": TESTLIB_CHECKER})
    folder = {"data.zip": tests, "checker.cpp": outside, "problem.md": STATEMENT}

    (_, notes), *_ = candidates(under("day", folder)).values()

    assert notes.endswith("are not used: checker.cpp.") is warns


def test_a_checker_in_perl_gets_a_warning(tmp_path):
    checker = "open my $answer, '<', $ARGV[1];\nexit(<STDIN> == <$answer> ? 42 : 43);\n"

    _, notes = converted(tmp_path, SUM | {"score.pl": checker})

    assert "warning: These programs are not used" in notes


def test_a_link_can_lead_into_a_hidden_folder(tmp_path):
    content = io.BytesIO(archive(under("sum", SUM) | {".shared/text.md": STATEMENT, ".git/x": ""}))
    link = zipfile.ZipInfo("sum/statement.md")
    link.external_attr = (stat.S_IFLNK | 0o777) << 16
    with zipfile.ZipFile(content, "a") as opened:
        opened.writestr(link, "../.shared/text.md")

    with Search().readings_of(content) as readings:
        (found,) = readings.best()
        given, _, _ = copy_of(found, tmp_path, usage=Usage())
        assert not (found.root / ".git").exists()

    assert (given / "statement.md").read_text() == STATEMENT


@pytest.mark.parametrize(
    ("name", "text"),
    [("judge/ada.py", SOLUTION), ("sol/ada.php", "<?php fgets(fopen('php://stdin', 'r'));")],
)
def test_a_solution_gets_no_warning_for_its_folder_or_its_language(tmp_path, name, text):
    _, notes = converted(tmp_path, SUM | {name: text})

    assert "warning: " not in notes


def test_the_rest_of_a_template_is_no_checker(tmp_path):
    rest = {"checker/Makefile": "all:", "checker/testlib.h": "// The library"}

    converted_package, notes = converted(tmp_path, tps(contest="Cup") | rest)

    assert not converted_package.validators
    assert "warning: " not in notes


@pytest.mark.parametrize(
    "heading",
    [r"  \section*{Solution}", r"\section{Analysis}", r"\paragraph{Solution}", r"\begin{solution}"],
)
def test_a_converted_statement_gets_its_included_parts_but_no_editorial(tmp_path, heading):
    text = "\\input{story}\n\\include{solution}\n\\input{notes}\n% \\input{draft}\n"
    parts = {"story.tex": "Add.\n\\input{story}", "solution.tex": "Secret", "draft.tex": "Secret"}
    parts["notes.tex"] = f"{heading}\nSecret"

    converted_package, _ = converted(tmp_path, SUM | parts | {"statement.tex": text})

    shown = (converted_package.root / "statement/problem.en.tex").read_text()
    assert shown.count("Add.") == 1
    assert "Secret" not in shown


def test_joined_roles_pair_inside_folders_of_inputs_and_answers(tmp_path):
    files = {"input/input.txt": "1 2", "output/output.txt": "3"}
    files |= {"input/samin1.txt": "2 2", "output/samout1.txt": "4"}

    converted_package, notes = converted(tmp_path, files)

    assert [case.answer.read_text() for case in converted_package.cases] == ["3", "4"]
    assert "warning: " not in notes


def test_a_generators_header_is_no_test(tmp_path):
    _, notes = converted(tmp_path, SUM | {"gen/input_tools.hpp": "#include <random>"})

    assert "warning: " not in notes


@pytest.mark.parametrize(("named", "warns"), [("cor/correttore", False), ("cor/other", True)])
def test_a_key_that_names_the_checker_in_use_gets_no_warning(tmp_path, named, warns):
    task = cms(f'infile: ""\noutfile: ""\ncorrettore: {named}\n')

    _, notes = converted(tmp_path, task | {"cor/correttore.py": OWN_CHECKER})

    assert ("warning: " in notes) is warns


@pytest.mark.django_db
def test_a_folder_keeps_its_letter_beside_its_export():
    files = under("D", package("Sum")) | under("E", package("Max"))
    files["zip/D.zip"] = archive(package("Sum"))

    found = Search().problems_in(io.BytesIO(archive(files)), name="cup.zip")

    assert [prepare(one)[0].letter for one in found] == ["D", "E"]


def test_tests_with_a_solution_each_are_proposed_as_several_problems():
    tests = under("tests/sum", SUM) | under("tests/max", MAX)
    programs = dict.fromkeys(["solutions/sum.py", "solutions/max.py"], SOLUTION)
    booklet = {"statement.pdf": pdf_of_pages(page("Sum"), page("Max"))}

    found = candidates(tests | programs | booklet)

    assert list(found) == ["tests/max", "tests/sum"]
    assert "statement.pdf" in found["tests/sum"][0]


@pytest.mark.parametrize(
    ("answer", "text", "warns"),
    [("3", "Add.", False), ("0.33333", "Divide.", True), ("3", "Print any of them.", True)],
)
def test_a_package_without_settings_gets_a_warning_only_with_cause(tmp_path, answer, text, warns):
    files = {"data/secret/1.in": "1\n", "data/secret/1.ans": f"{answer}\n"}
    write_files(tmp_path, files | {"problem.pdf": pdf_saying(text, "Memory limit: 64 MB")})
    own_notes = read_package(tmp_path).notes

    notes = [*own_notes, *add_stated_limits(tmp_path)]

    assert ("warning: " in str(notes)) is warns
    assert read_package(tmp_path).limits.memory_bytes == 64 << 20


def test_a_text_that_is_named_as_a_statement_in_two_words_is_taken(tmp_path):
    files = SUM | {"problem_statement.txt": "Time limit: 2 s"}

    converted_package, notes = converted(tmp_path, files)

    assert converted_package.limits.time_ms == 2000
    assert "warning: " not in notes


def test_subtasks_in_a_whole_contests_pdf_get_a_warning(tmp_path):
    booklet = pdf_of_pages(*[["Subtask 1 (40 points)"]] * 7)

    _, notes = converted(tmp_path, SUM | {"statement.pdf": booklet})

    assert "speak of subtasks: statement.pdf" in notes


def test_a_gigabyte_in_a_table_of_limits_gets_a_warning(tmp_path):
    table = "Task  Time  Memory\nSum  1 second  1GB"

    _, notes = converted(tmp_path, SUM | {"statement.md": table})

    assert 'says: "Sum 1 second 1GB"' in notes


def test_the_export_of_a_task_of_tps_is_no_second_problem():
    task = tps() | {"statement/index.md": STATEMENT}
    export = {name: text for name, text in task.items() if not name.startswith("statement/")}
    harder = export | {"problem.json": '{"name": "hard", "time_limit": 9}'}
    others = under("import/sum-CMS-25-08-26", export) | under("pB", harder)

    found = candidates(under("pA", task) | others)

    assert list(found) == ["pA", "pB"]


def test_a_checker_from_elsewhere_brings_its_own_testlib():
    problems = {"tests/sum.zip": archive(SUM), "tests/max.zip": archive(MAX)}
    checker = {"checker/sum.cpp": TESTLIB_CHECKER, "checker/testlib.h": "// Patched"}

    found = candidates(problems | checker)

    assert found["tests/sum.zip"][0] == ["checker.cpp", "testlib.h"]


@pytest.mark.parametrize(("story", "warns"), [("Here we go.", True), ("Here we go again.", False)])
def test_a_statement_that_is_still_the_template_of_tps_gets_a_warning(tmp_path, story, warns):
    _, notes = converted(tmp_path, tps() | {"statement/index.md": f"# sum\r\n\r\n{story}\r\n"})

    assert ("still the template" in notes) is warns


def test_a_copied_task_of_tps_beside_its_original_is_a_second_problem():
    task = tps() | {"statement/index.md": STATEMENT}
    copy = {name: text for name, text in task.items() if not name.startswith("statement/")}

    assert list(candidates(under("pA", task) | under("pB", copy))) == ["pA", "pB"]
