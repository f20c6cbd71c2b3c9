"""A contest is confined to networks, and each team to one computer."""

import base64
import socket
import sys

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.test import Client
from django.utils.module_loading import import_string

from config.shared.database import database_now
from contests.accounts.login_addresses import delete_old_logins
from contests.admin.contest import hidden_addresses
from contests.admin.teams.computers import allowable
from contests.features.clarifications import questions as clarifications
from contests.features.contest_api.readers import reader_of, still_allowed
from contests.features.practice.copies import enter
from contests.models import Activity, Computer, ContestOptions, ContestSubmission, PersonalTime
from contests.serving.stream_readers import Caller, _readers
from contests.site.confinement import COOKIE, computer_at
from contests.site.live.subscription import PageKind, Subscription
from contests.site.live.watch import ContestWatch
from contests.visibility.access import Role
from tests import factories
from tests.support.apis.tokens import program_of
from tests.support.pages.doors import first_events, site_addresses, unpacked
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import words
from tests.support.pages.rooms import HOME, NEXT_SEAT, PAGE, SEAT, at, browser, exam, seated
from tests.support.pages.shared_pages import shared
from tests.support.pages.site import HOUR

__all__ = ["exam"]

pytestmark = pytest.mark.django_db(transaction=True)
API, SETTINGS = "/api/v1/activities/cup", "/admin/contest/cup/settings/"
OVERVIEW = "/admin/contest/cup/"
TITLE = "Zebra crossing"
POLL = {"X-Requested-With": "poll"}


@pytest.mark.parametrize("with_token", [False, True])
@pytest.mark.parametrize(("address", "reason"), [(HOME, "room's network"), (NEXT_SEAT, "another computer")])
def test_every_address_of_the_contest_refuses_a_team_outside_its_room(exam, address, reason, with_token):
    sent = exam.judged(exam.ravens, "Accepted")
    assert TITLE in words(seated(exam.ravens).get(PAGE))
    client = at(address, program_of(exam.ravens.user)) if with_token else browser(exam.ravens, address)
    doors = [door for door in site_addresses(sent) if "/cup" in door]
    # A token opens no page, and a session not the Contest API: such a request is a visitor's.
    own = [door for door in doors if door.startswith("/api/" if with_token else ("/contests/", "/api/v1/"))]
    assert len(own) > 30

    passed = {}
    for door in own:
        answers = [getattr(client, method)(door) for method in ("get", "post")]
        for answer in answers:
            text = unpacked(answer.getvalue()).replace("&#x27;", "'")
            is_refused = answer.status_code == 403 and (reason in text or door.startswith("/api/"))
            if not (is_refused or answer.status_code == 405 or answer.get("Location") == "/contests/cup"):
                passed[door] = answer.status_code

    assert not passed, str(passed)
    assert reason in client.get(API).json()["detail"]
    assert exam.activity.submissions.count() == 1
    for door in set(doors) - set(own):
        assert TITLE not in unpacked(client.get(door).getvalue()), door


def test_a_password_in_the_contest_api_is_refused_too_and_an_open_feed_ends_at_the_start(exam):
    account = exam.ravens.user
    account.set_password("secret")
    account.save()
    basic = {"Authorization": f"Basic {base64.b64encode(b'ravens:secret').decode()}"}
    assert at(HOME, Client()).get("/api/ccs/contests/cup/problems", headers=basic).status_code == 403

    exam.at("before")
    reader = reader_of(account, "cup")
    assert still_allowed([reader]) == {reader}
    exam.at("running")
    assert still_allowed([reader]) == set()


def test_no_shared_page_and_no_stream_passes_by_the_rule(exam):
    client = browser(exam.ravens, HOME)

    assert shared(client, "/problems/A") is None
    assert first_events(client) == {}


def test_streams_in_the_room_are_checked_together_and_others_by_the_application(exam):
    seat = seated(exam.ravens)
    cookie = seat.cookies[COOKIE].value
    computers = [computer_at(SEAT, cookie), computer_at(HOME, cookie), computer_at(SEAT, "another")]
    callers = [Caller(seat.session.session_key, computer) for computer in computers]

    assert [bool(reader) for reader in _readers("cup", callers)[0]] == [True, False, False]
    exam.at("before")
    assert all(_readers("cup", callers)[0])


