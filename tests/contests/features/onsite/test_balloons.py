"""Balloons tell the hall nothing that the frozen scoreboard hides."""

import pytest

from contests.features.onsite import balloons
from contests.models import ContestOptions
from contests.schedule import prepare
from contests.submissions import rulings
from tests.factories import StaffFactory, logged_in
from tests.support.pages.reading import texts, words

pytestmark = pytest.mark.quick

PAGE = "/admin/contest/cup/balloons/"


@pytest.fixture
def helper(cup, clock):
    """The Ravens solve A before the freeze, the Otters in it."""
    cup.at("running")
    cup.judged(cup.ravens, "Accepted")
    clock.forward(hours=3.5)
    cup.judged(cup.otters, "Accepted")
    return logged_in(StaffFactory(role="balloons"))


def listed(helper):
    page = helper.get(PAGE)
    return texts(page, ".az-deliveries bdi"), texts(page, "#mark-jury_balloons"), "they appear at the reveal" in words(page)


def test_balloons_of_the_freeze_appear_at_the_reveal(cup, helper):
    assert listed(helper) == (["Ravens"], ["1"], True)

    prepare.reveal(cup.activity.id)

    assert listed(helper) == (["Ravens", "Otters"], ["2"], False)


def test_a_director_lets_balloons_go_on_and_none_is_called_wrong_after_they_stop(cup, helper):
    ContestOptions.objects.create(activity=cup.activity, balloons_in_freeze=True)
    assert listed(helper) == (["Ravens", "Otters"], ["2"], False)
    helper.post(f"{PAGE}{cup.otters.id}/A/")

    ContestOptions.objects.update(balloons_in_freeze=False)

    assert "Otters" not in words(helper.get(PAGE))


@pytest.mark.gate
def test_a_balloon_does_not_tell_of_a_verdict_by_hand_at_the_freezes_instant(still_clock, cup):
    cup.at("running")
    cup.judged(cup.ravens, "Accepted")
    still_clock.forward(hours=1)
    by_hand = {"verdict": "Accepted", "points": [], "max_score": None}
    by_hand |= {"by": "user:1", "reason": "The checker is wrong."}
    rulings.set_verdict(cup.judged(cup.otters, "Wrong answer").id, **by_hand)
    still_clock.forward(hours=2)
    rulings.set_verdict(cup.judged(cup.ravens, "Wrong answer").id, **by_hand)
    still_clock.forward(minutes=1)

    due = balloons.balloons_of(cup.activity, now=still_clock.now())

    marks = [(one.team.name, one.is_first, one.by_hand) for one in due]
    assert marks == [("Ravens", True, False), ("Otters", False, True)]
