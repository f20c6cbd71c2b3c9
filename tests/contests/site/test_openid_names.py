"""People's names from an OpenID provider that keeps them out of its ID token, and logins of which it proves nothing."""

import json
import threading
import time
from urllib.parse import parse_qsl, urlsplit

import jwt
import pytest
from cryptography.hazmat.primitives.asymmetric import ec
from django.contrib.auth import SESSION_KEY
from django.contrib.auth.models import User
from django.test import Client

from contests.accounts import registration
from contests.site.accounts import openid
from tests.support.pages.reading import attributes, links, words

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("ignore::DeprecationWarning")]

HERON = {"sub": "4711", "preferred_username": "heron", "name": "Grey Heron"}


class Provider:
    """A provider on this machine. Its code is the request's nonce."""

    def __init__(self):
        from werkzeug import Request
        from werkzeug.serving import make_server

        self.key = ec.generate_private_key(ec.SECP256R1())
        self.in_token, self.userinfo, self.asked = {}, HERON, 0
        self.server = make_server("127.0.0.1", 0, Request.application(self._answer), threaded=True)
        self.url = f"http://127.0.0.1:{self.server.server_port}"
        self.discovery = {f"{name}_endpoint": f"{self.url}/{name}" for name in ("authorization", "token", "userinfo")}
        self.discovery |= {"issuer": self.url, "jwks_uri": f"{self.url}/keys", "id_token_signing_alg_values_supported": ["ES256"]}

    def _answer(self, request):
        from werkzeug import Response

        bodies = {
            "/.well-known/openid-configuration": lambda: self.discovery,
            "/keys": lambda: {"keys": [jwt.algorithms.ECAlgorithm.to_jwk(self.key.public_key(), as_dict=True)]},
            "/token": lambda: self._token(request.form["code"]),
            "/userinfo": lambda: self._userinfo(request.headers["Authorization"]),
        }
        body = bodies[request.path]()
        if isinstance(body, dict | list):
            return Response(json.dumps(body), mimetype="application/json")
        return Response(*body) if isinstance(body, tuple) else Response(body)

    def _token(self, nonce):
        now = int(time.time())
        claims = {"iss": self.url, "sub": "4711", "aud": "assize", "iat": now, "exp": now + 600, "nonce": nonce}
        return {"access_token": "granted", "token_type": "Bearer", "id_token": jwt.encode(claims | self.in_token, self.key, "ES256")}

    def _userinfo(self, authorization):
        self.asked += 1
        return self.userinfo if authorization == "Bearer granted" else ("", 401)


@pytest.fixture
def provider(settings, monkeypatch):
    made = Provider()
    threading.Thread(target=made.server.serve_forever, args=[0.05], daemon=True).start()
    monkeypatch.setenv("AUTHLIB_INSECURE_TRANSPORT", "1")
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    monkeypatch.setattr(openid, "TIMEOUT_SECONDS", 60)
    openid._client.cache_clear()
    settings.OPENID = {"name": "School", "issuer": made.url, "client_id": "assize", "client_secret": "secret"}
    yield made
    made.server.shutdown()
    made.server.server_close()


def log_in(client=None):
    client = client or Client()
    asked = dict(parse_qsl(urlsplit(client.get("/login/openid").url).query))
    return client.get("/login/openid/done", {"state": asked["state"], "code": asked["nonce"]})


def names():
    account = User.objects.get()
    return account.username, account.get_full_name()


def test_the_names_come_from_the_endpoint_which_is_asked_only_while_they_are_missing(provider):
    assert log_in().status_code == log_in().status_code == 302
    assert names() == ("heron", "Grey Heron")
    assert provider.asked == 1


def test_a_name_in_the_token_is_enough(provider):
    provider.in_token = HERON

    log_in()

    assert (names(), provider.asked) == (("heron", "Grey Heron"), 0)


def test_a_name_can_come_in_parts(provider):
    provider.userinfo = {"sub": "4711", "name": " ", "given_name": "Grey", "family_name": "Heron", "preferred_username": None}

    log_in()

    assert names() == ("Grey-Heron", "Grey Heron")


