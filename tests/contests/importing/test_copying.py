"""A new contest begins with the teams and problems of an earlier one."""

import pytest

from contests.importing.copying import copy_teams, parts_to_copy
from contests.models import Assignment, TeamProfile
from contests.models.teams import CodeState
from contests.pools import routing
from tests import factories
from tests.factories import ActivityFactory, ParticipantFactory, RoundFactory, UserFactory
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import told
from tests.support.scenes.operators import client

__all__ = ["client"]

pytestmark = [pytest.mark.django_db, pytest.mark.quick]


@pytest.fixture
def earlier(db):
    """A contest with two problems and two teams."""
    contest = ActivityFactory(slug="spring")
    part = RoundFactory(activity=contest)
    for letter in "AB":
        routing.assign(part, factories.work(slug=f"problem-{letter.lower()}").problem, slug=letter, config='{"limits":{"timeMs":1500}}')
    Assignment.objects.filter(slug="B").update(color="#112233", points=3)
    for number, name in ((17, "Ravens"), (18, "Otters")):
        user = UserFactory(username=name.lower(), password="known")
        ParticipantFactory(activity=contest, user=user, number=number, name=name, seat=f"B {number}", affiliation="A school")
    return contest


@pytest.fixture
def contest(db):
    """Return a new contest in which another team has the number 17."""
    contest = ActivityFactory(slug="autumn")
    ParticipantFactory(activity=contest, user__username="newts", number=17, name="Newts")
    return contest


def test_more_teams_are_copied_with_no_more_statements(earlier, contest, django_assert_max_num_queries):
    for number in range(40):
        team = ParticipantFactory(activity=earlier, name=f"Pupil {number}")
        TeamProfile.objects.create(team=team, code_state=CodeState.AWAITED, school_id=str(number))

    with django_assert_max_num_queries(16):
        assert copy_teams(contest.id, source=earlier) == 42

    copies = contest.participants.filter(profile__code_state=CodeState.AWAITED).exclude(user__in=earlier.participants.values("user"))
    assert sorted(copies.values_list("name", "profile__school_id")) == sorted((f"Pupil {number}", str(number)) for number in range(40))


def test_teams_are_copied_once_and_keep_their_numbers_where_they_can(client, earlier, contest):
    address = f"/admin/contests/activity/{contest.id}/copy-teams/"

    for _ in range(2):
        client.post(address, {"source": earlier.id})

    teams = contest.participants.order_by("number").values_list("number", "name", "seat", "user__username")
    assert list(teams) == [(1, "Ravens", "B 17", "ravens"), (17, "Newts", "", "newts"), (18, "Otters", "B 18", "otters")]
    assert told(client) == ["2 teams joined Autumn.", "0 teams joined Autumn."]


def test_problems_are_copied_with_their_limits_and_colours(client, earlier, contest):
    address = f"/admin/contests/activity/{contest.id}/copy-problems/"

    client.post(address, {"source": earlier.id}, confirms=True)
    client.post(address, {"source": earlier.id})

    found = Assignment.objects.filter(round__activity=contest).order_by("position")
    assert list(found.values_list("slug", "problem__slug", "color", "points")) == [
        ("A", "problem-a", "", 100.0),
        ("B", "problem-b", "#112233", 3.0),
    ]
    assert {task.lane.config for task in found} == {'{"limits":{"timeMs":1500}}'}
    assert not set(found.values_list("lane", flat=True)) & set(earlier.rounds.get().assignments.values_list("lane", flat=True))


def test_a_contest_is_not_copied_into_itself(client, earlier):
    client.post(f"/admin/contests/activity/{earlier.id}/copy-problems/", {"source": earlier.id})

    assert Assignment.objects.count() == 2


def test_a_contest_without_a_part_is_told_which_problems_open_and_can_confirm_that(client, earlier, contest):
    form = OpenForm(client, f"/admin/contests/activity/{contest.id}/copy-problems/")

    assert not form.send(source=earlier.id)
    assert "Problems A, B open now." in form.form.get_text()
    assert form.send()


def test_only_the_first_copied_part_takes_the_place_of_an_unused_one(earlier, contest):
    own = RoundFactory(activity=contest)
    routing.assign(RoundFactory(activity=earlier, position=9), factories.work().problem, slug="Z")

    parts = parts_to_copy(contest, source=earlier).parts

    assert [part.id == own.id for part in parts] == [True, False]


@pytest.mark.parametrize("has_problems", [True, False])
def test_a_copied_part_takes_the_place_only_of_a_part_without_problems(earlier, contest, has_problems):
    own = RoundFactory(activity=contest)
    if has_problems:
        routing.assign(own, factories.work().problem, slug="Z")

    [copied] = parts_to_copy(contest, source=earlier).parts

    assert (copied.id != own.id) == has_problems
