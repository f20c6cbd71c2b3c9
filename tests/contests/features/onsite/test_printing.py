"""Teams send texts to be printed; who brings balloons prints them and brings them to the seats."""

import re

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from contests.features.onsite import printing
from contests.models import Printout
from contests.visibility.access import Role
from tests.factories import StaffFactory, logged_in
from tests.support.pages.reading import elements, words
from tests.support.pages.site import files_apart

pytestmark = pytest.mark.quick

__all__ = ["files_apart"]

PAGE, LIST = "/contests/cup/printing", "/admin/contest/cup/balloons/"


@pytest.fixture
def team(cup):
    cup.at("running")
    cup.activity.printing = True
    cup.activity.save()
    cup.ravens.seat, cup.ravens.number = "B 12", 7
    cup.ravens.save()
    return cup.browser(Role.TEAM)


@pytest.fixture
def helper(transactional_db):
    return logged_in(StaffFactory(username="helper", role="balloons"))


def test_a_file_is_printed_and_brought_to_its_team_by_two_clicks(team, helper):
    program = SimpleUploadedFile("a.py", b"print('<b>')\r\n\tx = 1\n")
    assert "Waiting to be printed" in words(team.post(PAGE, {"file": program}, follow=True))
    sent = Printout.objects.get()
    address = f"/admin/contest/cup/printouts/{sent.id}/"

    assert "B 12 #7 Ravens a.py" in words(helper.get(LIST))
    paper = helper.post(address, {"print": "1"}, follow=True)
    assert "Seat B 12 #7 Ravens a.py Spring cup" in words(paper)
    assert [line.text for line in elements(paper, "li")] == ["print('<b>')", "\tx = 1"]
    assert "Printed, on its way to you" in words(team.get(PAGE))

    helper.post(address)
    assert "Nothing waits to be printed." in words(helper.get(LIST))
    assert "Brought to you" in words(team.get(PAGE))
    helper.post(address, {"undo": "1"})
    assert "Print again" in words(helper.get(LIST))


@pytest.mark.gate
@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({}, "There is nothing to print"),
        ({"text": " \n\n"}, "There is nothing to print"),
        ({"file": SimpleUploadedFile("a.out", b"\x7fELF\x00\x01")}, "Only text can be printed"),
        ({"file": SimpleUploadedFile("a.pdf", b"%PDF-1.7\n")}, "Only text can be printed"),
        ({"text": "x\n" * 721}, "This takes 13 pages; 12 can be printed at once."),
        ({"text": "x" * 68_401}, "This takes 13 pages; 12 can be printed at once."),
    ],
)
def test_what_cannot_be_printed_is_refused_in_words(team, given, said):
    answer = team.post(PAGE, given)

    assert answer.status_code == 422
    assert said in words(answer)
    assert not Printout.objects.exists()


def test_twelve_full_pages_can_be_printed(team):
    assert team.post(PAGE, {"text": "x\n" * 720}).status_code == 302


def test_a_team_waits_for_its_paper_before_it_sends_more(team, helper):
    for _ in range(printing.MOST_OPEN):
        assert team.post(PAGE, {"text": "x"}).status_code == 302

    assert "have not been brought to you yet" in words(team.post(PAGE, {"text": "keep this"}))
    helper.post(f"/admin/contest/cup/printouts/{Printout.objects.all()[0].id}/")
    assert team.post(PAGE, {"text": "x"}).status_code == 302


@pytest.mark.gate
def test_a_contest_without_printing_has_no_such_page(cup, team, helper):
    team.post(PAGE, {"text": "x"})
    assert "Printing" in words(team.get("/contests/cup"))
    cup.activity.printing = False
    cup.activity.save()

    assert team.get(PAGE).status_code == team.post(PAGE, {"text": "x"}).status_code == 404
    assert "Printing" not in words(team.get("/contests/cup"))
    assert "B 12 #7 Ravens" in words(helper.get(LIST))


def test_only_who_brings_balloons_reads_what_teams_print(cup, team):
    team.post(PAGE, {"text": "x"})
    address = f"/admin/contest/cup/printouts/{Printout.objects.get().id}/"
    asked = logged_in(StaffFactory())

    assert asked.get(address).status_code == asked.post(address).status_code == 403
    assert re.match("/admin/login", team.get(address).headers["Location"])
