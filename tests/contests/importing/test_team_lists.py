"""Lists of teams as spreadsheets and registration systems write them."""

import io
import json
import zipfile

import openpyxl
import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from contests.models import Participant
from tests.factories import ActivityFactory, ParticipantFactory
from tests.support.pages.reading import elements, words
from tests.support.scenes.operators import client

__all__ = ["client"]

pytestmark = pytest.mark.django_db
TEAMS_TSV = "File_Version\t2\n7\t550123\t31\tKäuze\tÉcole du Port\tEP\tFRA\n"
ACCOUNTS_TSV = "accounts\t1\nteam\tKäuze\tteam-007\t tide  and-wind\njudge\tJury\tjury1\tanother-long-one\n"
GROUPS_TSV = "groups\t1\n31\tCoast\n"


@pytest.fixture
def contest():
    return ActivityFactory(slug="finals")


def choose(client, contest, files):
    chosen = [SimpleUploadedFile(name, content.encode() if isinstance(content, str) else content) for name, content in files.items()]
    return client.post(f"/admin/contests/activity/{contest.id}/take-in/", {"reason": "registered", "file": chosen})


def confirm(client, shown, answers=None):
    """Send the dialog again, with other answers by their labels."""
    values = {field.name: (answers or {}).get(field.label, field.value() or "") for field in shown.context["form"] if field.name != "file"}
    return client.post(shown.request["PATH_INFO"], values)


def workbook(*rows):
    book, content = openpyxl.Workbook(), io.BytesIO()
    book.active.append(["Fill in the next sheet"])
    sheet = book.create_sheet("Entries")
    for row in rows:
        sheet.append(row)
    book.save(content)
    return content.getvalue()


FORMS = {
    "windows.csv": "No.;Team;School\r\n7;Käuze;École du Port\r\n".encode("utf-8-sig"),
    "unicode.txt": "No.\tTeam\tSchool\r\n007\tKäuze\tÉcole du Port".encode("utf-16"),
    "separator.csv": "sep=;\nNr;Mannschaft;Universität\n7.0;Käuze;École du Port",
    "title.csv": "Entries,,\n,,\nteam_id,team_name,school_name\n7,Käuze,École du Port",
    "members.csv": 'No,Name,Team name,School\n7,"one\ntwo",Käuze,École du Port',
    "entries.xlsx": workbook(["Entries"], [], [None, "No.", "Team", "School"], [None, 7.0, "Käuze", "École du Port"]),
    "teams.tsv": TEAMS_TSV,
    "resaved.csv": TEAMS_TSV.replace("\t", ";"),
    "teams.json": json.dumps([{"id": 7, "name": "Käuze", "affiliation": "École du Port"}], indent=1),
    "teams.yaml": "- id: 7\n  name: Käuze\n  affiliation: École du Port",
}


@pytest.mark.parametrize("name", FORMS)
def test_every_form_gives_the_same_team(client, contest, name):
    confirm(client, choose(client, contest, {name: FORMS[name]}))

    assert list(Participant.objects.values_list("number", "name", "affiliation")) == [(7, "Käuze", "École du Port")]


@pytest.mark.quick
@pytest.mark.parametrize(
    ("name", "note"),
    [
        ("title.csv", "left out: Entries"),
        ("members.csv", "Left out: Column 2"),
        ("entries.xlsx", "Sheets"),
    ],
)
def test_what_is_guessed_or_left_out_is_named(client, contest, name, note):
    assert note in words(choose(client, contest, {name: FORMS[name]}))


def test_the_icpc_files_are_read_together(client, contest):
    shown = choose(client, contest, {"accounts.tsv": ACCOUNTS_TSV, "groups.tsv": GROUPS_TSV, "teams.tsv": TEAMS_TSV})
    confirm(client, shown)

    team = Participant.objects.get()
    assert "jury1" in words(shown)
    assert (team.user.username, team.groups) == ("team-007", ["Coast"])
    assert team.user.check_password(" tide  and-wind")
    assert "ICPC id 550123 Country FRA" in words(client.get(f"/admin/contests/participant/{team.id}/change/", follow=True))


@pytest.mark.parametrize("file", [{"accounts.tsv": ACCOUNTS_TSV}, {"accounts.yaml": "- {username: team-007, type: team, name: Käuze}"}])
def test_accounts_alone_become_teams(client, contest, file):
    confirm(client, choose(client, contest, file))

    assert list(Participant.objects.values_list("number", "name", "user__username")) == [(7, "Käuze", "team-007")]


def test_unknown_headings_are_asked_about(client, contest):
    shown = choose(client, contest, {"list.csv": "Koulu;Joukkue\nSatama;Pöllöt"})
    shown = confirm(client, shown, {"The first line": "headings", "Column 1: Koulu": "affiliation", "Column 2: Joukkue": "name"})
    assert not Participant.objects.exists()

    confirm(client, shown)

    assert list(Participant.objects.values_list("name", "affiliation")) == [("Pöllöt", "Satama")]


