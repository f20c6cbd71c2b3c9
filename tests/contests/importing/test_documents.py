"""The importer takes limits from a statement, and warns if the judging would contradict it."""

import pytest

from contests.importing.formats.documents import holds_only_statement, is_only_statement
from contests.problems.wrong_programs.answers import weaknesses_of_outputs
from tests.support.problems.dropping import under
from tests.support.problems.foreign_problems import converted, pairs, pdf_of_pages, pdf_saying

pytestmark = pytest.mark.quick

SUM = pairs("{}.in", "{}.out")
STATEMENT = "Add.\n\n## Input\n\nTwo numbers.\n\n## Output\n\nTheir sum.\n"


def booklet(*lines):
    """Return a whole contest's PDF, with four pages for each line."""
    return pdf_of_pages(*([line] for line in lines * 4))


@pytest.mark.parametrize(
    ("statement", "time_ms"),
    [
        ({"statement.md": "Time limit: 3 s"}, 3000),
        ({"statements/es.markdown": "Time limit: 3 s"}, 3000),
        ({"statement.pdf": pdf_saying("Time limit: 3 s")}, 3000),
        ({"statement.pdf": booklet("Time limit: 3 s", "Time limit: 3 s")}, 3000),
        ({"statement.pdf": booklet("Time limit: 3 s", "Time limit: 1 s")}, None),
        ({"statement.md": "Time limit: 1 s, or 5 s for Java"}, None),
        ({"statement.tex": "% Time limit: 1 s\nAdd."}, None),
    ],
)
def test_a_folder_gets_the_time_limit_that_its_statement_names(tmp_path, statement, time_ms):
    package, _ = converted(tmp_path, SUM | statement)

    assert package.limits.time_ms == time_ms


@pytest.mark.parametrize(
    ("statement", "warning"),
    [
        ({"statement.md": "If there are several, print any\nof them."}, "Without a checker"),
        ({"statement.md": "Do not print any of the prompts."}, ""),
        ({"statement.pdf": pdf_saying("Subtask 1: 30 points")}, "speak of subtasks"),
        ({"statement.md": "Time limit: 1 s, or 5 s for Java"}, 'says: "Time limit: 1 s, or 5 s for Java"'),
        ({"statement.md": "Time limit: 1 min 30 s"}, "No time limit was taken"),
        ({"statement.md": "Muistiraja: 512 MB"}, 'says: "Muistiraja: 512 MB"'),
        ({"statement.md": "Memory limit: 512 MB"}, ""),
        ({"statement.md": "A file has 100 MB."}, ""),
        ({"Sum.docx": "PK"}, "nor its limits can be read from: Sum.docx"),
        ({"Sum.docx": "PK", "Sum.pdf": pdf_saying("Add.")}, ""),
        ({"README.md": STATEMENT}, ""),
        ({"README.md": f"{STATEMENT}\nSorting takes O(n log n)."}, "Check that teams may see it"),
    ],
)
def test_the_text_of_a_statement_decides_about_warnings(tmp_path, statement, warning):
    _, notes = converted(tmp_path, SUM | statement)

    assert warning in notes
    assert ("warning: " in notes) is bool(warning)


@pytest.mark.parametrize(
    "editorial",
    [
        "\\begin{solution}Sort them.",
        "\\paragraph{Solution} Sort them, and take the largest.",
        "## 3. Solution",
        "Problem A Solution",
        "Solution: sort the numbers, then take the largest.",
        '<h2 id="s">Solution</h2>',
        "## Analysis",
        "解法",
    ],
    ids=lambda text: text[:20],
)
def test_a_text_that_may_hold_the_solution_is_not_only_a_statement(editorial):
    assert is_only_statement(f"{STATEMENT}\nIf there is no solution, print -1.")
    assert not is_only_statement(f"{STATEMENT}\n{editorial}")


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("line_end", ["\n", "\r\n"])
@pytest.mark.parametrize(("lines", "is_read_whole"), [(5, True), (5000, False)])
def test_a_solution_may_stand_in_the_unread_end(tmp_path, encoding, line_end, lines, is_read_whole):
    document = tmp_path / "notes.md"
    document.write_text(STATEMENT + "A long story.\n" * lines, encoding=encoding, newline=line_end)

    assert holds_only_statement(document) is is_read_whole


@pytest.mark.parametrize(("lines", "is_weak"), [(1, True), (9, False)])
def test_one_secret_test_with_many_cases_is_no_weakness(tmp_path, lines, is_weak):
    package, _ = converted(tmp_path, {"all.in": "1 2\n" * lines, "all.out": "3\n" * lines})

    assert bool(list(weaknesses_of_outputs(package))) is is_weak


@pytest.mark.parametrize(("second", "warns"), [("subtask2", True), ("subtask1", False)])
def test_folders_that_are_named_as_subtasks_are_not_joined_in_silence(tmp_path, second, warns):
    files = under("subtask1", SUM) | under(second, {"9.in": "4 5", "9.out": "9"})

    _, notes = converted(tmp_path, files)

    assert ("nothing gives them points" in notes) is warns
