"""A school's list comes in, and goes out again with the grades."""

import csv
import io

import openpyxl
import pytest
from django.contrib.auth.models import User

from contests.importing.copying import copy_teams
from contests.models import TeamProfile
from contests.models.colleagues import Colleague
from contests.submissions.erase import erase_participant
from tests.factories import ActivityFactory, ParticipantFactory, StaffFactory, UserFactory, logged_in
from tests.support.pages.dialogs import filled
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import texts, words

HEADINGS = "First name,Last name,Student ID,Email\n"
LIST = f"{HEADINGS}Ada,Zorn,007,ada@example.org\nZoë,Ábel,0070,=cmd@example.org\nAda,Zorn,S3,\n"


@pytest.fixture
def teacher(course):
    """Return the browser of an operator without a limit, whose pupils get the shortest logins."""
    return logged_in(StaffFactory(role="contest operator"))


def preview(course, teacher, table):
    return teacher.post(f"/admin/contests/activity/{course.activity.id}/take-in/", {"table": table})


def take_in(course, teacher, table):
    return teacher.post(
        f"/admin/contests/activity/{course.activity.id}/take-in/", filled(preview(course, teacher, table)) | {"table": table}
    )


def test_ids_addresses_and_both_names_reach_both_exports_by_last_name(course, teacher):
    UserFactory(username="Ada.Zorn")
    assert "Left out" not in words(preview(course, teacher, LIST))
    assert "a slip for each pupil" in words(take_in(course, teacher, LIST))

    table = teacher.get("/admin/contest/cup/grades.csv").content.decode("utf-8-sig")
    sheet = openpyxl.load_workbook(io.BytesIO(teacher.get("/admin/contest/cup/grades.xlsx").content)).active

    assert [row[:5] for row in csv.reader(io.StringIO(table))] == [
        ["Student ID", "Email", "Last name", "First name", "Login"],
        ["0070", "'=cmd@example.org", "Ábel", "Zoë", "zoe.abel"],
        ["", "", "Otters", "", "otters"],
        ["", "", "Ravens", "", "ravens"],
        ["007", "ada@example.org", "Zorn", "Ada", "ada.zorn3"],
        ["S3", "", "Zorn", "Ada", "ada.zorn2"],
    ]
    assert [(cell.value, cell.data_type) for cell in sheet[2][:2]] == [("0070", "s"), ("=cmd@example.org", "s")]
    assert texts(teacher.get("/admin/contest/cup/progress/"), ".az-progress tbody th")[0] == "Zoë Ábel 0070"
    assert not User.objects.filter(email__endswith="@example.org", username__contains=".").exclude(username="Ada.Zorn").exists()


def test_a_later_list_fills_in_a_pupil_but_never_the_account_and_tells_namesakes_apart(course, teacher):
    before = course.ravens.user.email
    take_in(course, teacher, "Login,Name,ID,E-mail address\nravens,Ravens,001,other@example.org\n")
    take_in(course, teacher, f"{HEADINGS}Ada,Zorn,007,\n")
    take_in(course, teacher, f"{HEADINGS}Ada,Zorn,008,\nAda,Zorn,007,ada@example.org\n")

    assert sorted(TeamProfile.objects.values_list("school_id", "email", "team__user__username")) == [
        ("001", "other@example.org", "ravens"),
        ("007", "ada@example.org", "ada.zorn"),
        ("008", "", "ada.zorn2"),
    ]
    assert User.objects.get(username="ravens").email == before
    assert "Ada Zorn has this Student ID already" in words(preview(course, teacher, f"{HEADINGS}Bo,Lind,007,\n"))
    assert "is also in line 2" in words(preview(course, teacher, f"{HEADINGS}Bo,Lind,9,\nCy,Lind,9,\n"))
    assert "has rounded the Student ID" in words(preview(course, teacher, f"{HEADINGS}Bo,Lind,1.23457E+11,\n"))

    later = ActivityFactory()
    copy_teams(later.id, source=course.activity)
    erase_participant(course.ravens.id, by="user:1", reason="Asked for it.")
    assert [one.team.activity for one in TeamProfile.objects.filter(school_id="001")] == [later]


