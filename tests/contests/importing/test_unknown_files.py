"""A drop whose files have unknown names, two answers, another kind of archive, or parts that lie elsewhere in the repository."""

import gzip
import io
import stat
import zipfile

import pytest

from contests.importing.formats import convert
from contests.importing.formats.own_packages import account_for_package
from contests.importing.problems.finding import Search
from contests.importing.problems.preparing import copy_of
from contests.importing.problems.unpacking import Usage
from runners.agent.packages import tar_reader
from runners.agent.packages.line_ends import saved_on_windows
from runners.agent.packages.zip_reader import BadArchive
from tests.support.problems.dropping import archive, problem, tar, under
from tests.support.problems.foreign_problems import ADD, PDF, TESTS, cms, pairs, pdf_saying, write_files
from tests.support.problems.other_systems import sinol
from tests.support.problems.recipes import CMS, RIME, TPS

SUM = pairs("{}.in", "{}.out")
BARE_CMS = {name: text for name, text in CMS.items() if text and not name.endswith(".pdf")}
BARE_TPS = {name: text for name, text in TPS.items() if text and not name.endswith(".pdf")}
"""Without a statement, and with a recipe in place of their tests."""

OTHER = {"1.in": "7\n", "1.out": "8\n"}


def read(tmp_path, content, name="cup.zip"):
    """Return each candidate with its converted package and its notes, and the skipped paths."""
    search, results = Search(), []
    with search.readings_of(io.BytesIO(content if isinstance(content, bytes) else archive(content)), name=name) as readings:
        for at, found in enumerate(readings.candidates):
            if found.fault:
                results.append((found, None, ""))
                continue
            given, notes, _ = copy_of(found, tmp_path / str(at), usage=Usage())
            package = given if (given / "problem.yaml").exists() else tmp_path / f"package-{at}"
            notes += [] if package == given else convert(given, package)
            results.append((found, package, "\n".join(notes)))
    return results, search.skipped


def pairs_in(package):
    return [(path.read_text(), path.with_suffix(".ans").read_text()) for path in sorted(package.glob("data/**/*.in"))]


@pytest.mark.parametrize(
    ("given", "answer", "is_proposed"),
    [
        ("testes/t0{}.in", "testes/t0{}.res", True),
        ("00{}.dat", "00{}.ans", True),
        ("entrada{}.txt", "saida{}.txt", True),
        ("eingabe/{}.x", "ausgabe/{}.x", True),
        ("{}.alpha", "{}.beta", False),
    ],
)
def test_pairs_under_unknown_names_get_a_question_with_both_readings(tmp_path, given, answer, is_proposed):
    (first, second), skipped = read(tmp_path, under("course/lab5", pairs(given, answer) | {"enunciado.html": "<p>Add.</p>"}))

    assert pairs_in(first[1]) == TESTS
    assert pairs_in(second[1]) == [test[::-1] for test in TESTS]
    assert (first[0].ticked, second[0].ticked) == (is_proposed, False)
    assert f'takes {given.format(1)} for an input, which begins with "1 2"' in first[0].doubt
    assert first[0].excludes == {second[0].key}
    assert first[0].name == second[0].name
    assert skipped == []
    assert "name: lab5\n" in (first[1] / "problem.yaml").read_text()
    assert (first[1] / "statement/problem.en.html").is_file()


def test_pairs_with_a_known_input_are_proposed_beside_other_problems_too(tmp_path):
    results, _ = read(tmp_path, under("a", OTHER) | under("b", pairs("t0{}.in", "t0{}.res")))

    assert [found.name for found, _, _ in results if found.ticked] == ["a", "b"]


def test_a_generator_that_links_to_echo_is_followed(tmp_path):
    link = zipfile.ZipInfo("gen/generator.sh")
    link.external_attr = (stat.S_IFLNK | 0o777) << 16
    content = io.BytesIO(archive({name: text for name, text in CMS.items() if text and name != "gen/generator.py"}))
    with zipfile.ZipFile(content, "a") as packed:
        packed.writestr(link, "/bin/echo")
    [(_, package, _)], _ = read(tmp_path, content.getvalue())

    assert [given for given, _ in pairs_in(package)] == [given for given, _ in TESTS]


