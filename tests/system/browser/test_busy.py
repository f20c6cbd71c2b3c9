"""What open pages do when the server says that it is busy."""

import pytest
from playwright.sync_api import expect

from config.shared.errors import NotStored
from tests.support.pages.browser import PHONE, contest, log_in

__all__ = ["contest"]
pytestmark = [pytest.mark.browser, pytest.mark.exhaustive]

BUSY = {"status": 503, "headers": {"Retry-After": "5", "X-Busy": "1"}}
PAUSES = """(random) => {
    const [usual, now, backOff] = [Math.random, Date.now, new polls.BackOff()];
    Math.random = () => random;
    Date.now = () => 0;
    const pauses = Array.from({ length: 6 }, () => (backOff.fail(2000, "5"), backOff.left / 1000));
    backOff.reset();
    pauses.push(backOff.left);
    [Math.random, Date.now] = [usual, now];
    return pauses;
}"""
POLL_A_PART = """() => {
    window.wasReset = false;
    polls.BackOff.prototype.reset = () => (wasReset ||= window.event?.type === "htmx:after:request");
    document.body.insertAdjacentHTML("beforeend", '<div hx-get="/part" hx-trigger="every 50ms" hx-swap="outerHTML"></div>');
    htmx.process(document.body);
}"""


@pytest.fixture
def page(visit, contest):
    contest.at("running")
    opened = visit(PHONE, refused="503")
    log_in(opened)
    opened.wait_for_url("**/contests/cup")
    return opened


def test_a_refused_page_says_that_the_site_is_busy_and_polls_ever_less_often(page, shoot):
    polls = []

    def refuse(route):
        polls.append(route.request.headers["x-requested-with"])
        route.fulfill(**BUSY)

    page.route("**/contests/cup", refuse)
    page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")

    expect(page.locator("#offline").get_by_text("The site is busy.")).to_be_visible(timeout=60_000)
    shoot(page, "busy-phone")
    assert polls == ["poll"]
    assert page.evaluate(PAUSES, 0) == [5, 5, 8, 16, 30, 30, 0]
    assert page.evaluate(PAUSES, 1) == [10, 10, 16, 32, 60, 60, 0]

    page.unroute("**/contests/cup")
    page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
    expect(page.locator("#offline")).to_be_hidden(timeout=60_000)


def test_a_refused_submission_is_sent_again_and_counts_once(page, contest):
    def lose_the_answer(route):
        route.fetch()
        route.fulfill(**BUSY)

    page.route("**/submit", lose_the_answer, times=1)
    page.locator("#id_file").set_input_files({"name": "A.py", "mimeType": "text/plain", "buffer": b""})
    page.get_by_role("button", name="Paste code instead").click()
    page.evaluate("codeEditor.setText(document.getElementById('id_code'), 'print(1)')")

    page.get_by_role("button", name="Submit to A").click()

    expect(page.locator("#spoken")).to_have_text("Received: A", timeout=60_000)
    assert contest.activity.submissions.count() == 1


def test_a_server_that_fails_is_not_called_busy(page, shoot):
    page.route("**/contests/cup", lambda route: route.fulfill(status=503))
    page.route("**/submit", lambda route: route.fulfill(status=503))
    page.locator("#id_file").set_input_files({"name": "A.py", "mimeType": "text/plain", "buffer": b"print(1)"})

    page.get_by_role("button", name="Submit to A").click()

    expect(page.get_by_text("The server could not answer. Try again")).to_be_visible(timeout=60_000)
    page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
    expect(page.locator("#offline")).to_be_visible(timeout=60_000)
    expect(page.locator("#offline").get_by_text("The site is busy.")).to_be_hidden()
    shoot(page, "failing-phone")


def test_a_team_reads_that_its_submission_was_not_stored(page, shoot, monkeypatch):
    def refuse(*_, **__):
        raise NotStored

    monkeypatch.setattr("contests.site.contest.submit_form", refuse)
    page.locator("#id_file").set_input_files({"name": "A.py", "mimeType": "text/plain", "buffer": b"print(1)"})

    page.get_by_role("button", name="Submit to A").click()

    expect(page.get_by_text("Your submission was not stored. Send it again")).to_be_visible(timeout=60_000)
    shoot(page, "not-stored-phone")


def test_a_part_that_replaces_itself_forgets_its_failures_with_the_next_answer(page):
    page.route("**/part", lambda route: route.fulfill(content_type="text/html", body="<p>Done</p>"))
    page.add_script_tag(url="/static/unfold/js/htmx/htmx.js")

    page.evaluate(POLL_A_PART)

    page.get_by_text("Done", exact=True).wait_for()
    assert page.evaluate("wasReset") is True
