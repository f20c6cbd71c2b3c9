"""Each condition that keeps balloons and printouts with their own team and contest."""

import pytest

from config.shared.database import database_now
from contests.features.onsite import balloons, printing
from contests.models import Activity, DeliveredBalloon, Printout
from contests.pools.routing import assign
from judging.errors import NotFound
from tests import factories
from tests.support.pages.reading import words
from tests.support.pages.site import files_apart

__all__ = ["files_apart"]


@pytest.fixture
def stranger(cup):
    """Return a team of another contest, which has a problem Z."""
    team = factories.ParticipantFactory(activity__printing=True)
    assign(factories.RoundFactory(activity=team.activity), factories.work().problem, slug="Z")
    return team


def test_a_printout_stays_with_its_team_and_contest(cup, stranger):
    Activity.objects.update(printing=True)
    for _ in range(printing.MOST_OPEN):
        printing.send(cup.otters, b"theirs", name="theirs.py")
    printing.send(cup.ravens, b"ours", name="ours.py")
    foreign = printing.send(stranger, b"foreign", name="foreign.py")

    page = words(factories.logged_in(cup.ravens.user).get("/contests/cup/printing"))

    assert ("ours.py" in page, "theirs.py" in page) == (True, False)
    assert list(printing.printouts_of(stranger.activity)) == [foreign]
    with pytest.raises(NotFound):
        printing.deliver(cup.activity, foreign.id, by="user:1")
    assert not Printout.objects.exclude(delivered_at=None).exists()


def test_a_balloon_is_for_a_team_and_a_problem_of_its_contest(cup, stranger):
    for team, letter in ((stranger, "A"), (cup.ravens, "Z")):
        with pytest.raises(NotFound):
            balloons.deliver(cup.activity, team=team.id, letter=letter, by="user:1")


def test_taking_a_balloon_back_leaves_the_others(cup):
    assign(cup.activity.rounds.get(), factories.work().problem, slug="B", position=2)
    for team, letter in ((cup.ravens, "A"), (cup.ravens, "B"), (cup.otters, "A")):
        balloons.deliver(cup.activity, team=team.id, letter=letter, by="user:1")

    balloons.take_back(cup.activity, team=cup.ravens.id, letter="A")

    left = set(DeliveredBalloon.objects.values_list("team__name", "problem__slug"))
    assert left == {("Ravens", "B"), ("Otters", "A")}


def test_a_balloon_is_not_called_wrong_while_a_try_waits(cup, stranger):
    cup.judged(cup.otters, "Wrong answer")
    cup.sent(cup.ravens)
    for team, letter in ((cup.ravens, "A"), (cup.otters, "A"), (stranger, "Z")):
        balloons.deliver(team.activity, team=team.id, letter=letter, by="user:1")

    wrong = balloons.no_longer_solved(cup.activity, [], now=database_now())

    assert [one.team for one in wrong] == [cup.otters]