def test_a_stream_from_before_the_start_tells_only_that_the_exam_has_begun(exam):
    exam.at("before")
    caller = Caller(browser(exam.ravens, HOME).session.session_key, computer_at(HOME, None))
    [reader] = _readers("cup", [caller])[0]
    wanted = Subscription(reader, PageKind.CONTEST, "en")
    exam.at("running")

    page = ContestWatch("cup").poll([wanted], urgent=[], is_regular=True).pages[wanted]

    assert (page.parts, page.facts) == ({}, {"stage": "running"})


def test_at_home_the_login_leads_to_the_list_of_contests_and_that_is_no_visit(exam):
    factories.ParticipantFactory(activity=factories.ActivityFactory(slug="homework"), user=exam.ravens.user)
    home, seat = browser(exam.ravens, HOME), browser(exam.ravens, SEAT)

    assert (home.get("/login").url, seat.get("/login").url) == ("/", "/contests/cup")
    for client in (home, seat):
        page = client.get("/").content.decode()
        assert ('href="/contests/homework"' in page, 'id="stream"' in page) == (True, False)
    assert (Computer.objects.count(), exam.ravens.logins.count()) == (0, 0)


@pytest.mark.parametrize(
    ("door", "reading"),
    [
        (PAGE, "contests.site.viewer._teams"),
        (API, "contests.visibility.lookups.look_into"),
        ("/api/ccs/contests/cup/problems", "contests.features.contest_api.base.current_view"),
    ],
)
def test_a_request_from_home_during_which_the_exam_starts_is_refused(exam, monkeypatch, door, reading):
    exam.at("before")
    client = browser(exam.ravens, HOME) if door == PAGE else at(HOME, program_of(exam.ravens.user))
    read = import_string(reading)

    def read_after_the_start(*args, **kwargs):
        exam.at("running")
        return read(*args, **kwargs)

    monkeypatch.setattr(reading, read_after_the_start)

    assert client.get(door).status_code == 403


def test_a_refused_program_is_explained_and_cannot_replace_the_browser(exam):
    seated(exam.ravens)
    seated(exam.otters)
    at(SEAT, program_of(exam.ravens.user)).get(API)

    overview = words(exam.browser(Role.JURY).get("/admin/contest/cup/"))

    assert f"Ravens was refused at {SEAT}. It passes only" in overview
    assert ("Allow this computer" in overview, allowable(exam.ravens)) == (False, [])


def test_the_copy_for_practice_shows_no_problem_while_the_exam_is_open_again(exam):
    exam.at("results shown")
    ContestOptions.objects.update(practice_for_all=True)
    account = factories.UserFactory()
    page = f"/contests/{enter(Activity.objects.get(), account).slug}/problems/A"
    assert TITLE in words(factories.logged_in(account).get(page))

    exam.at("running")

    assert TITLE not in words(factories.logged_in(account).get(page))


def test_visitors_see_the_scoreboard_but_no_problem_until_the_end(exam):
    sent = exam.judged(exam.ravens, "Accepted")
    clarifications.announce(exam.activity, "A Zebra crossing has stripes.", by="user:1")
    for visitor in (Client(), factories.logged_in(factories.UserFactory())):
        seen = {door: unpacked(visitor.get(door).getvalue()) for door in site_addresses(sent)} | first_events(visitor)

        assert [door for door, text in seen.items() if TITLE in text] == []
        assert "Ravens" in seen["/contests/cup/scoreboard"]

    exam.at("results shown")
    assert TITLE in words(Client().get(PAGE))
    assert TITLE in words(browser(exam.ravens, HOME).get(PAGE))


def test_operators_other_contests_and_the_time_before_the_start_are_free(exam):
    homework = factories.ActivityFactory(slug="homework")
    factories.ParticipantFactory(activity=homework, user=exam.ravens.user)
    home, jury = browser(exam.ravens, HOME), factories.UserFactory(superuser=True)
    factories.ParticipantFactory(activity=exam.activity, user=jury)

    assert home.get("/contests/homework").status_code == 200
    assert TITLE in words(at(HOME, factories.logged_in(jury)).get(PAGE))
    exam.at("before")
    assert home.get("/contests/cup").status_code == 200
    browser(exam.ravens, SEAT).post("/contests/cup/computer")
    assert not Computer.objects.exists()


