"""A gradebook from Canvas brings its pupils, and none of its other rows."""

import pytest

from contests.importing.teams.lines import lines_of
from contests.importing.teams.table import parse

pytestmark = pytest.mark.quick

GRADEBOOK = f"""Student,ID,SIS User ID,SIS Login ID,Section,Sum (12)
,,,,,Manual Posting
    Points Possible,,,,,100.00
"Sample, Ada",101,007,ada,Monday,70.00
"Student, Test",102,008,tess,Friday,
"Student, Test",103,,,Monday and Friday,
Testteilnehmer,104,,{"3f" * 20},Monday and Friday,
"""


@pytest.mark.parametrize("is_class", [True, False])
def test_only_the_pupils_come_with_their_logins_and_sections(is_class):
    table = parse(GRADEBOOK, is_class=is_class)

    lines = lines_of(table)

    assert [(line.login, line.groups, line.faults) for line in lines] == [("ada", ["Monday"], []), ("tess", ["Friday"], [])]
    assert [row.number for row in table.left_out] == [2, 3, 6, 7]


def test_a_line_break_in_a_row_without_a_name_makes_no_pupil():
    table = parse(GRADEBOOK.replace("Manual Posting", '"Manual\nPosting"'))

    assert [line.login for line in lines_of(table)] == ["ada", "tess"]


def test_another_list_keeps_a_team_of_such_a_name():
    assert [line.name for line in lines_of(parse("Team,Section\nPoints Possible,A\nTest Student,B"))] == ["Points Possible", "Test Student"]
