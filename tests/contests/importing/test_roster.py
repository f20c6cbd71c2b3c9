"""Participants from a table: every line seen before anything is kept, then all or none."""

import re

import pytest
from django.contrib.auth.models import User
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client

from contests.errors import RosterMoved
from contests.importing import participant_import
from contests.models import Activity, Participant
from tests.factories import ActivityFactory, ParticipantFactory, UserFactory
from tests.support.pages.reading import told, words
from tests.support.scenes.operators import client

__all__ = ["client"]

pytestmark = pytest.mark.django_db


@pytest.fixture
def activity():
    return ActivityFactory(slug="finals")


def send(client, activity, table="", **said):
    return client.post(f"/admin/contests/activity/{activity.id}/take-in/", {"reason": "registration closed", "table": table} | said)


def test_lines_are_seen_before_anything_is_kept(client, activity):
    seen = words(send(client, activity, "ada, Ada Lovelace, analytical-engine"))

    assert "Ada Lovelace ada new account" in seen
    assert "Nothing is saved yet." in seen
    assert not Participant.objects.exists()


def test_what_was_seen_is_taken_in(client, activity):
    table = "login,name,password\nada, Ada Lovelace, analytical-engine\ngrace, Grace Hopper, nanoseconds-of-wire"
    send(client, activity, table, sure="on")

    assert set(Participant.objects.values_list("user__username", "name")) == {("ada", "Ada Lovelace"), ("grace", "Grace Hopper")}
    assert User.objects.get(username="ada").check_password("analytical-engine")
    assert told(client) == ["2 teams joined Finals."]


def test_who_has_no_password_gets_one_that_is_shown_once(client, activity):
    UserFactory(username="known", password="her-own-password")
    table = "ada, Ada Lovelace, analytical-engine\nteam-1, Blue\nteam-2, Red\nknown, Green"

    assert "gets a generated password" in words(send(client, activity, table))
    shown = re.findall(r"([\w-]+),([a-z0-9]{5}-[a-z0-9]{5}-[a-z0-9]{5})", send(client, activity, table, sure="on").content.decode())

    assert [login for login, _ in shown] == ["team-1", "team-2"]
    assert all(Client().login(username=login, password=password) for login, password in shown)
    assert "gets a generated password" not in words(send(client, activity, table))


def test_every_fault_of_every_line_is_told_and_none_is_kept(client, activity, admin):
    table = "ada,Ada,analytical-engine\n,Nobody\nroot,Root\nbad name!,Bad\nshort,Short,123\ntwice,One\ntwice,Two\na,b,c-long-password,d"

    seen = words(send(client, activity, table, sure="on"))

    for fault in (
        "no login name",
        "an operator's account",
        "Enter a valid username",
        "too short",
        "more than once",
        "more than three columns",
    ):
        assert fault in seen, fault
    assert "7 of 8 lines cannot be imported" in seen
    assert not Participant.objects.exists()
    assert not User.objects.filter(username="ada").exists()


def test_a_known_account_joins_and_keeps_its_password(client, activity):
    UserFactory(username="ada", password="her-own-password")

    seen = words(send(client, activity, "ada,Ada,another-password"))
    send(client, activity, "ada,Ada,another-password", sure="on")

    assert "uses this known account and its password" in seen
    assert User.objects.get(username="ada").check_password("her-own-password")
    assert Participant.objects.count() == 1


def test_a_login_that_the_table_does_not_name_is_never_somebody_else_s(client, activity):
    elsewhere = UserFactory(username="team2", password="their-own-password")
    table = "number,team\n1,Red\n2,Blue"

    seen = words(send(client, activity, table))
    send(client, activity, table, sure="on")

    assert "2 Blue finals-2 new account, gets a generated password" in seen
    assert set(activity.participants.values_list("name", "user__username")) == {("Red", "finals-1"), ("Blue", "finals-2")}
    assert not elsewhere.participations.exists()


