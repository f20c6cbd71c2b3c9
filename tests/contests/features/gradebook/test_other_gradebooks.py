"""The grades in the layouts that Moodle and Canvas import."""

import csv
import io

import pytest

from contests.features.gradebook.admin import canvas
from contests.models import Assignment, Participant, TeamProfile
from contests.submissions import rulings
from tests.factories import StaffFactory, logged_in
from tests.support.pages.reading import links

JURY = "/admin/contest/cup"


@pytest.fixture
def title(course, teacher):
    """The title of a problem from which the Ravens are excused, and for which the Otters have a grade."""
    problem = Assignment.objects.get(slug="A")
    teacher.post(f"{JURY}/grades/{course.ravens.id}/{problem.lane_id}/", {"excused": "on"}, confirms=True)
    teacher.post(f"{JURY}/grades/{course.otters.id}/{problem.lane_id}/", {"points": "80.5"}, confirms=True)
    listed = {"first_name": "Ada", "last_name": "Zorn", "school_id": "007", "email": "ada@example.org"}
    TeamProfile.objects.update_or_create(team=course.ravens, defaults=listed)
    return problem.problem.title


def table_behind(teacher, label):
    [address] = links(teacher.get(f"{JURY}/progress/"), label)
    return list(csv.reader(io.StringIO(teacher.get(address).content.decode("utf-8-sig"))))


def test_moodles_table_differs_only_in_leaving_an_excused_cell_empty(teacher, title):
    usual = table_behind(teacher, "CSV")
    assert usual[2][6:] == ["excused", "0", "0", f"{title}: excused"]

    usual[2][6] = ""

    assert table_behind(teacher, "Moodle") == usual
    assert teacher.get(f"{JURY}/grades.csv?layout=other").status_code == 404


def test_canvas_gets_its_own_headings_the_possible_points_and_its_word_for_an_excuse(teacher, title):
    assert table_behind(teacher, "Canvas") == [
        ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", title],
        ["Points Possible", "", "", "", "", "100"],
        ["Otters", "", "", "", "", "80.5"],
        ["Zorn, Ada", "", "007", "ada@example.org", "", "EX"],
    ]


def test_canvas_cannot_take_two_pupils_of_one_name_for_each_other(course, teacher, title):
    TeamProfile.objects.update_or_create(team=course.otters, defaults={"first_name": "Ada", "last_name": "Zorn"})

    names = {row[0] for row in table_behind(teacher, "Canvas")[2:]}

    assert names == {f"Zorn, Ada ({pupil.user.username})" for pupil in (course.otters, course.ravens)}


def test_no_title_is_taken_for_an_id_a_total_or_another_column_of_canvas():
    titles = ["Sum (2)", "Sum [2]", "f(2)", "The Final Grade", "Student"]

    assert canvas.heading(titles)[5:] == ["Sum [2]", "Sum [2] (problem)", "f(2)", "The Final grade", "Student (problem)"]


def test_canvas_gets_one_group_and_still_tells_its_pupil_from_a_namesake(course, teacher, title):
    namesake = {"first_name": "Ada", "last_name": "Zorn"}
    TeamProfile.objects.update_or_create(team=course.otters, defaults=namesake)
    Participant.objects.filter(id=course.ravens.id).update(groups=["7a"])

    table = teacher.get(f"{JURY}/grades.csv?layout=canvas&group=7a").content.decode("utf-8-sig")

    assert list(csv.reader(io.StringIO(table)))[2:] == [
        ["Zorn, Ada (ravens)", "", "007", "ada@example.org", "7a", "EX"],
    ]


def test_a_disqualified_pupil_gets_no_points_in_any_layout(course, teacher, title):
    rulings.disqualify(course.otters.id, by="user:1", reason="Copied.")

    assert table_behind(teacher, "CSV")[1][6:] == ["", "", "", "disqualified"]
    assert table_behind(teacher, "Canvas")[2] == ["Otters", "", "", "", "", ""]


def test_the_right_to_see_submissions_does_not_open_the_schools_list(course):
    rights = ["contests.view_activity", "judging.view_submission"]
    juror = logged_in(StaffFactory(permissions=rights))
    assert juror.get(f"{JURY}/submissions/").status_code == 200
    for download in ("grades.csv", "grades.csv?layout=canvas"):
        assert juror.get(f"{JURY}/{download}").status_code == 403
