"""Every door of a contest, as every role, in every phase: it shows what the one rule allows and nothing else."""

import itertools
import json
import re
from datetime import timedelta

import pytest
from django.contrib.auth.models import User
from django.test import Client

from config.shared.database import database_now
from contests.features.clarifications import questions as clarifications
from contests.models import Activity, ContestOptions
from contests.scoreboard import live
from contests.visibility.access import Feedback, Role, access_to, has_ended
from judging import queue, rejudging
from judging.models.tokens import ApiToken, revoke_tokens
from runners.models import Runner
from tests import factories
from tests.factories import ActivityFactory, StaffFactory, UserFactory, logged_in
from tests.support.apis.contest_api import Tool
from tests.support.apis.tokens import program_of
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.ledger import damage
from tests.support.pages.doors import first_events, jury_addresses, peoples_addresses, site_addresses
from tests.support.pages.reading import texts, words
from tests.support.pages.routes import jury_routes, walk
from tests.support.pages.site import PHASES, judged_with
from tests.support.scenes.checker import publish

PROBLEM_DOORS = [
    "",
    "/problems",
    "/problems/A",
    "/problems/A/statement.pdf",
    "/statements",
    "/scoreboard",
    "/hall",
    "/colors.css",
    "/languages",
    "/clarifications",
]
RESULT_DOORS = ["/scoreboard", "/hall", "/problems", "/problems/A", "", "/submissions", "/statements", "/clarifications"]
TEAM_FIRST = sorted(Role, key=lambda role: role is not Role.TEAM)
OF_THE_MOMENT = re.compile(r'<form.*?</form>|<p class="clock".*?</p>|<rect class="played"[^>]*>', re.DOTALL)
"""Matches what differs when a page is read twice: tokens and the time."""


def browser_of(cup, who):
    """Return a browser, and the role that the rule gives it."""
    return (logged_in(StaffFactory(role=who)), Role.HELPER) if who == "balloons" else (cup.browser(who), who)


def fetched(client, doors) -> dict[str, tuple[int, str]]:
    """The answers, without what differs each time."""
    live.forget()
    answers = {door: client.get(f"/contests/cup{door}") for door in doors}
    return {door: (answer.status_code, answer.getvalue().decode(errors="replace")) for door, answer in answers.items()}


@first_in_gate("role", [*TEAM_FIRST, "balloons"])
def test_problems_are_shown_to_whom_and_when_the_rule_says(cup, role):
    client, role = browser_of(cup, role)

    for phase, public in itertools.product(PHASES, (True, False)):
        cup.activity.public = public
        cup.at(phase)
        assert_shown_as_allowed(cup, client, role)


def assert_shown_as_allowed(cup, client, role):
    access = access_to(cup.activity, role, at=database_now())

    answers = fetched(client, PROBLEM_DOORS)
    document = client.get("/api/v1/activities/cup").content.decode()
    listed = client.get("/").content.decode()

    named = {door for door, (_, text) in answers.items() if "Zebra" in text}
    assert ("/problems/A" in named) is access.statements
    assert ("/problems" in named) is access.statements
    assert ("/statements" in named) is access.statements
    assert access.statements or not named
    assert access.problems or not named & {"/scoreboard", "/hall"}, "others may look at a scoreboard together with the jury"
    reads_document = role in {Role.TEAM, Role.JURY} or (role is Role.HELPER and cup.activity.public)
    assert ("Zebra" in document) is (access.statements and reads_document), "the document is for accounts"
    assert ("Spring cup" in listed) is access.contest
    assert access.contest or {status for status, _ in answers.values()} == {302}, "the login page may lead on"
    assert role is not Role.PUBLIC or not client.cookies, "a page that sets a cookie cannot be shared with other readers"


@first_in_gate("role", [*TEAM_FIRST, "balloons"])
def test_a_personal_window_tells_nothing_to_those_who_have_not_started(cup, role):
    cup.at("running")
    cup.use_windows(60, started=(cup.otters,))
    cup.judged(cup.otters, "Accepted")
    for about in (None, cup.activity.rounds.get().assignments.get()):
        clarifications.announce(cup.activity, "Zebras walk in pairs.", by="user:1", about=about)
    client, role = browser_of(cup, role)

    answers = fetched(client, [*PROBLEM_DOORS, "/clarifications", "/problems/A/samples.zip", "/submissions"])
    told = {door for door, (_, text) in answers.items() if re.search(r"Zebra|Otters|p-A\b|^PK", text)}

    assert bool(told) is (role not in {Role.PUBLIC, Role.TEAM}), told
    assert role is not Role.JURY or not told & {"/scoreboard", "/hall"}, "they may hang on a wall"
    assert told or "Zebra" not in client.get("/api/v1/activities/cup").content.decode()
    for phase in PHASES:
        cup.at(phase)
        is_over = has_ended(cup.activity, at=database_now())
        reads = {Role.JURY: True, Role.PUBLIC: is_over, Role.TEAM: is_over}.get(role, phase != "before")
        assert client.get("/contests/cup/problems/A").status_code == (200 if reads else 404), phase


