"""API tokens: who can make one, what it opens, and what ends it."""

import io
from datetime import timedelta

import pytest
from django.contrib.auth.hashers import PBKDF2PasswordHasher
from django.contrib.auth.models import User
from django.core.management import CommandError, call_command
from django.test import Client, RequestFactory
from django_otp.oath import totp
from django_otp.plugins.otp_totp.models import TOTPDevice

from config.operations.server.clients import client_of
from config.shared.database import database_now
from contests.models.logins import LoginAddress
from judging.admin.actors import actors
from judging.api.throttling import TokenThrottle
from judging.api.tokens import MOST_VALID
from judging.models import ApiToken, LedgerRecord
from tests.factories import ActivityFactory, OperatorFactory, ParticipantFactory, StaffFactory, logged_in
from tests.support.apis.tokens import post, program_of, showing
from tests.support.pages.reading import texts, words
from tests.support.scenes.contests import PASSWORD, account, send

PAGE = "/account/tokens"
ME = "/api/v1/identity/me"
FORM = {"name": "ci", "days": 30, "rights": "write", "password": PASSWORD}


@pytest.fixture
def ada(db) -> User:
    return account("ada", superuser=True)


def command(*words) -> list[str]:
    printed = io.StringIO()
    call_command("token", *words, stdout=printed)
    return printed.getvalue().splitlines()


@pytest.mark.quick
def test_the_page_shows_a_token_once_lists_its_use_and_revokes_it(ada):
    browser = logged_in(ada)

    refused = browser.post(PAGE, FORM | {"password": "another"})
    assert (refused.status_code, ApiToken.objects.count()) == (422, 0)

    made = browser.post(PAGE, FORM)
    [secret] = texts(made, "#secret")
    token = ApiToken.objects.get()
    assert made.status_code == 200
    assert secret not in repr(ApiToken.objects.values().get())
    assert token.expires_at - token.created_at == timedelta(days=30)
    assert "Never used" in words(browser.get(PAGE))

    assert showing(secret).get(ME).json()["email"] == "ada"
    listed = words(browser.get(PAGE))
    assert "Last used" in listed
    assert secret not in listed

    logged_in(account("eve")).post(PAGE, {"revoke": token.id})
    browser.post(PAGE, {"revoke": "no id"})
    assert showing(secret).get(ME).status_code == 200
    browser.post(PAGE, {"revoke": token.id})
    ended = showing(secret).get(ME)
    assert (ended.status_code, ended["WWW-Authenticate"]) == (401, "Bearer")


def test_an_account_with_a_second_factor_must_show_it(ada, settings):
    device = TOTPDevice.objects.create(user=ada, name="app")
    browser = logged_in(ada)
    code = f"{totp(device.bin_key):06}"

    assert browser.post(PAGE, FORM).status_code == 422
    [secret] = texts(browser.post(PAGE, FORM | {"code": code}), "#secret")
    assert browser.post(PAGE, FORM | {"code": code, "name": "again"}).status_code == 422

    settings.OPERATOR_2FA = True
    assert showing(secret).get("/api/v1/runners").status_code == 200
    assert program_of(ada).get("/api/v1/runners").status_code == 403
    assert browser.get(PAGE)["Location"].startswith("/admin/login/")


def test_a_login_that_renews_an_old_hash_ends_no_token(ada):
    ada.password = PBKDF2PasswordHasher().encode(PASSWORD, "an-old-salt", iterations=1)
    ada.save()
    script = program_of(ada)

    assert post(Client(), "identity/login", email="ada", password=PASSWORD).status_code == 200

    assert User.objects.get().password.startswith("argon2")
    assert script.get(ME).status_code == 200


def _expire(user):
    ApiToken.objects.update(expires_at=database_now())


def _change_password(user):
    user.set_password(PASSWORD)
    User.objects.filter(id=user.id).update(password=user.password)


def _switch_off_and_on(user):
    for is_active in (False, True):
        User.objects.update(is_active=is_active)


ENDINGS = {
    "expiry": _expire,
    "new password": _change_password,
    "switched off and on": _switch_off_and_on,
    "switched off": lambda user: User.objects.update(is_active=False),
    "erased": lambda user: user.delete(),
    "second factor added": lambda user: TOTPDevice.objects.create(user=user, name="other"),
    "second factor removed": lambda user: TOTPDevice.objects.all().delete(),
    "second factor replaced": lambda user: call_command("operator_otp", "ada", "--replace", stdout=io.StringIO()),
}


