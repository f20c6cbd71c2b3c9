"""Teams that have sent nothing share their pages, and each gets the page that it would get by itself."""

import re

import pytest
from django.conf import settings
from django.contrib.auth.models import User
from django.test import Client, RequestFactory

from config.operations.server.clients import client_of
from config.operations.server.wsgi_request import Answer
from config.shared.accounts import demo_passwords
from config.shared.pages.blanks import Blank
from contests.features.clarifications import questions as clarifications
from contests.models import Clarification, Disqualification, PersonalTime
from contests.visibility.access import Role
from tests.support.harness.levels import first_in_gate
from tests.support.pages.shared_pages import shared, shared_page
from tests.support.pages.site import PHASES, pdf

DOORS = ["", "/problems", "/problems/A", "/problems/Z", "/statements", "/colors.css"]
OF_THE_MOMENT = re.compile(r'(?<=name="csrfmiddlewaretoken" value=")\w+|(?<=name="key" value=")[\w-]+|data-left="[^>]+>[\d:]+|[\d.]+%')


def hidden(page: Answer, field: str) -> str:
    """Return the value of a hidden field."""
    found = re.search(rf'name="{field}" value="([^"]+)"', page.body.decode())
    assert found is not None, field
    return found[1]


def plain(page: bytes) -> str:
    """Return a page without what differs each time."""
    return OF_THE_MOMENT.sub("", page.decode())


@first_in_gate("public", [True, False])
@first_in_gate("phase", PHASES)
def test_a_newcomer_gets_the_page_that_it_would_get_by_itself(cup, phase, public):
    cup.activity.public = public
    cup.at("running")
    cup.judged(cup.otters, "Accepted")
    cup.at(phase)
    clarifications.announce(cup.activity, "Sums fit into 64 bits.", by="user:1")
    cup.ravens.name = 'Ravens & "Rooks" <3'
    cup.ravens.save()
    team = cup.browser(Role.TEAM)

    for door in DOORS:
        page, own = shared_page(team, door), team.get(f"/contests/cup{door}")

        assert page.status == own.status_code, door
        assert plain(page.body).splitlines() == plain(own.content).splitlines(), door


def test_two_teams_get_pages_with_their_own_names(cup):
    cup.at("running")
    otters = Client()
    otters.force_login(cup.otters.user)

    pages = [shared_page(browser, "/problems/A").body.decode() for browser in (otters, cup.browser(Role.TEAM))]

    assert [("Otters" in page, "Ravens" in page) for page in pages] == [(True, False), (False, True)]


def test_a_solution_can_be_sent_from_a_shared_page(cup):
    cup.at("running")
    browser = Client(enforce_csrf_checks=True)
    browser.force_login(cup.ravens.user)
    page = shared_page(browser, "/problems/A")
    browser.cookies.load(next(value.decode() for name, value in page.headers if name == b"set-cookie"))

    form = {"key": hidden(page, "key"), "code": "print(1)", "problem": "A", "language": "python3"}
    refused = browser.post("/contests/cup/submit", form)
    sent = browser.post("/contests/cup/submit", form | {"csrfmiddlewaretoken": hidden(page, "csrfmiddlewaretoken")})

    assert (refused.status_code, sent.status_code) == (403, 302)


@pytest.mark.parametrize("role", [Role.TEAM, Role.PUBLIC])
@pytest.mark.parametrize("door", ["/problems/A/statement.pdf", "/statements"])
def test_a_shared_pdf_arrives_byte_by_byte(cup, role, door):
    cup.at("running")
    statement = pdf("A sum") + f"\n% {Blank.NAME.mark}".encode()
    cup.new_version({"statement.pdf": statement})
    browser = cup.browser(role)

    assert shared_page(browser, door).body == browser.get(f"/contests/cup{door}").content
    assert shared_page(browser, "/problems/A/statement.pdf").body == statement