def test_a_window_starts_only_in_the_room_and_frees_the_team_at_its_end(exam):
    exam.use_windows(30)
    home, seat, start = browser(exam.ravens, HOME), browser(exam.ravens, SEAT), "/contests/cup/parts/1/start"

    assert home.get("/contests/cup").status_code == 200
    assert [one.post(door).status_code for one in (home, seat) for door in (start, f"{API}/rounds/1/start")] == [403] * 4
    assert not PersonalTime.objects.exists()

    seat.post("/contests/cup/computer")
    seat.post(start)
    assert (seat.get(PAGE).status_code, home.get(PAGE).status_code) == (200, 403)
    PersonalTime.objects.update(started_at=database_now() - HOUR * 0.9)
    assert home.get(PAGE).status_code == 200


def test_without_the_cookie_only_an_address_of_its_own_passes(exam):
    program = at(SEAT, program_of(exam.ravens.user))
    assert program.get(API).json()["code"] == "contest.computerUnconfirmed"
    seat = seated(exam.ravens)
    assert program.get(API).status_code == 200

    seated(exam.otters)

    assert program.get(API).json()["code"] == "contest.otherComputer"
    assert at(NEXT_SEAT, seat).get(PAGE).status_code == 200
    assert at(HOME, seat).get(PAGE).status_code == 403


def test_a_second_browser_at_the_same_address_is_refused_at_every_page_and_the_jury_is_told(exam):
    sent = exam.judged(exam.ravens, "Accepted")
    seat, phone = seated(exam.ravens), browser(exam.ravens, SEAT)
    doors = [door for door in site_addresses(sent) if door.startswith("/contests/cup")]

    assert "another computer" in words(phone.get(PAGE))
    assert phone.post("/contests/cup/submit", {"key": "1", "problem": "A", "language": "python3", "code": "1"}).status_code == 403
    assert [door for door in doors if phone.get(door).status_code not in (302, 403, 405)] == []
    assert (exam.activity.submissions.count(), seat.get(PAGE).status_code) == (1, 200)
    assert f"Ravens was refused at a second computer: {SEAT}" in words(exam.browser(Role.JURY).get(OVERVIEW))


def submit_client(team):
    team.user.set_password("secret")
    team.user.save()
    login = base64.b64encode(f"{team.user.username}:secret".encode()).decode()
    return at(SEAT, Client(headers={"Authorization": f"Basic {login}"}))


def test_a_program_at_the_bound_address_reads_only_lists_and_its_own_submissions(exam):
    exam.new_version({"statement/problem.en.md": b"Add.", "attachments/tool.py": b"print(1)"})
    foreign, own = exam.judged(exam.otters, "Accepted"), exam.judged(exam.ravens, "Accepted")
    seated(exam.ravens)
    program, ccs = at(SEAT, program_of(exam.ravens.user)), "/api/ccs/contests/cup"
    numbers = dict(ContestSubmission.objects.values_list("id", "number"))
    files = [f"{ccs}/problems/sum/attachments/tool.py", f"{ccs}/submissions/{numbers[own.id]}/files"]
    doors = [door for door in site_addresses(own) if door.startswith("/api/") and "/cup" in door]

    answered = {door for door in doors if program.get(door).status_code == 200}

    assert answered == {
        *(API, f"{API}/languages", f"{API}/submissions", f"{API}/submissions/{own.id}"),
        *(f"{ccs}/{kind}" for kind in ("languages", "problems", "submissions", "judgements", "judgement-types")),
    }
    assert [program.get(door).status_code for door in files] == [403, 403]
    problem = {"id": "sum", "label": "A", "name": TITLE, "ordinal": 0}
    assert (program.get(f"{ccs}/problems").json(), program.get(f"{ccs}/problems/sum").json()) == ([problem], problem)
    assert [one["id"] for one in program.get(f"{ccs}/submissions").json()] == [str(numbers[own.id])]
    assert [one["judgement_type_id"] for one in program.get(f"{ccs}/judgements").json()] == ["AC"]
    assert program.get(f"{ccs}/submissions/{numbers[foreign.id]}").status_code == 404
    assert program.post(f"{API}/rounds/1/start").json()["code"] == "contest.otherComputer"
    assert not Computer.objects.filter(is_bound=False).exists()


