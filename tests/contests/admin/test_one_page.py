"""A problem, team, clarification, submission or rejudging has one page, with all its buttons."""

import pytest

from config.shared.admin.html import page_of
from contests.models import Assignment, Clarification
from judging import queue, rejudging
from judging.models import Rejudging
from tests import factories
from tests.support.pages.reading import elements, links, texts, words

CONTEST = "/admin/contest/cup/"
BUTTONS = ".az-acts [role=button]"


@pytest.fixture(autouse=True)
def running(cup):
    cup.at("running")


def opened(client, row, address):
    page = client.get(page_of(row), follow=True)
    assert (page.status_code, page.request["PATH_INFO"]) == (200, CONTEST + address)
    return page


def test_a_problem_has_one_page_and_a_form(client):
    page = opened(client, Assignment.objects.get(), "problems/A/")

    assert set(texts(page, BUTTONS)) >= {"Limits, letter and points", "Replace ZIP", "Remove from the contest"}
    assert texts(page, ".az-folded [hx-get]") == ["Upload statement", "Hide output", "Remove from the contest"]
    assert "Judged by" in words(page)
    assert elements(client.get(links(page, "Edit the configuration")[0]), "[name=config]")


def test_a_team_s_buttons_need_their_permissions(cup, client, staff):
    readers = client, staff("contests.view_participant", "contests.reset_team_password")

    buttons = [texts(opened(reader, cup.ravens, f"teams/{cup.ravens.id}/"), BUTTONS) for reader in readers]

    assert set(buttons[0]) >= {"Message this team", "Change", "New password", "Delete", "Erase"}
    assert buttons[1] == ["New password"]


def test_a_team_s_form_changes_number_and_groups(cup, client):
    client.post(f"{page_of(cup.ravens)}?edit", {"number": 77, "groups": "north"})
    taken = client.post(f"{page_of(cup.otters)}?edit", {"number": 77})

    cup.ravens.refresh_from_db()
    assert (cup.ravens.number, cup.ravens.groups) == (77, ["north"])
    assert "Another team has this number." in words(taken)


def test_a_clarification_is_shown_among_the_others(cup, client):
    asked = Clarification.objects.create(activity=cup.ravens.activity, team=cup.ravens, question="Is n even?")

    assert texts(opened(client, asked, "clarifications/"), f"#question-{asked.id} [role=button]") == ["Answer", "Change category"]


def test_a_submission_keeps_its_page_when_it_is_deleted(cup, client):
    sent = cup.judged(cup.ravens, "Wrong answer")
    before = opened(client, sent, f"submissions/{sent.id}/")

    client.post(links(before, "Delete for ever")[0], {"reason": "sent by the coach"})

    after = opened(client, sent, f"submissions/{sent.id}/")
    assert page_of(sent.jobs.get()) in links(before)
    assert "deleted" in texts(after, ".az-verdict .az-badge")
    assert not links(after, "Rejudge")


def rejudged(*submissions):
    made = rejudging.begin([one.id for one in submissions], by="system", wanted=rejudging.Wanted("new tests", "some", aside=True))
    queue.work_off()
    return Rejudging.objects.get(id=made)


def test_a_rejudging_shows_the_ranking_and_each_change(cup, client):
    sent = cup.judged(cup.ravens, "Wrong answer")
    batch = rejudged(sent)
    cup.judge("Accepted")

    page = opened(client, batch, f"rejudgings/{batch.id}/")

    assert "Ranking after it" in words(page)
    assert page_of(sent) in links(page)


def test_a_rejudging_of_two_contests_tells_one_organizer_nothing_of_the_other(houses, client):
    ours, theirs = houses
    batch = rejudged(ours.submission, theirs.submission)

    whole = client.get(page_of(batch))
    limited = ours.account("contest operator").get(f"/admin/contest/{ours.activity.slug}/rejudgings/{batch.id}/")

    assert page_of(theirs.submission) in links(whole)
    assert "Ranking after it" in words(limited)
    assert page_of(theirs.submission) not in links(limited)


def test_machines_are_reserved_one_click_from_the_side_bar(client):
    (address,) = links(client.get(CONTEST + "teams/"), "Settings")

    assert links(client.get(address), "Reserve runners")


def test_the_list_of_runners_shows_the_whole_key_of_a_new_one(client):
    factories.pending_box()

    assert len(elements(client.get("/admin/runners/runner/"), ".az-fingerprint span")) == 16
