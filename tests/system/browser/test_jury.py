"""A director under pressure: why a team waits in two clicks, and a rejudged problem with its effect on the ranking in four."""

from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.features.clarifications import questions as clarifications
from contests.features.onsite import printing
from contests.models import Activity, Participant
from judging import queue
from judging.models.counting import counting_attempt
from tests.support.pages.browser import LAPTOP, PHONE
from tests.support.scenes import scene as scenes

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]
MINUTE = timedelta(minutes=1)
TABLET = {"width": 768, "height": 1024}
PLACES_OF_TEXT = """selector => [...document.querySelectorAll(selector)].map(found => {
    const text = document.createRange();
    text.selectNodeContents(found);
    return text.getBoundingClientRect().toJSON();
})"""


def verdict_of(submission):
    """Return the verdict that counts."""
    found = counting_attempt(submission)
    return found and found.verdict


def test_two_clicks_from_the_dashboard_to_why_a_team_waits(visit, log_in, shoot, scene):
    page = visit()
    log_in(page)

    page.get_by_role("link", name="Submissions").first.click()
    page.get_by_role("row", name="Ada").filter(has_text="Waiting").get_by_role("link").first.click()

    page.get_by_text("No runner can judge it now.").wait_for()
    shoot(page, "why-a-team-waits")


def test_four_clicks_from_the_dashboard_to_a_rejudgings_effect_and_back(visit, log_in, shoot, scene):
    scenes.judge_everything("Accepted")
    page = visit()
    log_in(page)

    page.get_by_role("link", name="Overview").first.click()
    page.locator('a[href$="?problem=A"]').first.click()
    page.get_by_role("button", name="Rejudge A").click()
    page.get_by_label("Reason").fill("The tests were wrong")
    page.get_by_role("button", name="Judge them again").click()

    page.get_by_text("Ranking after it").wait_for()
    assert queue.work_off()
    judged = scene.judged.submission_id
    scenes.judge_everything("Wrong answer")
    queue.work_off()
    page.get_by_text("On hold.", exact=True).wait_for()
    shoot(page, "rejudging-effect")
    assert verdict_of(judged) == "Accepted"

    for button, act, verdict in (("Apply", "Apply the results", "Wrong answer"), ("Undo", "Let the old verdicts count", "Accepted")):
        page.get_by_role("button", name=button, exact=True).click()
        page.get_by_label("Reason").fill("As the jury decided")
        page.get_by_role("dialog").get_by_role("button", name=act).click()
        page.get_by_role("button", name="Undo" if button == "Apply" else "Apply", exact=True).wait_for()
        assert verdict_of(judged) == verdict


@pytest.mark.parametrize("size", [LAPTOP, TABLET, PHONE], ids=["laptop", "tablet", "phone"])
@pytest.mark.parametrize("minutes", [(30, 5), (60, 5), (300, 295)])
@pytest.mark.usefixtures("scene")
def test_the_times_below_the_line_of_a_contest_do_not_overlap(visit, log_in, shoot, size, minutes):
    length, frozen = (number * MINUTE for number in minutes)
    start = database_now() - 10 * MINUTE
    Activity.objects.update(opens_at=start, closes_at=start + length, freeze_at=start + length - frozen)
    page = visit(size)
    log_in(page, "/admin/contest/finals-2026/")

    shoot(page, f"line-of-{minutes[0]}-minutes-{size['width']}")
    begin, freeze, end = page.evaluate(PLACES_OF_TEXT, ".az-timeline p span")
    for left, right in ((begin, freeze), (freeze, end)):
        assert left["right"] < right["left"] or left["bottom"] <= right["top"]


def test_the_keys_j_and_k_walk_through_the_submissions_of_a_phone_too(visit, log_in, shoot, scene):
    page = visit(PHONE)
    log_in(page, "/admin/contest/finals-2026/submissions/")
    rows = page.locator(".az-rows td:first-child a")
    first, second = rows.nth(0).inner_text(), rows.nth(1).inner_text()

    rows.nth(0).click()
    page.get_by_role("heading", name=first).wait_for()
    page.keyboard.press("j")
    page.get_by_role("heading", name=second).wait_for()
    shoot(page, "submission-on-a-phone")
    assert page.evaluate("document.documentElement.scrollWidth") <= PHONE["width"]
    page.keyboard.press("k")
    page.get_by_role("heading", name=first).wait_for()


