"""What people type keeps its shape, and leaves the page its own."""

from datetime import timedelta

import pytest

from contests.features.clarifications import questions as clarifications
from contests.models import Activity, Participant
from tests.support.pages import browser
from tests.support.pages.browser import PHONE, contest

__all__ = ["contest"]

pytestmark = [pytest.mark.browser, pytest.mark.django_db(transaction=True), pytest.mark.exhaustive]
SIZES = [{"width": 1280, "height": 800}, PHONE]
SAMPLE, ARABIC = "The sample must be:\n3 2\n1  2\n2 3", "هل n أكبر من 5 في المسألة A؟"


@pytest.mark.parametrize("size", SIZES, ids=["desktop", "phone"])
def test_teams_read_lines_and_direction_as_typed_and_the_days_of_a_long_contest(visit, shoot, contest, size):
    contest.at("running")
    end = contest.activity.opens_at + timedelta(days=2)
    Activity.objects.update(closes_at=end, freeze_at=end - timedelta(hours=1), thaw_at=None)
    clarifications.announce(contest.activity, SAMPLE, by="user:1")
    clarifications.ask(contest.ravens, ARABIC, about=None)
    page = visit(size)
    browser.log_in(page)

    page.goto("/contests/cup")

    assert page.locator("#news .typed").inner_text() == SAMPLE
    assert page.locator(".typed:dir(rtl)").inner_text() == ARABIC
    shoot(page, f"typed-{size['width']}")
    page.goto("/contests/cup/scoreboard")
    assert len(set(page.locator(".timeline [data-dated]").all_text_contents())) == 2
    shoot(page, f"two-days-{size['width']}")


@pytest.mark.parametrize("size", SIZES, ids=["desktop", "phone"])
def test_awkward_names_leave_room_for_the_verdicts(visit, log_in, shoot, cup, size):
    cup.at("running")
    for team, name in ((cup.ravens, "W" * 200), (cup.otters, "Z" + "\u0301" * 180)):
        Participant.objects.filter(id=team.id).update(name=name, affiliation=name)
        sent = cup.judged(team, "Accepted")
        clarifications.ask(team, ARABIC, about=None)
    page = visit(size)
    log_in(page)

    for name in ("submissions/", "", "balloons/", "clarifications/", "teams/", f"teams/{cup.ravens.id}/", f"submissions/{sent.id}/"):
        page.goto(f"/admin/contest/cup/{name}")
        shoot(page, f"names-{size['width']}-{len(name)}")

        edges = page.locator(".az-panel, .az-rows .az-badge, .az-deliveries button").evaluate_all(
            "all => all.map(one => one.getBoundingClientRect().right)"
        )
        assert max(edges) <= size["width"], name
