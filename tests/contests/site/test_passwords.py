"""Participants change their password, and reset it through a real mail server."""

import email
import email.policy
import re
import socket
from datetime import timedelta

import pytest
import time_machine
from aiosmtpd.controller import Controller
from django.contrib.auth.models import User
from django.core.cache import cache
from django.core.exceptions import ImproperlyConfigured
from django.test import Client
from django.utils import timezone

from config.settings_parts import account_settings
from config.shared.accounts import guessing
from contests.tasks.attempts import ATTEMPTS
from contests.tasks.status import failures
from tests.factories import StaffFactory, UserFactory, logged_in
from tests.support.harness.tasks import run_tasks, waiting_tasks
from tests.support.pages.reading import words

OLD, NEW, ADDRESS = "seven green herons", "eight grey otters", "heron@school.test"
TWICE = {"new_password1": NEW, "new_password2": NEW}


class MailServer(Controller):
    """An SMTP server on a port that it holds from the start."""

    reply = "250 OK"

    def __init__(self):
        self.mails, self.socket = [], socket.create_server(("127.0.0.1", 0))
        super().__init__(self, hostname="127.0.0.1", port=self.socket.getsockname()[1], server_hostname="localhost", ready_timeout=60)

    def _create_server(self):
        return self.loop.create_server(self._factory_invoker, sock=self.socket)

    async def handle_DATA(self, server, session, envelope):  # noqa: N802 - aiosmtpd's name
        self.mails.append((envelope.rcpt_tos, email.message_from_bytes(envelope.content, policy=email.policy.default).get_content()))
        return self.reply


@pytest.fixture
def pupil(db):
    cache.clear()
    return UserFactory(username="heron", password=OLD, email=ADDRESS)


@pytest.fixture
def server(settings, monkeypatch):
    server = MailServer()
    server.start()
    settings.PUBLIC_URL, settings.SENDS_MAIL = "https://judge.test", True
    monkeypatch.setenv("ASSIZE_MAIL_URL", f"smtp://127.0.0.1:{server.port}")
    monkeypatch.setenv("ASSIZE_MAIL_FROM", "jury@judge.test")
    monkeypatch.setenv("ASSIZE_PUBLIC_URL", settings.PUBLIC_URL)
    for name, value in account_settings.mail_server().items():
        setattr(settings, name, value)
    yield server
    server.stop()


def ask(address=ADDRESS):
    """Ask for a link, and wait until any mail is sent."""
    answer = Client().post("/account/reset", {"email": address})
    run_tasks(failing=True)
    return answer


def link(server):
    return re.findall(r"https://judge\.test(/\S+)", server.mails[-1][1])[0]


def opens(password):
    return Client().post("/login", {"username": "heron", "password": password}).status_code == 302


def is_logged_in(client):
    return client.get("/api/v1/identity/me").status_code == 200


def test_a_mailed_link_resets_the_password_once_and_ends_every_login(pupil, server, client):
    elsewhere = logged_in(pupil)
    ask(ADDRESS.upper())

    changed = client.post(client.get(link(server)).url, TWICE)
    assert words(changed).count("Your password is changed") == 1
    assert "Other devices are logged out. Log in" in words(changed)

    assert [recipients for recipients, _ in server.mails] == [[ADDRESS]]
    assert Client().get(link(server)).status_code == 404
    assert (opens(NEW), opens(OLD), is_logged_in(elsewhere), is_logged_in(client)) == (True, False, False, False)


def test_the_log_does_not_keep_a_link(pupil, server, client, caplog):
    caplog.set_level("INFO")
    ask()

    client.get(link(server))

    assert "GET /account/reset/" in caplog.text
    assert link(server).rpartition("/")[2] not in caplog.text


def test_a_link_lasts_an_hour(pupil, server, client):
    ask()

    with time_machine.travel(timezone.now() + timedelta(minutes=61)):
        assert client.get(link(server)).status_code == 404


@pytest.mark.parametrize("change", [{"is_staff": True}, {"is_active": False}, {"password": "!"}, {"email": ""}])
def test_other_accounts_get_the_same_answer_but_no_mail_and_no_reset(pupil, server, client, change):
    known = ask()
    User.objects.update(**change)

    assert words(ask()) == words(known)
    assert len(server.mails) == 1
    assert client.get(link(server)).status_code == 404


def test_one_mailbox_is_not_flooded_and_a_refusing_server_breaks_no_page(pupil, server):
    server.reply = "451 Try later"

    assert [ask().status_code for _ in range(4)] == [200, 200, 200, 429]
    assert len(server.mails) == 3 * ATTEMPTS
    assert "link for heron was not sent: (451" in failures(within=timedelta(hours=1))[0].reason


def test_the_database_never_holds_a_link_and_the_mail_has_the_language_of_its_request(pupil, server):
    Client().post("/account/reset", {"email": ADDRESS}, headers={"Accept-Language": "de"})
    assert waiting_tasks() == [("mail_links", {"address": ADDRESS, "language": "de"})]

    run_tasks()

    assert "Passwort" in server.mails[0][1]


def test_without_a_mail_server_the_page_says_whom_to_ask(pupil, settings):
    settings.SENDS_MAIL = False

    assert "Ask the organisers for a new password." in words(ask())


def test_mail_needs_the_public_address_for_its_links(monkeypatch):
    monkeypatch.setenv("ASSIZE_MAIL_URL", "smtp://mail.test")
    monkeypatch.delenv("ASSIZE_PUBLIC_URL", raising=False)

    with pytest.raises(ImproperlyConfigured, match="ASSIZE_PUBLIC_URL"):
        account_settings.mail_server()


def test_a_change_keeps_this_login_and_ends_the_others(pupil):
    here, elsewhere = logged_in(pupil), logged_in(pupil)

    here.post("/account/password", TWICE | {"old_password": OLD})

    assert (opens(NEW), is_logged_in(here), is_logged_in(elsewhere)) == (True, True, False)
    assert elsewhere.get("/account/password").url.startswith("/login")


def test_guesses_at_the_old_password_are_limited(pupil, monkeypatch):
    monkeypatch.setattr(guessing, "MOST_WRONG", 1)
    client = logged_in(pupil)

    assert "entered incorrectly" in words(client.post("/account/password", TWICE | {"old_password": "a guess"}))
    assert "Too many wrong passwords" in words(client.post("/account/password", TWICE | {"old_password": OLD}))


def test_an_operator_cannot_change_the_password_without_the_second_factor(db, client, settings):
    settings.OPERATOR_2FA = True
    StaffFactory(username="heron", password=OLD)
    client.post("/login", {"username": "heron", "password": OLD})

    answer = client.post("/account/password", TWICE | {"old_password": OLD}, follow=True)

    assert answer.request["PATH_INFO"] == "/admin/login/"
    assert opens(OLD)