def test_a_printout_is_opened_and_its_page_has_no_errors(visit, log_in, shoot, scene):
    Activity.objects.update(printing=True)
    sent = printing.send(Participant.objects.get(name="Ada"), b"print(1)", name="sum.py")
    page = visit()
    page.clock.install()
    page.add_init_script("window.print = () => { document.title = 'printed'; }")

    log_in(page, f"/admin/contest/finals-2026/printouts/{sent.id}/")

    page.get_by_text("print(1)").wait_for()
    page.wait_for_load_state()
    assert page.title() == "printed"
    page.clock.run_for(1500)  # the page's clocks tick every second
    shoot(page, "printout")


def test_the_menu_counts_a_new_question_by_itself(visit, log_in, scene):
    page = visit()
    log_in(page, "/admin/contest/finals-2026/scoreboard/")
    page.mouse.move(640, 790)

    clarifications.ask(Participant.objects.get(name="Ada"), "Why?", about=None)

    page.get_by_role("link", name="Clarifications 1").wait_for()


def test_the_list_shows_a_new_submission_by_itself_unless_somebody_points_at_it(visit, log_in, scene):
    page = visit()
    log_in(page, "/admin/contest/finals-2026/submissions/")
    page.mouse.move(5, 5)

    scenes.judge_everything("Memory limit exceeded")

    page.get_by_role("cell").get_by_text("Memory limit").first.wait_for()


def test_a_team_is_found_by_typing_and_enter(visit, log_in, scene):
    page = visit()
    log_in(page, "/admin/contest/finals-2026/")
    for waits_for_the_list in (False, True):
        page.keyboard.press("Control+k")
        page.locator("#search-input-command:focus").wait_for()
        page.keyboard.type("grace")
        if waits_for_the_list:
            page.locator("#command-results").get_by_text("Grace").first.wait_for()
        with page.expect_navigation():
            page.keyboard.press("Enter")
        page.get_by_role("heading", name="Grace").wait_for()

    page.keyboard.press("Control+k")
    page.locator("#search-input-command:focus").wait_for()
    page.keyboard.type("team 999")
    page.get_by_role("status").get_by_text("Nothing found").wait_for()


LATE_FRAMES = "window.requestAnimationFrame = (act) => setTimeout(act, 300)"


def test_search_and_dialog_get_the_keyboard_on_a_slow_computer(visit, log_in, scene):
    clarifications.ask(Participant.objects.get(name="Grace"), "Is there tea?", about=None)
    page = visit()
    page.add_init_script(LATE_FRAMES)
    log_in(page, "/admin/contest/finals-2026/")

    page.keyboard.press("Control+k")
    page.locator("#search-input-command:focus").wait_for()
    page.keyboard.press("Escape")

    page.get_by_role("status").get_by_role("button", name="Answer").click()
    page.locator("textarea:focus").wait_for()


def test_the_oldest_question_is_answered_with_one_click_and_the_keyboard(visit, log_in, shoot, scene):
    oldest = clarifications.ask(Participant.objects.get(name="Ada"), "Is the depth in feet?", about=scene.assignments[1])
    clarifications.ask(Participant.objects.get(name="Grace"), "Is there tea?", about=None)
    page = visit()
    log_in(page, "/admin/contest/finals-2026/")

    page.get_by_role("status").get_by_role("button", name="Answer").click()
    page.get_by_text("Ada about B: Is the depth in feet?").wait_for()
    page.locator("textarea:focus").wait_for()
    shoot(page, "answer-the-oldest-question")
    page.keyboard.type("In metres.")
    page.get_by_role("dialog").get_by_role("button", name="Answer").click()

    page.get_by_text("1 clarification waits for an answer").wait_for()
    oldest.refresh_from_db()
    assert oldest.answer == "In metres."