def test_names_of_another_subject_end_the_login(provider):
    provider.userinfo = HERON | {"sub": "4712"}

    assert "did not work" in words(log_in())
    assert not User.objects.exists()


def test_the_endpoint_cannot_change_who_logs_in(provider):
    provider.userinfo = HERON | {"iss": "https://other.example"}

    log_in()

    assert User.objects.get().registration.issuer == provider.url


@pytest.mark.parametrize("failure", [("", 500), "no JSON", ["no object"], {"sub": "4711"}])
def test_a_later_login_repairs_an_account_that_got_no_names(provider, failure):
    provider.userinfo = failure
    assert log_in().status_code == 302
    assert names() == ("user", "")

    provider.userinfo = HERON
    log_in()

    assert names() == ("heron", "Grey Heron")


def test_a_provider_without_the_endpoint_still_logs_in(provider):
    del provider.discovery["userinfo_endpoint"]

    assert log_in().status_code == 302


@pytest.mark.parametrize(
    ("stored", "repaired"),
    [
        ({"username": "user-dc0573"}, ("heron", "Grey Heron")),
        ({"username": "chosen"}, ("chosen", "Grey Heron")),
        ({"username": "user", "password": "given by an administrator"}, ("user", "Grey Heron")),
        ({"username": "user", "last_name": "Corrected"}, ("user", "Corrected")),
    ],
)
def test_a_repair_reaches_waiting_accounts_and_keeps_what_an_administrator_chose(provider, stored, repaired):
    account = User(**{"password": "!"} | stored)
    registration.register(account, needs_approval=True, issuer=provider.url, subject="4711")

    assert "waits for approval" in words(log_in())
    assert names() == repaired


def test_an_address_for_all_tenants_is_refused_with_what_to_do(provider, client):
    provider.discovery["issuer"] = f"{provider.url}/{{tenantid}}/v2.0"

    answer = client.get("/login/openid")

    assert "their own tenant's address" in words(answer)


@pytest.fixture
def logged_out(provider):
    """A browser in which Grey Heron has logged out of the site, but not at the provider."""
    client = Client()
    log_in(client)
    client.post("/logout")
    return client


def answer_yes(client, page):
    return client.post("/login/openid/done", {"key": attributes(page, "[name=key]", "value")[0]})


@pytest.mark.parametrize(
    "seconds",
    [{}, {"auth_time": -30}, {"auth_time": 30, "iat": 60}, {"auth_time": -200, "iat": -300}],
    ids=["no time", "earlier", "clock ahead", "token backdated"],
)
def test_after_a_logout_a_token_without_a_fresh_login_shows_whose_account_it_is(provider, logged_out, seconds):
    provider.in_token = {claim: int(time.time()) + offset for claim, offset in seconds.items()}

    page = log_in(logged_out)

    assert "Is this your account? Grey Heron (heron)" in words(page)
    assert SESSION_KEY not in logged_out.session
    assert answer_yes(logged_out, page).status_code == 302
    assert SESSION_KEY in logged_out.session


def test_a_fresh_login_needs_no_question(provider, logged_out):
    provider.in_token = {"auth_time": int(time.time()) + 60}

    assert log_in(logged_out).status_code == 302
    assert SESSION_KEY in logged_out.session


def test_no_leads_to_the_provider_s_choice_and_makes_no_account(provider, logged_out):
    provider.in_token = {"sub": "4712", "name": "Kingfisher"}
    page = log_in(logged_out)
    assert "Kingfisher" in words(page)

    [another] = links(page, "No, use another account")

    assert "prompt=select_account" in logged_out.get(another).url
    assert "did not work" in words(answer_yes(logged_out, page))
    assert User.objects.count() == 1


def test_yes_counts_only_for_the_last_name_in_this_browser_and_not_for_long(logged_out, monkeypatch):
    earlier, last = log_in(logged_out), log_in(logged_out)
    refused = [answer_yes(Client(), last), answer_yes(logged_out, earlier)]
    monkeypatch.setattr(openid, "CONFIRM_WITHIN", -openid.CONFIRM_WITHIN)
    refused.append(answer_yes(logged_out, log_in(logged_out)))

    assert all("did not work" in words(page) for page in refused)
    assert SESSION_KEY not in logged_out.session
