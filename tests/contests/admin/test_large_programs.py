"""The jury's page of any program is cheap: without colours, or cut, if need be."""

import random

import pytest

from contests.admin.submissions.program import program_of
from contests.visibility.access import Role
from judging.files.source_text import is_binary, legible
from tests.support.jobs.ledger import damage
from tests.support.pages.reading import elements, links, words
from tests.support.problems.dropping import archive


@pytest.fixture
def page_of(cup):
    cup.at("running")
    jury = cup.browser(Role.JURY)
    return lambda sent: jury.get(f"/admin/contest/cup/submissions/{sent.id}/")


def test_a_program_that_keeps_the_lexer_busy_is_shown_without_colours_and_still_compared(cup):
    cup.at("running")
    # The lexer searches the whole rest for the end of each comment.
    usual, odd = (cup.sent(cup.ravens, b"class A{\n" + b"/* /* /* /*\n" * lines + b"}<b>") for lines in (1, 2900))
    damage("UPDATE judging_submissionfile SET file_name = 'A.java'")

    rows = program_of(odd, usual, with_gone=False).rows

    assert [(row.text, row.mark) for row in (rows[0], rows[-1])] == [("class A{", ""), ("}&lt;b&gt;", "")]
    assert sum(row.mark == "new" for row in rows) == 2899


@pytest.mark.exhaustive
def test_a_program_of_very_many_lines_is_cut_and_says_so(cup, page_of):
    page = page_of(cup.sent(cup.ravens, b"1,\n" * 20_000))

    assert len(elements(page, ".az-program li")) == 3000
    assert "Only the beginning is shown." in words(page)


@pytest.mark.parametrize(
    ("text", "pieces", "is_cut"),
    [("a\nb\nc\n", [1, 1, 1], False), ("a\nb\nc\nd", [1, 1, 1], True), ("\n" * 9, [0, 0, 0], True), ("\u200b" * 9, [3], True)],
)
def test_lines_and_marked_characters_count_towards_one_limit(text, pieces, is_cut):
    shown = legible(text.encode(), most=3)

    assert ([len(line) for line in shown.lines], shown.is_cut) == (pieces, is_cut)


def test_a_zip_is_offered_for_download_and_not_shown_as_text(cup, page_of):
    zipped = archive({"main.py": "print(1)"})
    sent, team = cup.sent(cup.ravens, zipped), cup.browser(Role.TEAM)

    own = team.get(f"/contests/cup/submissions/{sent.id}")

    for page in (page_of(sent), own):
        assert "This file is not text." in words(page)
        assert "main.py" not in words(page)
    assert b"".join(team.get(links(own, "Download")[0])) == zipped


def test_text_in_any_encoding_is_not_taken_for_binary():
    texts = [("print('ü')\n" * 200).encode(encoding) for encoding in ("utf-8", "utf-16", "utf-16-le", "utf-32", "cp1252")]

    assert not any(map(is_binary, [*texts, b"", b"print(1) #\0\n"]))
    assert all(map(is_binary, [b"\x7fELF" + bytes(200), random.Random(1).randbytes(5000)]))
