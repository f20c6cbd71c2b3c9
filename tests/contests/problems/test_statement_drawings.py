"""TikZ drawings and EPS pictures in statements."""

import io
import subprocess
from unittest.mock import Mock

import pytest
from PIL import Image

from contests.problems.statements.converter import tikz
from contests.problems.statements.converter.drawings import TooSlow, Undrawn
from contests.problems.statements.converter.source import Source
from tests.support.harness import needs
from tests.support.pages.reading import attributes, words
from tests.support.problems.statements import PAGE, TEX, image, status

pytestmark = pytest.mark.sandbox

STATEMENT = r"""\newcommand{\side}{4} \definecolor{lake}{RGB}{0,0,255} \tikzstyle{water}=[fill=lake]
A lake. \input{lake} A roof. \includegraphics{roof}
"""
LAKE = r"\begin{tikzpicture}\newcommand{\depth}{1} \path[water] (0,0) rectangle (\side,\depth);\end{tikzpicture}"
ROOF = "%!PS-Adobe-3.0 EPSF-3.0\n%%BoundingBox: 0 0 40 20\n1 0 0 setrgbcolor 0 0 40 20 rectfill showpage\n"


@pytest.fixture(autouse=True)
def _programs():
    needs.programs("pdflatex", "gs", install="texlive-pictures ghostscript")
    if subprocess.run(["kpsewhich", "tikz.sty"], capture_output=True, check=False).returncode:
        pytest.skip("needs TikZ: apt-get install texlive-pictures")


@pytest.mark.exhaustive
def test_drawings_are_cropped_pictures_that_use_the_statements_definitions(drop, pandoc):
    team = drop({TEX: STATEMENT, "statement/lake.tex": LAKE, "statement/roof.eps": ROOF})

    page = team.get(PAGE)

    assert status() == ("readable", "")
    assert "water" not in words(page)
    assert shapes(team, page) == [(4, (0, 0, 255)), (2, (255, 0, 0))]


@pytest.mark.exhaustive
def test_a_drawing_sees_no_file_of_the_server(drop, pandoc, tmp_path):
    Image.new("RGB", (8, 8)).save(tmp_path / "outside.png")
    drawing = r"Text. \begin{tikzpicture}\node{\pdfximage{PATH}\pdfrefximage\pdflastximage};\end{tikzpicture}"

    page = drop({TEX: drawing.replace("PATH", str(tmp_path / "outside.png"))}).get(PAGE)

    assert attributes(page, ".text img", "src") == []
    assert "cannot find image file" in status()[1]


WAYS = r"""\newcommand{\range}{$[0,1)$} \pgfmathsetmacro{\side}{1+1} \setlength{\foreignlength}{1pt}
\tikzstyle{water}=[fill=blue,>={Stealth[round]}]

{\bf Lakes} \verb|\def\side{9}| \newcommand{\unused}{\tikz\spoiler;}
\newcommand{\tile}[2][red]{\begin{center}\tikz{\fill[#1] (0,0) rectangle (#2,1);}\end{center}}
Short \tikz[x=1cm] \path[water] (0,0) rectangle (\side,1); then \tile{3} again \tile{3}
\resizebox{\textwidth}{!}{\begin{tikzpicture}[inner sep=0] % \spoiler
  \node{\begin{tikzpicture}\node{\includegraphics[width=4cm,height=1cm]{img/grass}};\end{tikzpicture}};
\end{tikzpicture}} End.
"""


@pytest.mark.exhaustive
def test_drawings_may_be_short_nested_in_macros_and_have_pictures(drop, pandoc):
    team = drop({TEX: WAYS, "statement/img/grass.png": image(color="lime")})

    page = team.get(PAGE)

    assert status() == ("readable", "")
    assert "Short then again End." in words(page)
    assert shapes(team, page) == [(2, (0, 0, 255)), (3, (255, 0, 0)), (3, (255, 0, 0)), (4, (0, 255, 0))]


@pytest.mark.exhaustive
def test_diagrams_of_other_packages_are_drawn_and_not_shown_as_text(drop, pandoc):
    text = r"""Start \[ \begin{tikzcd}Left & Right\end{tikzcd} \]
    \tikz\matrix[matrix of nodes]{1 & 2\\}; end."""

    page = drop({TEX: text}).get(PAGE)

    assert status() == ("readable", "")
    assert "Start end." in words(page)
    assert len(attributes(page, ".text img", "src")) == 2


@pytest.mark.exhaustive
def test_a_drawing_cannot_show_the_solution(drop, pandoc):
    team = drop({TEX: r"Text. \tikz\node{\includegraphics{solution.pdf}};", "statement/solution.pdf": image("PDF")})

    assert shapes(team, team.get(PAGE)) == []
    assert "solution.pdf" in status()[1]


@pytest.mark.exhaustive
@pytest.mark.parametrize(("error", "runs", "reason"), [(TooSlow, 1, "used up the time"), (Undrawn, 100, "may have 100")])
def test_the_work_for_one_statement_is_bounded(monkeypatch, tmp_path, error, runs, reason):
    monkeypatch.setattr(tikz, "tex_to_pdf", tex := Mock(side_effect=error))
    source = Source(tmp_path, tmp_path, tmp_path)

    tikz.Drawings(source).replace("".join(rf"\tikz\node{{{number}}};" * 2 for number in range(150)))

    assert tex.call_count == runs
    assert reason in source.losses[-1]


def shapes(team, page):
    """The ratio of the sides and the colour of each picture."""
    shown = [Image.open(io.BytesIO(team.get(address).getvalue())).convert("RGB") for address in attributes(page, ".text img", "src")]
    return [(round(one.width / one.height), one.getpixel((20, 20))) for one in shown]
