"""A limited operator sets passwords only for the accounts that their organization made."""

import json
import re
from datetime import timedelta

import pytest
from django.contrib.auth.hashers import make_password
from django.contrib.auth.models import User
from django.core.cache import cache
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils import timezone

from config.operations.doctor.database import check_accounts
from contests.accounts import openid, registration
from contests.features.clarifications import questions as clarifications
from contests.models import Activity, ContestOptions
from contests.pools.routing import assign
from tests.factories import (
    ActivityFactory,
    OperatorFactory,
    OrganizationFactory,
    ParticipantFactory,
    ProblemVersionFactory,
    RoundFactory,
    StaffFactory,
    UserFactory,
    logged_in,
    package,
)
from tests.support.pages.reading import texts, told, words
from tests.support.problems.dropping import archive
from tests.support.scenes.contests import API, program

pytestmark = pytest.mark.django_db

PASSWORD, CODE = "seven green herons", "ABCDE-23456"
HERON = {"name": "Heron", "username": "heron", "password1": PASSWORD, "password2": PASSWORD}


class Organizer:
    """An organization with a contest and a limited operator."""

    def __init__(self, slug, role="contest operator"):
        self.contest = ActivityFactory(slug=slug, organization=OrganizationFactory(slug=slug))
        self.client = logged_in(OperatorFactory(organization=self.contest.organization, user__role=role).user)

    def add(self, table):
        return self._post(f"activity/{self.contest.id}/take-in", table=table, sure="on")

    def new_password(self, login):
        team = self.contest.participants.get(user__username=login)
        return self._post(f"participant/{team.id}/new-password")

    def new_passwords(self):
        return self._post(f"activity/{self.contest.id}/print-passwords")

    def _post(self, path, **said):
        return self.client.post(f"/admin/contests/{path}/", {"reason": "needed", **said})


@pytest.fixture
def x():
    cache.clear()
    return Organizer("x")


@pytest.fixture
def y():
    return Organizer("y")


def slips(answer):
    """Return the printed passwords by login."""
    return dict(re.findall(r"Login (\S+) Password (\S+)", " ".join(texts(answer, ".az-slips"))))


def opens(answer):
    """Return the logins whose printed password works. There must be no other slip."""
    printed = slips(answer)
    assert all(Client().login(username=login, password=password) for login, password in printed.items())
    return set(printed)


def stored_password():
    return User.objects.get(username="heron").password


def by_openid():
    openid.account_of({"iss": "https://login.example", "sub": "1", "preferred_username": "heron"})


def by_registering():
    registration.set_mode("open")
    Client().post("/register", HERON)


def by_an_administrator():
    logged_in(UserFactory(superuser=True)).post("/admin/auth/user/add/", HERON)


def by_another_organizer_who_deleted_the_team():
    other = Organizer("other")
    other.add("heron,Heron")
    other.contest.participants.all().delete()


def as_an_operator():
    StaffFactory(username="heron", password=PASSWORD)


@pytest.mark.parametrize("login", ["heron", "HERON"])
@pytest.mark.parametrize(
    "make", [by_openid, by_registering, by_an_administrator, by_another_organizer_who_deleted_the_team, as_an_operator]
)
def test_adding_a_stranger_as_a_team_gives_no_password_for_the_account(x, make, login):
    make()
    before = stored_password()

    added = x.add(f"{login},Heron")
    answers = [added, x.new_password("heron"), x.new_passwords(), x.add(f"{login},Heron,another password")]

    assert stored_password() == before
    assert [slips(answer) for answer in answers] == [{}] * 4
    assert "heron gets no new password" in words(answers[1])
    assert User.objects.filter(username__iexact="heron").count() == 1


def test_the_operator_is_told_of_a_stranger_s_account_and_gets_no_slip_for_it(x, y):
    y.add("heron,Heron")

    answer = x.add("heron,Heron\notter,Otters")

    assert opens(answer) == {"otter"}
    assert "heron: the account existed already" in words(answer)


def test_a_password_in_the_table_that_is_not_used_is_named(x, y):
    y.add("heron,Heron")

    x.add("heron,Heron,another password")

    assert "heron: the account existed already" in told(x.client)[0]


