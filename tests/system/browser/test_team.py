"""A team's whole contest in a real browser, on a desktop, on a phone, and by keyboard alone."""

import re
from dataclasses import replace
from datetime import timedelta

import pytest
from playwright.sync_api import expect

from config.shared.database import database_now
from contests.features.clarifications import questions as clarifications
from contests.models import Activity, Clarification
from contests.pools.routing import assign
from contests.schedule.contest_changes import EndNow, StartNow
from contests.schedule.store import change_times
from judging import queue
from judging.models import Submission
from judging.queue import Report
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.pages.browser import LAPTOP, PASSWORD, PHONE, come_back_to, contest, log_in

__all__ = ["contest"]

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]
PROGRAM = "print(sum(map(int, input().split())))"
DROP = """name => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File(["int main() {}"], name));
    document.body.dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
}"""


def begin_soon(page, contest):
    """Let the contest begin in a few seconds, while the page shows the countdown."""
    contest.activity.opens_at = database_now() + timedelta(seconds=5)
    contest.activity.save()
    page.reload()


def judge(verdict):
    box = factories.box()
    held = factories.claimed(box)
    queue.report(held.row.id, Report(verdict=verdict, props='{"failedTest": 3, "tests": 7}'), token=held.row.token, runner=box.id)


@pytest.mark.parametrize("size", [LAPTOP, PHONE], ids=["desktop", "phone"])
def test_the_times_of_the_freeze_and_the_end_stand_apart(visit, contest, size):
    now, minute = database_now(), timedelta(minutes=1)
    Activity.objects.update(opens_at=now - 10 * minute, freeze_at=now + 45 * minute, closes_at=now + 50 * minute)
    page = visit(size)

    page.goto("/contests/cup/scoreboard")

    freeze, end = (page.locator(f".timeline text{which}").bounding_box() for which in (":has-text('freeze')", ".end"))
    assert freeze["x"] + freeze["width"] < end["x"]


@pytest.mark.gate
@first_in_gate("size", [LAPTOP, PHONE], ids=["desktop", "phone"])
def test_from_the_countdown_to_the_final_result(visit, shoot, contest, size):
    name = "phone" if size is PHONE else "desktop"
    page = visit(size)
    log_in(page)
    page.get_by_text("The problems open on this page").wait_for()
    assert "Zebra" not in page.content()
    shoot(page, f"team-countdown-{name}")
    begin_soon(page, contest)

    # The page opens by itself when the contest does.
    page.get_by_role("link", name="Zebra crossing").click()
    page.get_by_role("button", name="Submit to A").wait_for()
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    shoot(page, f"team-problem-{name}")
    page.get_by_label("Code").fill(PROGRAM)
    page.locator("#id_language").select_option("python3")
    page.get_by_role("button", name="Submit to A").click()
    page.get_by_text("Queued").first.wait_for()
    judge("Wrong answer")
    page.get_by_text("Test 3 of 7").first.wait_for()
    assert page.title() == "(1) Wrong answer: A"
    assert page.get_by_role("status").inner_text() == "Wrong answer: A"

    page.goto("/contests/cup/clarifications")
    page.get_by_label("Question").fill("May the sum be negative?")
    page.get_by_role("button", name="Ask", exact=True).click()
    page.get_by_text("Waiting for an answer").wait_for()
    clarifications.answer(Clarification.objects.get().id, "Yes, it may.", by="user:1", to_all=False)
    page.goto("/contests/cup")
    page.get_by_text("Yes, it may.").first.wait_for()
    shoot(page, f"team-contest-{name}")

    contest.at("frozen")
    page.goto("/contests/cup/scoreboard")
    page.get_by_text("Frozen since").wait_for()
    assert page.title() == "(1) Scoreboard · Spring cup"
    contest.at("results shown")
    page.goto("/contests/cup/scoreboard")
    assert page.get_by_text("Frozen since").count() == 0
    page.get_by_text(re.compile("Ended")).first.wait_for()
    shoot(page, f"team-final-{name}")


def test_the_browser_tells_of_an_answer_once_a_team_has_asked_for_it(visit, contest):
    contest.at("running")
    page = visit()
    page.add_init_script("""
        let isAllowed = false;
        window.Notification = class {
            static get permission() { return isAllowed ? "granted" : "default"; }
            static async requestPermission() { isAllowed = true; }
            constructor(title, { body }) { document.body.dataset.told = body; }
        };""")
    log_in(page)
    page.get_by_role("link", name="Ask the jury").click()
    page.get_by_role("button", name="Tell us when the jury answers").click()
    page.get_by_role("button", name="Tell us when the jury answers").wait_for(state="hidden")

    asked = clarifications.ask(contest.ravens, "May the sum be negative?", about=None)
    clarifications.answer(asked.id, "Yes, it may.", by="user:1", to_all=False)
    come_back_to(page)

    page.locator("[data-told*='Yes, it may.']").wait_for()


