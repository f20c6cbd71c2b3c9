"""Statements in LaTeX, Markdown and HTML become pages, and the director hears of what was lost."""

import base64
import io
import random
import re

import pytest
from PIL import Image
from pypdf import PdfWriter
from pypdf.generic import RectangleObject

from contests.errors import PackageRefused
from judging.models import Problem
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import attributes, elements, texts, words
from tests.support.pages.site import pdf
from tests.support.problems.statements import MD, PAGE, SVG, TEX, image, status

KATTIS = r"""\problemname{Ferry}
% spoiler one
\newcommand{\maxn}{7531}
\illustration{0.3}{boat}{A boat.

Public domain.}
The ferry is 50\% full, \verb|a % b|, $x % spoiler two
+ y$. \iffalse spoiler \ifx a b \fi three \else Shown. \fi
\begin{comment}
spoiler four
\end{comment}
\begin{Input}
Two counts, $n \le \maxn$ and $m \le \constant{most}$.
\end{Input}
\nextsample
\begin{Output}\input{parts/output}\end{Output}
\begin{tabular}{|l|r|}\hline Group & Points\\ \noalign{\smallskip} one & 30\\ \hline\end{tabular}
\begin{figure}[h]\centering\includegraphics[width=0.5\textwidth]{route.pdf}\caption{The route.}\end{figure}
\endinput
spoiler five
"""


def cropped_figure():
    pages, content = PdfWriter(), io.BytesIO()
    pages.add_blank_page(595, 842).cropbox = RectangleObject((0, 0, 200, 50))
    pages.write(content)
    return content.getvalue()


def pictures(team, page):
    return [team.get(address).getvalue() for address in attributes(page, ".text img", "src")]


def test_latex_has_its_formulas_tables_and_pictures_and_no_comment(drop, pandoc):
    beside = {"boat.jpg": image("JPEG"), "route.pdf": cropped_figure(), "solution.tex": "spoiler", "parts/output.tex": "The sum. % spoiler"}
    team = drop({TEX: KATTIS} | {f"statement/{name}": content for name, content in beside.items()}, "constants: {most: 864}")

    page = team.get(PAGE)

    assert status() == ("readable", "")
    assert re.search(r"50% full, a % b.*Shown. Input Two counts.*7531.*864.*Input 1.*Output The sum.*The route", words(page))
    assert b"spoiler" not in page.content
    assert "\\" not in words(page)
    assert len(elements(page, ".text math")) == 3
    assert texts(page, ".text td[align=right]")[-1] == "30"
    assert not elements(page, ".text [style]")
    assert [Image.open(io.BytesIO(one)).size for one in pictures(team, page)] == [(8, 8), (1600, 400)]


def test_what_latex_loses_is_named_and_no_secret_file_is_read(drop, pandoc, tmp_path):
    (tmp_path / "outside.tex").write_text("spoiler")
    (tmp_path / "outside.png").write_bytes(image())
    text = r"""Start. \input{solution} \verbatiminput{../data/secret/1.ans} \input{OUT} \includegraphics{OUT} \oddity{words} $\nowhere$
    \newcommand{\take}{\input}\take{OUT} \begin{tikzpicture}\drow (0,0);\end{tikzpicture}""".replace("OUT", str(tmp_path / "outside"))

    page = drop({TEX: text, "statement/solution.tex": "spoiler", "data/secret/1.ans": "spoiler"}).get(PAGE)

    state, notes = status()
    assert state == "incomplete"
    assert [name for name in ("solution", "1.ans", "The picture", "oddity", "nowhere", "tikzpicture") if name not in notes] == []
    assert "A part of this statement cannot be shown" in words(page)
    assert b"spoiler" not in page.content
    assert not elements(page, ".text img")


def test_latex_keeps_what_pandoc_alone_drops_without_a_message(drop, pandoc):
    text = r"""\noindent{a}\quad b \vspace*{1cm}{c} \begin{itemize}\item[d] e\end{itemize} \begin{center}\caption{f}\end{center}
    \newif\ifjury \ifjury spoiler \else g \fi \ifdefined\answers spoiler \fi \if0 spoiler \fi {\color{red} h}"""

    page = drop({TEX: text}).get(PAGE)

    assert texts(page, ".text") == ["a b c d e f g h"]
    assert texts(page, ".text [color=red]") == ["h"]
    assert status() == ("readable", "")


def test_a_reference_to_another_problem_is_shown_by_its_name_and_noted(drop, pandoc):
    text = r"\section{Rules}\label{rules} See problem~\ref{problem:elm} and part \ref{rules}. "
    text += r"$(x+y)\operatorname{mod}N + 2\operatorname{div}^2 x$"

    page = drop({TEX: text}).get(PAGE)

    assert "See problem elm and part 1" in words(page)
    assert len(elements(page, "math mspace")) == 2
    assert "It refers to problem:elm" in status()[1]