def test_a_contest_package_follows_the_same_rule(x, y):
    y.add("heron,Heron")
    Activity.objects.filter(slug="x").update(opens_at=timezone.now() + timedelta(days=1))
    logins = ("Heron", "otter")
    documents = {
        "contest.json": {"id": "cup", "name": "Cup", "duration": "5:00:00"},
        "teams.json": [{"id": login, "name": login} for login in logins],
        "accounts.json": [{"id": login, "username": login, "password": PASSWORD, "type": "team", "team_id": login} for login in logins],
    }
    file = SimpleUploadedFile("cup.zip", archive({name: json.dumps(document) for name, document in documents.items()}))
    address = f"/admin/contests/activity/{x.contest.id}/import-package/"

    x.client.post(address, {"kept": x.client.post(address, {"file": file}).context["form"]["kept"].value()})

    assert "heron: the account existed already" in told(x.client)[0]
    assert not Client().login(username="heron", password=PASSWORD)
    assert opens(x.new_passwords()) == {"otter"}


def test_another_organizer_cannot_take_new_password_away(x, y):
    y.add("team17,Otters")
    x.add("team17,Otters")

    assert opens(y.new_password("team17")) == opens(y.new_passwords()) == {"team17"}
    assert opens(x.new_password("team17")) == set()


def test_a_stranger_among_the_teams_does_not_stop_the_others_passwords(x):
    by_registering()
    x.add("heron,Heron\notter,Otters\nvole,Voles")

    asked = words(x.client.get(f"/admin/contests/activity/{x.contest.id}/print-passwords/"))
    answer = x.new_passwords()

    assert "heron gets no new password" in asked
    assert opens(answer) == {"otter", "vole"}
    assert "2 teams of X have new passwords. Unchanged: heron." in words(answer)
    assert Client().login(username="heron", password=PASSWORD)


def test_copying_teams_gives_no_claim_to_their_accounts(x):
    by_registering()
    x.add("heron,Heron\notter,Otters")
    first, x.contest = x.contest, ActivityFactory(organization=x.contest.organization)

    x.client.post(f"/admin/contests/activity/{x.contest.id}/copy-teams/", {"source": first.id})

    assert opens(x.new_passwords()) == {"otter"}


def test_a_teacher_gives_a_new_password_to_a_pupil_whose_account_the_class_s_code_made(x, y):
    ContestOptions.objects.create(activity=x.contest, joining_code=CODE)
    Client().post("/join", HERON | {"code": CODE})
    y.add("heron,Heron")

    assert opens(x.new_password("heron")) == {"heron"}
    assert opens(y.new_password("heron")) == set()


def test_joining_with_an_account_does_not_hand_it_over(x):
    by_registering()
    ContestOptions.objects.create(activity=x.contest, joining_code=CODE)
    logged_in(User.objects.get(username="heron")).post("/join", {"code": CODE, "name": "Heron"})

    assert opens(x.new_password("heron")) == set()


def test_accounts_that_an_administrator_imports_belong_to_the_contest_s_organizer(x, client):
    client.post(f"/admin/contests/activity/{x.contest.id}/take-in/", {"reason": "list", "table": "Otters", "sure": "on"})

    assert opens(x.new_passwords()) == {"team1"}


@pytest.mark.django_db(transaction=True)
def test_a_new_password_does_not_open_programs_that_were_sent_to_another_organizer(x, y):
    x.add("heron,Heron")
    y.add("heron,Heron")
    version = ProblemVersionFactory(problem__organization=y.contest.organization_id, package=package())
    assign(RoundFactory(activity=y.contest), version.problem, slug="A")
    heron = logged_in(User.objects.get(username="heron"))
    assert heron.post(f"{API}/activities/y/problems/A/submissions", **program()).status_code == 201

    answer = x.new_password("heron")

    assert opens(answer) == set()
    assert "another organizer" in words(answer)


def join_by_code(heron, contest):
    ContestOptions.objects.create(activity=contest, joining_code=CODE)
    heron.post("/join", {"code": CODE, "name": "Heron"})