def test_both_submit_clients_of_the_manual_work_at_the_bound_address(exam):
    client = submit_client(exam.ravens)
    seated(exam.ravens)
    curl = at(SEAT, program_of(exam.ravens.user))

    assert curl.post(f"{API}/enrolment").status_code == 200
    sent = curl.post(f"{API}/problems/A/submissions", {"file": SimpleUploadedFile("A.py", b"print(1)")})
    assert (sent.status_code, curl.get(sent["Location"]).json()["state"]) == (201, "queued")

    assert [one["shortname"] for one in client.get("/api/contests").json()] == ["cup"]
    assert "python3" in [one["id"] for one in client.get("/api/contests/cup/languages").json()]
    assert [(one["label"], one["name"]) for one in client.get("/api/contests/cup/problems").json()] == [("A", TITLE)]
    form = {"problem": "sum", "language": "python3", "code[]": SimpleUploadedFile("A.py", b"print(2)")}
    assert client.post("/api/contests/cup/submissions", form).status_code == 201
    assert client.post("/api/contests/cup/clarifications", {"text": "?"}, content_type="application/json").status_code == 403


def test_a_replaced_computer_raises_no_alarm_until_somebody_asks_for_it_and_is_listed_once(exam):
    old, new = seated(exam.ravens), browser(exam.ravens, NEXT_SEAT)
    jury, dialog = exam.browser(Role.JURY), f"/admin/contests/participant/{exam.ravens.id}/allow-computer/"
    new.get(PAGE)
    assert OpenForm(jury, dialog).send()

    assert old.get(PAGE, headers=POLL).text.startswith("You have confirmed another computer")
    assert "once this computer is allowed. Ask to work here again" in words(old.get(PAGE))
    assert at(HOME, old).get(PAGE).status_code == at(SEAT, program_of(exam.ravens.user)).get(API).status_code == 403
    assert "was refused" not in words(jury.get(OVERVIEW))
    [earlier] = allowable(exam.ravens)
    assert words(jury.get(dialog)).count(f"{earlier}, the earlier one") == 1

    assert at(SEAT, old).post("/contests/cup/computer", {"next": PAGE}).url == PAGE
    assert f"was refused at a second computer: {earlier}, the earlier one." in words(jury.get(OVERVIEW))
    assert OpenForm(jury, dialog).send()
    assert [one.get(PAGE).status_code for one in (old, new)] == [200, 403]
    assert ("was refused" in words(jury.get(OVERVIEW)), Computer.objects.count()) == (False, 2)


def test_after_all_computers_were_freed_the_pages_in_the_old_room_raise_no_alarm(exam):
    old, jury = seated(exam.ravens), exam.browser(Role.JURY)
    assert OpenForm(jury, f"/admin/contests/activity/{exam.activity.id}/free-computers/").send()
    seated(exam.ravens, NEXT_SEAT)

    assert old.get(PAGE).status_code == 403
    assert "was refused" not in words(jury.get(OVERVIEW))


def test_one_refused_browser_is_one_computer_whatever_its_pages_ask_for(exam):
    seated(exam.ravens)
    other = browser(exam.ravens, NEXT_SEAT)
    for headers in (POLL, {"Accept": "text/event-stream"}, {"Accept": "text/css,*/*;q=0.1"}):
        answer = other.get(PAGE, headers=headers)
        assert (answer.status_code, COOKIE in answer.cookies) == (403, False)

    other.get(PAGE)
    at("10.1.2.5", other).get(PAGE, headers=POLL)

    assert [one.address for one in allowable(exam.ravens)] == ["10.1.2.5"]


def test_a_computer_that_a_script_confirms_gets_its_cookie(exam):
    seat, other = browser(exam.ravens, SEAT), browser(exam.ravens, NEXT_SEAT)

    assert [one.post("/contests/cup/computer", headers=POLL).status_code for one in (seat, other)] == [302, 302]
    assert [one.get(PAGE).status_code for one in (seat, other)] == [200, 403]


def test_a_refused_form_gives_back_all_that_was_typed(exam):
    page = words(browser(exam.ravens, HOME).post("/contests/cup/runs", {"code": "print(zebra)", "input": "17 stripes"}))

    assert ("print(zebra)" in page, "17 stripes" in page) == (True, True)