@pytest.mark.parametrize("ending", ["res", "ans"])
@pytest.mark.parametrize("listing", [{}, {"problems.yaml": "- {id: sum}"}], ids=["alone", "listed"])
def test_two_different_answers_to_every_test_get_a_question(tmp_path, ending, listing):
    files = pairs("t{}.in", f"t{{}}.{ending}") | {f"t{at}.out": "0\n" for at in (1, 2, 3)}
    results, _ = read(tmp_path, under("sum", files) | listing)

    assert sorted(pairs_in(package) for _, package, _ in results) == [[(given, "0\n") for given, _ in TESTS], TESTS]
    assert all(not found.ticked and "two possible answers" in found.doubt for found, _, _ in results)
    assert not any("warning" in notes for _, _, notes in results)


@pytest.mark.parametrize("ending", ["res", "ans"])
def test_two_equal_answers_need_no_question(tmp_path, ending):
    [(found, package, notes)], _ = read(tmp_path, SUM | pairs("{}.in", f"{{}}.{ending}"))

    assert (found.doubt, pairs_in(package)) == ("", TESTS)
    assert "warning" not in notes


@pytest.mark.parametrize("statement", [{}, {"statement.md": "Add."}])
def test_small_and_large_tests_are_one_problem(tmp_path, statement):
    [(_, package, _)], _ = read(tmp_path, under("moat", under("small", SUM) | under("large", OTHER) | statement))

    assert len(pairs_in(package)) == 4


@pytest.mark.parametrize("name", ["add.tgz", "add.tar.gz"])
def test_a_tar_file_is_read_like_a_zip_also_inside_one(tmp_path, name):
    packed = tar(under("add", sinol()))
    for at, (content, dropped) in enumerate([(packed, name), (archive({f"day1/{name}": packed}), "cup.zip")]):
        [(found, package, _)], _ = read(tmp_path / str(at), content, dropped)

        assert (found.name, pairs_in(package)) == ("add", TESTS)


@pytest.mark.parametrize(
    ("content", "fault"),
    [
        (tar(SUM)[:-30], "damaged"),
        (gzip.compress(b"not a tar file" * 100), "damaged, or is not a tar file"),
        (tar({"../outside.in": "1"}), "'../outside.in'"),
    ],
    ids=["cut", "no tar", "leads out"],
)
def test_a_bad_tar_file_is_refused(tmp_path, content, fault):
    [(found, _, _)], _ = read(tmp_path, content, "sum.tgz")

    assert fault in found.fault


@pytest.mark.parametrize(
    ("files", "fault"),
    [
        ({"big": b"0" * 2000}, "unpacked it has more"),
        (dict.fromkeys("abcd", ""), "more than the limit of 3 entries"),
        ({"n" * (2 << 20): ""}, "header has more"),
    ],
    ids=["bytes", "entries", "header"],
)
def test_a_tar_file_is_read_within_bounds(files, fault):
    with pytest.raises(BadArchive, match=fault):
        tar_reader.repack_as_zip(io.BytesIO(tar(files)), io.BytesIO(), max_bytes=1000, max_entries=3)


def test_a_contests_only_pdf_is_every_problems_statement_with_a_warning(tmp_path):
    results, _ = read(tmp_path, under("A", SUM) | under("B", problem("B")) | {"cup.pdf": PDF, "solutions.pdf": b"%PDF secret"})

    for _, package, notes in results:
        assert [path.read_bytes() for path in package.glob("**/*.pdf")] == [PDF]
        assert "warning: cup.pdf lies beside the problems" in notes


@pytest.mark.parametrize(("last", "warns"), [("Their sum.", False), ("Solution", True)])
def test_a_contests_pdf_needs_no_warning_if_it_has_only_statements(tmp_path, last, warns):
    booklet = {"cup.pdf": pdf_saying("Input", "Two numbers.", "Output", last)}
    results, _ = read(tmp_path, under("A", SUM) | under("B", problem("B")) | booklet)

    assert ["warning: cup.pdf" in notes for _, _, notes in results] == [warns, warns]