REFUSED = {
    "excel.csv": ("Team\nKočky".encode("cp1250"), "excel.csv is not text in UTF-8. Save it as"),
    "groups.tsv": (GROUPS_TSV, "This is a list of groups."),
    "long.csv": ("team,seat\n" + "Owls,1\n" * 5200, "At most 5000 teams"),
    "cut.xlsx": (FORMS["entries.xlsx"][:500], "not a readable Excel workbook"),
    "cut.json": ('[{"id":', "is not JSON"),
    "nameless.csv": ("Joukkue,School\nOwls,Port", "Choose which column has the names"),
    "shifted.csv": ("Team,School\nRed, White,Port", "a column without a heading"),
}


@pytest.mark.parametrize("name", REFUSED)
def test_a_refusal_names_its_cause(client, contest, name):
    shown = choose(client, contest, {name: REFUSED[name][0]})
    confirm(client, shown)

    assert REFUSED[name][1] in words(shown)
    assert not Participant.objects.exists()


def test_the_exported_list_gives_the_same_teams_again(client, contest):
    table = "No,Team,ICPC id,Country,Guest,Group,Group\nA7,-O2,550123,FRA,yes,Coast,Schools\n2,''=x,,NOR,,,"
    confirm(client, choose(client, contest, {"list.csv": table}))
    archive = zipfile.ZipFile(io.BytesIO(b"".join(client.get("/admin/contest/finals/everything.zip").streaming_content)))
    other = ActivityFactory(slug="next")

    confirm(client, choose(client, other, {"teams.csv": archive.read("teams.csv")}))

    fields = ("name", "profile__label", "profile__icpc_id", "profile__country", "ranked", "groups")
    assert list(other.participants.order_by("number").values_list(*fields)) == [
        ("-O2", "A7", "550123", "FRA", False, ["Coast", "Schools"]),
        ("'=x", "", "", "NOR", True, []),
    ]


def test_changing_a_team_has_the_same_rule_for_names(client, contest):
    address = f"/admin/contests/participant/{ParticipantFactory(activity=contest).id}/adjust/"

    client.post(address, {"name": "Owls", "label": "B2", "reason": "asked"})
    refused = client.post(address, {"name": "Ow\u202els", "reason": "asked"})

    assert "control character" in words(refused)
    assert Participant.objects.get().name == "Owls"
    assert elements(client.get(address), "[name=label][value=B2]")


@pytest.mark.parametrize("table", ["Joukkue;Koulu\nPöllöt;Satama", "Our teams\nOwls\nBats"])
def test_a_line_that_may_be_headings_becomes_no_team_unasked(client, contest, table):
    shown = confirm(client, choose(client, contest, {"list.csv": table}))

    assert "Line 1 may be headings" in words(shown)
    assert not Participant.objects.exists()


def test_a_doubtful_line_can_be_a_team(client, contest):
    shown = choose(client, contest, {"list.csv": "Owls;Port\nBats;Hill"})

    confirm(client, confirm(client, shown, {"The first line": "team", "Column 1: Owls": "name", "Column 2: Port": "affiliation"}))

    assert list(contest.participants.order_by("number").values_list("name", "affiliation")) == [("Owls", "Port"), ("Bats", "Hill")]


def test_a_title_above_unknown_headings_and_a_column_without_a_choice_are_named(client, contest):
    shown = choose(client, contest, {"list.csv": "Syksy;;\nEtunimi;Sukunimi;Luokka\nAda;Lovelace;9"})
    shown = confirm(client, shown, {"Line 2": "headings", "Column 1: Etunimi": "first_name", "Column 2: Sukunimi": "last_name"})
    confirm(client, shown)

    assert "Line 1 is above the headings and left out: Syksy" in words(shown)
    assert "Left out: Column 3: Luokka." in words(shown)
    assert Participant.objects.get().name == "Ada Lovelace"


def test_a_program_that_saves_at_once_is_not_asked(client, contest):
    client.post(f"/admin/contests/activity/{contest.id}/take-in/", {"reason": "registered", "table": "Ada;Owls\nAlan;Bats", "sure": "on"})

    assert dict(contest.participants.values_list("user__username", "name")) == {"Ada": "Owls", "Alan": "Bats"}


def test_two_pupils_can_share_a_first_name(client, contest):
    shown = choose(client, contest, {"class.csv": "First name,Last name,Email\nAnn,Oak,oak@example.org\nAnn,Elm,elm@example.org"})
    confirm(client, shown)

    assert "Left out: Column 3: Email." in words(shown)
    assert dict(contest.participants.values_list("user__username", "name")) == {"team1": "Ann Oak", "team2": "Ann Elm"}


@pytest.mark.parametrize(("last", "asks"), [("Total,,,53,", True), ("Elks,elks,North,4,", False)])
def test_the_preview_asks_about_a_last_row_that_lacks_what_all_others_have(client, contest, last, asks):
    rows = [f"Team {at},team{at},North,{at},green-otter-{at}7" for at in (1, 2, 3)]

    shown = choose(client, contest, {"teams.csv": "\n".join(["name,login,affiliation,seat,password", *rows, last])})

    assert ("Is this a team, or a sum?" in words(shown)) is asks
