"""A team's computer dies in an exam."""

import json

import pytest
from playwright.sync_api import expect

from contests.models import Computer, ContestOptions, ProgramDraft
from contests.visibility.access import Role
from judging.files import open_file
from judging.models import Submission
from tests.support.harness.patience import until
from tests.support.pages.browser import LAPTOP, PHONE
from tests.system.browser.asking import answer, told

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]


@pytest.fixture
def window(chromium, live_server):
    """Opens a browser of its own for each computer."""
    contexts = []

    def opened(size=PHONE):
        contexts.append(chromium.new_context(base_url=live_server.url, viewport=size))
        contexts[-1].set_default_timeout(60_000)
        return contexts[-1].new_page()

    yield opened
    for context in contexts:
        context.close()


@pytest.fixture
def jury(window, live_server, cup):
    """Confines the contest, and gives the jury's page. All browsers have one address here, as behind a router."""
    cup.at("running")
    ContestOptions.objects.create(activity=cup.activity, kind="olympiad", networks=["127.0.0.0/8", "::1/128"], one_computer=True, runs=True)
    cup.ravens.user.set_password("secret")
    cup.ravens.user.save()
    page = window(LAPTOP)
    cookies = cup.browser(Role.JURY).cookies
    page.context.add_cookies([{"name": name, "value": one.value, "url": live_server.url} for name, one in cookies.items()])
    return page


def sit_down(page):
    page.goto("/login?next=/contests/cup/problems/A")
    page.locator("[name=username]").fill("ravens")
    page.locator("[name=password]").fill("secret")
    page.get_by_role("button", name="Log in").click()


def type_on(page, text):
    page.locator(".cm-content").click()
    page.keyboard.press("Control+End")
    page.keyboard.type(text)


def holds(page, text):
    expect(page.locator("#id_code")).to_have_value(text, timeout=60_000)


def wait_until_saved(text):
    until(ProgramDraft.objects.filter(code=text).exists, pause=0.1)


def allow(jury):
    jury.goto("/admin/contest/cup/")
    jury.get_by_role("button", name="Allow this computer").click()
    told(jury, "It replaces")
    answer(jury.get_by_role("dialog"), "Allow it")


def shoot_both(shoot, page, name):
    for size, ending in ((LAPTOP, "laptop"), (PHONE, "phone")):
        page.set_viewport_size(size)
        shoot(page, f"rooms-{name}-{ending}")


def test_a_second_browser_is_refused_and_after_a_move_it_submits_what_was_typed_in_the_dead_one(window, jury, shoot):
    old, new = window(), window()
    sit_down(old)
    old.get_by_role("button", name="Use this computer").click()
    old.locator("#id_language").select_option("python3")
    type_on(old, "print(6 * 7)")
    sit_down(new)
    told(new, "You have confirmed another computer")
    shoot_both(shoot, new, "refused")
    wait_until_saved("print(6 * 7)")
    # A computer that dies sends nothing more.
    old.context.set_offline(True)
    old.context.close()

    allow(jury)

    holds(new, "print(6 * 7)")
    new.get_by_role("button", name="Submit to A").click()
    until(Submission.objects.exists)
    sent = Submission.objects.get()
    with open_file(sent.files.get().file) as source:
        assert (source.read(), json.loads(sent.props)["language"]) == (b"print(6 * 7)", "python3")


def test_sending_an_edited_program_at_the_new_computer_keeps_the_unsent_draft(window, jury):
    new = window()
    sit_down(new)
    new.get_by_role("button", name="Use this computer").click()
    new.locator("#id_language").select_option("python3")
    type_on(new, "print(1)")
    wait_until_saved("print(1)")
    new.get_by_role("button", name="Submit to A").click()
    until(Submission.objects.exists)
    new.goto("/contests/cup/submissions")
    # As after a move: only the server has the draft.
    new.evaluate("localStorage.clear()")
    ProgramDraft.objects.update(code="unsent = 1")

    new.goto(f"/contests/cup/problems/A?edit={Submission.objects.get().id}")
    type_on(new, "#")
    with new.expect_response("**/submit*"):
        new.get_by_role("button", name="Submit to A").click()
    expect(new.locator("form[data-draft]")).not_to_have_attribute("data-sent", "1")
    type_on(new, "#")
    until(ProgramDraft.objects.filter(code__endswith="##").exists, pause=0.1)

    assert ProgramDraft.objects.get(is_edit=False).code == "unsent = 1"


def test_the_earlier_computer_keeps_what_was_typed_raises_no_alarm_and_can_be_used_again(window, jury, shoot):
    old, new = window(), window()
    sit_down(old)
    old.get_by_role("button", name="Use this computer").click()
    type_on(old, "first = 1")
    wait_until_saved("first = 1")
    sit_down(new)
    told(new, "You have confirmed another computer")
    allow(jury)
    holds(new, "first = 1")
    type_on(new, "0")
    wait_until_saved("first = 10")

    told(old, "What you typed stays on this page.")
    type_on(old, " + 2")
    old.get_by_role("button", name="Submit to A").click()
    expect(old.get_by_role("button", name="Submit to A")).to_be_enabled()
    holds(old, "first = 1 + 2")
    shoot_both(shoot, old, "moved")
    with old.context.expect_page() as opened:
        old.get_by_role("link", name="Continue in a new tab").click()
    ask = opened.value.get_by_role("button", name="Ask to work here again")
    ask.wait_for()
    shoot_both(shoot, opened.value, "earlier")
    jury.goto("/admin/contest/cup/")
    assert ("was refused" in jury.content(), Computer.objects.count()) == (False, 2)

    type_on(new, "0")
    wait_until_saved("first = 100")
    ask.click()
    ask.wait_for(state="detached")
    jury.goto("/admin/contest/cup/")
    jury.get_by_role("button", name="Allow this computer").click()
    told(jury, "It replaces")
    shoot_both(shoot, jury, "allow")
    answer(jury.get_by_role("dialog"), "Allow it")
    old.locator("#refused").wait_for(state="hidden")
    old.reload()
    holds(old, "first = 1 + 2")
    old.get_by_role("button", name="Switch drafts").click()
    holds(old, "first = 100")
    shoot_both(shoot, old, "drafts")
    old.get_by_role("button", name="Switch drafts").click()
    holds(old, "first = 1 + 2")