@first_in_gate("role", [Role.TEAM, Role.PUBLIC, "balloons"])
@first_in_gate("closed", ["contest", "part", "window"])
def test_no_address_names_a_problem_that_has_not_opened(cup, role, closed):
    cup.at("running")
    if closed == "window":
        cup.use_windows(60, started=(cup.otters,))
    sent = cup.judged(cup.otters, "Accepted")
    clarifications.announce(cup.activity, "Zebras walk in pairs.", by="user:1", about=sent.lane.assignment)
    publish(cup.activity)
    if closed == "contest":
        cup.at("before")
    if closed == "part":
        cup.activity.rounds.update(opens_at=database_now() + timedelta(hours=1))
    login = Tool.of_team(cup.ravens).headers if role is Role.TEAM else {}
    client, role = browser_of(cup, role)

    addresses = [*site_addresses(sent), *jury_addresses(sent)]
    told = {address for address, _, body in walk(client, addresses, headers=login) if b"Zebra" in body}
    told |= {stream for stream, text in first_events(client).items() if "Zebra" in text}

    assert bool(told) is (role is Role.HELPER and closed == "window"), told


def statuses_and_answers(client, addresses) -> dict[str, tuple[int, str]]:
    """Return the API's answers to a GET, without the times that differ at each call."""
    answers = {address: client.get(address) for address in addresses}
    return {address: (answer.status_code, re.sub(r'"since":"[^"]*"', "", answer.text)) for address, answer in answers.items()}


@first_in_gate("role", [Role.TEAM, Role.JURY, Role.HELPER, "stranger"])
def test_a_token_gets_from_every_address_at_most_what_its_account_gets(cup, role):
    cup.at("running")
    sent = cup.judged(cup.ravens, "Accepted")
    browser = logged_in(UserFactory()) if role == "stranger" else cup.browser(role)
    user = User.objects.get(id=browser.session["_auth_user_id"])
    kinds = {"full": {}, "read-only": {"is_read_only": True}, "revoked": {}, "expired": {}}
    kinds |= {"this contest": {"contest": cup.activity.id}, "another contest": {"contest": ActivityFactory().id}}
    scripts = {kind: program_of(user, name=kind, **terms) for kind, terms in kinds.items()}
    revoke_tokens(name="revoked")
    ApiToken.objects.filter(name="expired").update(expires_at=database_now())
    ids = {"team": cup.ravens.id, "job": sent.jobs.get().id, "runner": Runner.objects.get().id}
    readable, writable = (peoples_addresses(sent, method, **ids) for method in ("get", "post"))
    of_cup = [address for address in readable if "/cup" in address]
    of_site = [address for address in readable if not re.search("/activities|/identity", address)]

    for phase in PHASES:
        cup.at(phase)
        own = statuses_and_answers(browser, readable)
        told = {kind: statuses_and_answers(script, readable) for kind, script in scripts.items()}

        assert told["full"] == told["read-only"] == own, phase
        assert {status for kind in ("revoked", "expired") for status, _ in told[kind].values()} == {401}
        differing = {address for address in of_cup if told["this contest"][address][0] != own[address][0]}
        # The forecast tells of the site's runners.
        forecast = "/api/v1/activities/cup/judging"
        assert differing <= {forecast}
        assert told["this contest"][forecast][0] in {403, 404}
        assert {told["another contest"][address][0] for address in of_cup} <= {403, 404}
        assert {told[kind][address][0] for kind in ("this contest", "another contest") for address in of_site} == {403}
        assert "Spring cup" not in str(told["another contest"])

    refusals = {"read-only": {403}, "revoked": {401}, "expired": {401}, "another contest": {403, 404}}
    for kind, expected in refusals.items():
        # Logging in and out needs no rights.
        acts = [address for address in writable if "/identity/" not in address]
        assert {scripts[kind].post(address).status_code for address in acts} <= expected, kind
        for method in ("patch", "delete"):
            changes = peoples_addresses(sent, method, **ids)
            assert {scripts[kind].generic(method.upper(), address).status_code for address in changes} <= expected, kind


