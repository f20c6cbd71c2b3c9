"""People get an account and a place in a contest by themselves, as far as the organisers allow it."""

from dataclasses import replace

import pytest
from django.contrib.auth.models import User
from django.core.cache import cache
from django.db import connection
from django.test import Client

from contests.accounts import login_addresses, rate_limits, registration
from contests.importing import participant_import
from contests.models import Activity, ContestOptions, Participant, options_of
from contests.models.logins import LoginAddress
from tests.factories import ActivityFactory, ParticipantFactory, StaffFactory, UserFactory, logged_in
from tests.support.pages.reading import links, texts, words

pytestmark = pytest.mark.django_db
PASSWORD, CODE = "seven green herons", "ABCDE-23456"
PUPIL = {"name": "Heron", "username": "heron", "password1": PASSWORD, "password2": PASSWORD}


@pytest.fixture(autouse=True)
def _nothing_counted():
    cache.clear()


@pytest.fixture
def chief():
    return logged_in(UserFactory(username="chief", superuser=True))


@pytest.fixture
def course():
    return ContestOptions.objects.create(activity=ActivityFactory(slug="course"), joining_code=CODE).activity


def new_contest(chief, **more) -> Activity:
    chief.post("/admin/contests/activity/add/", {"title": "Course", "opens_at": "2020-01-01T10:00", **more})
    return Activity.objects.get()


def log_in():
    return Client().post("/login", {"username": "heron", "password": PASSWORD})


@pytest.mark.quick
@pytest.mark.parametrize(
    ("answer", "expected"),
    [
        ({}, ("icpc", "everything", False, False)),
        ({"kind": "icpc"}, ("icpc", "verdict", False, False)),
        ({"kind": "olympiad"}, ("subtasks", "subtasks", False, False)),
        ({"kind": "class"}, ("best", "failed test", True, True)),
    ],
)
def test_the_kind_of_a_new_contest_sets_its_defaults(chief, answer, expected):
    contest = new_contest(chief, **answer)

    options = options_of(contest)
    assert (contest.scoring, options.feedback, options.practice_after_end, bool(options.joining_code)) == expected


def test_a_class_is_not_asked_to_replace_the_passwords_that_its_pupils_chose(chief):
    ParticipantFactory(activity=new_contest(chief, kind="class"))

    [checks] = texts(chief.get("/admin/contest/course/"), "#checks")

    assert "Pupils so far: 1. More can join with a code" in checks
    assert "Passwords" not in checks


def test_one_code_gives_a_pupil_an_account_and_a_place_in_the_class(chief, client):
    new_contest(chief, kind="class")
    [code] = texts(chief.get("/admin/contest/course/teams/"), "#joining-code")

    answer = client.post(links(client.get("/login"), "with a code")[0], PUPIL | {"code": code.lower().replace("-", " ")}, follow=True)

    assert answer.redirect_chain == [("/contests/course", 302)]
    assert Participant.objects.values_list("number", "name", "user__username").get() == (1, "Heron", "heron")
    assert code not in words(logged_in(StaffFactory(role="observer")).get("/admin/contest/course/teams/"))


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"code": "-", "username": "taken"}, "This code is wrong"),
        ({"username": "TAKEN"}, "already exists"),
        ({"name": " otter"}, "under this name already"),
        ({"name": "Otter\u200b"}, "invisible character"),
        ({"password1": "password", "password2": "password"}, "too common"),
    ],
)
def test_a_refused_registration_names_one_cause_and_makes_no_account(course, client, change, message):
    Participant.objects.create(activity=course, user=UserFactory(username="taken"), name="Otter")

    [error] = texts(client.post("/join", PUPIL | {"code": CODE} | change), ".error")

    assert message in error
    assert User.objects.count() == 1


def test_a_note_of_the_address_that_fails_fails_neither_joining_nor_a_login(course, client, monkeypatch):
    def too_slow(*_):
        with connection.cursor() as cursor:
            cursor.execute("SET LOCAL statement_timeout = 1")
            cursor.execute("SELECT pg_sleep(5)")

    monkeypatch.setattr(login_addresses, "_store", too_slow)

    joined = client.post("/join", PUPIL | {"code": CODE}, follow=True)

    assert joined.redirect_chain == [("/contests/course", 302)]
    assert log_in().url == "/contests/course"
    assert not LoginAddress.objects.exists()


def test_joining_again_with_the_same_name_and_password_logs_in(course, client):
    Client().post("/join", PUPIL | {"code": CODE})

    again = client.post("/join", PUPIL | {"code": CODE}, follow=True)

    assert again.redirect_chain == [("/contests/course", 302)]
    assert "Heron" in texts(again, ".who")
    assert (User.objects.count(), Participant.objects.count()) == (1, 1)


