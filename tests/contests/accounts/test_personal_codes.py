"""A listed person enters the code from her slip, and her place moves to the account that she has logged in with."""

import csv
import io
from concurrent.futures import ThreadPoolExecutor

import pytest
from django.contrib.auth.models import User
from django.core.cache import cache
from django.test import Client

from contests.accounts import openid, personal_codes
from contests.accounts.rate_limits import RateLimit
from contests.admin.shared.teams_field import TeamsField
from contests.errors import EnrolmentClosed
from contests.importing.copying import copy_teams
from contests.models import AccountOwner, Activity, ContestOptions, Participant, PersonalTime, Round, TeamProfile
from contests.schedule import practice
from judging.ledger.audit import audit
from tests import factories
from tests.support.jobs.locks import in_own_session
from tests.support.pages.open_forms import OpenForm, posted
from tests.support.pages.reading import attributes, elements, links, texts, words
from tests.support.scenes.classes import as_class

LIST = "Team,Login,Group,Student ID\nAda Sample,ada.sample,North,007\nTom Late,tom.late,South,032"
USED = "This code has been used."
WRONG = "This code is wrong or no longer valid."


@pytest.fixture(autouse=True)
def _provider(settings):
    cache.clear()
    settings.OPENID = {"name": "School"}


@pytest.fixture
def client(cup):
    return factories.logged_in(factories.UserFactory(superuser=True))


def take_in(client, contest, table=LIST, **more):
    fields = {"table": table, "with_codes": "on", "sure": "on", "reason": "The list"} | more
    return client.post(f"/admin/contests/activity/{contest.id}/take-in/", posted(fields))


def codes_on(answer) -> list[str]:
    return texts(answer, ".az-slips dd b")


def person(subject, login="somebody"):
    """Return the browser of somebody who has logged in through the provider."""
    account = openid.account_of({"iss": "https://login.example.org", "sub": subject, "preferred_username": login})
    browser = factories.logged_in(account)
    browser.account = account
    return browser


def enter(browser, code):
    return browser.post("/join", {"code": code})


def ada():
    return Participant.objects.get(name="Ada Sample", activity__slug="cup")


def renewal(client):
    return OpenForm(client, f"/admin/contests/participant/{ada().id}/new-code/")


def sent(form):
    return form.client.post(form.address, posted(form.values | {"reason": "Lost"}))


@pytest.fixture
def codes(cup, client):
    cup.at("running")
    return codes_on(take_in(client, cup.activity))


def test_the_place_moves_to_her_account_with_all_that_it_has(cup, codes):
    PersonalTime.objects.create(activity=cup.activity, team=ada(), round=Round.objects.get(), extra_minutes=30)
    place, browser = ada(), person("1", "ada.sample")

    answer = enter(browser, f" {codes[0].lower().replace('-', ' ')} ")

    assert answer.url == "/contests/cup"
    assert (ada().id, ada().user, ada().groups, ada().personal_times.count()) == (place.id, browser.account, ["North"], 1)
    assert browser.account.username == "ada.sample"
    assert not User.objects.filter(id=place.user_id).exists()
    assert not AccountOwner.objects.filter(user=browser.account).exists()
    assert codes[0] not in repr(list(TeamProfile.objects.values()))
    assert not audit().diverged


def test_a_name_gives_no_place(cup, client):
    stranger = person("2", "ada.sample")

    take_in(client, cup.activity)

    assert not stranger.account.participations.exists()
    assert not ada().user.has_usable_password()


def test_a_code_works_once_and_one_account_gets_one_place(codes):
    first = person("1")
    enter(first, codes[0])

    assert enter(first, codes[0]).status_code == 302, "She may not have got the first answer."
    assert USED in words(enter(person("2"), codes[0]))
    assert "has an entry there already" in words(enter(first, codes[1]))
    assert enter(person("3"), codes[1]).status_code == 302


