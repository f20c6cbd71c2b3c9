"""Open pages in a real browser, with the server that sends streams."""

import signal
import time
from itertools import pairwise

import pytest
from django.conf import settings
from django.db import connection
from playwright.sync_api import expect

from config.shared.database import database_now
from contests.features.clarifications import questions as clarifications
from contests.models import ContestOptions, Participant
from contests.submissions import rulings
from contests.visibility.access import Feedback, Role
from judging import queue
from tests import factories
from tests.support.harness.patience import until
from tests.support.pages.browser import LAPTOP, PHONE
from tests.support.servers.live_server import Server

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]

# All that a reader sees of the live parts. The clock ticks, and a mark for a recent change fades.
SHOWN = """[...document.querySelectorAll("#standings, #news, #sent, #problems, #place, #letters, #facts, #clarification-rows")]
    .map((part) => part.textContent.replace(/\\s+/g, "") + [...part.querySelectorAll("tr")].map((row) => row.className))"""
END_CONNECTIONS = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND backend_start > %s"


@pytest.fixture
def server(cup, monkeypatch):
    # Otherwise the server would look for collected static files.
    monkeypatch.setenv("ASSIZE_EMBEDDED", "1")
    cup.at("running")
    running = Server(settings.DATA_DIR)
    running.start()
    yield running
    running.end(signal.SIGKILL)


@pytest.fixture
def browser_of(chromium, cup, server):
    contexts, errors = [], []

    def new_browser(role, size):
        url = f"http://127.0.0.1:{server.port}"
        context = chromium.new_context(base_url=url, viewport=size)
        context.set_default_timeout(60_000)
        context.add_cookies([{"name": name, "value": one.value, "url": url} for name, one in cup.browser(role).cookies.items()])
        context.on("weberror", lambda error: errors.append(error.error))
        contexts.append(context)
        return context

    yield new_browser
    for context in contexts:
        context.close()
    assert errors == []


def opened(browser, door):
    page = browser.new_page()
    with page.expect_response(lambda response: "/events?" in response.url):
        assert page.goto(f"/contests/cup{door}").ok
    return page


def assert_equal_to_fresh(page):
    fresh = page.context.new_page()
    fresh.goto(page.url)
    wanted = fresh.evaluate(SHOWN)
    fresh.close()
    until(lambda: page.evaluate(SHOWN) == wanted)


def test_pages_are_told_and_after_a_restart_end_equal_to_fresh_ones(cup, server, browser_of, shoot):
    team, public = browser_of(Role.TEAM, PHONE), browser_of(Role.PUBLIC, LAPTOP)
    own, own_board, hall = opened(team, ""), opened(team, "/scoreboard"), opened(public, "/hall")
    fetched = []
    for page in (own_board, hall):
        page.on("request", lambda request: fetched.append(request.url) if request.resource_type == "fetch" else None)

    cup.judged(cup.ravens, "Accepted")
    clarifications.announce(cup.activity, "Sums fit into 64 bits.", by="user:1")
    own.locator("#sent [data-verdict='Accepted: A']").wait_for()
    own.locator("#news").get_by_text("64 bits").wait_for()
    own_board.locator("tr.own .cell.solved").wait_for()
    hall.locator(".cell.solved").wait_for()
    assert fetched == []

    server.end(signal.SIGKILL)
    cup.judged(cup.otters, "Accepted")
    cup.judged(cup.ravens, "Wrong answer")
    factories.ParticipantFactory(activity=cup.activity, user__username="foxes", name="Foxes")
    clarifications.message([cup.ravens], "Your keyboard is on its way.", by="user:1")
    restarted_at = database_now()
    server.start()
    own.get_by_text("2 of 3 solved it").wait_for(state="attached")
    # The server's connections to the database end as in a failover, and a change comes that nobody announces.
    with connection.cursor() as cursor:
        cursor.execute(END_CONNECTIONS, [restarted_at])
    Participant.objects.filter(id=cup.otters.id).update(penalty_minutes=30)
    hall.get_by_text("Foxes").wait_for()

    for name, page in {"own": own, "scoreboard": own_board, "hall": hall}.items():
        assert_equal_to_fresh(page)
        shoot(page, f"stream-{name}")
    own.get_by_role("button", name="Mark as read").first.click()
    expect(own.locator("#news .answer")).to_have_count(1)


def test_pages_whose_fetches_a_busy_server_refuses_catch_up_after_a_restart(cup, server, browser_of, shoot):
    first = cup.judged(cup.ravens, "Accepted")
    cup.sent(cup.ravens)
    board, listed = opened(browser_of(Role.TEAM, PHONE), "/scoreboard"), opened(browser_of(Role.TEAM, LAPTOP), "/submissions")
    busy = {"status": 503, "headers": {"X-Busy": "1", "Retry-After": "60"}, "body": ""}
    for page in (board, listed):
        page.route("**/*", lambda route: route.fulfill(**busy) if route.request.resource_type == "fetch" else route.continue_())

    server.end(signal.SIGKILL)
    cup.judge("Wrong answer")
    server.start()
    listed.locator("#sent [data-verdict='Wrong answer: A']").wait_for()
    rulings.set_verdict(first.id, verdict="Wrong answer", points=[0], max_score=None, by="user:1", reason="New tests")

    board.locator("#notice").get_by_text("Your result for A has changed.").wait_for()
    listed.locator("#changed-results").get_by_text("Your result for A has changed.").wait_for()
    shoot(board, "stream-changed-scoreboard")
    shoot(listed, "stream-changed-submissions")