@pytest.mark.parametrize(
    ("account", "change", "message"),
    [
        ({}, {"password1": "eight blue herons", "password2": "eight blue herons"}, "already exists"),
        ({}, {"code": "-"}, "This code is wrong"),
        ({}, {"name": "Otter"}, "under this name already"),
        ({"first_name": "Another Heron"}, {}, "already exists"),
        ({"is_staff": True}, {}, "already exists"),
        ({"is_active": False}, {}, "already exists"),
    ],
)
def test_joining_again_lets_nobody_else_in(course, client, account, change, message):
    Participant.objects.create(activity=course, user=UserFactory(), name="Otter")
    User.objects.create_user("heron", password=PASSWORD, **account)

    [error] = texts(client.post("/join", PUPIL | {"code": CODE} | change), ".error")

    assert message in error
    assert "_auth_user_id" not in client.session
    assert Participant.objects.count() == 1


def test_a_code_ends_with_its_contest(course, client):
    Activity.objects.update(closes_at="2020-01-01T10:00Z")

    assert "no longer valid" in words(client.post("/join", PUPIL | {"code": CODE}))


def test_a_contest_that_anyone_may_join_has_a_button(client):
    ActivityFactory(slug="open", enrolment_open=True)
    reader = logged_in(UserFactory())
    [address] = links(reader.get("/"), "Join")

    assert links(client.get("/"), "Join") == [], "strangers do not know of it"
    assert reader.get("/contests/open").url == address
    assert [reader.post(address, {"name": name}).url for name in ("Heron", "Again")] == ["/contests/open"] * 2
    assert Participant.objects.get().name == "Heron"
    assert logged_in(StaffFactory()).post(address, {"name": "Jury"}).status_code == 403


def test_a_contest_with_a_code_cannot_be_joined_without_it(course):
    Activity.objects.update(enrolment_open=True)
    reader = logged_in(UserFactory())

    assert reader.post("/contests/course/join", {"name": "Heron"}).url == "/join"
    assert reader.post("/api/v1/activities/course/enrolment").status_code == 403
    assert not Participant.objects.exists()
    assert reader.post("/join", {"name": "Heron", "code": CODE}).url == "/contests/course"


def test_a_registered_account_cannot_take_another_teams_name_through_the_api(client):
    Participant.objects.create(activity=ActivityFactory(slug="open", enrolment_open=True), user=UserFactory(), name="HERON")
    registration.set_mode("open")
    client.post("/register", PUPIL)

    assert client.post("/api/v1/activities/open/enrolment").status_code == 403
    assert Participant.objects.count() == 1


@pytest.mark.parametrize("address", ["/login", "/register"])
def test_a_page_that_is_its_own_target_leads_on(address):
    registration.set_mode("open")

    assert logged_in(UserFactory()).get(address, {"next": address}, follow=True).request["PATH_INFO"] == "/"


def test_registration_is_off_until_an_administrator_opens_it(chief, client):
    assert client.post("/register", PUPIL).status_code == 404
    chief.post("/admin/auth/user/set-registration/", {"mode": "open"})

    assert client.post("/register", PUPIL | {"is_staff": "on", "next": "https://elsewhere.invalid/"}).url == "/"
    assert client.get("/api/v1/identity/me").json()["isOperator"] is False


def test_registration_by_code_needs_the_code(client):
    code = registration.set_mode("code").code

    assert [client.post("/register", PUPIL | {"code": typed}).status_code for typed in ("", CODE, code)] == [422, 422, 302]


@pytest.mark.parametrize(("decision", "status"), [("approve", 302), ("decline", 422)])
def test_an_account_that_needs_approval_waits_for_the_decision(chief, client, decision, status):
    registration.set_mode("approval")
    banned = UserFactory(is_active=False)

    assert "waits for approval" in words(client.post("/register", PUPIL))
    assert "waits for approval" in words(log_in())
    ticked = list(User.objects.values_list("pk", flat=True))
    chief.post("/admin/auth/user/", {"action": "decide_many", "_selected_action": ticked, "confirmed": "1", "decision": decision})

    assert log_in().status_code == status
    assert not registration.awaiting_approval()
    assert not User.objects.get(pk=banned.pk).is_active


@pytest.mark.parametrize(("limit", "code"), [("TRIES", "wrong"), ("NEW_ACCOUNTS", CODE)])
def test_guesses_and_floods_are_stopped_for_one_address(course, monkeypatch, limit, code):
    monkeypatch.setattr(rate_limits, limit, replace(getattr(rate_limits, limit), most=1))
    Client().post("/join", PUPIL | {"code": code, "username": "first", "name": "First"})

    assert Client().post("/join", PUPIL | {"code": CODE}).status_code == 429
    assert Client(REMOTE_ADDR="127.0.0.2").post("/join", PUPIL | {"code": CODE}).status_code == 302


def test_registering_the_login_of_a_future_team_does_not_give_its_place(course, client):
    client.post("/join", PUPIL | {"code": CODE})
    lines = participant_import.read("team,login,password\nThe real team,heron,another long password")

    participant_import.check(ActivityFactory().id, lines)

    assert "somebody registered this login" in lines[0].faults[0]


@pytest.mark.parametrize(("language", "team"), [("en", "team"), ("de", "team"), ("es", "equipo"), ("pt", "equipe")])
def test_pages_outside_any_contest_do_not_call_a_pupil_a_team(course, language, team):
    client = Client(headers={"Accept-Language": language})

    for page in (client.post("/login", {"username": "nobody", "password": "wrong"}), client.get("/join"), client.get("/nothing")):
        assert team not in words(page).lower()
