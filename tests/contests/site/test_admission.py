"""Where a second account would help its owner and the jury can recognise it, it must be let in."""

from datetime import timedelta
from importlib import import_module

import pytest
from django.db import connection
from django.test import Client

from config.shared.database import database_now
from contests.accounts.admission import applicants_of
from contests.errors import AwaitsAdmission
from contests.importing.copying import copy_teams
from contests.models import Activity, Assignment, Participant, UnlistedTeam, WindowLength
from judging.alerts.current import current_alerts
from tests.factories import ActivityFactory, ParticipantFactory, UserFactory, logged_in
from tests.support.apis.tokens import post, program_of
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import words
from tests.support.scenes.classes import as_class

PASSWORD = "a-long-password"
START = "/api/v1/activities/cup/rounds/1/start"
WAITING = ["Spring cup: Waiting to join: 1 account."]


def test_new_and_old_accounts_wait_during_personal_windows_until_the_teacher_decides(cup):
    cup.at("running")
    code = as_class(cup).activity.options.joining_code
    WindowLength.objects.create(activity=cup.activity, round=cup.activity.rounds.first(), minutes=60)
    new, old = Client(), logged_in(UserFactory())
    account = {"username": "newts", "password1": PASSWORD, "password2": PASSWORD}

    answers = [new.post("/join", {"code": code, "name": "Newts", **account}, follow=True)]
    answers.append(old.post("/join", {"code": code, "name": "Toads"}, follow=True))

    assert all("Wait for the teacher to let you in" in words(answer) for answer in answers)
    assert not cup.activity.participants.filter(name__in=["Newts", "Toads"]).exists()
    assert answers[0]["Refresh"] == "10"
    assert red_alerts() == ["Spring cup: Waiting to join: 2 accounts."]

    newts = cup.activity.join_requests.get(name="Newts")
    logged_in(UserFactory(superuser=True)).post(f"/admin/contests/activity/{cup.activity.id}/admit/", {"admitted": [newts.id]})

    assert [one.name for one in cup.activity.participants.filter(name__in=["Newts", "Toads"])] == ["Newts"]

    again = words(old.post("/join", {"code": code, "name": "Toads"}, follow=True))
    assert ("The teacher did not let you in." in again, "Log out" in again, red_alerts()) == (True, True, [])
    form = OpenForm(logged_in(UserFactory(superuser=True)), f"/admin/contests/activity/{cup.activity.id}/admit/")
    assert ("(turned away)" in form.form.get_text(), form.form.select("[name=admitted][checked]")) == (True, [])
    assert form.send(admitted=[cup.activity.join_requests.get().id])
    assert old.get("/contests/cup").status_code == 200


def test_a_program_that_joins_waits_while_tries_are_limited(cup):
    cup.at("running")
    Activity.objects.update(enrolment_open=True)
    Assignment.objects.update(submission_limit=3)

    answer = logged_in(UserFactory()).post("/api/v1/activities/cup/enrolment")

    assert (answer.status_code, answer.json()["code"]) == (403, "activity.awaitsAdmission")
    assert cup.activity.join_requests.count() == 1


def red_alerts() -> list[str]:
    return [alert.words for alert in current_alerts() if alert.red and alert.kind.name == "trouble"]


@pytest.fixture
def exam(cup):
    """A class with a list, whose part opens in two hours."""
    as_class(cup).activity.rounds.update(opens_at=database_now() + timedelta(hours=2))
    return cup


def joined(exam, name="Newts") -> Client:
    browser = logged_in(UserFactory(username=name.lower()))
    browser.post("/join", {"code": exam.activity.options.joining_code, "name": name})
    return browser


def use_windows(exam):
    WindowLength.objects.create(activity=exam.activity, round=exam.activity.rounds.get(), minutes=60)


def operator() -> Client:
    return program_of(UserFactory(superuser=True))