def test_a_login_that_somebody_else_takes_at_this_moment_is_not_joined(activity):
    lines = participant_import.read("team\nRed")
    participant_import.check(activity.id, lines)
    UserFactory(username=lines[0].login)

    with pytest.raises(RosterMoved):
        participant_import.take_in(activity.id, lines)


@pytest.mark.django_db(transaction=True)
def test_a_contest_that_somebody_deletes_at_this_moment_gets_no_teams(activity, monkeypatch):
    lines = participant_import.read("team\nRed")
    find = participant_import.accounts_of

    def deleted_meanwhile(lines, *, only):
        Activity.objects.all().delete()
        return find(lines, only=only)

    monkeypatch.setattr(participant_import, "accounts_of", deleted_meanwhile)

    with pytest.raises(RosterMoved, match="was deleted"):
        participant_import.take_in(activity.id, lines)


def test_the_same_table_without_logins_finds_the_same_teams(client, activity):
    UserFactory(username="team1")
    for table in ("team\nRed\nBlue\nRed", "team\nGreen\nRed\nBlue\nRed"):
        for _ in range(2):
            send(client, activity, table, sure="on")

    teams = activity.participants.order_by("number").values_list("number", "name", "user__username")
    assert list(teams) == [(1, "Red", "finals-1"), (2, "Blue", "finals-2"), (3, "Red", "finals-3"), (4, "Green", "finals-4")]


def test_the_number_of_another_team_here_is_a_fault(client, activity):
    send(client, activity, "number,team\n1,Red", sure="on")

    assert "Red has number 1 already" in words(send(client, activity, "number,team\n1,Blue"))


def test_a_known_account_is_shown_with_its_team_elsewhere(client, activity):
    ParticipantFactory(activity__title="Winter Cup", user__username="oslo-1", name="Null Pointers")

    seen = words(send(client, activity, "team,login\nRed,\nBlue,oslo-1"))

    assert "2 Blue oslo-1 uses the account of Null Pointers in Winter Cup and its password" in seen


def test_taking_a_list_in_again_adds_nobody(client, activity):
    send(client, activity, "ada,Ada", sure="on")
    send(client, activity, "ada,Ada", sure="on")

    assert Participant.objects.count() == 1


def test_a_file_is_shown_and_taken_in(client, activity):
    file = SimpleUploadedFile("teams.csv", "\ufeffada;Ada Lovelace\r\n".encode())

    seen = send(client, activity, file=file)

    assert "Ada Lovelace ada new account" in words(seen)
    assert "ada;Ada Lovelace" in seen.content.decode()


def test_markup_in_a_name_is_text(client, activity):
    seen = send(client, activity, "ada,<script>alert(1)</script>").content.decode()

    assert "<script>alert(1)" not in seen


@pytest.mark.parametrize("table", ["a;b;c", "a\tb\tc", "a,b,c", '"a","b","c"'])
def test_a_table_is_read_by_its_own_separator(table):
    line = participant_import.read(table)[0]

    assert (line.login, line.name, line.password) == ("a", "b", "c")


def test_blank_lines_and_headings_are_no_participants():
    assert [line.login for line in participant_import.read("Username,Name\n\n , \nada,Ada\n")] == ["ada"]


@pytest.mark.parametrize(
    ("table", "names"),
    [
        ("Null Pointers\nBit Herring", ["Null Pointers", "Bit Herring"]),
        ("Team\nRed, White\nBlue, Green", ["Red, White", "Blue, Green"]),
        ("\nTeam name\nRed", ["Red"]),
        ("Red, White\nBlue\nGreen\nOchre", ["Red, White", "Blue", "Green", "Ochre"]),
        ('"Red, White"\nBlue', ["Red, White", "Blue"]),
    ],
)
def test_one_column_is_the_names_of_teams(client, activity, table, names):
    send(client, activity, table, sure="on")

    assert list(activity.participants.order_by("number").values_list("name", flat=True)) == names


def test_a_password_is_in_no_message_of_an_error():
    assert "secret" not in repr(participant_import.read("a,b,secret"))