def test_a_token_opens_no_page(cup):
    sent = cup.judged(cup.ravens, "Accepted")
    Activity.objects.update(public=False)
    script = program_of(UserFactory(superuser=True))
    pages = [address for address in [*site_addresses(sent), *jury_addresses(sent)] if not address.startswith("/api/")]

    opened = {page for page, answer, _ in walk(script, pages) if answer.status_code == 200}

    assert opened == {page for page in opened if Client().get(page).status_code == 200}


@pytest.mark.parametrize("phase", ["before", "running"])
def test_the_head_of_a_page_alone_tells_no_more_than_the_page(cup, phase):
    cup.at(phase)
    client = cup.browser(Role.PUBLIC)

    for door in PROBLEM_DOORS:
        page, head = client.get(f"/contests/cup{door}"), client.head(f"/contests/cup{door}")

        assert (head.status_code, head.content) == (page.status_code, b""), door


@first_in_gate("hidden", [False, True])
@first_in_gate("phase", ["frozen", "ended, still frozen", "results shown"])
@first_in_gate("role", [*TEAM_FIRST, "balloons"])
def test_a_result_changes_no_page_of_who_may_not_know_it(cup, role, phase, hidden):
    cup.at("running")
    cup.judged(cup.ravens, "Accepted")
    cup.judged(cup.otters, "Accepted")
    cup.at(phase)
    cup.activity.freeze_at = cup.activity.opens_at
    cup.activity.scoreboard_hidden = hidden
    cup.activity.save()
    for minute, team in ((9, cup.otters), (19, cup.ravens)):
        at = cup.activity.opens_at + timedelta(minutes=minute)
        damage("UPDATE judging_submission SET created_at = %s WHERE author = %s", at, team.id)
    client, role = browser_of(cup, role)

    accepted = results(client)
    cup.change_verdict("Wrong answer", team=cup.otters)
    rejected = results(client)

    known = access_to(cup.activity, role, at=database_now()).ranking
    assert (accepted["/scoreboard"] != rejected["/scoreboard"]) is known
    assert known or accepted == rejected


@pytest.mark.parametrize("hidden", [False, True])
@pytest.mark.parametrize("phase", PHASES)
def test_an_operator_sees_the_scoreboard_that_the_public_sees(cup, phase, hidden):
    cup.at("running")
    cup.judged(cup.ravens, "Accepted")
    cup.judged(cup.otters, "Wrong answer")
    cup.activity.scoreboard_hidden = hidden
    cup.at(phase)
    damage("UPDATE judging_submission SET created_at = %s", database_now() - timedelta(minutes=1))
    operator, reader = cup.browser(Role.JURY), cup.browser(Role.PUBLIC)

    shown = scoreboards(operator)

    assert shown == scoreboards(reader)
    cup.activity.public = False
    cup.activity.save()
    assert shown == scoreboards(operator)


@first_in_gate("phase", sorted(PHASES, key=lambda phase: phase != "frozen"))
def test_no_operators_page_tells_the_balloons_role_a_result_of_the_freeze(cup, phase):
    cup.at("running")
    cup.judged(cup.otters, "Accepted")
    cup.at(phase)
    damage("UPDATE judging_submission SET created_at = %s", min(cup.activity.freeze_at, database_now()))
    client, _ = browser_of(cup, "balloons")
    routes = [str(route.pattern).replace("<slug:slug>", "cup") for route in jury_routes()]
    addresses = ["/admin/", *(f"/admin/contest/{route}" for route in routes if "<" not in route)]

    accepted = [words(client.get(address, follow=True)) for address in addresses]
    cup.change_verdict("Wrong answer", team=cup.otters)
    live.forget()
    rejected = [words(client.get(address, follow=True)) for address in addresses]

    assert (accepted != rejected) is (phase in {"running", "results shown"})


def scoreboards(client) -> dict[str, str]:
    """Return the page without its head and foot, which show the name of the reader."""
    shown = {door: OF_THE_MOMENT.sub("", text) for door, (_, text) in fetched(client, ["/scoreboard", "/hall"]).items()}
    return {
        "/scoreboard": shown["/scoreboard"].partition('<div id="live"')[2].partition("</main>")[0],
        "/hall": shown["/hall"].partition("</head>")[2],
    }