def test_solutions_and_headers_come_from_elsewhere_in_the_repository(tmp_path):
    checker = {"check/checker.cpp": '#include "../../common/shares.h"\nint main() {}'}
    elsewhere = {"Code/AC/SUM.py": ADD, "common/shares.h": "int share;"}
    (task, plain), _ = read(tmp_path, under("task", cms() | checker) | under("work/SUM", OTHER) | elsewhere)

    assert [path.read_text() for path in plain[1].glob("submissions/other/*")] == [ADD]
    assert "int share;" in (task[1] / "output_validator/checker.cpp").read_text()
    assert "warning" not in task[2] + plain[2]


def test_a_problem_with_a_statement_from_elsewhere_keeps_the_repositorys_headers(tmp_path):
    generator = {"tests/TESTSET": "cxx_generator(src='gen.cc')", "tests/gen.cc": '#include "testlib.h"'}
    elsewhere = {"html/A.html": "Add.", "common/testlib.h": "int rnd;"}
    [(_, package, notes)], _ = read(tmp_path, under("A", RIME | generator) | elsewhere)

    assert "warning: html/A.html is taken as its statement" in notes
    assert "int rnd;" in next(package.glob("generators/**/gen.cc")).read_text()


def test_a_statement_from_elsewhere_is_taken_without_asking_if_it_reads_as_one(tmp_path):
    page = "<h3>Input</h3>\nTwo numbers.\n<h3>Output</h3>\nTheir sum."
    tests = {"tests/1.in": "1 2", "tests/1.diff": "3"}

    [(found, _, notes)], _ = read(tmp_path, under("A", RIME | tests) | {"html/A.html": page})

    assert found.doubt == ""
    assert "html/A.html is taken as its statement" in notes


@pytest.mark.parametrize(("last", "warns"), [("Their sum.", False), ("It takes O(n).", True)])
@pytest.mark.parametrize("task", [BARE_CMS, BARE_TPS, SUM], ids=["CMS", "TPS", "plain"])
def test_a_statement_comes_from_a_shared_folder_in_any_format(tmp_path, task, last, warns):
    text = f"\\textbf{{Input:}}\nTwo numbers.\n\\textbf{{Output:}}\n{last}"

    [(found, package, notes)], _ = read(tmp_path, under("sum", task) | {"tex/sum.tex": text})

    assert found.doubt == ""
    assert (package / "statement/problem.en.tex").read_text() == text
    assert ("warning: tex/sum.tex is taken" in notes) is warns


def test_a_shared_statement_gets_the_commands_of_its_booklet(tmp_path):
    booklet = {
        "tex/main.tex": "\\documentclass{book}\n\\include{parts/sum}",
        "tex/main.sty": "\\newcommand{\\gap}{\\vskip 3mm}\n\\newcommand{\\hint}{Use a plus.}\n",
        "tex/parts/sum.tex": "Add.\\gap",
    }

    [(_, package, _)], _ = read(tmp_path, under("sum", BARE_CMS) | booklet)

    text = (package / "statement/problem.en.tex").read_text()
    assert text == "\\newcommand{\\gap}{\\vskip 3mm}Add.\\gap"


def test_a_shared_document_with_a_solution_is_not_shown(tmp_path):
    text = "Add.\n\\section{Solution}\nUse a plus."

    [(_, package, notes)], _ = read(tmp_path, under("sum", BARE_CMS) | {"tex/sum.tex": text})

    assert not list(package.glob("statement/*"))
    assert "tex/sum.tex is not taken as its statement" in notes


def test_a_statement_is_not_taken_if_two_problems_have_its_name(tmp_path):
    first = under("day1/sum", SUM | {"statement.md": "Add."})

    results, _ = read(tmp_path, first | under("day2/sum", OTHER) | {"day1/tex/sum.tex": "Add."})

    assert not list(results[1][1].glob("statement/*"))