@pytest.mark.parametrize("rights", [{"is_staff": True}, {"is_superuser": True}])
def test_an_operator_cannot_use_a_code(codes, rights):
    answer = enter(factories.logged_in(factories.UserFactory(**rights)), codes[0])

    assert "Operators cannot take part." in words(answer)
    assert ada().profile.awaits_code


def test_of_two_who_enter_a_code_at_once_one_gets_the_place(codes):
    def redeem(account):
        try:
            return bool(personal_codes.redeem(codes[0], account))
        except EnrolmentClosed:
            return False

    accounts = [person(str(number)).account for number in range(4)]
    with ThreadPoolExecutor(4) as pool:
        won = list(pool.map(lambda account: in_own_session(redeem, account), accounts))

    assert won.count(True) == 1
    assert ada().user == accounts[won.index(True)]


def test_guesses_count_against_the_address(codes, monkeypatch):
    monkeypatch.setattr("contests.accounts.rate_limits.TRIES", RateLimit("tries", 2, 60))
    browser = person("1")

    answers = [enter(browser, code) for code in ("AAAAA", "-", codes[0])]

    assert [answer.status_code for answer in answers] == [422, 422, 429]


def test_without_a_login_the_code_leads_to_the_provider(codes):
    answer = Client().post("/join", {"code": codes[0], "name": "Ada", "username": "ada", "password1": "x" * 9, "password2": "x" * 9})

    assert "log in first" in texts(answer, "#id_code_error")[0]
    assert links(answer, "Log in with School") == ["/login/openid?next=/join"]


def test_a_person_without_a_contest_has_the_field_for_any_code(cup, client):
    browser = person("1", "heron")
    assert attributes(browser.get("/"), "form:has([name=code])", "action") == ["/join"]
    ContestOptions.objects.create(activity=cup.activity, joining_code="ABCDE-23456")

    asked = enter(browser, "abcde-23456")

    assert attributes(asked, "[name=name]", "value") == ["heron"]
    assert browser.post("/join", {"code": "abcde-23456", "name": "Heron"}).status_code == 302
    assert not elements(browser.get("/"), "[name=code]")


def test_a_new_code_detaches_a_wrong_account_and_keeps_its_submissions(cup, client, codes):
    wrong, right = person("1", "mallory"), person("2")
    enter(wrong, codes[0])
    session = practice.enter(ada())
    program = cup.sent(ada())
    form = renewal(client)
    assert "The account mallory loses the entry" in form.form.get_text()
    assert "work (1 submission) is kept and still counts." in form.form.get_text()

    [code] = codes_on(sent(form))

    assert not wrong.account.participations.exists()
    assert wrong.get(f"/contests/cup/submissions/{program.id}").status_code in {302, 403, 404}
    assert WRONG in words(enter(wrong, codes[0]))
    enter(right, code)
    assert ada().submissions.count() == 1
    assert practice.enter(ada()) == session
    assert session.participants.get().user == right.account
    assert not audit().diverged


def test_a_renewal_asks_again_if_the_code_was_entered_meanwhile(client, codes):
    form, browser = renewal(client), person("1")
    enter(browser, codes[0])

    assert "Something has changed since you last saw this" in words(sent(form))
    assert ada().user == browser.account


@pytest.mark.parametrize("switch", ["on", False])
def test_the_same_list_again_adds_nobody(cup, client, codes, switch):
    enter(person("1", "another-name"), codes[0])

    take_in(client, cup.activity, LIST.replace("ada.sample", "ADA.sample"), with_codes=switch)
    take_in(client, cup.activity, "Team\nAda Sample\nTom Late", with_codes=switch)

    assert Participant.objects.count() == 4


def test_a_password_beside_a_code_is_refused(cup, client):
    answer = take_in(client, cup.activity, "Team,Login,Password\nAda Sample,ada,seven green herons")

    assert "leave the passwords out" in words(answer)


