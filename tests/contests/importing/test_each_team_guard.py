"""Each condition by which a list of teams keeps or leaves out a row, and stays in its contest."""

import pytest

from contests.errors import PackageRefused
from contests.importing import participant_import
from contests.importing.teams import table
from contests.importing.teams.lines import lines_of
from contests.models import Participant, TeamProfile
from tests.factories import ActivityFactory, ParticipantFactory, StaffFactory

CANVAS = "Student,ID,SIS User ID,SIS Login ID,Section"


@pytest.mark.quick
@pytest.mark.parametrize(
    ("row", "is_pupil"),
    [
        ("Points Possible,,,,", False),
        (",,,,Manual Posting", False),
        (",7,,,", True),
        (",,7,,", True),
        (",,,owl,", True),
        ('"Student, Test",7,,,', False),
        ("Test Student,7,,,", False),
        ("Test Student,7,1001,,", True),
        (f"Testteilnehmer,7,,{'a' * 40},", False),
        (f"Owl,7,,{'a' * 39},", True),
    ],
)
def test_which_rows_of_canvas_are_pupils(row, is_pupil):
    found = table.parse(f"{CANVAS}\n{row}")
    assert (len(found.teams), len(found.left_out)) == (is_pupil, not is_pupil)


@pytest.mark.quick
def test_the_last_allowed_column_is_read_and_one_more_is_refused():
    widest = "login,name\nowls,Owls" + "," * (table.MAX_COLUMNS - 2)
    assert table.parse(f"{widest}x").used == [0, 1, table.MAX_COLUMNS - 1]
    with pytest.raises(PackageRefused, match="columns"):
        table.parse(f"{widest},x")


@pytest.mark.quick
def test_only_spaces_inside_quotes_belong_to_a_password():
    found = table.parse('login,password\nowls," secret "\nbats, secret ')
    assert [row.cells[1] for row in found.teams] == [" secret ", "secret"]


def checked(contest, text):
    lines = lines_of(table.parse(text, is_class=True))
    participant_import.check(contest.id, lines)
    return lines


def test_numbers_and_student_ids_are_taken_only_in_their_own_contest(db):
    owls = ParticipantFactory(name="Owls", number=1)
    TeamProfile.objects.create(team=owls, school_id="1001")
    text = "login,name,number,Student ID\nbats,Bats,1,1002\nelks,Elks,,1001"

    here, elsewhere = checked(owls.activity, text), checked(ActivityFactory(), text)

    taken = [["Owls has number 1 already"], ["Owls has this Student ID already"]]
    assert [line.faults for line in here] == taken
    assert [line.faults for line in elsewhere] == [[], []]
    assert [line.number_of_team for line in elsewhere] == [1, 2]


def test_an_operators_account_cannot_become_a_team(db):
    StaffFactory(username="chief")
    [line] = checked(ActivityFactory(), "login,name\nchief,Chiefs")
    assert line.faults == ["this is an operator's account"]


def test_a_known_account_gets_a_place_in_the_new_contest_and_keeps_its_password(db):
    owls = ParticipantFactory(name="Owls", user__username="owls", user__password="the old one")
    contest = ActivityFactory()
    lines = checked(contest, "login,name,password\nowls,Night owls,quite another one")

    assert participant_import.take_in(contest.id, lines) == (1, {})

    place = Participant.objects.get(activity=contest)
    assert (place.user, place.name, place.number) == (owls.user, "Night owls", 1)
    assert place.user.check_password("the old one")
