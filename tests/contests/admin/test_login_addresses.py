"""The addresses from which teams logged in: noted at every door, shown with hints, and deleted in time."""

import base64
from datetime import timedelta

import pytest
from django.contrib.auth.models import User
from django.test import Client

from config.shared.database import database_now
from contests.accounts.login_addresses import logins_in
from contests.accounts.ownership import set_owner
from contests.models.logins import LoginAddress
from contests.submissions.erase import erase_participant
from contests.visibility.access import Role
from judging import queue
from judging.models import Installation
from tests.factories import OperatorFactory, ParticipantFactory, StaffFactory, UserFactory, logged_in
from tests.support.pages.reading import texts, words
from tests.support.scenes.classes import as_class

PAGE = "/admin/contest/cup/teams/addresses/"
PASSWORD = "a-long-password"


def noted(team, address, *, days_ago=0.0):
    LoginAddress.objects.create(team=team, address=address, at=database_now() - timedelta(days=days_ago))


def test_every_way_into_a_contest_notes_the_address_and_a_login_alone_does_not(cup):
    cup.at("running")
    code = as_class(cup).activity.options.joining_code
    ParticipantFactory(activity=cup.activity, name="Voles", user=UserFactory(username="voles", password=PASSWORD))
    basic = {"Authorization": "Basic " + base64.b64encode(f"voles:{PASSWORD}".encode()).decode()}

    ParticipantFactory(user=User.objects.get(username="voles"), name="Listed by a stranger")
    login = {"username": "voles", "password": PASSWORD}

    browser = Client(REMOTE_ADDR="192.0.2.1", headers={"X-Forwarded-For": "192.0.2.99"})
    browser.post("/login", login)
    browser.get("/contests/cup")
    Client(REMOTE_ADDR="192.0.2.2").post("/login", login)
    browser.get("/api/v1/activities/cup", REMOTE_ADDR="2001:db8::3")
    for address in ("192.0.2.4", "192.0.2.4", "192.0.2.5"):
        Client(REMOTE_ADDR=address).get("/api/contests/cup", headers=basic)
    Client(REMOTE_ADDR="192.0.2.6").post(
        "/join", {"code": code, "name": "Newts", "username": "newts", "password1": PASSWORD, "password2": PASSWORD}, follow=True
    )
    logged_in(UserFactory()).post("/join", {"code": code, "name": "Toads"}, REMOTE_ADDR="192.0.2.7", follow=True)

    assert list(LoginAddress.objects.order_by("id").values_list("team__name", "address")) == [
        ("Voles", "192.0.2.1"),
        ("Voles", "2001:db8::3"),
        ("Voles", "192.0.2.4"),
        ("Voles", "192.0.2.5"),
        ("Newts", "192.0.2.6"),
        ("Toads", "192.0.2.7"),
    ]


def test_a_limited_operator_learns_no_address_by_listing_a_stranger(cup):
    cup.at("running")
    organizer = OperatorFactory().organization
    cup.activity.organization = organizer
    cup.activity.save(update_fields=["organization"])
    set_owner([cup.otters.user], organizer.id)
    upgraded_at = database_now()
    Installation.objects.update_or_create(id=1, defaults={"keeps_secrets_since": upgraded_at})
    for team in (cup.otters, cup.ravens):
        LoginAddress.objects.create(team=team, address="192.0.2.1", at=upgraded_at)
    stranger = logged_in(cup.ravens.user)

    assert logged_in(cup.otters.user).get("/login").url == "/contests/cup"
    assert stranger.get("/login", follow=True).redirect_chain == [("/", 302)]
    assert not logins_in(cup.activity).filter(team=cup.ravens).exists()

    stranger.get("/contests/cup")
    assert stranger.get("/login").url == "/contests/cup"


def test_the_page_hints_at_several_and_shared_addresses_within_a_period(cup, client):
    noted(cup.otters, "192.0.2.1", days_ago=3)
    noted(cup.otters, "192.0.2.2")
    noted(cup.ravens, "192.0.2.2")
    noted(ParticipantFactory(name="Elsewhere"), "192.0.2.1")
    yesterday = f"{database_now() - timedelta(days=1):%Y-%m-%dT%H:%M}"

    assert texts(client.get(PAGE), "tbody td:nth-child(-n+2)") == [
        *("Otters 2 addresses", "192.0.2.1"),
        *("Otters 2 addresses", "192.0.2.2 also Ravens"),
        *("Ravens", "192.0.2.2 also Otters"),
    ]
    assert texts(client.get(PAGE, {"since": yesterday}), "tbody .az-warn") == ["also Ravens", "also Otters"]
    assert "Enter a valid date/time." in words(client.get(PAGE, {"since": "soon"}))


@pytest.mark.quick
def test_the_sweep_deletes_an_address_after_thirty_days_and_erasing_does_at_once(cup):
    noted(cup.otters, "192.0.2.1", days_ago=30.01)
    noted(cup.otters, "192.0.2.2", days_ago=29.99)
    noted(cup.ravens, "192.0.2.3")

    queue.sweep()
    erase_participant(cup.ravens.id, by="user:1", reason="Asked for it")

    assert list(LoginAddress.objects.values_list("address", flat=True)) == ["192.0.2.2"]


def test_only_those_who_manage_this_contests_teams_see_addresses(cup):
    foreign = OperatorFactory(user=StaffFactory(role="contest operator")).user

    assert logged_in(StaffFactory(role="contest operator")).get(PAGE).status_code == 200
    assert logged_in(StaffFactory(role="observer")).get(PAGE).status_code == 403
    assert cup.browser(Role.TEAM).get(PAGE).status_code == 302
    assert logged_in(foreign).get(PAGE).status_code == 404