@pytest.mark.parametrize("task", [BARE_CMS, BARE_TPS, RIME], ids=["CMS", "TPS", "Rime"])
def test_a_problem_with_a_recipe_is_preferred_to_its_export(tmp_path, task):
    [(found, package, _)], skipped = read(tmp_path, under("sum", task | under("aoj", SUM)))

    assert (found.ticked, found.doubt, skipped) == (True, "", ["sum/aoj"])
    assert (package / "generators").is_dir()


def test_the_export_is_proposed_if_the_recipe_cannot_be_followed(tmp_path):
    files = under("sum", RIME | {"tests/gen.py3": "print 1"} | under("aoj", SUM))

    with Search().readings_of(io.BytesIO(archive(files)), name="cup.zip") as readings:
        assert [(found.key, bool(found.doubt)) for found in readings.best()] == [("sum/aoj", True)]


@pytest.mark.parametrize(
    ("files", "warns"),
    [
        ({"problem.yaml": "name: Sum"}, False),
        ({"problem.yaml": "validator_flags: space_change_sensitive"}, True),
        ({"output_validators/own/check.py": ""}, True),
        ({"config.yml": "checker: {source: check.py}"}, True),
    ],
)
def test_the_line_ends_of_answers_matter_only_if_space_can_count(tmp_path, files, warns):
    root = write_files(tmp_path, files | {"data/secret/1.ans": b"3\r\n"})

    assert bool(list(saved_on_windows(root))) is warns


def test_a_template_and_archives_of_solutions_are_named_and_are_not_faults(tmp_path):
    files = under("sum", problem("Sum")) | under("template", problem("Title")) | {"contest.yaml": "problems: [sum]"}
    results, skipped = read(tmp_path, files | {"cpp.zip": archive({"a.cpp": ""})})

    assert [found.name for found, _, _ in results] == ["sum"]
    assert skipped == ["cpp.zip", "template"]


def test_copies_do_not_change_the_titles_of_numbered_folders(tmp_path):
    tests = {at: {"1.in": f"{at}\n", "1.out": "0\n"} for at in (1, 2, 3)}
    files = {name: text for at in tests for name, text in under(f"cup-main/{at}", tests[at]).items()}
    results, _ = read(tmp_path, files | {f"cup-main/export/easy/{at}.zip": archive(tests[at]) for at in (1, 3)})

    titles = [(package / "problem.yaml").read_text().split("\n")[1] for found, package, _ in results if found.ticked]
    assert titles == ["name: '1'", "name: '2'", "name: '3'"]


def test_generators_of_an_unknown_tool_are_named_as_the_reason(tmp_path):
    [(found, _, _)], _ = read(tmp_path, {"sum/info.toml": "", "sum/gen/random.cpp": "", "sum/sol/correct.cpp": ""})

    assert "It has generators such as sum/gen/random.cpp, but no tests" in found.fault


@pytest.mark.parametrize(
    ("content", "sign"),
    [
        ("3\u00a04\n".encode(), "no-break space"),
        ("3\u200b 4\n".encode(), "an invisible character"),
        ("\u22123 4\n".encode(), "a minus sign"),
        (b"3 4\n\x1a\n", "Ctrl-Z"),
        ("żółć\n".encode("cp1250"), "not in UTF-8"),
        ("3 4\n".encode("utf-16-le"), "UTF-16"),
        ("żółć 3-4\n".encode(), None),
        ("ż".encode() * 100_000 + b"\n", None),
        (b"\0\1\2\xff\x1a", None),
    ],
    ids=range(9),
)
def test_characters_that_a_program_does_not_expect_get_a_warning(tmp_path, content, sign):
    warnings = list(saved_on_windows(write_files(tmp_path, {"data/secret/1.in": content})))

    assert [sign in warning for warning in warnings] == ([True] if sign else [])


@pytest.mark.parametrize(
    ("program", "warns"),
    [("print(1000, 1000)", False), ("import sys\nopen(sys.argv[1]), open(sys.argv[2])", True)],
)
def test_a_program_among_the_tests_gets_a_warning_only_if_it_could_judge(tmp_path, program, warns):
    files = problem("Sum") | {"submissions/accepted/add.py": ADD, "data/secret/max.py": program}

    notes = "\n".join(account_for_package(write_files(tmp_path, files)))

    assert ("These programs are not used" in notes) is warns
