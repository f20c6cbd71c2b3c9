"""A problem, team, clarification, submission or rejudging has one page, with all its buttons."""

import pytest

from contests.admin.shared.html import page_of
from contests.models import Assignment, Clarification
from tests.support.reading import elements, links, texts, words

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

    assert set(texts(page, BUTTONS)) >= {"Change", "Replace ZIP", "Remove from the contest"}
    assert "Judged by" in words(page)
    assert elements(client.get(links(page, "Edit the configuration")[0]), "[name=config]")


def test_a_team_s_buttons_need_their_permissions(cup, client, staff):
    readers = client, staff("contests.view_participant", "contests.reset_team_password")

    buttons = [texts(opened(reader, cup.ravens, f"teams/{cup.ravens.id}/"), BUTTONS) for reader in readers]

    assert buttons == [["Message this team", "Change", "New password", "Delete", "Erase"], ["New password"]]


def test_a_team_s_form_changes_number_and_groups(cup, client):
    client.post(f"{page_of(cup.ravens)}?edit", {"number": 77, "groups": "north"})
    taken = client.post(f"{page_of(cup.otters)}?edit", {"number": 77})

    cup.ravens.refresh_from_db()
    assert (cup.ravens.number, cup.ravens.groups) == (77, ["north"])
    assert "Another team has this number." in words(taken)


def test_a_clarification_is_shown_among_the_others(cup, client):
    asked = Clarification.objects.create(activity=cup.ravens.activity, team=cup.ravens, question="Is n even?")

    assert texts(opened(client, asked, "clarifications/"), f"#question-{asked.id} [role=button]") == ["Answer"]