@pytest.mark.parametrize("ending", ENDINGS)
def test_a_token_ends_with_what_it_was_made_with(ada, ending):
    device = TOTPDevice.objects.create(user=ada, name="app")
    script = program_of(ada)
    assert device.verify_token(totp(device.bin_key))
    assert script.get(ME).status_code == 200

    ENDINGS[ending](ada)

    assert script.get(ME).status_code == 401


@pytest.mark.quick
def test_a_token_has_the_rights_that_its_account_has_now(ada):
    script = program_of(ada)
    assert script.get("/api/v1/runners").status_code == 200

    User.objects.update(is_superuser=False)

    assert script.get("/api/v1/runners").status_code == 403


@pytest.mark.quick
def test_a_token_opens_no_page_and_goes_before_a_cookie(ada):
    script = program_of(ada, is_read_only=True)

    assert script.get("/admin/").status_code == 302
    assert script.post(PAGE, FORM).status_code == 302
    assert script.post("/api/v1/runner/jobs/claim").status_code == 401
    assert ApiToken.objects.count() == 1

    script.force_login(ada)
    assert post(script, "maintenance", level="closed").json()["code"] == "token.readOnly"
    assert Client().get(ME)["WWW-Authenticate"] == "Bearer, Session"


def test_a_token_for_one_contest_never_widens_its_accounts_limit(contest):
    operator = StaffFactory(role="administrator")
    OperatorFactory(user=operator)
    own = ActivityFactory(organization=operator.operates.organization)

    foreign = program_of(operator, contest=contest.activity.id)
    narrow = program_of(operator, contest=own.id)

    assert foreign.get(f"{contest.url}/submissions").status_code == 403
    assert foreign.get(f"/api/v1/activities/{own.slug}/submissions").status_code == 404
    assert narrow.get(f"/api/v1/activities/{own.slug}/submissions").status_code == 200
    assert [one["slug"] for one in narrow.get("/api/v1/activities").json()["activities"]] == [own.slug]


def test_the_ledger_names_a_teams_token_and_its_address_is_noted(contest):
    team = ParticipantFactory(activity=contest.activity, user=account("otters"))
    script = program_of(team.user, name="editor")

    job = send(script, contest)["attempts"][0]["jobId"]

    [actor] = set(LedgerRecord.objects.filter(job=job).values_list("actor", flat=True))
    assert actor == f"user:{team.user_id}:token:{script.token.id}"
    assert actors([actor])[actor].name == "otters (token editor)"
    assert LoginAddress.objects.filter(team=team).count() == 1


@pytest.mark.quick
def test_the_command_prints_a_token_last_and_lists_and_revokes_it(ada):
    ActivityFactory(slug="cup")

    secret = command("add", "ada", "--name", "ci", "--read-only", "--contest", "cup")[-1]

    assert showing(secret).get("/api/v1/activities/cup").status_code == 200
    assert "read-only, only cup, last used" in command("list", "ada")[0]
    for wrong in (["--name", "ci"], [], ["--name", " "], ["--name", "b", "--days", "367"], ["--name", "b", "--contest", "x"]):
        with pytest.raises(CommandError):
            command("add", "ada", *wrong)
    command("revoke", "ada", "--name", "ci")
    assert showing(secret).get(ME).status_code == 401


def test_tokens_and_their_calls_are_limited(ada, monkeypatch):
    scripts = [program_of(ada) for _ in range(MOST_VALID)]
    monkeypatch.setattr(TokenThrottle, "rate", "2/min")

    assert "at most 20" in words(logged_in(ada).post(PAGE, FORM))
    assert [scripts[0].get(ME).status_code for _ in range(3)] == [200, 200, 429]
    assert scripts[1].get(ME).status_code == 200


def test_the_server_takes_a_long_body_only_from_a_token_that_may_write(ada):
    def sender(script, path="/api/v1/activities"):
        return client_of(RequestFactory(**script.defaults).post(path).environ)

    assert sender(program_of(ada)) is not None
    assert sender(program_of(ada), "/admin/") is None
    assert sender(program_of(ada, is_read_only=True)) is None
    assert sender(showing("assize_unknown")) is None
