"""One rule says when two logins are the same, wherever one is typed."""

import base64
import io
import json
import unicodedata

import pytest
from django.contrib.auth.models import User
from django.core.cache import cache
from django.core.management import CommandError, call_command
from django.test import Client

from config.shared.accounts import guessing
from contests.accounts import openid
from contests.importing.jury_accounts import import_jury
from contests.models import ContestOptions
from tests.factories import ActivityFactory, ParticipantFactory, UserFactory, logged_in
from tests.support.pages.reading import attributes, texts, words
from tests.support.scenes.contests import participant, send

pytestmark = pytest.mark.django_db

PASSWORD, CODE = "seven green herons", "ABCDE-23456"
SPELLINGS = [
    ("anna7", "Anna7"),
    ("anna7", " ANNA7\u00a0"),
    ("anna7", "\uff21\uff4e\uff4e\uff41\uff17"),
    ("jürgen", unicodedata.normalize("NFD", "JÜRGEN")),
    ("strauß", "STRAUSS"),
    ("\u0131ş\u0131k", "IŞIK"),
    ("İpek", "ipek"),
    ("οδυσσεύς", "ΟΔΥΣΣΕΎΣ"),
    ("ёжик", "Ёжик"),
]
each_spelling = pytest.mark.parametrize(("stored", "typed"), SPELLINGS)


@pytest.fixture(autouse=True)
def _nothing_counted():
    cache.clear()


@pytest.fixture
def chief():
    return logged_in(UserFactory(username="chief", superuser=True))


def by_page(name, password=PASSWORD, address="/login"):
    """Return the id of the account that the login opens."""
    client = Client()
    client.post(address, {"username": name, "password": password})
    return int(client.session.get("_auth_user_id", 0))


def by_json(name, password=PASSWORD):
    client = Client()
    client.post("/api/v1/identity/login", {"email": name, "password": password}, content_type="application/json")
    return int(client.session.get("_auth_user_id", 0))


def by_basic(name, password=PASSWORD):
    credentials = base64.b64encode(f"{name}:{password}".encode()).decode()
    return Client().get("/api/ccs/contests", headers={"Authorization": f"Basic {credentials}"}).status_code


def add_teams(client, contest, table):
    address = f"/admin/contests/activity/{contest.id}/take-in/"
    return words(client.post(address, {"reason": "list", "table": table, "sure": "on"}))


@each_spelling
def test_every_way_of_logging_in_takes_another_spelling(stored, typed):
    account = UserFactory(username=stored, password=PASSWORD)

    assert by_page(typed) == by_json(typed) == account.pk
    assert by_basic(typed) == by_basic(typed) == 200

    User.objects.update(is_staff=True)
    assert by_page(typed, address="/admin/login/") == account.pk


def test_an_accent_makes_another_login():
    UserFactory(username="jürgen", password=PASSWORD)

    assert not by_page("jurgen")


@pytest.mark.parametrize("names", [("anna", "Anna"), ("strauß", "strauss"), ("jürgen", "ju\u0308rgen")])
def test_older_accounts_with_the_same_login_each_keep_their_own_password(names):
    first, second = (UserFactory(username=name, password=f"password of {place}") for place, name in enumerate(names))

    for log_in in (by_page, by_json):
        assert log_in(names[0], "password of 0") == log_in(f" {names[0]} ", "password of 0") == first.pk
        assert log_in(names[1], "password of 1") == second.pk
        assert not log_in(names[0], "password of 1")
        assert not log_in(names[0].upper(), "password of 0")
    assert (by_basic(names[1], "password of 1"), by_basic(names[0], "password of 1")) == (200, 401)


@pytest.mark.parametrize("typed", ["a\x00", "\ud800", "\ufdfa" * 5000, " "], ids=["nul", "surrogate", "long", "blank"])
def test_what_cannot_be_a_login_opens_nothing(typed):
    assert not by_json(typed)


def test_a_phone_is_told_to_leave_the_login_as_it_is_typed():
    for address in ("/login", "/join", "/admin/login/"):
        assert attributes(Client().get(address), "[name=username]", "autocapitalize") == ["none"]


@pytest.mark.parametrize("exists", [True, False])
def test_guesses_under_all_spellings_count_together(monkeypatch, exists):
    monkeypatch.setattr(guessing, "MOST_WRONG", 3)
    if exists:
        UserFactory(username="anna", password=PASSWORD)

    for number, typed in enumerate(["anna", "Anna", "ANNA"]):
        by_page(typed, f"guess {number}")

    assert "Too many wrong passwords" in words(Client().post("/login", {"username": "aNNa", "password": PASSWORD}))


@each_spelling
def test_nobody_joins_under_another_spelling(stored, typed):
    ContestOptions.objects.create(activity=ActivityFactory(), joining_code=CODE)
    UserFactory(username=stored)

    answer = Client().post("/join", {"code": CODE, "name": "Anna", "username": typed, "password1": PASSWORD, "password2": PASSWORD})

    assert "already exists" in words(answer)
    assert User.objects.count() == 1


