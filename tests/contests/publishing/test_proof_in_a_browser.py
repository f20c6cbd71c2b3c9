"""A reader saves the three files from the page of results, and runs the command that the page shows."""

import shlex
import subprocess
import sys

import pytest

from contests.models import Publication
from tests.support.pages.browser import PHONE
from tests.support.scenes.checker import publish

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]
DESKTOP = {"width": 1366, "height": 768}


def fits(page) -> bool:
    return page.evaluate("document.documentElement.scrollWidth <= innerWidth")


@pytest.mark.exhaustive
def test_the_saved_files_have_the_names_that_the_command_uses(cup, clock, *, visit, log_in, shoot, tmp_path):
    cup.at("running")
    cup.judged(cup.ravens, "Accepted")
    clock.forward(hours=6)
    publish(cup.activity)
    page = visit(DESKTOP)
    page.goto("/contests/cup/results")

    for link in page.locator("a[download]").all():
        with page.expect_download() as saved:
            link.click()
        saved.value.save_as(tmp_path / saved.value.suggested_filename)
    _, *arguments = shlex.split(page.locator("pre").inner_text())

    assert subprocess.check_output([sys.executable, "-I", "-S", *arguments], cwd=tmp_path, text=True) == "equal: 2 teams, 1 submission\n"
    for name in ("results", "publication"):
        if name == "publication":
            log_in(page, f"/admin/contests/publication/{Publication.objects.get().id}/change/")
        for size in (PHONE, DESKTOP):
            page.set_viewport_size(size)
            shoot(page, f"proof-{name}-{size['width']}")
            assert fits(page)