def enrol_by_api(heron, contest):
    Activity.objects.filter(id=contest.id).update(enrolment_open=True)
    heron.post(f"{API}/activities/y/enrolment")


def ask_a_question(heron, contest):
    clarifications.ask(ParticipantFactory(activity=contest, user=User.objects.get(username="heron")), "Is n even?", about=None)


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("act", [join_by_code, enrol_by_api, ask_a_question])
def test_a_new_password_does_not_open_a_contest_that_the_account_uses_by_its_own_choice(x, y, act):
    x.add("heron,Heron")
    act(logged_in(User.objects.get(username="heron")), y.contest)
    assert y.contest.participants.exists()

    assert opens(x.new_password("heron")) == set()


def test_doctor_names_an_openid_account_that_was_given_a_password(client):
    by_openid()
    heron = User.objects.get(username="heron")
    assert list(check_accounts()) == []
    User.objects.filter(id=heron.id).update(password=make_password(PASSWORD))

    [warning] = check_accounts()
    client.post(f"/admin/auth/user/{heron.id}/password/", {"usable_password": "false", "unset-password": "on"})

    assert "heron" in warning.msg
    assert list(check_accounts()) == []


def test_no_operator_gives_an_openid_account_a_password(x, client):
    by_openid()
    by_hand = ParticipantFactory(activity=x.contest, user__username="otter")
    x.add("heron,Heron")
    x.client = client

    assert "OpenID" in words(x.new_password("heron"))
    assert opens(x.new_passwords()) == {by_hand.user.username}
    assert not User.objects.get(username="heron").has_usable_password()


def test_an_administrator_hands_accounts_to_an_organizer_and_takes_them_back(x, client):
    by_an_administrator()
    x.add("heron,Heron")
    ticked = {"action": "set_owner_many", "_selected_action": User.objects.get(username="heron").pk, "confirmed": "1"}
    ticked["reason"] = "their team"

    client.post("/admin/auth/user/", ticked | {"organization": x.contest.organization_id})
    assert texts(client.get("/admin/auth/user/", {"q": "heron"}), ".field-organizer") == ["X"]
    assert opens(x.new_password("heron")) == {"heron"}

    client.post("/admin/auth/user/", ticked)
    assert opens(x.new_password("heron")) == set()


def test_an_operator_is_not_handed_to_an_organizer(x, client, admin):
    ticked = {"action": "set_owner_many", "_selected_action": admin.pk, "confirmed": "1", "reason": "by mistake"}

    answer = client.post("/admin/auth/user/", ticked | {"organization": x.contest.organization_id}, follow=True)

    assert "0 accounts handed to X. Left out: 1 operator." in words(answer)


def test_the_dialog_for_a_stranger_s_account_offers_no_password(x):
    by_registering()
    x.add("heron,Heron")

    dialog = words(x.client.get(f"/admin/contests/participant/{x.contest.participants.get().id}/new-password/"))

    assert "Your organizer did not make this account" in dialog
    assert "Make a new password" not in dialog


def test_a_limited_administrator_has_no_other_way_to_a_stranger_s_account():
    x = Organizer("x", role="administrator")
    by_registering()
    x.add("heron,Heron\notter,Otters")
    heron, team = User.objects.get(username="heron"), x.contest.participants.get(name="Otters")
    before = User.objects.values().get(pk=heron.pk)
    owning = {"action": "set_owner_many", "_selected_action": heron.pk, "confirmed": "1", "organization": x.contest.organization_id}

    x.client.post(f"/admin/auth/user/{heron.pk}/password/", {"password1": "a new long one", "password2": "a new long one"})
    x.client.post(f"/admin/auth/user/{heron.pk}/change/", {"username": "gone", "email": "x@example.org"})
    x.client.post("/admin/auth/user/", owning | {"reason": "ours"})
    x.client.post(f"/admin/contests/participant/{team.id}/change/", {"number": 9, "user": heron.pk})
    x.client.post("/admin/contests/operator/add/", {"user": heron.pk, "organization": x.contest.organization_id})
    x.new_passwords()

    assert User.objects.values().get(pk=heron.pk) == before
    assert x.contest.participants.get(number=9).user.username == "otter"
    assert not hasattr(heron, "operates")
