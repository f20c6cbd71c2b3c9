"""The encoding of a new statement is never guessed, and its problem is imported all the same."""

import io
import zipfile

import pytest

from contests.errors import PackageRefused
from contests.problems import packages
from contests.problems.statements.background import pages_of
from contests.problems.statements.contents import extracted
from judging.files.blobs import open_file
from tests.support.problems.dropping import archive, prepare_one, problem
from tests.support.problems.foreign_problems import cms

pytestmark = pytest.mark.django_db

POLISH = "Żółć gęślą".encode("cp1250")
DECLARED = b'<meta charset="windows-1250"><p>' + POLISH


def prepared(files):
    return prepare_one(io.BytesIO(archive(files)), name="sum.zip")


def pages(kept, problem_type):
    return [page.html for page in pages_of(extracted(kept.sha256, problem_type)).values()]


def native(files):
    return {name: content for name, content in problem("Sum").items() if "statement" not in name} | files


@pytest.mark.parametrize(
    ("files", "name"),
    [
        (native({"statement/problem.pl.md": POLISH}), "statement/problem.pl.md"),
        (cms() | {"statement/statement.md": POLISH}, "statement/statement.md"),
    ],
)
def test_a_statement_in_a_code_page_is_named_and_kept_but_makes_no_page(files, name):
    package, kept = prepared(files)

    assert [note for note in package.notes if "UTF-8" in note] == [
        f"warning: Teams cannot read {name}, which is not UTF-8. Save it as UTF-8, and drop the problem again."
    ]
    assert pages(kept, package.problem_type) == []
    with open_file(kept) as content, zipfile.ZipFile(content) as stored:
        assert POLISH in map(stored.read, stored.namelist())


def test_only_latex_that_a_statement_includes_is_named():
    parts = {"statement/problem.pl.tex": r"\input{story}", "statement/story.tex": POLISH, "statement/draft.tex": POLISH}

    package, _ = prepared(native(parts))

    assert "Teams cannot read statement/story.tex, which" in " ".join(package.notes)


@pytest.mark.parametrize("files", [native({"statement/problem.pl.html": DECLARED}), cms() | {"statement/statement.md": DECLARED}])
def test_a_declared_encoding_is_respected(files):
    package, kept = prepared(files)

    assert "UTF-8" not in " ".join(package.notes)
    assert "Żółć gęślą" in pages(kept, package.problem_type)[0]


def test_a_package_that_an_earlier_release_stored_keeps_its_page():
    content = io.BytesIO(archive(native({"statement/problem.de.md": "Größe".encode("cp1252")})))

    kept = packages.keep(content, name="sum.zip")

    assert "Größe" in pages(kept, packages.read(content, name="sum.zip").problem_type)[0]


def test_a_statement_that_comes_by_itself_is_refused():
    with pytest.raises(PackageRefused, match=r"statement/problem\.md is not UTF-8\. Save it in that encoding"):
        packages.check_handout(io.BytesIO(archive({"statement/problem.md": POLISH, "attachments/a.txt": "1"})))


def test_settings_in_a_code_page_are_read_and_named():
    files = cms()
    files["task.yaml"] = f"{files['task.yaml']}\n# perché\n".encode("cp1252")

    package, _ = prepared(files)

    assert "task.yaml is not UTF-8, so some of its letters cannot be read." in " ".join(package.notes)