@first_in_gate(
    ("text", "cause"),
    [("spoiler \\begin{itemize}", "cannot be read"), (r"\input{problem.en}", "levels deep"), ("% spoiler", "no text")],
)
def test_latex_that_makes_no_page_is_never_shown_as_source(drop, pandoc, text, cause):
    page = drop({TEX: text}).get(PAGE)

    assert status()[0] == "incomplete"
    assert cause in status()[1]
    assert "This statement cannot be shown" in words(page)
    assert b"spoiler" not in page.content


@first_in_gate(("text", "shown"), [("Whole.", "div"), (r"Half \oddity{of it}.", "iframe")])
def test_the_packages_pdf_stands_in_for_an_incomplete_page(drop, pandoc, text, shown):
    page = drop({TEX: text, "problem.pdf": pdf("B")}).get(PAGE)

    assert [one.name for one in elements(page, ".text, iframe")] == [shown]
    assert status()[0] == "readable"


def test_markdown_has_pictures_footnotes_and_samples_in_their_places(drop):
    photo = io.BytesIO()
    Image.frombytes("RGB", (640, 640), random.Random(1).randbytes(640 * 640 * 3)).save(photo, "PNG")
    files = {"map.svg": SVG, "img/map.png": image(), "größe.png": image(color="blue"), "photo.png": photo.getvalue()}
    text = "".join(f"![]({name})" for name in files) + "A vector<int>, <a> <b>[^1] <!-- spoiler -->\n\n{{nextsample}}\n\nEnd\n\n[^1]: Fine."
    team = drop({MD: text} | {f"statement/{name}": content for name, content in files.items()})

    page = team.get(PAGE)

    svg, *others = pictures(team, page)
    assert status() == ("readable", "")
    assert others == list(files.values())[1:]
    assert b"circle" in svg
    assert b"alert" not in svg
    assert re.search(r"A vector<int>, <a> <b> \[1\] Input 1.*End Fine", words(page))
    assert texts(page, attributes(page, ".text sup a", "href")[0])[0].startswith("Fine.")
    assert len(elements(page, ".sample")) == 1
    assert b"spoiler" not in page.content


def test_a_formula_stays_on_the_line_of_its_punctuation(drop):
    page = drop({MD: "Read $n$ ($n < 9$), then $m$.\n\n$$n + m$$"}).get(PAGE)

    assert ["".join(text.split()) for text in texts(page, ".text .unbroken")] == ["(n<9),", "m."]


def test_html_keeps_formulas_and_embedded_pictures_and_nothing_that_acts(drop):
    text = rf"""<title>spoiler</title><!-- spoiler --><script>spoiler</script><p id="sent" onclick="spoiler">\(a &lt; b\) costs $5 or $6</p>
    <IMG alt='A' SRC='data:image/png;base64,{base64.b64encode(image()).decode()}'>{SVG}<img src="https://example.invalid/far.png">
    <img src="torn.png">"""
    team = drop({"problem.html": text, "torn.png": image()[:30]})

    page = team.get(PAGE)

    assert texts(page, ".text p") == ["a<b costs $5 or $6"]
    assert [one[:4] for one in pictures(team, page)] == [b"\x89PNG", b"<svg"]
    assert len(elements(page, "#sent")) == 1
    assert b"spoiler" not in page.content
    assert re.search("far.png is on another site.*torn.png cannot be read", status()[1])


@first_in_gate("encoding", ["utf-8-sig", "utf-16", "utf-16-le"])
def test_a_statement_is_read_as_editors_save_it(drop, encoding):
    page = drop({MD: "# Größe\r\n\r\nText\r\n".encode(encoding)}).get(PAGE)

    assert texts(page, ".text h1") == ["Größe"]
    assert status() == ("readable", "")


def test_a_huge_statement_is_refused_with_the_limit(drop):
    with pytest.raises(PackageRefused) as refusal:
        drop({MD: "Line *12* has $a_{12} \\le n$.\n\n" * 27_000})

    assert "problem.en.md: a statement may have 256 KB" in refusal.value.detail


def test_markdown_keeps_placeholders_and_loses_comments_of_several_paragraphs(drop):
    text = "Read <row> <col>, <title> and <time>. <!-- spoiler\n\nspoiler --> `<!-- a -->` x<sup>2</sup>\n\n```\n<!--\n\nb -->\n```"

    page = drop({MD: text}).get(PAGE)

    assert "Read <row> <col>, <title> and <time>." in words(page)
    assert texts(page, ".text code, .text sup") == ["<!-- a -->", "2", "<!-- b -->"]
    assert b"spoiler" not in page.content


