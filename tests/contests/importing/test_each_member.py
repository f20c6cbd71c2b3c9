"""Each member of another system's contest and teams arrives with its value."""

import csv
import io
import json
from datetime import UTC, datetime, timedelta

import pytest

from contests.errors import PackageRefused
from contests.importing import team_logins
from contests.importing.contest_package import contest_file, read_contest
from contests.importing.contest_rules import read_rules
from contests.importing.teams import icpc, tsv
from contests.importing.teams.columns import columns_of, columns_of_class
from contests.importing.teams.lines import Line
from contests.models import Registration, TeamProfile
from contests.standings import Scoring
from tests.factories import ActivityFactory, ParticipantFactory, UserFactory

pytestmark = pytest.mark.quick

MINUTE, HOUR = timedelta(minutes=1), timedelta(hours=1)
START = datetime(2030, 5, 4, 9, tzinfo=UTC)
TIMED = {"start_time": "2030-05-04T09:00:00Z", "duration": "5:00:00"}


@pytest.mark.parametrize(
    ("document", "member", "expected"),
    [
        ({"name": "Short", "formal_name": "Long"}, "title", "Long"),
        ({"name": "cup", "description": "Long", "tasks": []}, "title", "Long"),
        ({"start_time": "2030-05-04T11:00:00+02:00"}, "starts_at", START),
        ({"start_time": "2030-5-4 11:00:00 Europe/Berlin"}, "starts_at", START),
        ({"start_time": "2030-05-04 09:00:00 CST"}, "starts_at", None),
        ({"start": f"{START.timestamp():.0f}", "tasks": []}, "starts_at", START),
        ({"duration": "4:30"}, "length", 270 * MINUTE),
        ({"duration": "600"}, "length", 10 * MINUTE),
        (TIMED | {"end_time": "2030-05-04T10:00:00Z"}, "length", 5 * HOUR),
        (TIMED | {"duration": None, "end_time": "2030-05-04T10:00:00Z"}, "length", HOUR),
        (TIMED | {"duration": None, "end_time": TIMED["start_time"]}, "length", None),
        (TIMED | {"scoreboard_freeze_length": "1:00:00"}, "freeze", HOUR),
        (TIMED | {"scoreboard_freeze": "4:00:00"}, "freeze", HOUR),
        (TIMED | {"scoreboard_freeze_time": "2030-05-04T12:00:00Z"}, "freeze", 2 * HOUR),
        (
            TIMED | {"scoreboard_freeze_duration": "0:30", "scoreboard_freeze": "1:00"},
            "freeze",
            HOUR / 2,
        ),
        (TIMED | {"scoreboard_thaw_time": "2030-05-04T15:00:00Z"}, "thaw", 6 * HOUR),
        ({"penalty_time": "0"}, "penalty_minutes", 0),
        ({"penalty_time": "599"}, "penalty_minutes", 599),
        ({"penalty_time": "1200"}, "penalty_minutes", 20),
        ({"penalty_time": "10:00:00"}, "penalty_minutes", 600),
        ({"penalty": "7"}, "penalty_minutes", 7),
        ({}, "penalty_minutes", None),
        ({"scoreboard_type": "score"}, "scoring", Scoring.BEST),
        ({"scoreboard_type": "pass-fail"}, "scoring", Scoring.ICPC),
        ({"scoreboard_type": "score", "assize_scoring": "subtasks"}, "scoring", Scoring.SUBTASKS),
        ({"tasks": []}, "scoring", Scoring.SUBTASKS),
    ],
)
def test_a_contests_rules(document, member, expected):
    assert getattr(read_rules(document, []), member) == expected


@pytest.mark.parametrize(
    "document",
    [
        {"duration": "599"},
        {"duration": "-1:00:00"},
        {"penalty_time": "10:01:00"},
        {"penalty_time": "0:20:30"},
        {"scoreboard_type": "golf"},
    ],
)
def test_a_rule_that_could_be_misread_is_refused_by_name(document):
    [key] = document
    with pytest.raises(PackageRefused, match=key):
        read_rules(document, [])


def package_of(folder, files):
    for name, document in ({"contest.json": {"name": "Cup"}} | files).items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(json.dumps(document))
    return read_contest(folder, contest_file(folder))


