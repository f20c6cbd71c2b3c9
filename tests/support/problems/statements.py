"""Problems with statements, dropped into the running cup."""

import io
import zipfile

import pytest
from PIL import Image

from contests.models import Assignment
from contests.problems import packages
from contests.problems.statements import background, readability
from contests.problems.statements.pandoc import find_pandoc
from contests.visibility.access import Role
from judging.models import present_version
from runners.conda_forge import Unavailable
from tests.runners.agent.icpc import new

PAGE = "/contests/cup/problems/B"
MD, TEX = "statement/problem.en.md", "statement/problem.en.tex"
SVG = '<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9" onload="alert(1)"><script>alert(2)</script><circle r="4"/></svg>'


def image(kind="PNG", color="red"):
    content = io.BytesIO()
    Image.new("RGB", (8, 8), color).save(content, kind)
    return content.getvalue()


def zipped(files, yaml=""):
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        for name, text in new(yaml, **{MD: None} | files).items():
            archive.writestr(name, text)
    content.seek(0)
    return content


def status():
    """What the director is told of problem B."""
    task = Assignment.objects.get(slug="B")
    found = readability(present_version(task), task)
    return found.state, " ".join(found.notes)


@pytest.fixture(scope="session")
def pandoc():
    try:
        return find_pandoc()
    except Unavailable:
        pytest.skip("needs pandoc 3.1.6 or newer, or a network to download it")


@pytest.fixture
def drop(cup):
    """`drop(files, yaml)` adds problem B and returns a team's browser."""

    def dropped(files, yaml=""):
        packages.add(cup.activity, zipped(files, yaml), name="b.zip")
        return cup.browser(Role.TEAM)

    cup.at("running")
    background._known.clear()
    yield dropped
    background._known.clear()
    background._requests.clear()