def results(client) -> dict[str, str]:
    """The pages that could tell a result, without what differs each time."""
    return {door: OF_THE_MOMENT.sub("", text) for door, (_, text) in fetched(client, RESULT_DOORS).items()}


def data_of(no: int, given: str, output: str) -> dict:
    """Return a test as a judging machine reports it."""
    texts = {"input": given, "expected": "the jury's answer", "output": output, "error": f"trace of {output}"}
    return {"no": no, "name": f"secret/{no}"} | {name: {"text": text, "size": len(text)} for name, text in texts.items()}


@first_in_gate("role", TEAM_FIRST)
def test_only_the_team_reads_on_the_site_what_its_program_wrote_and_only_for_samples(cup, role):
    cup.at("running")
    tests = [data_of(1, "3\n1 2 3\n", "seven"), data_of(2, "3\n1 2 4\n", "thirteen")]
    # The machine says that both are samples. That is not enough.
    details = [{"no": no, "status": "Runtime error", "timeMs": 1, "group": "sample", "reason": f"exit code {no}"} for no in (1, 2)]
    files = {"jury": json.dumps({"tests": tests}).encode(), "details": json.dumps({"tests": details}).encode()}
    sent = judged_with(cup, files, verdict="Runtime error")
    client = cup.browser(role)

    for phase, hidden in itertools.product(PHASES, (False, True)):
        cup.activity.scoreboard_hidden = hidden
        cup.at(phase)
        answer = client.get(f"/contests/cup/submissions/{sent.id}")
        page = answer.content.decode()

        is_read = role is Role.TEAM and phase != "before"
        assert answer.status_code == (200 if is_read else 404)
        shown = ["trace of seven", "exit code 1", "Expected output"]
        assert [text in page for text in shown] == [is_read] * len(shown)
        assert not [text for text in ("thirteen", "exit code 2", "1 2 4", "the jury&#x27;s answer", "secret/") if text in page]


@first_in_gate("role", TEAM_FIRST)
def test_published_results_are_read_by_whom_and_when_the_rule_says(cup, role):
    client = cup.browser(role)

    for phase, hidden in itertools.product(PHASES, (False, True)):
        cup.activity.scoreboard_hidden = hidden
        cup.at(phase)
        number = cup.publish(winner="Otters").number
        ranking = access_to(cup.activity, role, at=database_now()).ranking
        readable = role is Role.JURY or (role is Role.TEAM and ranking and phase != "before")

        listed, document = (client.get(f"/api/v1/activities/cup/publications{one}").content.decode() for one in ("", f"/{number}"))
        board, contests = (client.get(address).content.decode() for address in ("/contests/cup/scoreboard", "/"))

        assert (f'"number":{number}' in listed) is readable, "documents are for accounts"
        assert ("Otters" in document) is readable
        assert ("Confirmed by the jury" in board) is (ranking and has_ended(cup.activity, at=database_now()))
        assert ("Won by Otters" in contests) is (phase == "results shown" and not hidden), "the list tells all readers the same"


FACTS = {"sample": "1001 ms", "first failed": "Test 3 of 3", "subtask": "Subtask", "time": "1002 ms", "memory": "77.0 MB", "name": "greedy"}
LEARNED = {
    Feedback.VERDICT: set(),
    Feedback.FIRST_FAILED: {"sample", "first failed"},
    Feedback.SUBTASKS: {"sample", "subtask", "score"},
    Feedback.EVERYTHING: {"sample", "first failed", "time", "memory", "score"},
    Feedback.FAILED_TEST: {"sample", "first failed", "time", "memory", "score"},
    Feedback.EACH_FAILED_TEST: {"sample", "first failed", "time", "memory", "score"},
    Feedback.EXAM: {"sample", "first failed", "time", "memory", "score"},
}
LEARNED_DURING_AN_EXAM = {"sample"}


def to_learn(level, phase) -> set[str]:
    """Return the facts that a team learns of its own judgement."""
    is_withheld = level == Feedback.EXAM and phase in {"before", "running", "frozen"}
    facts = LEARNED_DURING_AN_EXAM if is_withheld else LEARNED[level]
    # Before the start its problem is hidden, on the pages and in the API.
    return set() if phase == "before" else facts


def set_feedback(cup, level):
    ContestOptions.objects.update_or_create(activity=cup.activity, defaults={"feedback": level})