def test_what_html_hides_stays_hidden(drop):
    text = 'One <div style="DISPLAY: none"><div>spoiler</div>spoiler</div><img hidden src="a.png">two <p hidden>spoiler</p> three'

    page = drop({"problem.html": text, "a.png": image()}).get(PAGE)

    assert (texts(page, ".text"), elements(page, ".text img")) == (["One two three"], [])
    assert status() == ("readable", "problem.html: Text or pictures that it hides were left out.")


def test_latex_with_harmless_commands_and_doubled_returns_is_whole(drop, pandoc):
    text = "Up to $5 \\text{ m}$ \\linebreak or 5 \\text{M}.\\hfill\\break Then\\goodbreak\\ \\textbf{two\nlines}.\n"

    page = drop({TEX: text.replace("\n", "\r\r\n")}).get(PAGE)

    assert status() == ("readable", "")
    assert re.search(r"or 5 M ?\. Then two lines", words(page))
    assert len(elements(page, ".text br")) == 2


def test_the_layout_of_latexs_pages_is_no_loss(drop, pandoc):
    preamble = [
        r"\documentclass{article}",
        r"\fancyhf{}\lhead{Cup}\cfoot{\thepage}",
        r"\titleformat{\section}{\large}{}{0em}{}",
        r"\ownstyle{a}",
    ]
    page = drop({TEX: "\n".join([*preamble, r"\begin{document}", r"\rhead{Day 1}Add.", r"\end{document}"])}).get(PAGE)

    assert status() == ("readable", "")
    assert "Add." in words(page)


def test_latex_conditions_know_what_was_defined_in_any_file(drop, pandoc):
    words_file = r"\ifx\problemname\undefined\documentclass{own}spoiler\fi\newcommand{\heading}{Given}"
    text = r"\ifx\heading\undefined\input{words}\fi \heading. \ifdefined\heading Known.\else spoiler\fi \ifx\undefined\heading spoiler\fi"

    page = drop({TEX: text, "statement/words.tex": words_file}).get(PAGE)

    assert status() == ("readable", "")
    assert "Given. Known." in words(page)
    assert b"spoiler" not in page.content


@first_in_gate(
    ("text", "cause"),
    [
        (r"Text. \begin{itemize} \item a }", r"expecting \end{itemize}"),
        ("\\textbf{a\n\nb}", "(line 3, column 1): an empty line inside braces"),
    ],
)
def test_a_latex_error_names_its_place_and_cause(drop, pandoc, text, cause):
    drop({TEX: text}).get(PAGE)

    assert cause in status()[1]
    assert "WARNING" not in status()[1]


@first_in_gate(("heading", "headings"), [("salt & *pepper*", []), ("Salz und Pfeffer", ["Salz und Pfeffer"])])
def test_a_first_heading_does_not_repeat_the_title(drop, heading, headings):
    team = drop({MD: f"# {heading}\n\nText."})
    Problem.objects.update(title="Salt & Pepper")

    assert texts(team.get(PAGE), ".text h1") == headings


@first_in_gate(
    ("text", "formulas"),
    [
        ("<script>MathJax.Hub.Config({tex2jax: {inlineMath: [['$','$']]}})</script><p>Read $N$, for $5 or $6.</p>", 1),
        (r"<p>Read $N$, with $0 \leq N < 9$.</p><pre>$a_1$</pre>", 2),
        (r"<p>It costs 5$ or 6$.</p><code>$a_1$</code>", 0),
    ],
)
def test_single_dollars_in_html_are_formulas_only_where_the_page_means_that(drop, text, formulas):
    page = drop({"statement/problem.en.html": text}).get(PAGE)

    assert len(elements(page, ".text math")) == formulas


def test_the_directive_of_a_server_page_is_not_shown(drop):
    text = '<%@ page pageEncoding="UTF-8"%>\n<p>Add.</p>'
    page = drop({"statement/problem.en.html": text}).get(PAGE)

    assert texts(page, ".text") == ["Add."]


@first_in_gate(
    ("line", "is_whole"),
    [(r"\clearpage", True), ("    \\subtasks", True), (r"\subtasks", False)],
)
def test_a_command_of_latex_in_markdown_is_a_loss_unless_it_is_layout(drop, line, is_whole):
    team = drop({MD: f"Add two numbers.\n\n{line}\n"})

    assert "clearpage" not in words(team.get(PAGE))
    assert ("is LaTeX" not in status()[1]) is is_whole