def test_an_account_that_joined_before_the_start_is_let_in_before_it_starts_its_window(exam, clock):
    use_windows(exam)
    second = joined(exam)
    assert red_alerts() == []
    clock.forward(minutes=61)
    assert red_alerts() == WAITING
    clock.forward(hours=1)

    assert second.post(START).json()["code"] == "activity.awaitsAdmission"
    page = second.post("/contests/cup/parts/1/start")
    assert ("You are not on the list." in words(page), page["Refresh"]) == (True, "10")
    assert second.get("/contests/cup/problems/A").status_code == 404
    assert logged_in(exam.ravens.user).post(START).status_code == 200

    script = operator()
    assert script.get("/api/v1/activities/cup/admissions").json() == {
        "applicants": [{"login": "newts", "name": "Newts", "turnedAway": False}]
    }
    assert post(script, "activities/cup/admissions", logins=["newts", "nobody"]).status_code == 400
    assert red_alerts() == WAITING
    assert post(script, "activities/cup/admissions", logins=["newts"]).json() == {"applicants": []}
    assert (second.post(START).status_code, red_alerts()) == (200, [])


def test_an_unlisted_team_works_freely_until_tries_are_limited(exam, clock):
    second = joined(exam)
    team = Participant.objects.get(name="Newts")
    clock.forward(hours=3)
    exam.sent(team)
    assert ("not on the list" in words(second.get("/contests/cup")), red_alerts()) == (False, [])

    Assignment.objects.update(submission_limit=3)
    with pytest.raises(AwaitsAdmission):
        exam.sent(team)
    assert ("not on the list" in words(second.get("/contests/cup")), red_alerts()) == (True, WAITING)

    assert OpenForm(logged_in(UserFactory(superuser=True)), f"/admin/contests/activity/{exam.activity.id}/admit/").send(admitted=[])
    with pytest.raises(AwaitsAdmission):
        exam.sent(team)
    assert ("The teacher did not let you in" in words(second.get("/contests/cup")), red_alerts()) == (True, [])

    script, listing = operator(), {"teams": [{"login": "newts", "name": "Newts"}]}
    asked = post(script, "activities/cup/teams", **listing).json()
    post(script, "activities/cup/teams", **listing, confirm=asked.get("confirm", ""))
    assert exam.sent(team)


def test_with_a_code_and_no_list_only_those_wait_who_join_while_the_part_is_open(exam, clock):
    Participant.objects.all().delete()
    use_windows(exam)
    early = [joined(exam), joined(exam, "Toads")]
    clock.forward(hours=3)

    joined(exam, "Voles")

    assert red_alerts() == WAITING
    ParticipantFactory(activity=exam.activity)
    assert [one.post(START).status_code for one in early] == [200, 200]


def test_nobody_waits_where_anybody_may_join_and_there_is_no_list_also_after_an_upgrade(cup):
    cup.at("running")
    Participant.objects.all().delete()
    Activity.objects.update(enrolment_open=True)
    use_windows(cup)
    first, second = logged_in(UserFactory()), logged_in(UserFactory())
    first.post("/contests/cup/join", {"name": "Newts"})
    UnlistedTeam.objects.all().delete()
    with connection.cursor() as cursor:
        cursor.execute(import_module("contests.migrations.0079_admission_and_missed_problems").UNLISTED)

    assert second.post("/api/v1/activities/cup/enrolment").status_code == 201
    assert [one.post(START).status_code for one in (first, second)] == [200, 200]


def test_copying_the_pupils_does_not_put_a_second_account_on_the_list(exam):
    joined(exam)
    final = ActivityFactory(organization=exam.activity.organization)

    assert [copy_teams(final.id, source=exam.activity) for _ in range(2)] == [3, 0]

    assert [one.name for one in applicants_of(final)] == ["Newts"]


def test_whoever_asked_before_an_upgrade_joins_where_nobody_waits_any_more(cup):
    cup.at("running")
    Participant.objects.all().delete()
    Activity.objects.update(enrolment_open=True)
    use_windows(cup)
    account = UserFactory()
    cup.activity.join_requests.create(user=account, name="Newts")
    browser = logged_in(account)

    browser.post("/contests/cup/join", {"name": "Newts"})

    assert (browser.post(START).status_code, red_alerts()) == (200, [])
