"""People's names from an OpenID provider that keeps them out of its ID token, as the standard allows."""

import threading
import time
from urllib.parse import parse_qsl, urlsplit

import jwt
import pytest
from cryptography.hazmat.primitives.asymmetric import ec
from django.contrib.auth.models import User
from django.test import Client

from contests.accounts import registration
from contests.site.accounts import openid
from tests.support.reading import words

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("ignore::DeprecationWarning")]

HERON = {"sub": "4711", "preferred_username": "heron", "name": "Grey Heron"}


class Provider:
    """A provider on this machine. Its code is the request's nonce."""

    def __init__(self):
        from flask import Flask, request
        from werkzeug.serving import make_server

        self.key = ec.generate_private_key(ec.SECP256R1())
        self.in_token, self.userinfo, self.asked = {}, HERON, 0
        app = Flask(__name__)
        app.add_url_rule("/.well-known/openid-configuration", "discovery", lambda: self.discovery)
        app.add_url_rule("/keys", "keys", lambda: {"keys": [jwt.algorithms.ECAlgorithm.to_jwk(self.key.public_key(), as_dict=True)]})
        app.add_url_rule("/token", "token", lambda: self._token(request.form["code"]), methods=["POST"])
        app.add_url_rule("/userinfo", "userinfo", lambda: self._userinfo(request.headers["Authorization"]))
        self.server = make_server("127.0.0.1", 0, app, threaded=True)
        self.url = f"http://127.0.0.1:{self.server.server_port}"
        self.discovery = {f"{name}_endpoint": f"{self.url}/{name}" for name in ("authorization", "token", "userinfo")}
        self.discovery |= {"issuer": self.url, "jwks_uri": f"{self.url}/keys", "id_token_signing_alg_values_supported": ["ES256"]}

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


def log_in():
    client = Client()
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
