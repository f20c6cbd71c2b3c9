"""All statements in one: a PDF where every problem has one, else a page that can be printed."""

import io

import pytest
from pypdf import PdfReader

from contests.demo.packages import package
from contests.models import Assignment, Round
from contests.pools.routing import assign
from contests.problems import joined_pdf
from contests.visibility.access import Role
from tests import factories
from tests.factories import ProblemFactory, ProblemVersionFactory, RoundFactory
from tests.support.pages.reading import links, texts, words
from tests.support.pages.site import Cup, pdf, with_statements


@pytest.fixture
def add(cup: Cup):
    """`add(files, title)`: one more problem, with these statements."""

    def one_more(files: dict[str, bytes], title: str = "Harbour", into: Round | None = None) -> Assignment:
        letter = "ABCDEFGH"[Assignment.objects.count()]
        problem = ProblemFactory(title=title, organization=cup.activity.organization_id)
        ProblemVersionFactory(problem=problem, package=factories.package(with_statements(package("A"), files)))
        return assign(into or Round.objects.get(), problem, slug=letter)

    cup.at("running")
    return one_more


@pytest.mark.quick
def test_texts_come_on_one_page_with_limits_and_samples_and_a_pdf_as_a_link(cup, add):
    add({"statement.pdf": pdf("Harbour")}, title="Harbour <cranes>")
    add({}, title="On paper")

    page = cup.browser(Role.TEAM).get("/contests/cup/statements")

    assert texts(page, "h2.title") == ["A Zebra crossing", "B Harbour <cranes>", "C On paper"]
    assert ["Memory" in facts for facts in texts(page, ".facts")] == [True] * 3
    assert texts(page, "h3").count("Input 1") == 3
    assert links(page, "Open the PDF") == ["/contests/cup/problems/B/statement.pdf"]
    assert "The jury hands this problem out on paper." in words(page)


def test_pdfs_come_as_one_with_a_bookmark_for_each_problem(cup, add):
    cup.new_version({"statement.pdf": pdf("A")})
    add({"statement.pdf": pdf("B"), "statement.en.md": b"As text, too"}, title="Überfahrt (Ж) \\")

    answer = cup.browser(Role.PUBLIC).get("/contests/cup/statements")

    assert answer.headers["Content-Type"] == "application/pdf"
    whole = PdfReader(io.BytesIO(answer.content))
    assert [getattr(mark, "title", "") for mark in whole.outline] == ["A Zebra crossing", "B Überfahrt (Ж) \\"]
    assert len(whole.pages) == 2


@pytest.mark.parametrize("content", [b"", b"%PDF-1.7 and nothing", pdf("locked", password="secret"), pdf("torn")[:-200]])
def test_a_pdf_that_cannot_be_read_says_so_on_its_page_and_the_others_come(cup, add, content):
    cup.new_version({"statement.pdf": content})
    add({"statement.pdf": pdf("B")})

    whole = PdfReader(io.BytesIO(cup.browser(Role.TEAM).get("/contests/cup/statements").content))

    assert len(whole.pages) == 2
    assert "The PDF of problem A cannot be joined" in whole.pages[0].extract_text()


def test_a_pdf_that_needs_too_much_memory_is_left_out_of_the_joined_one(cup, add, forking, monkeypatch):
    costly = pdf("costly")
    cup.new_version({"statement.pdf": costly})
    add({"statement.pdf": pdf("B")})

    def read(stream):
        if stream.getvalue() == costly:
            bytearray(2 * 1024**3)
        return PdfReader(stream)

    monkeypatch.setattr(joined_pdf, "PdfReader", read)
    whole = PdfReader(io.BytesIO(cup.browser(Role.TEAM).get("/contests/cup/statements").content))

    assert ["cannot be joined" in page.extract_text() for page in whole.pages] == [True, False]


@pytest.mark.quick
def test_problems_of_a_later_part_are_not_among_them(cup, add):
    add({}, title="Harbour", into=RoundFactory(activity=cup.activity, title="Second", position=2, opens_at=cup.activity.closes_at))

    assert "Harbour" not in cup.browser(Role.TEAM).get("/contests/cup/statements").content.decode()
