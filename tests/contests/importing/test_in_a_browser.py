"""A director watches a drop, chooses between two readings, and imports a contest package."""

from datetime import timedelta

import pytest
from django.utils import timezone

from contests.models import Assignment
from contests.schedule.kinds import KINDS
from judging.models import present_version
from tests.factories import ActivityFactory
from tests.support.pages.browser import LAPTOP, PHONE
from tests.support.problems.dropping import archive, finish_import, problem, under
from tests.system.browser.asking import told

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True)]
TESTS = {f"{number}.{ending}": f"{number}{ending}\n" for number in (1, 2, 3) for ending in ("in", "out")}
TWO_READINGS = under("jury/tree", TESTS) | under("public/tree", {"1.in": TESTS["1.in"], "1.out": TESTS["1.out"]})
WORKING_FOLDER = under("gate/data", TESTS) | {"gate/gate_easy.zip": archive(problem("Gate") | {"data/secret/1.in": "2 1\n"})}


def zipped(name, files):
    return {"name": name, "mimeType": "application/zip", "buffer": archive(files)}


@pytest.mark.exhaustive
def test_a_guess_and_a_contest_package_are_confirmed_on_a_phone(visit, log_in, shoot):
    ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    page = visit(PHONE)
    log_in(page, "/admin/contest/cup/")

    page.locator("[name=package]").set_input_files(zipped("cup.zip", WORKING_FOLDER | under("oak", problem("Oak"))))
    finish_import(page)
    page.get_by_role("link", name="Oak").wait_for()
    shoot(page, "drop-asks")
    best, other = (page.locator(f"[data-key='{key}']") for key in ("gate/gate_easy.zip", "gate"))
    other.check()
    assert not best.is_checked()
    best.check()
    assert page.locator("[data-drop]").count() == 1
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
    page.get_by_role("button", name="Import the ticked problems").click()
    finish_import(page)
    told(page, "Left out: gate.")
    page.locator(".az-drop-report").get_by_text("Waiting for its turn").wait_for(state="detached")

    page.get_by_role("button", name="Import contest package").click()
    dialog = page.get_by_role("dialog")
    lists = {"contest.yaml": "name: Forest Cup", "teams.json": '[{"id": "t1", "name": "Owls"}]'}
    dialog.locator("[type=file]").set_input_files(zipped("forest.zip", lists | TWO_READINGS | under("elm", problem("Elm"))))
    dialog.get_by_role("button", name="Go on").click()
    finish_import(page)
    told(dialog, "Owls")
    shoot(page, "contest-package")
    dialog.get_by_role("button", name="Import all of this").click()
    told(page, "Forest Cup has the times, problems and teams of the package.")

    assert set(Assignment.objects.values_list("problem__title", flat=True)) == {"Oak", "Gate", "tree", "Elm"}


@pytest.mark.exhaustive
def test_a_refresh_that_arrives_during_a_click_does_not_lose_it(visit, log_in):
    ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    page = visit()
    log_in(page, "/admin/contest/cup/problems/")
    page.locator("[name=package]").set_input_files(zipped("oak.zip", problem("Oak")))
    page.get_by_role("button", name="Cancel the import").hover()
    refreshes = []

    def press_during_refresh(route):
        if route.request.headers.get("hx-source", "").endswith("#problem-list") and not refreshes:
            refreshes.append(route)
            page.mouse.down()
            page.evaluate("addEventListener('htmx:finally:request', () => window.hasArrived = true)")
        route.continue_()

    page.route("**/admin/**", press_during_refresh)
    page.wait_for_function("() => window.hasArrived")
    page.mouse.up()

    page.get_by_role("button", name="Cancel the import").wait_for(state="detached")


@pytest.mark.exhaustive
def test_a_phone_shows_all_of_a_pupils_line(visit, log_in):
    KINDS["class"].create_options(ActivityFactory(slug="cup"))
    page = visit(PHONE)
    log_in(page, "/admin/contest/cup/teams/")

    page.get_by_role("button", name="Paste a table or choose a file").click()
    page.locator("[name=table]").fill("Dana,van der Berg,007,dana.van.der.berg@pupils.school.example.org")
    page.get_by_role("button", name="Go on").click()

    assert page.get_by_role("region", name="Pupils to add").evaluate("list => list.scrollWidth <= list.clientWidth")


@pytest.mark.exhaustive
def test_a_drop_that_does_not_arrive_is_shown_as_an_error(visit, log_in, shoot):
    ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    page = visit(PHONE, refused="ERR_FAILED")
    log_in(page, "/admin/contest/cup/")
    # The browser ends the upload of a folder in this way.
    page.route(f"**{page.get_attribute('[data-drop]', 'action')}", lambda route: route.abort())

    page.locator("[name=package]").set_input_files(zipped("add", TESTS))

    page.locator(".az-refused", has_text="make a ZIP of it").wait_for()
    shoot(page, "drop-failed")


@pytest.mark.exhaustive
@pytest.mark.parametrize("screen", [PHONE, LAPTOP], ids=["phone", "laptop"])
def test_a_teacher_says_what_each_file_of_her_unit_tests_is(visit, log_in, shoot, screen):
    ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    page = visit(screen)
    log_in(page, "/admin/contest/cup/")
    tests = "from taxi import fare\ndef test_fare():\n    assert fare(2) == 6\n"
    project = {"taxi.py": "from rates import rate\ndef fare(km): return km * rate()", "rates.py": "def rate(): return 1 + 2"}
    files = project | {"test_taxi.py": tests, "test_hidden.py": tests, "grades_of_the_class_of_2026.csv": "7"}

    page.locator("[name=package]").set_input_files(zipped("taxi.zip", files))
    finish_import(page)
    page.locator("[name=candidate]").uncheck()
    page.get_by_role("combobox", name="rates.py").select_option("given")
    shoot(page, f"drop-rows-{screen['width']}")
    assert page.evaluate("document.documentElement.scrollWidth") <= screen["width"]
    page.get_by_role("button", name="Import the ticked problems").click()
    finish_import(page)

    notes = present_version(Assignment.objects.get()).origin.notes
    assert "Pupils write: taxi.py." in notes
    if screen == LAPTOP:
        # The question's style must not reach the tables of the pages that take a drop.
        page.goto(page.url.partition("/cup/")[0] + "/cup/problems/")
        assert page.locator("table.az-rows").evaluate("table => getComputedStyle(table).display") == "table"


@pytest.mark.exhaustive
def test_a_course_with_more_rows_than_a_form_can_send_is_answered(visit, log_in):
    ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    page = visit(LAPTOP)
    log_in(page, "/admin/contest/cup/")
    files = {"test_taxi.py": "from taxi import fare\ndef test_fare():\n    assert fare(2) == 6\n"}
    files |= {f"scan{number}.dat": "7" for number in range(1100)}

    page.locator("[name=package]").set_input_files(zipped("taxi.zip", files))
    finish_import(page)
    page.locator("[data-rows-of] label", has_text="scan1099.dat").locator("select").select_option("given")
    page.get_by_role("button", name="Import the ticked problems").click()
    finish_import(page)

    assert (
        "Each submission is tested with your own: scan1099.dat and test_taxi.py." in present_version(Assignment.objects.get()).origin.notes
    )
