"""Each sentence of *Needs attention*: it appears when its fact is true, and its button leads to where it is solved."""

import re

import pytest

from contests.features.onsite import printing
from contests.models import Participant
from contests.visibility.access import Role
from judging import queue
from judging.models import Job
from judging.queue import Report
from runners.models import Runner
from tests import factories
from tests.factories import ParticipantFactory
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import elements, words

OVERVIEW = "/admin/contest/cup/"


@pytest.fixture
def jury(cup):
    cup.at("running")
    return cup.browser(Role.JURY)


def follow(client, button):
    """Return the page to which the button of this name leads."""
    page = client.get(OVERVIEW)
    buttons = [one for one in elements(page, "a.az-button") if one.text.strip() == button]
    assert buttons, words(page)
    return words(client.get(buttons[0].get("hx-get") or buttons[0]["href"]))


def test_a_new_machine_that_could_judge_what_waits_is_allowed_from_there(cup, jury):
    cup.sent(cup.ravens)
    factories.pending_box(name="judge-09")

    page = words(jury.get(OVERVIEW))

    assert "Spring cup cannot be judged. 1 submission waits. No approved runner can judge" in page
    assert "1 runner waiting for approval could judge it." in page
    assert "This key is new." in follow(jury, "Approve judge-09")


def test_a_paused_machine_is_resumed_from_there(cup, jury, clock):
    cup.sent(cup.ravens)
    Runner.objects.filter(id=factories.box().id).update(name="judge-04", last_seen_at=clock.now(), paused_at=clock.now())

    assert "Spring cup cannot be judged. 1 submission waits. 1 runner is paused" in words(jury.get(OVERVIEW))
    assert "judge-04: paused without a note" in follow(jury, "Resume the runners of default")


def test_two_paused_machines_are_named_as_paused_though_a_third_does_not_answer(cup, jury, clock):
    cup.sent(cup.ravens)
    for name in ("judge-04", "judge-05"):
        Runner.objects.filter(id=factories.box().id).update(name=name, last_seen_at=clock.now(), paused_at=clock.now())
    factories.box(name="judge-06")

    assert "Spring cup cannot be judged. 1 submission waits. 2 runners are paused" in words(jury.get(OVERVIEW))
    listed = follow(jury, "Resume the runners of default")
    assert "Resume these runners" in listed
    assert ("judge-04" in listed, "judge-05" in listed, "judge-06" in listed) == (True, True, False)


@pytest.mark.exhaustive
def test_a_judge_error_names_the_team_and_leads_to_its_submission(cup, jury):
    sent = cup.sent(cup.ravens)
    while Job.objects.get().state == "queued":
        box = factories.box()
        held = factories.claimed(box)
        failed = Report(infrastructure_failure=True, failure_reason="The checker crashed.")
        queue.report(held.row.id, failed, token=held.row.token, runner=box.id)

    assert re.search(r"Judge error on A: [^.]+\. Ravens has no verdict\.", words(jury.get(OVERVIEW)))
    assert "Why is there no verdict yet?" in follow(jury, f"Open s{sent.number}")


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("test", "question", "button"),
    [
        (12, ", 10 of them fail on test 12. Is the test right?", "Look at test 12"),
        (None, ". Are the tests right?", "Look at A"),
    ],
)
def test_a_problem_that_many_tried_and_nobody_solved_is_named_with_its_test(cup, jury, test, question, button):
    for team in ParticipantFactory.create_batch(10, activity=cup.activity):
        cup.judged(team, "Wrong answer", props={"failedTest": test})

    assert f"Nobody has solved A: 10 tries by 10 teams{question}" in words(jury.get(OVERVIEW))
    assert f"Wrong answer{f' test {test}' if test else ''}" in follow(jury, button)


def test_a_machine_that_fell_silent_at_work_is_opened_from_there(cup, jury, clock):
    cup.sent(cup.ravens)
    box = factories.box()
    Runner.objects.filter(id=box.id).update(name="judge-04", product="assize-agent", last_seen_at=clock.now())
    queue.claim(box.id, lease_seconds=90)
    assert "judge-04 Ravens, A" in words(jury.get(OVERVIEW))
    clock.forward(seconds=46)
    # Without another runner, the one entry would be about the stopped contest.
    Runner.objects.filter(id=factories.box().id).update(last_seen_at=clock.now())

    assert "Leases that it holds" in follow(jury, "Open the runner")


def test_what_a_machine_judges_for_others_is_not_told(cup, jury, clock):
    factories.submission()
    box = factories.box()
    Runner.objects.filter(id=box.id).update(name="judge-04", last_seen_at=clock.now())
    factories.claimed(box)

    assert "judge-04 busy" in words(jury.get(OVERVIEW))


@pytest.mark.exhaustive
def test_a_rejudging_on_hold_waits_for_a_decision(cup, jury):
    cup.judged(cup.ravens, "Wrong answer")
    jury.post("/admin/contest/cup/rejudge/?problem=A", {"reason": "test 2 was wrong", "aside": "on"})
    queue.work_off()
    assert "A rejudging waits for you" not in words(jury.get(OVERVIEW)), "it is still being judged"
    cup.judge("Accepted")
    queue.work_off()

    assert "A rejudging waits for you: “test 2 was wrong” is on hold." in words(jury.get(OVERVIEW))
    assert "No team sees any of this until you apply it." in follow(jury, "Look at its effect")


@first_in_gate(("seat", "minutes"), [("B 12", 11), ("B 12", 8), ("", 11)])
def test_balloons_that_teams_wait_for_are_named_where_teams_have_seats(cup, jury, clock, seat, minutes):
    Participant.objects.update(seat=seat)
    cup.judged(cup.ravens, "Accepted")
    clock.forward(minutes=minutes)
    Runner.objects.update(last_seen_at=clock.now())
    queue.sweep()

    page, told = words(jury.get(OVERVIEW)), (seat, minutes) == ("B 12", 11)

    assert ("1 balloon was not brought yet, the first for 11 min." in page) is told
    assert ("Nothing needs you." in page) is not told
    if told:
        assert "B 12 Ravens A first" in follow(jury, "Open balloons")


def test_a_printout_that_was_forgotten_is_named(cup, jury, clock):
    cup.activity.printing = True
    cup.activity.save()
    printing.send(cup.ravens, b"print(1)", name="sum.py")
    printing.send(cup.otters, b"print(2)", name="sum.py")
    clock.forward(minutes=11)

    assert "2 printouts were not brought yet, the first for 11 min." in words(jury.get(OVERVIEW))


def test_a_submission_in_a_language_that_the_machines_lack_says_where_to_install_it(cup, jury, clock):
    cup.sent(cup.ravens)
    factories.box(name="judge-04")
    Runner.objects.update(languages=["java"], missing_languages=["python3"], last_seen_at=clock.now())
    job, admin = Job.objects.get(), factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))

    for page in (OVERVIEW, f"{OVERVIEW}submissions/{job.submission_id}/", f"/admin/judging/job/{job.id}/change/"):
        assert "No runner has Python 3. Install it on judge-04" in words(admin.get(page, follow=True)), page