@pytest.mark.parametrize("asked", ["fetch", "eventsource"], ids=["outdated", "server away"])
def test_a_team_s_page_goes_on_trying_every_few_seconds(cup, server, browser_of, asked):
    sent = cup.sent(cup.ravens)
    page = opened(browser_of(Role.TEAM, LAPTOP), f"/submissions/{sent.id}")
    busy = {"status": 503, "headers": {"X-Busy": "1", "Retry-After": "1"}, "body": ""}
    if asked == "fetch":
        page.route("**/*", lambda route: route.fulfill(**busy) if route.request.resource_type == "fetch" else route.continue_())
        cup.judge("Accepted")
    else:
        server.end(signal.SIGKILL)

    tried_at = []
    for _ in range(5):
        page.wait_for_event("request", lambda request: request.resource_type == asked)
        tried_at.append(time.monotonic())

    # A pause that went on doubling would be at least 16 seconds by now.
    assert max(later - earlier for earlier, later in pairwise(tried_at)) < 13


def test_a_submission_and_its_verdict_come_over_the_stream_that_was_open(cup, browser_of):
    page = opened(browser_of(Role.TEAM, LAPTOP), "/problems/A")
    kinds = set()
    page.on("request", lambda request: kinds.add(request.resource_type))
    page.locator("#id_file").set_input_files({"name": "A.py", "mimeType": "text/plain", "buffer": b"print(1)"})

    page.get_by_role("button", name="Submit to A").click()
    page.locator("#sent [data-waiting]").wait_for()
    box = factories.box()
    held = factories.claimed(box)
    queue.report(held.row.id, queue.Report(verdict="Accepted"), token=held.row.token, runner=box.id)

    page.locator("#spoken").get_by_text("Accepted: A").wait_for()
    assert not kinds & {"document", "eventsource"}
    assert_equal_to_fresh(page)


@pytest.mark.parametrize("door", ["", "/problems/A"])
@pytest.mark.parametrize(("when", "title"), [("running", "Accepted"), ("frozen", "Accepted"), ("exam", "Received")])
def test_a_page_fetches_nothing_for_a_verdict(cup, browser_of, shoot, door, *, when, title):
    if when == "exam":
        ContestOptions.objects.update_or_create(activity=cup.activity, defaults={"feedback": Feedback.EXAM})
    else:
        cup.at(when)
    page = opened(browser_of(Role.TEAM, PHONE if door else LAPTOP), door)
    # A busy machine can make the page try. It must show the verdict without an answer.
    page.route("**/*", lambda route: route.abort() if route.request.resource_type == "fetch" else route.continue_())

    cup.sent(cup.ravens)
    page.locator("#sent [data-waiting]").wait_for()
    cup.judge("Accepted")

    page.locator(f"#sent [data-verdict='{title}: A']").wait_for()
    assert ("Accepted" in page.locator("main").text_content()) is (title == "Accepted")
    assert_equal_to_fresh(page)
    shoot(page, f"stream-{when}-{'problem' if door else 'contest'}")


def test_a_hidden_tab_gives_up_its_stream_and_catches_up_when_it_is_shown(cup, browser_of):
    """A browser under test hides no tab, so the page is only told that it is hidden."""
    set_hidden = """(hidden) => {
        Object.defineProperty(document, "hidden", { value: hidden, configurable: true });
        document.dispatchEvent(new Event("visibilitychange"));
    }"""
    page = opened(browser_of(Role.PUBLIC, LAPTOP), "/scoreboard")
    cup.judged(cup.otters, "Accepted")
    page.locator("tbody .cell.solved").wait_for()

    with page.expect_event("requestfailed", lambda request: "/events?" in request.url):
        page.evaluate(set_hidden, arg=True)
    cup.judged(cup.ravens, "Accepted")
    with page.expect_response(lambda response: "/events?" in response.url):
        page.evaluate(set_hidden, arg=False)

    expect(page.locator("tbody .cell.solved")).to_have_count(2)
    assert_equal_to_fresh(page)


def test_the_scoreboard_of_a_contest_that_was_hidden_says_that_it_is_old(cup, browser_of):
    page = opened(browser_of(Role.PUBLIC, LAPTOP), "/scoreboard")
    expect(page.locator("#offline")).to_be_hidden()

    cup.activity.public = False
    cup.activity.save()

    page.get_by_text("You see the state of that moment.").wait_for()


def test_a_team_s_page_does_not_go_on_with_the_public_s_stream(cup, browser_of):
    browser = browser_of(Role.TEAM, LAPTOP)
    pages = [browser.new_page() for _ in range(2)]
    for page, path in zip(pages, ("", "/scoreboard"), strict=True):
        with page.expect_response(lambda response: "/events" in response.url):
            page.goto(f"/contests/cup{path}")
        expect(page.locator("#login-ended")).to_be_hidden()

    cup.ravens.user.set_password("another one")
    cup.ravens.user.save()

    for page in pages:
        expect(page.locator("#login-ended")).to_be_visible(timeout=40_000)
