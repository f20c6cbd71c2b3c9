"""A contest of twelve problems and sixty teams, made by a director who has the ZIP files and a table."""

import io
import zipfile

import pytest

from contests.demo.packages import package
from contests.models import Activity, Assignment, Participant
from tests.support.pages.browser import PHONE
from tests.support.problems.dropping import finish_import
from tests.system.browser.asking import told

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]
TITLES = (
    *("Apple Queue", "Bridge Tolls", "Crane Puzzle", "Dry Docks", "Elk Crossing", "Ferry Tickets"),
    *("Glacier Paths", "Harbour Lights", "Ice Fishing", "Jetty Repair", "Kelp Farm", "Lighthouse"),
)
TEAMS = "Number,Team,University,Login\n" + "".join(f"{n},Team Nr {n},University {n % 9},nordic-{n}\n" for n in range(1, 61))


def zips(tmp_path, titles=TITLES):
    """Each problem's package as a file of its own, with a solution of the jury."""
    files = []
    for place, title in enumerate(titles):
        path = tmp_path / f"{title.lower().replace(' ', '-')}.zip"
        content = io.BytesIO(package(f"lakes/{'ABCDEFGH'[place % 8]}"))
        with zipfile.ZipFile(content, "a") as archive:
            archive.writestr("submissions/accepted/right.py", f"print('{title}')\n")
        path.write_bytes(content.getvalue())
        files.append(path)
    return files


@pytest.fixture
def clicks():
    """Counts what the director clicks."""

    class Clicks:
        number = 0

        def __call__(self, target):
            self.number += 1
            target.click()

    return Clicks()


def test_a_contest_of_twelve_problems_and_sixty_teams_takes_25_clicks(visit, log_in, shoot, tmp_path, clicks):
    page = visit()
    log_in(page, "/admin/contests/activity/")

    clicks(page.get_by_role("link", name="New contest").first)
    clicks(page.get_by_label("Name"))
    page.keyboard.type("Nordic Final 2026")
    shoot(page, "new-contest-1")
    clicks(page.get_by_role("button", name="Continue with problems"))

    clicks.number += 2  # the field, and the files in the browser's own window
    page.locator("input[name=package]").set_input_files(zips(tmp_path))
    finish_import(page)
    page.get_by_role("link", name="Lighthouse").wait_for()
    shoot(page, "new-contest-2")
    clicks(page.get_by_role("link", name="Continue with teams"))

    clicks(page.get_by_role("button", name="Paste a table or choose a file"))
    dialog = page.get_by_role("dialog")
    clicks.number += 2
    dialog.locator("input[type=file]").set_input_files({"name": "teams.csv", "mimeType": "text/csv", "buffer": TEAMS.encode()})
    clicks(dialog.get_by_role("button", name="Go on"))
    dialog.get_by_text("University 8").first.wait_for()
    shoot(page, "new-contest-3")
    clicks(dialog.get_by_role("button", name="Save 60 teams"))
    dialog.get_by_role("heading", name="60 teams joined Nordic Final 2026.").wait_for()
    shoot(page, "new-contest-passwords")
    clicks(dialog.get_by_role("link", name="I have them"))

    told(page, "Before the start")
    told(page, "Jury solutions: 0 of")
    shoot(page, "new-contest-ready")

    contest = Activity.objects.get()
    letters = Assignment.objects.filter(round__activity=contest).order_by("position").values_list("slug", "problem__title")
    assert list(letters) == list(zip("ABCDEFGHIJKL", TITLES, strict=True))
    assert Participant.objects.filter(activity=contest, number__range=(1, 60)).count() == 60
    assert clicks.number <= 25


def test_a_zip_that_cannot_be_used_says_why_and_keeps_no_other_away(visit, log_in, shoot, tmp_path):
    broken = io.BytesIO(package("lakes/A"))
    with zipfile.ZipFile(broken, "a") as archive:
        archive.writestr("tests/9a.in", "1")
    files = zips(tmp_path, TITLES[:2])
    files[0].write_bytes(broken.getvalue())
    page = visit(PHONE)
    log_in(page, "/admin/contests/activity/add/")
    page.get_by_label("Name").fill("Practice")
    page.get_by_role("button", name="Continue with problems").click()

    page.locator("input[name=package]").set_input_files(files)
    finish_import(page)

    page.get_by_text("apple-queue.zip cannot be used").first.wait_for()
    page.get_by_role("link", name="Bridge Tolls").wait_for()
    shoot(page, "a-faulty-package")
    zips(tmp_path, TITLES[:1])
    page.locator("input[name=package]").set_input_files(files[:1])
    finish_import(page)
    page.get_by_role("link", name="Apple Queue").wait_for()
    assert not page.get_by_text("cannot be used").count()


def test_problems_are_put_in_order_by_the_keyboard(visit, log_in, tmp_path):
    page = visit()
    log_in(page, "/admin/contests/activity/add/")
    page.get_by_label("Name").fill("Practice")
    page.get_by_role("button", name="Continue with problems").click()
    page.locator("input[name=package]").set_input_files(zips(tmp_path, TITLES[:3]))
    finish_import(page)
    page.get_by_role("link", name="Crane Puzzle").wait_for()

    with page.expect_navigation():
        page.get_by_role("button", name="Move Crane Puzzle: arrow keys").press("ArrowUp")

    found = Assignment.objects.order_by("position").values_list("slug", "problem__title")
    assert list(found) == [("A", "Apple Queue"), ("B", "Crane Puzzle"), ("C", "Bridge Tolls")]