def tab_to(page, wanted):
    """Press Tab until the focus is on what begins with this text or has this id."""
    for _ in range(60):
        page.keyboard.press("Tab")
        if any(name.startswith(wanted) for name in page.evaluate("[document.activeElement.id, document.activeElement.innerText.trim()]")):
            return
    raise AssertionError(f"{wanted} cannot be reached by Tab")


def test_a_whole_contest_by_keyboard_alone(visit, contest):
    page = visit()
    page.goto("/login")
    page.wait_for_function("document.activeElement.id === 'id_username'")
    page.keyboard.type("ravens")
    page.keyboard.press("Tab")
    page.keyboard.type(PASSWORD)
    page.keyboard.press("Enter")
    page.get_by_text("The problems open on this page").wait_for()
    begin_soon(page, contest)

    page.get_by_role("link", name="Zebra crossing").wait_for()
    tab_to(page, "Zebra crossing")
    page.keyboard.press("Enter")
    page.get_by_role("heading", name="Zebra crossing").wait_for()
    tab_to(page, "id_code")
    page.locator(".cm-content:focus").wait_for()
    page.keyboard.type(PROGRAM)
    page.keyboard.press("Escape")
    tab_to(page, "id_language")
    page.keyboard.type("Python")
    page.keyboard.press("Control+Enter")
    page.get_by_text("Queued").first.wait_for()
    judge("Wrong answer")
    page.get_by_text("Test 3 of 7").first.wait_for()

    tab_to(page, "Clarifications")
    page.keyboard.press("Enter")
    page.get_by_label("Question").wait_for()
    tab_to(page, "question")
    page.keyboard.type("May the sum be negative?")
    page.keyboard.press("Tab")
    page.keyboard.press("Enter")
    page.get_by_text("Waiting for an answer").wait_for()
    clarifications.answer(Clarification.objects.get().id, "Yes, it may.", by="user:1", to_all=False)
    come_back_to(page)
    page.get_by_text("The jury answered you:", exact=True).wait_for()
    tab_to(page, "Mark as read")
    page.keyboard.press("Enter")
    page.get_by_text("The jury answered you:", exact=True).wait_for(state="detached")

    tab_to(page, "Scoreboard")
    page.keyboard.press("Enter")
    page.get_by_role("table").wait_for()
    contest.at("frozen")
    come_back_to(page)
    page.get_by_text("Frozen since").wait_for()
    contest.at("results shown")
    come_back_to(page)
    page.get_by_text("Frozen since").wait_for(state="detached")
    page.get_by_text(re.compile("Ended")).wait_for()


def test_a_file_says_its_problem_and_language_and_another_one_says_them_anew(visit, contest):
    contest.at("running")
    task = contest.activity.rounds.get().assignments.get()
    assign(task.round, task.problem, slug="B")
    page = visit()
    log_in(page)
    page.wait_for_url("**/contests/cup")
    # On a slow line, the first file is chosen before the scripts have arrived.
    held = []
    page.route("**/submit*.js", lambda route: held.append(route))  # noqa: PLW0108 - Playwright takes no builtin
    with page.expect_request("**/submit*.js"):
        page.reload(wait_until="commit")

    page.locator("#id_file").set_input_files({"name": "a1.py", "mimeType": "text/plain", "buffer": PROGRAM.encode()})
    while not held:
        page.wait_for_timeout(10)
    held[0].continue_()
    page.get_by_role("button", name="Submit to A").wait_for()
    assert page.locator("#id_language").input_value() == "python3"

    page.evaluate(DROP, "B.cpp")
    page.get_by_role("button", name="Submit to B").wait_for()
    assert page.locator("#id_language").input_value() == "cpp"
    page.get_by_role("button", name="Submit to B").click()
    page.get_by_text("Queued").first.wait_for()


