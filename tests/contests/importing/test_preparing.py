"""A dropped problem becomes a stored package: unpacked once, with its title and with the shared files that its statement needs."""

import io
import random
import zipfile
from pathlib import Path

import pytest

from contests.importing.problems import Search, prepare
from judging.files import open_file
from runners.agent.packages.zip_reader import Archive
from tests.support.problems.dropping import archive, problem, under
from tests.support.problems.foreign_problems import pairs, pdf_saying

pytestmark = pytest.mark.django_db
TEX = "problem_statement/problem.en.tex"
OAK = problem("Oak")


def prepared(files):
    return [prepare(found) for found in Search().problems_in(io.BytesIO(archive(files)), name="repository.zip")]


def files_in(stored):
    with open_file(stored) as content, zipfile.ZipFile(content) as package:
        return {name: package.read(name).decode() for name in package.namelist()}


@pytest.mark.parametrize("layout", [OAK, under("day/oak", OAK) | under("day/elm", problem("Elm")), under("sum", pairs("{}.in", "{}.out"))])
def test_a_test_is_unpacked_once(monkeypatch, layout):
    large = random.Random(1).randbytes(20_000).hex() + "\n"
    name = [name for name in layout if name.endswith(".in")][-1]
    sizes = []
    pieces = Archive.pieces
    monkeypatch.setattr(Archive, "pieces", lambda self, entry: sizes.append(entry.file_size) or pieces(self, entry))

    prepared(layout | {name: large})

    assert sizes.count(len(large)) == 1


def test_constants_are_not_written_into_a_file_that_two_problems_share():
    def with_constant(title, value):
        return problem(title, f"constants: {{most: {value}}}") | {"submissions/accepted/a.py": Path("../../../shared/a.py")}

    files = under("a", with_constant("Oak", 1)) | under("b", with_constant("Elm", 2)) | {"shared/a.py": "print({{most}})"}

    assert [files_in(stored)["submissions/accepted/a.py"] for _, stored in prepared(files)] == ["print({{most}})"] * 2


@pytest.mark.parametrize(
    ("settings", "statements", "title"),
    [
        ("", {"de": "Fähre", "en": "Ferry"}, "Ferry"),
        ("", {"de": "Fähre", "en-GB": "Ferry"}, "Ferry"),
        ("", {"de": "Fähre", "sv": "Färja"}, "Fähre"),
        ("name: 007", {}, "007"),
        ("name: No", {}, "No"),
        ("name: {de: Fähre, en-GB: Ferry}", {}, "Ferry"),
    ],
)
def test_the_english_title_is_preferred(settings, statements, title):
    texts = {f"problem_statement/problem.{language}.tex": rf"\problemname{{{name}}}" for language, name in statements.items()}

    [(package, _)] = prepared(OAK | {"problem.yaml": settings or "license: cc0"} | texts)

    assert package.title == title


def taken(statement, others):
    """The files that the first problem gets beside its statement."""
    (package, stored), *_ = prepared(under("day/a", OAK | {TEX: statement}) | under("day/b", problem("Elm")) | others)
    beside = {name.rpartition("/")[2]: text for name, text in files_in(stored).items() if name.startswith("problem_statement/")}
    del beside["problem.en.tex"]
    assert any("outside the problem's folder" in note for note in package.notes) is bool(beside)
    return beside


@pytest.mark.parametrize(
    ("statement", "others", "beside"),
    [
        (r"\input{../templates/words.tex}", {"templates/words.tex": "W"}, {"words.tex": "W"}),
        (r"\input{../../words}", {"day/words.tex": "near", "words.tex": "far"}, {"words.tex": "near"}),
        (r"\input{words}", {"x/words.tex": "same", "y/words.tex": "same"}, {"words.tex": "same"}),
        (
            r"\input{all}",
            {"x/all.tex": r"\input{all}\input{x/more}", "x/more.tex": "M"},
            {"all.tex": r"\input{all}\input{x/more}", "more.tex": "M"},
        ),
        (r"\includegraphics[width=1cm]{art/logo}", {"art/logo.svg": "<svg/>"}, {"logo.svg": "<svg/>"}),
    ],
)
def test_a_statement_gets_the_shared_file_that_it_names(statement, others, beside):
    assert taken(statement, others) == beside


@pytest.mark.parametrize(
    ("statement", "others"),
    [
        (r"\input{words}", {"x/words.tex": "one", "y/words.tex": "other"}),
        (r"\input{notes}", {"day/b/problem_statement/notes.tex": "of another problem"}),
        (r"\input{../../../solutions/a}", {"solutions/a.tex": "spoiler"}),
        (r"\includegraphics{fig}", {"editorial/fig.png": "spoiler"}),
        (r"\input{../../b/data/secret/1.ans}", {}),
        (r"% \input{words}", {"x/words.tex": "W"}),
        (r"\input{../../../../../../../../../etc/passwd}\input{" + "x" * 200 + "}\\input{\0}\\input{..}", {}),
    ],
)
def test_no_file_is_taken_that_is_ambiguous_or_secret(statement, others):
    assert taken(statement, others) == {}


def test_two_shared_files_of_one_name_get_a_warning():
    statement = r"\includegraphics{left/fig}\includegraphics{right/fig}"

    [(package, _)] = prepared(under("a", OAK | {TEX: statement}) | {"left/fig.svg": "one", "right/fig.svg": "other"})

    assert "warning: The statement shows another file of the same name in place of right/fig.svg" in package.notes[-1]


def test_the_notes_on_a_plain_folder_name_its_guesses_but_no_conversion():
    [(package, _)] = prepared(under("sum", pairs("{}.in", "{}.out")))

    notes = " ".join(package.notes)
    assert "compared word by word" in notes
    assert "ICPC" not in notes


@pytest.mark.parametrize(
    "limit",
    [{".memlimit": "64"}, {"problem.pdf": pdf_saying("Memory limit: 64 MB")}],
    ids=["hidden file", "statement"],
)
def test_a_scored_package_of_domjudge_gets_the_limit_that_its_settings_lack(limit):
    files = pairs("data/secret/{}.in", "data/secret/{}.ans") | limit
    files["problem.yaml"] = "type: scoring"
    files["data/testdata.yaml"] = "grader_flags: sum"
    files["data/secret/testdata.yaml"] = "accept_score: 100"
    files["submissions/accepted/sum.py"] = "# @EXPECTED_SCORE@: 100"

    [(package, stored)] = prepared(under("sum", files))

    assert "counted as in DOMjudge" in str(package.notes)
    with open_file(stored) as content, zipfile.ZipFile(content) as opened:
        assert b"memory: 64" in opened.read("problem.yaml")