def test_new_passwords_for_all_replace_only_the_codes_that_were_not_entered(cup, client, codes):
    browser = person("1")
    enter(browser, codes[0])

    answer = client.post(f"/admin/contests/activity/{cup.activity.id}/print-passwords/", {"reason": "Lost"})

    assert texts(answer, ".az-slips dt").count("Personal code") == 1
    assert texts(answer, ".az-slips dt").count("Password") == 2
    assert ada().user == browser.account
    assert WRONG in words(enter(person("2"), codes[1]))
    assert enter(person("2"), codes_on(answer)[0]).status_code == 302


def test_new_codes_for_some_leave_the_slips_of_the_others_valid(cup, codes):
    renewed = personal_codes.renew_awaited(cup.activity, [ada().id])

    assert list(renewed) == [ada().id]
    assert enter(person("2"), codes[1]).status_code == 302


def test_copied_teams_keep_their_accounts_or_need_codes_of_their_own(cup, client, codes):
    browser, later = person("1"), factories.ActivityFactory(slug="later")
    enter(browser, codes[0])

    for _ in range(2):
        client.post(f"/admin/contests/activity/{later.id}/copy-teams/", {"source": cup.activity.id})
    enter(person("2"), codes[1])

    assert later.participants.count() == 4
    assert later.participants.get(name="Ada Sample").user == browser.account
    assert later.participants.get(name="Tom Late").profile.awaits_code


def test_the_results_have_the_list_s_logins(client, codes):
    enter(person("1", "another-name"), codes[0])

    rows = csv.DictReader(io.StringIO(client.get("/admin/contest/cup/results.csv").content.decode("utf-8-sig")))

    assert {row["login"] for row in rows} == {"ada.sample", "tom.late", "otters", "ravens"}


def test_a_program_gets_the_codes_if_the_site_has_a_provider(cup, client, settings):
    def add(name):
        return client.post(
            "/api/v1/activities/cup/teams", {"teams": [{"name": name, "login": "ada"}], "personalCodes": True}, "application/json"
        )

    [team] = add("Ada Sample").json()["teams"]
    settings.OPENID = {}

    assert "password" not in team
    assert team["listedLogin"] == "ada"
    assert enter(person("1"), team["code"]).status_code == 302
    assert add("Tom Late").status_code == 400
    assert not elements(client.get(f"/admin/contests/activity/{Activity.objects.get().id}/take-in/"), "[name=with_codes]")


@pytest.mark.parametrize("table", [LIST, "Team,Student ID\nAda Sample,007"])
def test_joining_under_a_listed_name_gives_no_listed_place(cup, client, table):
    as_class(cup)
    stranger = factories.ParticipantFactory(activity=cup.activity, user=person("2", "ada.sample").account, name="Ada Sample")

    assert "A namesake has joined without the list" in words(take_in(client, cup.activity, table, sure=False))
    take_in(client, cup.activity, table)

    assert TeamProfile.objects.get(school_id="007").awaits_code
    assert not TeamProfile.objects.filter(team=stranger).exists()


def test_the_jury_s_login_means_the_listed_person_and_not_a_classmate_s_account(cup, codes):
    enter(person("2", "ada.sample"), codes[1])

    assert TeamsField(cup.activity).clean("ada.sample") == [ada().id]


def test_erasing_asks_again_if_an_account_has_taken_the_place_meanwhile(client, codes):
    form, browser = OpenForm(client, f"/admin/contests/participant/{ada().id}/erase/"), person("1")
    enter(browser, codes[0])

    assert not form.send()

    assert "Something has changed since you last saw this" in form.errors


def test_another_contest_s_placeholder_is_refused(client, codes):
    answer = take_in(client, factories.ActivityFactory(slug="later"), f"Team,Login\nAda,{ada().user.username}", with_codes=False)

    assert "only holds an entry in another contest" in words(answer)


def test_a_copied_team_that_got_a_code_is_not_copied_again(cup, client):
    later = factories.ActivityFactory(slug="later")
    copy_teams(later.id, source=cup.activity)
    personal_codes.renew(later.participants.get(name="Otters"))

    assert copy_teams(later.id, source=cup.activity) == 0