def test_a_page_without_a_stream_stays_open_for_each_submission_and_polls_for_the_verdict(visit, shoot, contest):
    contest.at("running")
    page = visit(refused="422|ERR_FAILED")
    log_in(page)
    page.wait_for_url("**/contests/cup")
    page.goto("/contests/cup/problems/A")
    page.evaluate("document.body.dataset.first = 1")
    submit, tries, spoken = page.get_by_role("button", name="Submit to A"), page.locator("#sent [data-id]"), page.locator("#spoken")
    page.get_by_label("Code").fill(PROGRAM)
    page.locator("#id_language").select_option("python3")

    page.locator("#id_file").set_input_files({"name": "A.cpp", "mimeType": "text/plain", "buffer": b"int main() {}"})
    submit.click()
    tries.wait_for()
    # The second half of a slow double click must not send the code that the file had hidden.
    submit.dispatch_event("click", {"detail": 2})
    expect(spoken).to_have_text("Received: A")
    assert [page.locator(f"#id_{name}").input_value() for name in ("file", "code", "language")] == ["", PROGRAM, "python3"]
    judge("Wrong answer")
    spoken.get_by_text("Wrong answer: A").wait_for()
    assert Submission.objects.count() == 1

    # The server takes the code, but its answer is lost.
    page.route("**/submit", lambda route: (route.fetch(), route.abort()), times=1)
    submit.click()
    page.get_by_text("The connection is back.").wait_for()
    submit.click()
    expect(spoken).to_have_text("Received: A", timeout=60_000)
    expect(tries).to_have_count(2, timeout=60_000)
    assert Submission.objects.count() == 2

    submit.click()
    page.get_by_text("You sent this program to A").wait_for()
    submit.click()
    expect(tries).to_have_count(3, timeout=60_000)
    expect(page.locator("form .error:visible")).to_have_count(0)
    assert page.locator("body[data-first]").count() == 1
    shoot(page, "team-sent-in-place")


def test_a_problems_page_has_no_menu_of_problems_and_asks_about_a_file_named_for_another(visit, contest):
    contest.at("running")
    task = contest.activity.rounds.get().assignments.get()
    assign(task.round, task.problem, slug="B")
    page = visit()
    log_in(page)
    page.wait_for_url("**/contests/cup")
    page.goto("/contests/cup/problems/A")
    expect(page.locator("#id_problem")).to_be_hidden()
    page.locator("#id_file").set_input_files({"name": "B.py", "mimeType": "text/plain", "buffer": PROGRAM.encode()})

    page.get_by_role("button", name="Submit to A").click()

    page.get_by_text("The file is named for B.").wait_for()
    assert not Submission.objects.exists()


def test_a_lost_connection_is_said_until_it_is_back(visit, contest):
    contest.at("running")
    page = visit(refused="ERR_INTERNET_DISCONNECTED")
    log_in(page)
    page.get_by_label("Code").fill(PROGRAM)

    page.context.set_offline(True)
    page.get_by_text("No connection since").wait_for()
    assert page.locator("#id_code").input_value() == PROGRAM

    page.context.set_offline(False)
    page.get_by_text("No connection since").wait_for(state="hidden")


def test_a_file_that_could_not_be_sent_stays_chosen(visit, contest):
    contest.at("running")
    page = visit(refused="ERR_INTERNET_DISCONNECTED")
    log_in(page)
    page.locator("#id_file").set_input_files({"name": "A.py", "mimeType": "text/plain", "buffer": PROGRAM.encode()})

    page.context.set_offline(True)
    page.get_by_role("button", name="Submit to A").click()
    page.get_by_text("Not sent: there is no connection.").wait_for()

    page.context.set_offline(False)
    page.get_by_text("The connection is back.").wait_for()
    page.get_by_role("button", name="Submit to A").dblclick()
    page.get_by_text("Queued").first.wait_for()
    assert Submission.objects.get().files.get().file_name == "A.py"


def test_who_logs_in_again_in_another_tab_goes_on_in_the_first(visit, contest):
    contest.at("running")
    page = visit(refused="403")
    log_in(page)
    page.locator("#id_file").set_input_files({"name": "A.py", "mimeType": "text/plain", "buffer": PROGRAM.encode()})

    page.context.clear_cookies()
    page.get_by_role("button", name="Submit to A").click()
    page.get_by_text("Not sent: your login has ended.").wait_for()

    log_in(page.context.new_page())
    page.get_by_role("button", name="Submit to A").click()
    page.get_by_text("Queued").first.wait_for()


