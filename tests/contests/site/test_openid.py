"""Participants log in through an OpenID provider of others' making, which runs on this machine."""

import httpx
import pytest
from django.contrib.auth.models import Group, User
from django.test import Client

from contests.accounts import registration
from contests.accounts.openid import account_of
from contests.models import RegistrationMode
from contests.site.accounts import openid
from tests.factories import UserFactory, logged_in
from tests.support.pages.reading import links, words
from tests.support.services.openid_provider import provider, with_provider

__all__ = ["provider", "with_provider"]

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("ignore::DeprecationWarning")]


def way_back(client, provider, *, target="", action="", **changed) -> str:
    """Log in at the provider, and return where it sends the browser."""
    [button] = links(client.get("/login", {"next": target}), "Log in with School")
    address = httpx.URL(client.get(button).url).copy_merge_params(changed)
    return provider.post(address, data={"sub": "4711", "action": action}).headers["Location"]


def is_logged_in(client):
    return client.get("/api/v1/identity/me").status_code == 200


def test_the_first_login_makes_an_account_and_the_next_finds_it(provider):
    for client in (Client(), Client()):
        answer = client.get(way_back(client, provider, target="/join"), follow=True)

        assert is_logged_in(client)
        assert answer.request["PATH_INFO"] == "/join"
    account = User.objects.get()
    assert (account.username, account.get_full_name(), account.has_usable_password()) == ("heron", "Grey Heron", False)


def test_an_account_of_the_same_name_is_not_taken_over(client, provider):
    owner = UserFactory(username="heron")

    user = client.get(way_back(client, provider), follow=True).wsgi_request.user

    assert user.pk != owner.pk
    assert user.username.startswith("heron-")


@pytest.mark.parametrize("change", [{"is_staff": True}, {"is_superuser": True}, {"is_active": False}])
def test_operators_and_accounts_that_are_switched_off_stay_out(client, provider, change):
    client.get(way_back(client, provider))
    client.logout()
    User.objects.update(**change)

    assert client.get(way_back(client, provider)).status_code == 403
    assert not is_logged_in(client)


@pytest.mark.parametrize("mode", RegistrationMode)
def test_a_new_account_waits_for_approval_if_registering_needs_approval_or_a_code(client, provider, mode):
    registration.set_mode(mode)
    must_wait = mode in ("approval", "code")

    page = client.get(way_back(client, provider))

    assert ("waits for approval" in words(page)) is must_wait
    assert is_logged_in(client) is not must_wait
    assert registration.awaiting_approval().count() == must_wait


def test_only_issuer_and_subject_together_lead_to_an_account():
    people = [("https://a.example", "1"), ("https://a.example", "2"), ("https://b.example", "1")]
    claims = [{"iss": issuer, "sub": subject, "preferred_username": "heron"} for issuer, subject in people]

    accounts = [account_of(each) for each in claims]

    assert len(set(accounts)) == len(people)
    assert [account_of(each) for each in claims] == accounts


def test_the_request_uses_pkce_and_another_site_is_no_target(client, provider):
    asked = httpx.URL(client.get("/login/openid").url).params
    assert (asked["code_challenge_method"], asked["scope"]) == ("S256", "openid profile")

    answer = client.get(way_back(client, provider, target="https://elsewhere.example/"), follow=True)

    assert not any(address.startswith("https://elsewhere") for address, _ in answer.redirect_chain)


def test_only_the_answer_to_this_browser_s_own_request_logs_in(client, provider):
    for back in (way_back(Client(), provider), way_back(client, provider, nonce="another"), way_back(client, provider, action="deny")):
        assert "Logging in with School did not work" in words(client.get(back))
    assert not User.objects.exists()


def test_a_wrong_issuer_is_a_refusal_and_none_is_no_page(client, settings):
    settings.OPENID = settings.OPENID | {"issuer": f"{settings.OPENID['issuer']}/mistyped"}
    assert "did not work" in words(client.get("/login/openid"))

    settings.OPENID = {}
    assert client.get("/login/openid").status_code == 404


def test_after_a_logout_the_provider_must_ask_who_is_there(client, provider):
    def prompt():
        return httpx.URL(client.get("/login/openid").url).params.get("prompt")

    client.get(way_back(client, provider))
    assert prompt() is None

    client.post("/logout")
    assert [prompt(), prompt()] == ["login", "login"]

    client.get(way_back(client, provider))
    assert (is_logged_in(client), prompt()) == (True, None)


def test_a_secret_with_a_plus_is_sent_in_the_form(client, provider, settings):
    settings.OPENID = settings.OPENID | {"client_secret": "a+b"}

    client.get(way_back(client, provider))

    assert is_logged_in(client)
    assert openid._client(**settings.OPENID).client_kwargs["token_endpoint_auth_method"] == "client_secret_post"


def test_a_role_locks_nobody_out_unasked(client, provider):
    client.get(way_back(client, provider))
    account = User.objects.get()
    chief = logged_in(UserFactory(superuser=True))
    page = f"/admin/auth/user/{account.pk}/change/"
    role, _ = Group.objects.get_or_create(name="judge")
    form = {"username": "heron", "is_active": "on", "groups": [role.pk]}

    assert "would lock them out" in words(chief.post(page, form))
    assert not User.objects.get(pk=account.pk).is_staff

    chief.post(page, form | {"ends_openid": "on"})
    assert User.objects.get(pk=account.pk).is_staff