def half_solved(cup):
    """Judge a program that passes the sample and the first of two subtasks."""
    results = [("sample", "Accepted", 0, 0), ("secret/group1", "Accepted", 37.5, 37.5), ("secret/group2-greedy", "Wrong answer", 0, 62.5)]
    groups = [dict(zip(("group", "status", "score", "maxScore"), result, strict=True)) for result in results]
    tests = [group | {"no": no, "timeMs": 1000 + no, "memoryBytes": (75 + no) << 20} for no, group in enumerate(groups, 1)]
    cup.at("running")
    sent = judged_with(cup, {"details": json.dumps({"groups": groups, "tests": tests}).encode()}, props='{"failedTest":3,"tests":3}')
    damage("UPDATE judging_result SET score = 37.5, max_score = 100")
    return sent


def learned(client, doors, sent) -> set[str]:
    """Return the facts about a judgement that these pages and the API tell."""
    pages = "".join(text for _, text in fetched(client, [*doors, f"/submissions/{sent.id}"]).values())
    documents = "".join(client.get(f"/api/v1/activities/cup/submissions{one}").content.decode() for one in ("", f"/{sent.id}"))
    document = client.get(f"/api/v1/activities/cup/submissions/{sent.id}").json()
    if "teamId" not in document:
        assert ('"timeMs":1002' in documents, '"timeMs":1001' in documents) == ("1002 ms" in pages, "1001 ms" in pages)
        assert ("subtasks" in document) is ("Subtask" in pages or "1002 ms" in pages)
    return {fact for fact, text in FACTS.items() if text in pages} | ({"score"} if '"score":37.5' in documents else set())


@first_in_gate("role", [*TEAM_FIRST, "balloons"])
def test_a_judgement_tells_as_much_as_the_level_of_feedback_allows(cup, role):
    sent, (client, role) = half_solved(cup), browser_of(cup, role)

    for level, phase in itertools.product(Feedback, PHASES):
        set_feedback(cup, level)
        cup.at(phase)
        damage("UPDATE judging_submission SET created_at = %s", cup.activity.opens_at)
        own = to_learn(level, phase)
        doors = [*RESULT_DOORS, f"/submissions/{sent.id}/source?file=details"] if phase == "running" else []

        assert learned(client, doors, sent) == {Role.TEAM: own, Role.JURY: {"score"}}.get(role, set()), (level, phase)


def test_points_that_count_are_always_shown_and_subtasks_by_the_level(cup):
    cup.activity.scoring = "subtasks"
    sent, client = half_solved(cup), cup.browser(Role.TEAM)
    rows = ["1 Accepted 37.5 / 37.5", "2 Wrong answer 0 / 62.5"]

    for level in Feedback:
        set_feedback(cup, level)
        cup.at("results shown" if level == Feedback.EXAM else "running")
        damage("UPDATE judging_submission SET created_at = %s", cup.activity.opens_at)
        page = client.get(f"/contests/cup/submissions/{sent.id}")

        assert "37.5 of 100 points" in words(page)
        assert "score" in learned(client, [], sent)
        assert texts(page, "#subtasks tbody tr") == ([] if level in {Feedback.VERDICT, Feedback.FIRST_FAILED} else rows)
        assert ("Test 3 of 3" in words(page)) is (level == Feedback.FIRST_FAILED)


def test_the_progress_of_judging_does_not_give_the_failed_test_away(cup):
    cup.at("running")
    cup.sent(cup.ravens)
    factories.claimed(factories.box())
    damage("UPDATE judging_delivery SET tests_done = 2, tests = 7")
    client = cup.browser(Role.TEAM)

    for level in Feedback:
        set_feedback(cup, level)
        expected = "Judging, test 3 of 7" if "first failed" in to_learn(level, "running") else "Judging"

        assert texts(client.get("/contests/cup/submissions"), ".said b") == [expected]


def test_a_team_gets_no_attempt_that_is_on_hold(cup):
    cup.at("running")
    sent = cup.judged(cup.ravens, "Accepted")
    rejudging.begin([sent.id], by="user:1", wanted=rejudging.Wanted(reason="A trial", aside=True))
    queue.sweep()
    cup.judge("Wrong answer")

    answer = cup.browser(Role.TEAM).get(f"/api/v1/activities/cup/submissions/{sent.id}")

    assert len(answer.json()["attempts"]) == 1
    assert b"Wrong answer" not in answer.content