@pytest.mark.parametrize(
    ("said", "costs"),
    [({"penalty": True}, True), ({"penalty": False}, False), ({}, None)],
)
def test_only_its_own_judgement_type_says_what_a_compile_error_costs(tmp_path, said, costs):
    types = [{"id": "WA", "penalty": True}, {"id": "CE"} | said]
    assert package_of(tmp_path, {"judgement-types.json": types}).rules.compile_errors_cost is costs


def test_the_outermost_contest_and_the_teams_beside_it_are_read(tmp_path):
    files = {
        "archive/contest.json": {"name": "Last year"},
        "teams.json": [{"id": "1", "name": "Owls"}],
        "config/teams.json": [{"id": "1", "name": "Foxes"}],
    }
    package = package_of(tmp_path, files)
    assert (package.rules.title, "Owls" in package.teams, "Foxes" in package.teams) == (
        "Cup",
        True,
        False,
    )


def column_of(title, main_group="", **kinds):
    """Return one column of the table that these lists give."""
    registration = icpc.Registration(main_group=main_group)
    for kind, records in kinds.items():
        registration.add(json.dumps(records), f"{kind}.json")
    table = registration.table()
    separator = "\t" if "\t" in table else ","
    return [row.get(title, "") for row in csv.DictReader(io.StringIO(table), delimiter=separator)]


OWLS = {"id": "7", "name": "Owls"}


def account(login, **more):
    return {"username": login, "type": "team"} | more


@pytest.mark.parametrize(
    ("accounts", "login"),
    [
        ([account("first", team_id="7"), account("second", team_id="7")], "first"),
        ([account("chief", team_id="7", type="judge"), account("owls", team_id="7")], "owls"),
        ([account("team-007")], "team-007"),
        ([account("team7", team_id="8")], ""),
        ([account("team7", type="")], ""),
        ([account("team17")], ""),
    ],
)
def test_which_account_a_team_gets(accounts, login):
    assert column_of("Login", teams=[OWLS], accounts=accounts) == [login]


def test_accounts_without_a_list_of_teams_keep_their_order_and_each_teams_first_login():
    accounts = [account("a", team_id="2"), account("b", team_id="1"), account("c", team_id="2")]
    assert sorted(column_of("Login", accounts=accounts)) == ["a", "b"]
    assert column_of("Login", accounts=accounts[:2]) == ["a", "b"]


SCHOOL = {"id": "INST-5", "name": "NU", "formal_name": "North University", "country": "NOR"}
GROUPS = [{"id": "1", "name": "Pupils"}, {"id": "2", "name": "Staff", "hidden": True}]


@pytest.mark.parametrize(
    ("members", "title", "expected"),
    [
        ({"display_name": "The Owls"}, "Team", ["The Owls"]),
        ({"hidden": True}, "Team", []),
        ({"hidden": False}, "Team", ["Owls"]),
        ({"label": "12"}, "Number", ["12"]),
        ({"label": "A1"}, "Number", [""]),
        ({"label": "A1"}, "Label", ["A1"]),
        ({"label": "12"}, "API id", ["7"]),
        ({"icpc_id": "870001"}, "ICPC id", ["870001"]),
        ({"organization_id": "5"}, "Affiliation", ["North University"]),
        ({"organization_id": "5"}, "Short affiliation", ["NU"]),
        ({"organization_id": "5"}, "Country", ["NOR"]),
        ({"organization_id": "5", "country": "SWE"}, "Country", ["SWE"]),
        ({"location": {"description": "Row 3"}}, "Seat", ["Row 3"]),
        ({"group_ids": ["1"]}, "Group", ["Pupils"]),
        ({"group_ids": ["1"]}, "Guest", [""]),
        ({"group_ids": ["1", "2"]}, "Guest", ["yes"]),
    ],
)
def test_a_teams_members(members, title, expected):
    lists = {"teams": [OWLS | members], "organizations": [SCHOOL], "groups": GROUPS}
    assert column_of(title, **lists) == expected


