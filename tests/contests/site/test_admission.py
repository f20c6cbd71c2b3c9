"""While a second account would help its owner, whoever joins waits for the teacher."""

from django.test import Client

from contests.models import Activity, Assignment, WindowLength
from tests.factories import UserFactory, logged_in
from tests.support.classes import as_class
from tests.support.reading import words

PASSWORD = "a-long-password"


def test_new_and_old_accounts_wait_during_personal_windows_until_the_teacher_decides(cup):
    cup.at("running")
    code = as_class(cup).activity.options.joining_code
    WindowLength.objects.create(activity=cup.activity, round=cup.activity.rounds.first(), minutes=60)
    new, old = Client(), logged_in(UserFactory())
    account = {"username": "newts", "password1": PASSWORD, "password2": PASSWORD}

    answers = [new.post("/join", {"code": code, "name": "Newts", **account}, follow=True)]
    answers.append(old.post("/join", {"code": code, "name": "Toads"}, follow=True))

    assert all("Wait until the organisers let you in" in words(answer) for answer in answers)
    assert not cup.activity.participants.filter(name__in=["Newts", "Toads"]).exists()

    newts = cup.activity.join_requests.get(name="Newts")
    logged_in(UserFactory(superuser=True)).post(f"/admin/contests/activity/{cup.activity.id}/admit/", {"admitted": [newts.id]})

    assert [one.name for one in cup.activity.participants.filter(name__in=["Newts", "Toads"])] == ["Newts"]
    assert not cup.activity.join_requests.exists()


def test_a_program_that_joins_waits_while_tries_are_limited(cup):
    cup.at("running")
    Activity.objects.update(enrolment_open=True)
    Assignment.objects.update(submission_limit=3)

    answer = logged_in(UserFactory()).post("/api/v1/activities/cup/enrolment")

    assert (answer.status_code, answer.json()["code"]) == (403, "activity.awaitsAdmission")
    assert cup.activity.join_requests.count() == 1
