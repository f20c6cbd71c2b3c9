"""Chromium as a classroom has it: on plain HTTP/1.1 with its six connections, and with its back/forward cache."""

from contextlib import suppress

import pytest
from playwright.sync_api import Error, expect

from contests.models import Activity
from contests.models.runs import Run
from tests.factories import ParticipantFactory
from tests.support.harness import needs
from tests.support.harness.patience import SOON, until
from tests.support.pages.browser import LAPTOP, log_in
from tests.support.pages.chromium import FLAGS
from tests.support.pages.classroom import HOST
from tests.support.scenes.runs import ADD

pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]

CONTEST = "/contests/school"
PROBLEM = f"{CONTEST}/problems/A"
SECRET = "print('what only Ada may read')"
# Let a test see which of a page's streams are open.
WATCH_STREAMS = """
    window.streams = [];
    window.EventSource = class extends EventSource {
        constructor(address) {
            super(address);
            streams.push(this);
        }
    };
"""
HOLDS_STREAM = "streams.some((stream) => stream.readyState === EventSource.OPEN && !stream.url.includes('brief'))"


@pytest.fixture(scope="module")
def school_browser(chromium):
    flags = [flag for flag in FLAGS if not flag.startswith("--host-resolver-rules")]
    browser = chromium.browser_type.launch(
        executable_path=needs.browser(whole=True),
        args=[*flags, f"--host-resolver-rules=MAP {HOST} 127.0.0.1"],
        ignore_default_args=["--disable-back-forward-cache"],
    )
    yield browser
    browser.close()


@pytest.fixture
def window(school_browser, classroom):
    """Opens windows of one browser, all visible."""
    context, errors = school_browser.new_context(base_url=classroom.url, viewport=LAPTOP), []
    context.set_default_timeout(60_000)
    context.add_init_script(WATCH_STREAMS)
    context.on("weberror", lambda error: errors.append(error.error))

    def opened(address="/"):
        page = context.new_page()
        assert page.goto(address).ok
        return page

    yield opened
    context.close()
    assert errors == []


def as_ada(window):
    page = window()
    log_in(page, "ada")
    page.wait_for_url(f"**{CONTEST}")
    return page


def choose(page, program):
    page.locator("#id_file").set_input_files({"name": "A.py", "mimeType": "text/plain", "buffer": program.encode()})


def holders(pages):
    return [page for page in pages if page.evaluate(HOLDS_STREAM)]


def test_with_twelve_windows_a_submission_arrives_and_every_window_learns_its_verdict(window, classroom, shoot):
    as_ada(window).close()
    doors = ["/problems/A", "", "/submissions", "/clarifications", "/scoreboard", "/statements"]
    pages = [window(f"{CONTEST}{door}") for door in doors * 2]
    first = pages[0]
    assert first.evaluate("[isSecureContext, document.hidden]") == [False, False]
    until(lambda: holders(pages) == pages[-3:])

    choose(first, ADD)
    first.get_by_role("button", name="Submit to A").click()
    first.locator("#sent [data-waiting]").wait_for()
    classroom.judge("Accepted")

    for page in pages:
        expect(page.locator("#spoken"), page.url).to_have_text("Accepted: A", timeout=60_000)
    pages[4].locator("tr.own .cell.solved").wait_for()
    assert holders(pages) == [first, *pages[-2:]]
    shoot(pages[3], "classroom-other-window")

    for page in pages[-2:]:
        page.close()
    until(lambda: holders(pages[:-2]) == [first, *pages[-4:-2]])


def test_waiting_runs_and_halls_of_another_contest_leave_room_for_a_question(window, classroom):
    other = Activity.objects.create(slug="other", title="Other", public=True, opens_at=classroom.lesson.contest.opens_at)
    ParticipantFactory(activity=other)
    as_ada(window).close()
    halls = [window("/contests/other/hall") for _ in range(6)]
    pages = [window(PROBLEM) for _ in range(6)]
    held = set()

    def forget(request):
        held.discard(request)

    for page in pages:
        page.on("request", lambda request: "waitSeconds" in request.url and held.add(request))
        page.on("requestfailed", forget)
        page.on("requestfinished", forget)
    choose(pages[0], ADD)
    pages[0].get_by_role("button", name="Run on the samples").click()
    pages[0].locator("[data-again]").wait_for()
    until(lambda: len(holders([*halls, *pages])) == 2 and len(held) == 1)

    # The run loses its place to the windows that are used after it, and still gets its result.
    for page in pages[1:4]:
        page.get_by_role("heading", level=1).click()
    until(lambda: holders([*halls, *pages]) == pages[1:4] and not held)
    asking = window(f"{CONTEST}/clarifications")
    asking.locator("textarea[name=question]").fill("May we use a calculator?")
    asking.get_by_role("button", name="Ask", exact=True).click()
    asking.locator("#clarification-rows").get_by_text("calculator").wait_for()
    classroom.lesson.finish()

    expect(pages[0].locator("#run-result")).to_contain_text("Samples passed", timeout=60_000)
    assert Run.objects.count() == 1