def test_a_team_outside_the_main_group_is_a_guest():
    teams = [OWLS | {"group_ids": ["1"]}, {"id": "8", "name": "Foxes", "group_ids": ["3"]}]
    assert column_of("Guest", main_group="1", teams=teams) == ["", "yes"]


@pytest.mark.parametrize(
    ("name", "text", "member", "expected"),
    [
        ("teams.tsv", "7\t870001\t3\tOwls\tNorth\tNU\tNOR", "icpc_id", "870001"),
        ("teams.tsv", "7\t870001\t3\tOwls\tNorth\tNU\tNOR", "short_affiliation", "NU"),
        ("teams.tsv", "7\tnull\t3\tnull", "icpc_id", None),
        ("teams.tsv", "7\tnull\t3\tnull", "name", "null"),
        ("teams.tsv", '7\t1\t3\t"Owls"', "name", '"Owls"'),
        ("teams.tsv", '7\t1\t3\t"Owls, ""wise"""', "name", 'Owls, "wise"'),
        ("accounts.tsv", "team\tOwls\tteam7\tnull", "password", "null"),
        ("accounts.tsv", "team\tTeam\tlogin\tpassword", "username", "login"),
        ("accounts.tsv", "accounts;1\nteam;Owls;team7;a,b", "password", "a,b"),
    ],
)
def test_a_cell_of_a_tsv_file(name, text, member, expected):
    [record] = tsv.read(text, name).records
    assert record.get(member) == expected


@pytest.mark.parametrize(
    ("read", "headings", "columns"),
    [
        (columns_of, "Name,Login,Password,First name", "name,login,password,"),
        (columns_of, "Name,Klasse,Vorname", "last_name,group,first_name"),
        (columns_of, "Team,Email,Student ID", "name,,"),
        (columns_of_class, "Name,First name,Last name,ID", ",first_name,last_name,school_id"),
        (columns_of_class, "Name,Email,Email", "name,email,"),
    ],
)
def test_which_column_a_heading_names(read, headings, columns):
    assert read(headings.split(",")) == columns.split(",")


@pytest.mark.parametrize(
    ("name", "number", "school_id", "login"),
    [
        ("Ada", None, "", "first"),
        ("Ada", 2, "", "second"),
        ("Ada", 9, "", ""),
        ("Ada", None, "S2", "second"),
        ("Ada", None, "S9", "first"),
        ("Ada", 2, "S9", ""),
        ("Bob", 1, "", ""),
    ],
)
def test_which_of_two_namesakes_a_line_without_a_login_means(db, name, number, school_id, login):
    lesson = ActivityFactory()
    second = ParticipantFactory(activity=lesson, name="Ada", number=2, user__username="second")
    ParticipantFactory(activity=lesson, name="Ada", number=1, user__username="first")
    TeamProfile.objects.create(team=second, school_id="S2")
    line = Line(1, "", name, made_up=True, number_of_team=number, school={"school_id": school_id})

    team_logins.find_again(lesson.id, [line])

    assert (line.login, line.made_up) == (login, not login)


@pytest.mark.parametrize(("with_codes", "login"), [(False, "ada"), (True, "")])
def test_with_codes_nobody_gets_a_listed_place_by_joining_under_its_name(db, with_codes, login):
    place = ParticipantFactory(name="Ada", user__username="ada")
    Registration.objects.create(user=place.user)
    by_name, by_login = Line(1, "", "Ada", made_up=True), Line(2, "ada", "Ada")

    team_logins.find_again(place.activity_id, [by_name], with_codes=with_codes)
    team_logins.follow_codes(place.activity_id, [by_login], with_codes=with_codes)

    assert [by_name.login, by_login.login] == [login, login]


@pytest.mark.parametrize(
    ("taken", "is_limited", "login"),
    [
        ("other", False, "team1"),
        ("TEAM1", False, "cup-1"),
        ("other", True, "cup-1"),
        ("cup-1", True, "cup2-1"),
    ],
)
def test_a_made_up_login_is_never_a_strangers(db, taken, is_limited, login):
    UserFactory(username=taken)
    line = Line(1, "", "Owls", made_up=True, number_of_team=1)
    team_logins.make_up_logins(ActivityFactory(slug="cup").id, [line], is_limited=is_limited)
    assert line.login == login