def test_a_colleagues_pupils_get_logins_that_tell_her_nothing_of_other_accounts(course):
    account = UserFactory(is_staff=True)
    Colleague.objects.create(activity=course.activity, user=account, name="Colleague")

    take_in(course, logged_in(account), f"{HEADINGS}Ada,Zorn,007,\n")

    assert TeamProfile.objects.get(school_id="007").team.user.username == "ada.zorn.cup"


def test_an_id_that_was_exported_as_a_decimal_is_a_whole_number(course, teacher):
    take_in(course, teacher, f"{HEADINGS}Ada,Zorn,1107.0,\n")

    assert TeamProfile.objects.filter(school_id="1107").exists()


def test_a_list_whose_ids_lost_their_zeros_makes_no_second_pupil(course, teacher):
    take_in(course, teacher, f"{HEADINGS}Ada,Zorn,007,\n")

    assert "has the Student ID 007" in words(preview(course, teacher, f"{HEADINGS}Ada,Zorn,7,\n"))


@pytest.mark.parametrize(
    ("table", "expected"),
    [
        ("Tom,Late,032,p32@example.org", ("tom.late", "Late", "032", "p32@example.org")),
        ("Tim,Later,tim@example.org", ("tim.later", "Later", "", "tim@example.org")),
        ("Tom,Late,032\nTim,Later,033", ("tom.late", "Late", "032", "")),
        ("S32;Tom Late", ("tom.late", "", "S32", "")),
        ("Tom,Late", ("tom.late", "Late", "", "")),
    ],
)
def test_a_late_pupil_needs_no_headings(course, teacher, table, expected):
    assert "Add pupils" in words(teacher.get("/admin/contest/cup/teams/"))
    form = OpenForm(teacher, f"/admin/contests/activity/{course.activity.id}/take-in/")
    assert "affiliation" not in form.form.get_text()

    take_in(course, teacher, table)

    assert expected in TeamProfile.objects.values_list("team__user__username", "last_name", "school_id", "email")


def test_a_class_still_takes_login_name_and_password(course, teacher):
    take_in(course, teacher, "tom,Tom Late,8 grey otters")
    teacher.post(f"/admin/contests/activity/{course.activity.id}/take-in/", {"table": "Tim,Later,8 grey otters", "sure": "on"})

    assert all(User.objects.get(username=login).check_password("8 grey otters") for login in ("tom", "Tim"))
    assert "characters. · This" in words(preview(course, teacher, "bo,Bo Lind,032"))


def test_the_id_tells_namesakes_apart_on_their_slips_and_in_the_list(course, teacher):
    slips = words(take_in(course, teacher, LIST))
    listed = words(teacher.get("/admin/contest/cup/teams/"))

    for school_id in ("007", "S3"):
        assert f"Student ID {school_id} " in slips
        assert f"Ada Zorn {school_id}" in listed


def test_the_preview_tells_of_a_second_account_within_the_limit_only(course, teacher):
    ada = ParticipantFactory(name="Ada Zorn", user=UserFactory(username="ada7"), activity=ActivityFactory(title="Maths"))
    TeamProfile.objects.create(team=ada, school_id="007")
    colleague = UserFactory(is_staff=True)
    Colleague.objects.create(activity=course.activity, user=colleague, name="Colleague")

    assert "1 pupil will get a second account" in words(preview(course, teacher, LIST))
    assert "second account" not in words(preview(course, teacher, f"Login,{HEADINGS}ada7,Ada,Zorn,007,\n"))
    assert "second account" not in words(preview(course, logged_in(colleague), LIST))
    Colleague.objects.create(activity=ada.activity, user=colleague, name="Colleague")
    assert "has the login ada7 in Maths" in words(preview(course, logged_in(colleague), LIST))


@pytest.mark.parametrize(
    "line",
    [
        "20231,Ada Zorn,greyottersswim",
        "20231,Ada Zorn,greyottersswim,ada@example.org",
        "ada,Ada Zorn,greyotters8,ada@example.org",
        "Ada Zorn,greyottersswim",
        "S123,Ada Zorn,grey otters swim",
        "ada@example.org,Ada Zorn,8 grey otters",
        "Ada,Ada Zorn,8 grey otters,North School",
    ],
)
def test_what_could_be_a_password_is_not_proposed_as_a_name_or_an_id(course, teacher, line):
    assert "Choose…" in texts(preview(course, teacher, line), "option[selected]")

    take_in(course, teacher, line)

    assert not course.activity.participants.filter(name__contains="Zorn").exists()
