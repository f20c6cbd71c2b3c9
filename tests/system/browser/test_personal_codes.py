"""A class goes from a spreadsheet to first submissions through an OpenID provider on this machine."""

import csv
import io

import pytest
from openpyxl import Workbook

from contests.demo.packages import package
from contests.pools.routing import assign
from contests.schedule.kinds import KINDS
from tests import factories
from tests.support.pages.browser import LAPTOP, PHONE
from tests.support.services.openid_provider import provider, with_provider
from tests.system.browser.asking import answer, told

__all__ = ["provider", "with_provider"]

pytestmark = [
    pytest.mark.browser,
    pytest.mark.django_db(transaction=True),
    pytest.mark.exhaustive,
    pytest.mark.filterwarnings("ignore::DeprecationWarning"),
]
HEADINGS = ("First name", "Last name", "Student ID", "Login")
ADA, BEN, CAT = ("Ada", "Sample", "007", "ada.sample"), ("Ben", "Early", "008", "ben.early"), ("Cat", "Third", "009", "cat.third")


@pytest.fixture
def window(chromium, live_server):
    """Opens a browser of its own for each person. The provider's page would load a style sheet from the internet."""
    contexts, errors = [], []

    def opened(size=PHONE):
        context = chromium.new_context(base_url=live_server.url, viewport=size)
        context.set_default_timeout(60_000)
        context.route(lambda url: not url.startswith((live_server.url, "http://127.0.0.1:")), lambda route: route.abort())
        context.on("weberror", lambda error: errors.append(error.error))
        contexts.append(context)
        return context.new_page()

    yield opened
    for context in contexts:
        context.close()
    assert errors == []


def teacher_of(window, live_server, slug):
    """Return the page of an operator who is limited to one organizer, which has one class."""
    organizer = factories.OrganizationFactory(slug=slug)
    course = factories.ActivityFactory(slug=slug, title=slug.title(), organization=organizer, scoring=KINDS["class"].scoring)
    KINDS["class"].create_options(course)
    version = factories.ProblemVersionFactory(problem__organization=organizer.id, package=factories.package(package("A")))
    assign(factories.RoundFactory(activity=course), version.problem, slug="A")
    client = factories.logged_in(factories.OperatorFactory(organization=organizer, user__role="contest operator").user)
    page = window(LAPTOP)
    page.context.add_cookies([{"name": name, "value": one.value, "url": live_server.url} for name, one in client.cookies.items()])
    page.goto(f"/admin/contest/{slug}/teams/")
    return page


def add_list(page, *pupils):
    """Import a spreadsheet, and return the codes on its slips."""
    book, content = Workbook(), io.BytesIO()
    for row in (HEADINGS, *pupils):
        book.active.append(row)
    book.save(content)
    page.locator("[hx-get$='/take-in/']").click()
    dialog = page.get_by_role("dialog")
    dialog.locator("input[type=file]").set_input_files({"name": "class.xlsx", "mimeType": "", "buffer": content.getvalue()})
    dialog.get_by_label("They log in with School").check()
    answer(dialog, "Go on")
    dialog.get_by_text("gets a personal code").first.wait_for()
    dialog.get_by_role("button", name="Save").click()
    return codes_on(page)


def codes_on(page):
    page.locator(".az-slips").wait_for()
    return page.locator(".az-slips dd b").all_inner_texts()


def log_in(page, subject, start="/join"):
    page.goto(start)
    page.get_by_role("link", name="Log in with School").click()
    page.get_by_placeholder("sub").fill(subject)
    page.get_by_role("button", name="Authorize", exact=True).click()
    page.get_by_label("Access code").wait_for()
    return page


def enter(page, code):
    page.get_by_label("Access code").fill(code)
    page.get_by_role("button", name="Join").click()


def submit(page, slug):
    page.wait_for_url(f"**/contests/{slug}")
    page.goto(f"/contests/{slug}/problems/A")
    page.locator("#id_file").set_input_files({"name": "A.py", "mimeType": "text/plain", "buffer": b"print(3)"})
    page.get_by_role("button", name="Submit to A").click()
    page.get_by_text("Queued").first.wait_for()


def test_a_class_logs_in_through_its_provider(window, live_server, provider, shoot):
    # Ben has chosen Ada's login at the provider, and has logged in before any list exists.
    for subject, login in {"ada": "a.s", "ben": "ada.sample", "cat": "kitten"}.items():
        provider.put(f"/users/{subject}", json={"preferred_username": login, "name": f"Not {subject}"}).raise_for_status()
    ben = log_in(window(), "ben", start="/login")
    told(ben, "You are not in a contest yet")
    shoot(ben, "codes-no-contest")

    teacher, other_teacher = (teacher_of(window, live_server, slug) for slug in ("algebra", "biology"))
    adas_code, bens_code, cats_code = add_list(teacher, ADA, BEN, CAT)
    shoot(teacher, "codes-slips")
    [adas_other_code] = add_list(other_teacher, ADA)

    teacher.goto("/join")
    told(teacher, "Operators cannot take part.")

    # Ben takes the wrong slip, so Cat's code is used, and his own does not work.
    enter(ben, cats_code)
    submit(ben, "algebra")
    ben.goto("/join")
    enter(ben, bens_code)
    told(ben, "Your account has an entry there already")
    cat = window()
    cat.goto("/join")
    shoot(cat, "codes-join-before-login")
    enter(log_in(cat, "cat"), cats_code)
    told(cat, "This code has been used.")
    shoot(cat, "codes-used")

    teacher.goto("/admin/contest/algebra/teams/")
    shoot(teacher, "codes-pupils")
    teacher.get_by_role("row", name="Cat Third").get_by_role("button", name="New code").click()
    told(teacher, "work (1 submission) is kept and still counts")
    shoot(teacher, "codes-renewal")
    answer(teacher.get_by_role("dialog"), "Make a new code")
    [cats_new_code] = codes_on(teacher)

    ada = log_in(window(), "ada")
    for page, code, slug in (
        (cat, cats_new_code, "algebra"),
        (ben, bens_code, "algebra"),
        (ada, adas_code, "algebra"),
        (ada, adas_other_code, "biology"),
    ):
        page.goto("/join")
        enter(page, code)
        submit(page, slug)

    for page, slug, pupils in ((teacher, "algebra", {ADA, BEN, CAT}), (other_teacher, "biology", {ADA})):
        grades = page.request.get(f"/admin/contest/{slug}/grades.csv").body().decode("utf-8-sig")
        assert {tuple(row[name] for name in HEADINGS) for row in csv.DictReader(io.StringIO(grades))} == pupils


def test_the_next_pupil_at_a_computer_gets_her_own_account(window, provider, shoot):
    page, asked = window(), []
    page.on("request", lambda request: asked.append(request.url) if request.method == "GET" else None)

    for name in ("ada", "ben"):
        provider.put(f"/users/{name}", json={"preferred_username": name}).raise_for_status()
        log_in(page, name, start="/login")
        assert page.locator(".who").first.text_content() == name
        shoot(page, f"codes-shared-{name}")
        page.locator("form.account button").last.dispatch_event("click")
        page.get_by_role("link", name="Log in").first.wait_for()

    assert ["prompt=login" in address for address in asked if "/oauth2/authorize" in address] == [False, True]