def test_a_file_that_was_refused_leaves_no_text_behind_and_the_language_is_remembered(visit, contest):
    contest.at("running")
    task = contest.activity.rounds.get().assignments.get()
    assign(task.round, task.problem, slug="B")
    page = visit(refused="422")
    log_in(page)
    page.wait_for_url("**/contests/cup")
    code = page.locator("#id_code")

    page.locator("#id_file").set_input_files({"name": "solution.cpp", "mimeType": "text/plain", "buffer": b"int main() {}"})
    page.get_by_role("button", name="Submit").click()
    page.get_by_text("Choose the problem.").wait_for()
    page.locator("#id_problem").select_option("B")
    page.get_by_role("button", name="Submit to B").click()
    page.get_by_text("Queued").first.wait_for()
    assert Submission.objects.get().files.get().file_name == "solution.cpp"
    expect(page.locator("#id_problem")).to_have_value("")

    for address in ("/contests/cup", "/contests/cup/problems/A"):
        page.goto(address)
        assert (code.input_value(), page.locator("#id_language").input_value()) == ("", "cpp")

    page.locator("#id_file").set_input_files({"name": "answers.zip", "mimeType": "application/zip", "buffer": b"PK"})
    assert page.locator("#id_language").input_value() == "", "an archive of answers is in no language"


@pytest.mark.parametrize("size", [LAPTOP, PHONE], ids=["desktop", "phone"])
def test_messages_and_verdicts_are_told_where_the_team_is(visit, shoot, contest, size):
    name = "phone" if size is PHONE else "desktop"
    contest.at("running")
    task = contest.activity.rounds.get().assignments.get()
    assign(task.round, task.problem, slug="B")
    page = visit(size)
    log_in(page)
    page.wait_for_url("**/contests/cup")
    page.goto("/contests/cup/problems/A")
    page.get_by_label("Code").fill(PROGRAM)
    page.locator("#id_language").select_option("python3")
    page.get_by_role("button", name="Submit to A").click()
    page.get_by_text("Queued").first.wait_for()
    assert page.url.endswith("/problems/A"), "the team stays with the statement"

    page.goto("/contests/cup/problems/B")
    judge("Wrong answer")
    notice = page.locator("#notice")
    notice.get_by_text("Wrong answer: A").wait_for()
    shoot(page, f"team-notice-verdict-{name}")
    notice.get_by_role("link").click()
    page.get_by_role("heading", name="Wrong answer").wait_for()
    notice.wait_for(state="hidden")

    page.goto("/contests/cup/statements")
    page.set_viewport_size({**size, "height": 480})
    page.evaluate("scrollTo(0, document.body.scrollHeight)")
    asked = clarifications.ask(contest.otters, "May the sum be negative?", about=None)
    clarifications.answer(asked.id, "Yes, it may.", by="user:1", to_all=True)
    come_back_to(page)
    notice.get_by_text("Yes, it may.").wait_for()
    assert notice.evaluate("line => line.getBoundingClientRect().top") == 0
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    shoot(page, f"team-notice-message-{name}")
    notice.get_by_role("link").click()
    page.get_by_role("button", name="Mark as read").wait_for()
    notice.wait_for(state="hidden")


def test_the_language_is_changed_by_keyboard_by_mouse_and_without_scripts(visit, contest):
    page = visit()
    page.goto("/")
    tab_to(page, "Language of the site")
    page.keyboard.press("Enter")
    tab_to(page, "Deutsch")
    assert page.get_by_role("heading", name="Running").count() + page.get_by_text("starts in").count() == 1, "nothing has changed yet"
    page.keyboard.press("Enter")
    page.locator("html[lang=de]").wait_for()

    page.get_by_role("banner").locator("summary").click()
    page.get_by_role("button", name="Español").click()
    page.locator("html[lang=es]").wait_for()

    page.get_by_role("banner").locator("summary").click()
    page.get_by_role("main").click(position={"x": 5, "y": 5})
    page.get_by_role("button", name="English").wait_for(state="hidden")


def test_a_file_that_is_too_large_is_refused_before_it_is_sent(visit, contest, settings):
    settings.LIMITS = replace(settings.LIMITS, submission_bytes=100)
    contest.at("running")
    page = visit()
    log_in(page)
    page.wait_for_url("**/contests/cup")

    file = page.locator("#id_file")
    said = []
    for size in (101, 100):
        file.set_input_files({"name": "A.py", "mimeType": "text/plain", "buffer": b"#" * size})
        said.append(file.evaluate("file => file.validationMessage"))

    assert said == ["This file is too large.", ""]