def test_the_jury_moves_a_team_but_never_out_of_the_networks(exam):
    old, new, home = seated(exam.ravens), browser(exam.ravens, NEXT_SEAT), browser(exam.ravens, HOME)
    jury, dialog = exam.browser(Role.JURY), f"/admin/contests/participant/{exam.ravens.id}/allow-computer/"
    new.post("/contests/cup/computer")
    home.get(PAGE)
    overview = words(jury.get("/admin/contest/cup/"))
    assert f"Ravens was refused at a second computer: {NEXT_SEAT}" in overview
    assert f"Ravens was refused outside the networks: {HOME}" in overview

    assert not OpenForm(jury, dialog).send(computer=Computer.objects.get(address=HOME).id)
    assert OpenForm(jury, dialog).send()

    assert "was refused" not in words(jury.get("/admin/contest/cup/"))
    assert [one.get(PAGE).status_code for one in (old, new, home)] == [403, 200, 403]
    assert new.cookies[COOKIE].value not in str(list(Computer.objects.values_list()))

    assert OpenForm(jury, f"/admin/contests/activity/{exam.activity.id}/free-computers/").send()
    assert "Use this computer" in words(old.get(PAGE))


def test_refusals_are_few_and_go_with_the_login_addresses(exam):
    seated(exam.ravens)
    for last in range(10, 18):
        browser(exam.ravens, f"10.1.2.{last}").get(PAGE)
    assert Computer.objects.filter(is_bound=False).count() == 5

    Computer.objects.update(at=database_now() - 31 * 24 * HOUR)
    delete_old_logins()

    assert [one.address for one in Computer.objects.all()] == [SEAT]


def test_saving_networks_names_a_typo_and_warns_of_unseen_teams_and_of_a_proxy(cup):
    cup.at("before")
    jury = cup.browser(Role.JURY)
    form = OpenForm(jury, SETTINGS)
    assert not form.send(networks="10.1.2.0/24, 10.1.300.1")
    assert "“10.1.300.1” is not an address" in form.errors

    assert not form.send(networks=" 10.1.2.7/24;2001:db8::/64")
    assert form.effects[0].startswith("None of the teams has been seen in these networks")
    for team in (cup.otters, cup.ravens):
        browser(team, SEAT).get("/contests/cup")
    assert not form.send()
    assert form.effects[0].startswith("All teams have come from one address")

    jury.defaults["HTTP_X_FORWARDED_FOR"] = HOME
    assert form.send()
    assert "must set ASSIZE_PROXIES" in words(jury.get(SETTINGS))
    assert ContestOptions.objects.get().networks == ["10.1.2.0/24", "2001:db8::/64"]


@pytest.mark.parametrize(
    ("networks", "teams_address", "is_warned"),
    [("10.1.2.1", "10.1.2.1", True), ("10.1.2.0/24", "10.1.2.1", True), ("10.1.2.0/24", SEAT, False)],
)
def test_saving_networks_warns_if_teams_have_the_gateways_address(cup, monkeypatch, tmp_path, *, networks, teams_address, is_warned):
    gateway = int.from_bytes(socket.inet_aton("10.1.2.1"), sys.byteorder)
    routes = tmp_path / "route"
    routes.write_text(f"Iface Destination Gateway Flags\neth0 00000000 {gateway:08X} 0003\neth0 0002010A 00000000 0001\n")
    monkeypatch.setattr(hidden_addresses, "ROUTES", routes)
    cup.at("before")
    browser(cup.ravens, teams_address).get("/contests/cup")
    jury = cup.browser(Role.JURY)
    form = OpenForm(jury, SETTINGS)

    assert form.send(networks=networks) or form.send()

    assert ("10.1.2.1 is this server's gateway" in words(jury.get(SETTINGS))) is is_warned


def test_a_script_confines_a_contest(cup):
    script = program_of(factories.UserFactory(superuser=True))
    asked = {"networks": "10.1.2.0/24", "oneComputer": True, "reason": "The lab"}

    question = script.patch(API, asked, content_type="application/json").json()
    script.patch(API, asked | {"confirm": question["confirm"]}, content_type="application/json")

    options = Activity.objects.get().options
    assert (options.networks, options.one_computer) == (["10.1.2.0/24"], True)


def test_a_refusal_in_a_class_has_the_words_of_a_class(exam):
    ContestOptions.objects.update(kind="class")
    seated(exam.ravens)

    page = words(browser(exam.ravens, NEXT_SEAT).get(PAGE))

    assert "ask the teacher to allow this one" in page
    assert "contests" not in page.lower()
