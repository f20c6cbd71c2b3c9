"""Participants log in through an OpenID provider of others' making, which runs on this machine."""

import threading

import httpx
import pytest
from django.contrib.auth.models import User
from django.test import Client

from config import account_settings
from contests.accounts import registration
from tests.factories import UserFactory
from tests.support.reading import links, words

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("ignore::DeprecationWarning"), pytest.mark.exhaustive]


@pytest.fixture(scope="module")
def provider():
    from oidc_provider_mock import app
    from werkzeug.serving import make_server

    server = make_server("127.0.0.1", 0, app(require_nonce=True), threaded=True)
    threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
    with httpx.Client(base_url=f"http://127.0.0.1:{server.server_port}", trust_env=False, timeout=60) as http:
        http.put("/users/4711", json={"preferred_username": "heron", "name": "Grey Heron"}).raise_for_status()
        yield http
    server.shutdown()


@pytest.fixture(autouse=True)
def _configured(provider, settings, monkeypatch):
    for name, value in {"ISSUER": str(provider.base_url), "CLIENT_ID": "assize", "CLIENT_SECRET": "secret", "NAME": "School"}.items():
        monkeypatch.setenv(f"ASSIZE_OPENID_{name}", value)
    monkeypatch.setenv("AUTHLIB_INSECURE_TRANSPORT", "1")
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    monkeypatch.setattr("contests.site.accounts.openid.TIMEOUT_SECONDS", 60)
    settings.OPENID = account_settings.openid_provider()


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


@pytest.mark.parametrize("change", [{"is_staff": True}, {"is_active": False}])
def test_operators_and_accounts_that_are_switched_off_stay_out(client, provider, change):
    client.get(way_back(client, provider))
    client.logout()
    User.objects.update(**change)

    assert client.get(way_back(client, provider)).status_code == 403
    assert not is_logged_in(client)


def test_approval_applies_to_the_provider_too(client, provider):
    registration.set_mode("approval")

    assert "waits for approval" in words(client.get(way_back(client, provider)))
    assert not is_logged_in(client)


def test_only_the_answer_to_this_browser_s_own_request_logs_in(client, provider):
    for back in (way_back(Client(), provider), way_back(client, provider, nonce="another"), way_back(client, provider, action="deny")):
        assert "Logging in with School did not work" in words(client.get(back))
    assert not User.objects.exists()


def test_a_wrong_issuer_is_a_refusal_and_none_is_no_page(client, settings):
    settings.OPENID = settings.OPENID | {"issuer": f"{settings.OPENID['issuer']}/mistyped"}
    assert "did not work" in words(client.get("/login/openid"))

    settings.OPENID = {}
    assert client.get("/login/openid").status_code == 404