def test_other_times_reach_an_open_page_and_a_stopped_clock_stands_still(visit, shoot, contest):
    contest.at("running")
    page = visit(PHONE)
    page.clock.install()
    log_in(page)
    page.goto("/contests/cup")
    assert page.locator(".clock b").inner_text().startswith(("4:00", "3:59"))

    now = database_now()
    Activity.objects.update(closes_at=now + timedelta(hours=2))
    contest.activity.interruptions.create(starts_at=now, ends_at=now + timedelta(minutes=30), reason="power cut")
    come_back_to(page)
    page.get_by_text("left, stopped until").wait_for()
    before = page.locator(".clock b").inner_text()
    page.clock.run_for(2500)

    assert before == page.locator(".clock b").inner_text()
    assert before.startswith(("1:30:00", "1:29:5"))
    assert page.evaluate("document.documentElement.scrollWidth <= innerWidth")
    shoot(page, "team-clock-stopped")

    contest.activity.interruptions.update(ends_at=database_now() + timedelta(seconds=3))
    page.reload()
    page.get_by_text("stopped until").wait_for(state="hidden")
    assert page.locator(".clock b").inner_text().startswith(("1:59", "1:58"))


def test_a_start_and_an_end_reach_open_pages_and_lose_no_typed_question(visit, contest):
    page = visit()
    log_in(page)
    page.get_by_text("The problems open on this page").wait_for()

    change_times(contest.activity.id, StartNow())
    come_back_to(page)
    page.get_by_role("link", name="Zebra crossing").wait_for()

    asking = page.context.new_page()
    asking.clock.install()
    asking.goto("/contests/cup/clarifications")
    asking.get_by_label("Question").fill("May the sum be negative?")
    asking.evaluate("document.body.dataset.first = 1")
    # A reload shows here at once, and not only when the next page has come.
    asking.evaluate("navigation.addEventListener('navigate', () => delete document.body.dataset.first)")
    asking.evaluate("document.addEventListener('assize:stage', () => (document.documentElement.dataset.told = 1))")
    change_times(contest.activity.id, EndNow())
    come_back_to(page)
    come_back_to(asking)
    page.get_by_text("The contest is over.").wait_for()
    asking.locator("html[data-told]").wait_for(state="attached")
    asking.clock.run_for(2500)
    assert asking.locator("body[data-first]").count() == 1

    asking.get_by_label("Question").fill("")
    come_back_to(asking)
    asking.locator("body:not([data-first])").wait_for()


def test_a_changed_result_reaches_an_open_page(visit, contest):
    contest.at("running")
    task = contest.activity.rounds.get().assignments.get()
    assign(task.round, task.problem, slug="B")
    page = visit(LAPTOP)
    log_in(page)
    page.wait_for_url("**/contests/cup")
    page.goto("/contests/cup/problems/A")
    page.get_by_label("Code").fill(PROGRAM)
    page.locator("#id_language").select_option("python3")
    page.get_by_role("button", name="Submit to A").click()
    page.get_by_text("Queued").first.wait_for()
    judge("Accepted")
    page.get_by_text("Accepted").first.wait_for()
    page.goto("/contests/cup/problems/B")

    queue.rejudge(Submission.objects.get().id, by="user:1", reason="New tests")
    judge("Wrong answer")
    come_back_to(page)

    page.locator("#changed-results").get_by_text("Accepted → Wrong answer").wait_for()
    assert page.title().startswith("(1) ")
    page.goto("/contests/cup/scoreboard")
    page.locator("#notice").get_by_text("Accepted → Wrong answer").click()
    page.wait_for_url("**/submissions/*")
    page.get_by_role("button", name="Mark as read").click()
    page.get_by_role("heading", name="Wrong answer").wait_for()
    expect(page.locator("#changed-results p")).to_have_count(0)


@pytest.mark.parametrize("is_public", [True, False])
def test_a_page_says_that_its_login_has_ended(visit, contest, is_public):
    contest.at("running")
    Activity.objects.update(public=is_public)
    page = visit(refused="40|EventSource")
    log_in(page)
    note, user = page.locator("#login-ended"), contest.ravens.user
    expect(page.locator("#time-left")).to_be_visible()

    user.set_password(PASSWORD)
    user.save()

    expect(note).to_contain_text("Your login has ended.")
    expect(note).to_be_visible(timeout=50_000)
    expect(page.locator("#time-left")).to_be_hidden()

    log_in(page.context.new_page())
    come_back_to(page)
    expect(note).to_be_hidden(timeout=30_000)