@first_in_gate("role", [Role.TEAM, Role.PUBLIC])
def test_a_shared_statement_keeps_text_that_looks_like_a_form(cup, role):
    cup.at("running")
    text = 'name="key" value="door" name="csrfmiddlewaretoken" value="gate" \ue000\ue001\ue002'
    cup.new_version({"statement.md": f'Parse `<input type="hidden" {text}>`.'.encode()})

    assert text in shared_page(cup.browser(role), "/problems/A").body.decode()


def test_strangers_share_the_login_and_each_can_log_in(cup):
    cup.ravens.user.set_password("nevermore")
    cup.ravens.user.save()
    browser = Client(enforce_csrf_checks=True)
    page = shared_page(browser, "/login")
    browser.cookies.load(next(value.decode() for name, value in page.headers if name == b"set-cookie"))

    form = {"username": "ravens", "password": "nevermore"}
    sent = browser.post("/login", form | {"csrfmiddlewaretoken": hidden(page, "csrfmiddlewaretoken")})

    assert sent["Location"] == "/contests/cup"
    assert shared_page(Client(), "/").status == 200
    assert shared(browser, "/") is None, "whoever has logged in gets a page of their own"


def test_a_session_of_the_demos_password_shares_no_page_and_uploads_only_from_this_machine(cup, client):
    cup.at("running")
    account = cup.ravens.user
    account.username = "student"
    account.set_password(demo_passwords.STUDENT)
    account.save()
    client.force_login(account)
    local = RequestFactory().get("/", HTTP_COOKIE=f"{settings.SESSION_COOKIE_NAME}={client.session.session_key}").environ

    assert shared(client, "/problems/A") is None
    assert client_of(local) is not None
    assert client_of(local | {"REMOTE_ADDR": "192.0.2.7"}) is None


def sends(cup):
    cup.judged(cup.ravens, "Wrong answer")


def asks(cup):
    clarifications.ask(cup.ravens, "Why?", about=None)


def reads(cup):
    clarifications.announce(cup.activity, "Hello.", by="user:1")
    clarifications.mark_read(cup.ravens, Clarification.objects.get().id)


def is_disqualified(cup):
    Disqualification.objects.create(team=cup.ravens, reason="A phone.", by="user:1", at=cup.activity.opens_at)


def gets_extra_time(cup):
    PersonalTime.objects.create(activity=cup.activity, team=cup.ravens, extra_minutes=10)


def changes_its_password(cup):
    cup.ravens.user.set_password("another")
    cup.ravens.user.save()


def is_locked(cup):
    User.objects.update(is_active=False)


def leaves(cup):
    cup.ravens.delete()


def becomes_an_operator(cup):
    User.objects.update(is_staff=True)


OTHER_EVENTS = [asks, reads, is_disqualified, gets_extra_time, changes_its_password, leaves, becomes_an_operator]


@pytest.mark.parametrize("event", [sends, is_locked, *(pytest.param(event, marks=pytest.mark.exhaustive) for event in OTHER_EVENTS)])
def test_from_then_on_the_application_answers_a_team_itself(cup, event):
    cup.at("running")
    team = cup.browser(Role.TEAM)
    assert shared(team, "/problems/A") is not None

    event(cup)

    assert shared(team, "/problems/A") is None


@pytest.mark.parametrize("door", ["/scoreboard", "/hall", "/submissions", "/clarifications"])
def test_pages_with_something_of_each_team_are_not_shared(cup, door):
    cup.at("running")

    assert shared(cup.browser(Role.TEAM), door) is None


@pytest.mark.parametrize("session", ["", "unknown", "x" * 5000])
def test_a_session_that_does_not_exist_gets_nothing_of_a_team(cup, session):
    cup.activity.public = False
    cup.at("running")
    browser = Client()
    browser.cookies[settings.SESSION_COOKIE_NAME] = session

    page = shared(browser, "/problems/A")

    assert page is None or page.status == 302