def shown(page):
    """Return what a person sees. Playwright's own waiting does not follow a page that comes out of the back/forward cache."""
    with suppress(Error):
        session = page.context.new_cdp_session(page)
        seen = "location.pathname + ' ' + String(window.wasHere) + ' ' + document.body.innerText"
        return session.send("Runtime.evaluate", {"expression": seen})["result"].get("value", "")
    return ""


def go_back(page):
    # After the call has returned: the navigation would otherwise destroy the context that must answer it.
    page.evaluate("() => { setTimeout(() => history.back()); }")


def test_pages_in_the_back_forward_cache_hold_no_stream_and_are_live_when_they_return(window, classroom):
    Activity.objects.update(public=True)
    page = window()
    for number in range(8):
        page.goto(f"{CONTEST}/scoreboard?page={number + 1}")
        page.wait_for_function(f"() => {HOLDS_STREAM}")
        page.evaluate("window.wasHere = true")
    page.goto("/")
    ParticipantFactory(activity=classroom.lesson.contest, name="Latecomer")

    go_back(page)

    until(lambda: shown(page).startswith(f"{CONTEST}/scoreboard true") and "Latecomer" in shown(page))


@pytest.mark.parametrize("where", ["this window", "another window"])
def test_after_a_logout_back_shows_nothing_of_a_pupil(window, classroom, where):
    page = as_ada(window)
    choose(page, SECRET)
    page.get_by_role("button", name="Submit to A").click()
    page.locator("#sent [data-id]").wait_for()
    address = f"{CONTEST}/submissions/{classroom.lesson.contest.submissions.get().id}"
    page.goto(address)
    assert SECRET in shown(page)
    left_open = window(address)
    page.goto("/")

    leaving = page if where == "this window" else window()
    leaving.get_by_role("banner").get_by_role("button", name="Log out").click()

    until(lambda: shown(left_open).startswith("/login") and "Log in" in shown(page))
    while not shown(page).startswith("/login"):
        before = page.evaluate("performance.timeOrigin")
        go_back(page)
        until(lambda before=before: SECRET in shown(page) or _loaded_at(page) not in (before, None), SOON)
        assert SECRET not in shown(page)


def _loaded_at(page):
    with suppress(Error):
        return page.evaluate("document.readyState === 'complete' ? performance.timeOrigin : null")
    return None


def test_after_a_logout_back_shows_no_page_of_an_operator(window, operator):
    page = window("/admin/login/?next=/admin/auth/user/")
    page.get_by_label("Username").fill("operator")
    page.get_by_label("Password").fill("correct horse")
    page.get_by_role("button", name="Log in").click()
    page.get_by_role("link", name="ada").first.wait_for()
    left_open = window("/admin/auth/user/")
    page.goto("/admin/health/")

    page.evaluate("document.querySelector('form[action$=\"/logout/\"]').requestSubmit()")
    until(lambda: shown(left_open).startswith("/admin/login/") and not shown(page).startswith("/admin/health/"))
    page.evaluate("history.go(-2)")

    until(lambda: shown(page).startswith("/admin/login/") and "next=/admin/auth/user/" in page.url)


def test_a_page_that_a_browser_keeps_in_spite_of_no_store_is_hidden_and_asks_again(window):
    page = as_ada(window)

    page.evaluate("dispatchEvent(new PageTransitionEvent('pagehide', {persisted: true}))")
    expect(page.get_by_text("Ada", exact=True).first).to_be_hidden()
    page.context.clear_cookies()
    page.evaluate("dispatchEvent(new PageTransitionEvent('pageshow', {persisted: true}))")

    page.wait_for_url(f"**/login?next={CONTEST}")
