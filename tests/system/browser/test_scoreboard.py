"""Scoreboards and refreshing pages in a real browser."""

import pytest
from playwright.sync_api import expect

from contests.models import Activity, Assignment, Participant
from contests.site import board_pages
from contests.visibility.access import Role
from tests.factories import ParticipantFactory

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]


@pytest.fixture
def opened(visit, cup, live_server):
    def open_as(role, address):
        page = visit()
        page.context.add_cookies(
            [{"name": name, "value": one.value, "url": live_server.url} for name, one in cup.browser(role).cookies.items()]
        )
        page.clock.install()
        page.goto(address)
        return page

    cup.at("running")
    return open_as


def test_a_solve_arrives_in_green_whatever_its_balloon_while_a_reader_types(opened, cup, monkeypatch):
    monkeypatch.setattr(board_pages, "PAGE_SIZE", 1)
    Assignment.objects.update(color="#FF0000")
    page = opened(Role.PUBLIC, "/contests/cup/scoreboard")
    page.get_by_role("searchbox").fill("rav")

    cup.judged(cup.otters, "Accepted")
    page.clock.fast_forward(10_000)
    color = page.locator(".board .cell.solved").evaluate("cell => getComputedStyle(cell).backgroundColor")
    page.keyboard.type("ens\n")
    page.wait_for_url("**?q=ravens")

    assert color == "rgb(23, 117, 58)"
    expect(page.locator(".board .name")).to_have_text("Ravens")


def test_a_teams_page_goes_on_refreshing_after_it_kept_its_submissions(opened, cup):
    cup.judged(cup.ravens, "Wrong answer")
    page = opened(Role.TEAM, "/contests/cup")

    for team, words, submissions in ((cup.otters, "1 of 2 solved it", 1), (cup.ravens, "2 of 2 solved it", 2)):
        cup.judged(team, "Accepted")
        page.clock.fast_forward(30_000)
        page.get_by_text(words).wait_for()
        assert page.locator("#sent li").count() == submissions


def test_awkward_names_hide_no_result_from_the_jury(opened, cup):
    for team, name in ((cup.otters, "W" * 200), (cup.ravens, "Z" + "\u0301" * 180)):
        Participant.objects.filter(id=team.id).update(name=name)
    cup.judged(cup.otters, "Accepted")

    page = opened(Role.JURY, "/admin/contest/cup/scoreboard/")

    expect(page.locator(".board .cell.solved")).to_be_in_viewport(ratio=1)
    expect(page.locator(".board .team div").last).to_have_css("overflow-y", "hidden")


def test_the_hall_keeps_its_group_when_it_turns_the_page(opened, cup, monkeypatch):
    monkeypatch.setattr(board_pages, "HALL_WIDE", 1)
    monkeypatch.setattr(board_pages, "HALL_COLUMN", 1)
    Participant.objects.update(groups=["Year 9"])
    ParticipantFactory(activity=cup.activity, user__username="pumas", name="Pumas")
    page = opened(Role.PUBLIC, "/contests/cup/scoreboard?group=Year+9")
    page.get_by_role("link", name="Full screen for a hall").click()
    page.wait_for_url("**/hall?group=Year+9")

    page.clock.fast_forward(20_000)

    page.wait_for_url("**/hall?group=Year+9&from=1")
    expect(page.locator(".board .name")).to_have_text("Ravens")


@pytest.mark.parametrize("score", [123.46, 1234567.89])
def test_long_points_fit_their_cells_at_every_width(opened, cup, score):
    Activity.objects.update(scoring="best")
    cup.sent(cup.otters)
    cup.judge("Partial", score=score, most=10**7)
    page = opened(Role.PUBLIC, "/contests/cup/scoreboard")

    for width in (390, 1000, 1366):
        page.set_viewport_size({"width": width, "height": 800})
        cell = page.locator(".board .cell.points")
        assert cell.evaluate("cell => cell.scrollWidth <= cell.clientWidth && cell.offsetWidth <= cell.parentNode.offsetWidth"), width
        assert page.locator(".board td.solved").first.evaluate("total => total.scrollWidth <= total.clientWidth"), width
