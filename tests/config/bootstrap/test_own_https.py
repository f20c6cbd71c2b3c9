"""On a site of `start --lan`, no operator's password, session or token works in clear from another machine."""

import asyncio
import re

import pytest
from django.test import Client

from config.management.commands.start import listener_for
from config.operations.server.https_cookies import with_own_names, with_usual_names
from config.operations.standalone.certificate import install_certificate
from config.shared.accounts.own_https import certificate_file
from judging.api.tokens import add_token
from runners.models import ServerCertificate
from tests import factories
from tests.support.pages.reading import texts

PASSWORD = "chalk and blackboard"
SERVER, OTHER = "192.0.2.7", "192.0.2.50"
ACCOUNT = "/api/v1/identity/me"


@pytest.fixture(autouse=True)
def own_https(db, settings, tmp_path):
    settings.HTTPS_PORT = 8443
    settings.PUBLIC_URL = f"http://{SERVER}:8000"
    settings.ALLOWED_HOSTS = ["*"]
    settings.DATA_DIR = tmp_path


def browser(address):
    return Client(REMOTE_ADDR=address, SERVER_NAME=SERVER, HTTP_HOST=f"{SERVER}:8000")


def log_in(client, name, **how):
    return client.post("/login", {"username": name, "password": PASSWORD}, **how)


def bearer(account):
    _, secret = add_token(account, name="script")
    return {"Authorization": f"Bearer {secret}"}


def operator():
    return factories.UserFactory(username="teacher", password=PASSWORD, superuser=True)


@pytest.mark.parametrize("path", ["/admin", "/admin/login/?next=/admin/", "/admin/setup/?token=t", "/invitation/abc"])
def test_the_operators_pages_redirect_before_they_show_a_form(path):
    answer = browser(OTHER).get(path)

    assert (answer.status_code, answer["Location"]) == (302, f"https://{SERVER}:8443{path}")


@pytest.mark.parametrize(("address", "secure"), [("127.0.0.1", False), (SERVER, False), (OTHER, True)])
def test_an_operator_gets_in_on_the_server_itself_or_over_https(address, secure):
    operator()
    client = browser(address)

    assert log_in(client, "teacher", secure=secure).status_code == 302
    assert client.get(ACCOUNT, secure=secure).status_code == 200


def test_an_operators_password_opens_nothing_in_clear_and_a_teams_does():
    operator()
    factories.UserFactory(username="team", password=PASSWORD)
    client = browser(OTHER)

    assert f"Operators log in at https://{SERVER}:8443/admin/" in log_in(client, "teacher").text
    by_api = client.post("/api/v1/identity/login", {"email": "teacher", "password": PASSWORD}, "application/json")
    assert by_api.status_code == client.get(ACCOUNT).status_code == 401
    assert log_in(client, "team").status_code == 302
    assert client.get(ACCOUNT).status_code == 200


def test_an_operators_session_ends_when_it_is_sent_in_clear():
    client = browser(OTHER)
    client.force_login(operator())
    session = client.cookies["sessionid"].value

    assert client.get(ACCOUNT).status_code == 401
    client.cookies["sessionid"] = session
    assert client.get(ACCOUNT, secure=True).status_code == 401


def test_a_session_from_plain_http_does_not_become_an_operators():
    account = factories.UserFactory(username="team", password=PASSWORD)
    client = browser(OTHER)
    log_in(client, "team")
    account.is_staff = True
    account.save()

    assert client.get(ACCOUNT, secure=True).status_code == 401


def test_an_operators_token_needs_https_and_a_teams_does_not():
    of_operator, of_team = (bearer(one) for one in (operator(), factories.UserFactory()))
    client = browser(OTHER)

    assert client.get(ACCOUNT, headers=of_operator, secure=True).status_code == 200
    assert client.get(ACCOUNT, headers=of_operator).status_code == 401
    assert client.get(ACCOUNT, headers=of_operator, secure=True).status_code == 401
    assert client.get(ACCOUNT, headers=of_team).status_code == 200


def test_the_cookies_of_https_are_secure_and_have_their_own_names():
    sent = b"sessionid=plain; csrftoken=plain; theme=dark; __Secure-csrftoken=own"
    answered = []

    async def send(message):
        answered.extend(message["headers"])

    asyncio.run(with_own_names(send)({"type": "http.response.start", "headers": [(b"set-cookie", b" sessionid=s; Path=/")]}))

    assert with_usual_names({"headers": [(b"cookie", sent)]})["headers"] == [(b"cookie", b"theme=dark; csrftoken=own")]
    assert answered == [(b"set-cookie", b"__Secure-sessionid=s; Path=/; Secure")]


def test_the_certificate_survives_new_addresses_a_new_folder_and_an_older_backup():
    fingerprint = install_certificate([SERVER])
    assert certificate_file().stat().st_mode & 0o777 == 0o600

    assert install_certificate([OTHER]) == fingerprint
    certificate_file().write_text("of the empty site that a backup is restored into")
    assert install_certificate([OTHER]) == fingerprint
    ServerCertificate.objects.all().delete()
    assert install_certificate([OTHER]) == fingerprint


def test_each_line_that_adds_a_runner_uses_https_and_the_pin():
    install_certificate([SERVER])
    page = factories.logged_in(operator()).get("/admin/runners/runner/new/")

    lines = [line for line in texts(page, "#add-runner pre") if SERVER in line]
    assert len(lines) == 6
    assert all(f"https://{SERVER}:8443" in line and re.search(r"[= ]sha256//\S{44} ", line) for line in lines)


@pytest.mark.parametrize(
    ("host", "proxies", "public", "https_port"),
    [("0.0.0.0", 0, "", 8443), ("127.0.0.1", 0, "", 0), ("0.0.0.0", 1, "", 0), ("0.0.0.0", 0, "https://judge.example", 0)],
)
def test_only_a_site_that_other_machines_reach_directly_gets_https(settings, host, proxies, public, https_port):
    settings.PROXIES, settings.PUBLIC_URL = proxies, public

    assert listener_for(host, 8000, 0).https_port == https_port
