"""Whoever guesses passwords is slowed down, and the owner of the account gets in all the same (config/shared/accounts/guessing.py)."""

from unittest.mock import Mock

import pytest
from django.core.cache import cache
from django.test import Client
from django_otp.oath import TOTP
from django_otp.plugins.otp_totp.models import TOTPDevice

from config.shared.accounts import guessing, passwords
from tests.support.scenes.contests import API, PASSWORD, account

pytestmark = pytest.mark.django_db(transaction=True)

HALL, HOME = "203.0.113.9", "198.51.100.7"


@pytest.fixture(autouse=True)
def _nobody_has_guessed():
    cache.clear()
    yield
    cache.clear()


@pytest.fixture
def few(monkeypatch):
    """Let a few wrong passwords be too many."""
    monkeypatch.setattr(guessing, "MOST_WRONG", 5)


def log_in(client, password=PASSWORD, name="ada", **more):
    """Return the status of a login through the API."""
    body = {"email": name, "password": password, **more}
    return client.post(f"{API}/identity/login", body, content_type="application/json").status_code


def browser(address=HALL):
    return Client(REMOTE_ADDR=address)


def guess(address=HALL, *, name="ada", begin=0):
    """Try as many passwords as are looked at, each from a browser without cookies; return the status of each answer."""
    return [log_in(browser(address), f"guess {number}", name) for number in range(begin, begin + guessing.MOST_WRONG)]


@pytest.mark.exhaustive
def test_a_thousand_guesses_do_not_keep_the_owner_out():
    account("ada")
    known = browser()
    log_in(known)

    for hundred in range(10):
        answers = guess(begin=100 * hundred)

        assert log_in(known) == 200
        assert log_in(browser(HOME)) == 200
        assert set(answers) == ({401} if hundred == 0 else {429})


@pytest.mark.quick
def test_who_guesses_is_slowed_down_even_when_he_is_right(few):
    account("ada")
    guess()

    answer = browser().post(f"{API}/identity/login", {"email": "ada", "password": PASSWORD}, content_type="application/json")

    assert (answer.status_code, answer.json()["code"]) == (429, "rate.limited")
    assert "in an hour" in answer.json()["detail"]


def test_guesses_at_one_account_do_not_count_against_another(few):
    account("ada")
    account("grace")

    guess(name="grace")

    assert log_in(browser()) == 200


def test_nobody_keeps_a_team_with_a_generated_password_out(few):
    team = account("ada")
    password = passwords.generate()
    team.password = passwords.hash_generated(password)
    team.save()

    guess()

    assert log_in(browser(), password) == 200
    assert log_in(browser(), password) == 200  # it is still a generated one after a login


def test_nobody_keeps_an_operator_out_who_shows_the_code(few, settings):
    settings.OPERATOR_2FA = True
    device = TOTPDevice.objects.create(user=account("ada", superuser=True), name="phone")
    guess()
    code = f"{TOTP(device.bin_key, device.step, device.t0, device.digits).token():06d}"

    wrong = browser().post("/admin/login/", {"username": "ada", "password": PASSWORD, "otp_token": "000000"})
    right = browser().post("/admin/login/", {"username": "ada", "password": PASSWORD, "otp_token": code})

    assert guessing.GUESSED in wrong.content.decode()
    assert right.status_code == 302


def test_a_program_that_repeats_an_old_password_locks_nobody_out(few):
    account("ada")

    assert {log_in(browser(), "last year's") for _ in range(2 * guessing.MOST_WRONG)} == {401}
    assert log_in(browser()) == 200


def test_a_new_password_lets_the_owner_in_again(few):
    ada = account("ada")
    guess()

    ada.set_password("another-long-password")
    ada.save()

    assert log_in(browser(), "another-long-password") == 200


def test_a_known_browser_that_guesses_is_known_no_longer(few):
    account("ada")
    stolen = browser()
    log_in(stolen)
    guess()

    answers = [log_in(stolen, f"guess {number}") for number in range(guessing.MOST_WRONG + 1)]

    assert (set(answers[:-1]), answers[-1]) == ({401}, 429)


def test_a_browser_is_known_to_the_account_that_logged_in_and_to_no_other(few):
    account("ada")
    account("mallory")
    rival = browser()
    log_in(rival, name="mallory")
    guess()

    assert log_in(rival) == 429


def test_a_browser_is_not_known_to_an_account_whose_id_begins_alike(few):
    account("ada", id=1)
    account("mallory", id=12)
    rival = browser()
    assert log_in(rival, name="mallory") == 200
    guess()

    assert log_in(rival) == 429


def test_a_forged_cookie_makes_no_browser_known(few):
    ada = account("ada")
    guess()
    rival = browser()
    rival.cookies[guessing.KNOWN_BROWSER] = f"{ada.pk}/x:y:z"

    assert log_in(rival) == 429


def test_an_address_has_its_share_of_passwords_to_look_at(settings, monkeypatch):
    settings.HANDSHAKES_A_MINUTE = 5
    monkeypatch.setattr(guessing, "time", Mock(time=lambda: 0))  # all in one minute
    account("ada")
    known = browser()
    log_in(known)

    answers = [log_in(browser(), "wrong", f"team {number}") for number in range(6)]

    assert answers == [401] * 4 + [429] * 2
    assert log_in(known) == 200
    assert log_in(browser(HOME)) == 200


def test_a_customer_s_many_ipv6_addresses_are_one(few):
    account("ada")
    guess("2001:db8:1:2::3")

    assert log_in(browser("2001:db8:1:2:ffff::9")) == 429
    assert log_in(browser("2001:db8:1:3::3")) == 200


def test_the_admin_s_login_slows_down_too(few):
    account("ada", superuser=True)
    guess()

    refused = browser().post("/admin/login/", {"username": "ada", "password": PASSWORD})
    elsewhere = browser(HOME).post("/admin/login/", {"username": "ada", "password": PASSWORD})

    assert guessing.GUESSED in refused.content.decode()
    assert elsewhere.status_code == 302