@each_spelling
def test_a_list_of_teams_finds_the_account_under_another_spelling(chief, stored, typed):
    account, contest = UserFactory(username=stored), ActivityFactory()

    for _ in range(2):
        add_teams(chief, contest, f"team,login\nOtters,{typed}")

    assert contest.participants.get().user == account


def test_a_list_cannot_make_one_login_twice(chief):
    assert "comes more than once, first in line 2" in add_teams(chief, ActivityFactory(), "team,login\nOtters,anna\nVoles,Anna")
    assert User.objects.count() == 1


def test_a_list_tells_older_accounts_apart_by_their_spelling(chief):
    accounts, contest = {UserFactory(username=name) for name in ("anna", "Anna")}, ActivityFactory()

    assert "several accounts have this login" in add_teams(chief, contest, "team,login\nOtters,ANNA")
    add_teams(chief, contest, "team,login\nOtters,anna\nVoles,Anna")

    assert {team.user for team in contest.participants.all()} == accounts


@pytest.mark.parametrize("table", ["team,login\nOtters,", "team,login\nOtters,\nVoles,Team1"])
def test_a_login_that_is_made_up_is_new_in_every_spelling(chief, table):
    contest = ActivityFactory(slug="cup")
    if "Voles" not in table:
        UserFactory(username="Team1")

    add_teams(chief, contest, table)

    assert contest.participants.get(name="Otters").user.username == "cup-1"


def test_an_administrator_can_neither_add_nor_rename_to_another_spelling(chief):
    UserFactory(username="Ёжик")
    other = UserFactory(username="other")

    added = chief.post("/admin/auth/user/add/", {"username": "ёжик", "password1": PASSWORD, "password2": PASSWORD})
    renamed = chief.post(f"/admin/auth/user/{other.pk}/change/", {"username": "ёжик"})

    assert "already exists" in words(added)
    assert "already exists" in words(renamed)
    assert not User.objects.filter(username="ёжик").exists()


@pytest.mark.parametrize(("before", "after"), [("Anna", "Anna"), ("otter", "Otter")])
def test_an_administrator_can_edit_an_older_account_and_correct_a_spelling(chief, before, after):
    UserFactory(username="anna")
    account = UserFactory(username=before)

    chief.post(f"/admin/auth/user/{account.pk}/change/", {"username": after, "first_name": "Changed"})

    assert User.objects.get(first_name="Changed").username == after


def test_commands_follow_the_rule(monkeypatch):
    account = UserFactory(username="Ёжик", superuser=True)
    monkeypatch.setattr("getpass.getpass", lambda prompt: PASSWORD)

    with pytest.raises(CommandError, match="already exists"):
        call_command("createsuperuser", "--noinput", username="ёжик", email="")
    call_command("createsuperuser", "--noinput", username="other", email="", stdout=io.StringIO())
    call_command("changepassword", "ЁЖИК", stdout=io.StringIO())
    call_command("operator_otp", "ЁЖИК", stdout=io.StringIO())

    assert User.objects.get(pk=account.pk).check_password(PASSWORD)
    assert account.totpdevice_set.exists()
    assert User.objects.count() == 2


def test_a_list_of_the_jury_and_a_provider_make_no_second_spelling():
    UserFactory(username="Ёжик")
    listed = json.dumps([{"id": "1", "username": "ёжик", "type": "judge"}]).encode()

    notes = import_jury(ActivityFactory(), listed, "accounts.json")
    vouched = openid.account_of({"iss": "https://login.example", "sub": "1", "preferred_username": "ёжик"})

    assert "exists already" in notes[0]
    assert vouched.username.startswith("ёжик-")


def test_the_jury_s_filter_takes_another_spelling_and_tells_older_accounts_apart(chief):
    contest = ActivityFactory()
    for login in ("anna", "Anna", "İpek"):
        team = ParticipantFactory(activity=contest, user__username=login)
        contest.clarifications.create(team=team, question=f"Asked by {login}.")

    for typed, login in (("anna", "anna"), ("Anna", "Anna"), ("ipek", "İpek")):
        found = words(chief.get(f"/admin/contest/{contest.slug}/clarifications/", {"teams": typed}))
        assert f"Asked by {login}." in found
        assert found.count("Asked by") == 1


@pytest.mark.django_db(transaction=True)
def test_the_search_of_submissions_takes_another_spelling(chief, contest):
    send(participant(contest, "strauß"), contest)
    contest.activity.participants.update(name="Waltzers")
    page = f"/admin/contest/{contest.activity.slug}/submissions/"

    assert "Waltzers" in " ".join(texts(chief.get(page, {"q": "STRAUSS"}), "tbody"))
    assert "Waltzers" not in " ".join(texts(chief.get(page, {"q": "STRAUS"}), "tbody"))
