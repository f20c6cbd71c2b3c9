"""An announcement goes to one group."""

from importlib import import_module

import pytest
from django.db import connection

from contests.features.clarifications import questions
from contests.models import Participant
from contests.visibility.access import Role
from tests import factories
from tests.support.apis.contest_api import Tool
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import words

ANNOUNCE = "/admin/contests/clarification/announce/"
TEXT = "Leave by the back door."


@pytest.fixture
def rooms(cup):
    cup.at("running")
    Participant.objects.filter(id=cup.ravens.id).update(groups=["Lab 1"])
    factories.ParticipantFactory(activity=cup.activity, name="Voles", groups=["Juniors", "Lab 1"])
    return cup


def readers() -> list[str]:
    return [team.name for team in Participant.objects.all() if questions.seen_by(team).filter(answer=TEXT)]


def test_only_the_group_reads_it_and_the_jury_sees_it_once(rooms):
    jury = rooms.browser(Role.JURY)

    assert OpenForm(jury, ANNOUNCE).send(contest=rooms.activity.id, group="Lab 1", text=TEXT)

    assert readers() == ["Ravens", "Voles"]
    listed = words(jury.get("/admin/contest/cup/clarifications/"))
    assert (listed.count(TEXT), "to 2 teams" in listed) == (1, True)
    assert "Announcement to the group Lab 1" in listed
    read = words(rooms.browser(Role.TEAM).get("/contests/cup/clarifications"))
    assert f"The jury to the group Lab 1: {TEXT}" in read
    assert f"{TEXT} To the group Lab 1" in read


def test_a_group_of_one_team_is_still_a_group(rooms):
    jury = rooms.browser(Role.JURY)

    OpenForm(jury, ANNOUNCE).save(contest=rooms.activity.id, group="Juniors", text=TEXT)

    listed = words(jury.get("/admin/contest/cup/clarifications/"))
    assert "Announcement to the group Juniors" in listed
    assert "alone" not in listed


def test_the_groups_are_those_of_the_chosen_contest(rooms):
    other = factories.ParticipantFactory(groups=["Attic"]).activity
    jury = rooms.browser(Role.JURY)

    def offered(form: OpenForm) -> list[str]:
        return [option["value"] for option in form.form.select("#id_group option")]

    form = OpenForm(jury, f"{ANNOUNCE}?contest={rooms.activity.id}")
    assert offered(form) == ["", "Juniors", "Lab 1"]
    assert offered(OpenForm(jury, f"{ANNOUNCE}?contest={other.id}")) == ["", "Attic"]
    assert not form.send(contest=other.id, group="Lab 1", text=TEXT)
    assert offered(form) == ["", "Attic"]


def test_the_upgrade_names_the_group_of_an_earlier_announcement(rooms):
    voles = Participant.objects.get(name="Voles")
    for teams in ([rooms.ravens, voles], [rooms.ravens, rooms.otters], [voles]):
        questions.message(teams, TEXT, by="user:1")

    with connection.cursor() as cursor:
        cursor.execute(import_module("contests.migrations.0078_announced_group").NAME_GROUPS)

    groups = rooms.activity.clarifications.order_by("asked_at").values_list("to_group", flat=True)
    assert list(groups) == ["Lab 1", "Lab 1", "", "", ""]


def test_another_category_holds_for_the_whole_group(rooms):
    first, _ = questions.message([rooms.ravens, rooms.otters], TEXT, by="user:1")
    questions.message([rooms.ravens], TEXT, by="user:1")

    questions.change_topic(first.id, questions.Topic("Computers", category="sysops"))

    categories = rooms.activity.clarifications.order_by("asked_at").values_list("category", flat=True)
    assert list(categories) == ["sysops", "sysops", "general"]


def test_teams_that_have_not_started_get_it_only_on_purpose(rooms):
    rooms.use_windows(60, started=(rooms.ravens,))
    form = OpenForm(rooms.browser(Role.JURY), ANNOUNCE)

    assert not form.send(contest=rooms.activity.id, group="Lab 1", text=TEXT)
    assert readers() == []
    assert form.send(before_start=True)


def test_a_tool_writes_to_a_group(rooms):
    tool = Tool.with_key(rooms.activity, "judge")
    [group] = [one["id"] for one in tool.get("groups") if one["name"] == "Lab 1"]

    assert tool.post("clarifications", text=TEXT, to_group_ids=["nowhere"]).status_code == 400
    assert tool.post("clarifications", text=TEXT, to_group_ids=[group]).status_code == 201

    assert readers() == ["Ravens", "Voles"]
    assert set(rooms.activity.clarifications.values_list("to_group", flat=True)) == {"Lab 1"}
