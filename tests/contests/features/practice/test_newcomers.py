"""Any account practises on a finished contest, and enters none of its results."""

from datetime import UTC, datetime, timedelta

import pytest
from bs4 import BeautifulSoup
from django.test import Client

from contests.features.practice.copies import follow_originals
from contests.models import Activity, Assignment, Clarification, ContestOptions, ContestSubmission, Participant, PersonalTime, options_of
from contests.pools.routing import assign
from contests.problems import sharing
from contests.submissions.erase import erase_participant
from contests.visibility.access import Feedback, Role
from judging.models import Job, LedgerRecord, present_version
from judging.rules.states import Priority
from judging.transactions import one_transaction
from tests import factories
from tests.factories import ProblemVersionFactory, UserFactory, logged_in
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.ledger import equal
from tests.support.pages.doors import site_addresses
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import texts, words
from tests.support.pages.routes import walk
from tests.support.pages.site import PHASES, files_apart
from tests.support.scenes.checker import checked, publish

__all__ = ["files_apart"]
BEGIN = "/contests/cup/problems/A/practise"
CODE = "ABCDE-FGHJK"
COPY = "/contests/practice-spring-cup"
API_OF_COPY = "/api/v1/activities/practice-spring-cup"
IN_A_YEAR = datetime.now(UTC) + timedelta(days=365)


@pytest.fixture
def finished(cup):
    ContestOptions.objects.create(activity=cup.activity, practice_for_all=True, feedback=Feedback.FAILED_TEST)
    cup.at("running")
    cup.accepted = cup.judged(cup.otters, "Accepted")
    cup.activity.closes_at = cup.accepted.created_at + timedelta(microseconds=1)
    cup.activity.freeze_at = cup.activity.thaw_at = None
    cup.activity.save()
    return cup


@pytest.fixture
def newcomer(finished):
    return logged_in(UserFactory(username="newt"))


def send(client, code="print(1)"):
    assert client.post(BEGIN).url == f"{COPY}/problems/A"
    sent = client.post(f"{COPY}/submit", {"problem": "A", "language": "python3", "code": code, "key": code})
    assert sent.status_code == 302


def listed(client):
    return texts(client.get("/practice"), ".rows li")


@pytest.mark.exhaustive
def test_a_newcomer_gets_a_verdict_and_a_mark(finished, newcomer):
    assert "Problems for practice" in words(Client().get("/"))
    assert "Log in to practise" in words(Client().get("/contests/cup/problems/A"))
    assert "Practise this problem" in words(newcomer.get("/contests/cup/problems/A"))

    send(newcomer)
    assert Job.objects.latest("created_at").lane.priority == Priority.PRACTICE
    finished.judge("Wrong answer")
    assert "Wrong answer" in words(newcomer.get(f"{COPY}/problems/A"))
    assert listed(newcomer) == ["A Zebra crossing"]
    send(newcomer, "print(2)")
    finished.judge("Accepted")

    assert listed(newcomer) == listed(logged_in(finished.otters.user)) == ["A Zebra crossing Solved"]
    assert listed(logged_in(finished.ravens.user)) == listed(Client()) == ["A Zebra crossing"]


@pytest.mark.exhaustive
def test_no_door_of_the_contest_and_no_record_of_it_knows_a_newcomer(finished, newcomer, tmp_path):
    document = publish(finished.activity)
    records = LedgerRecord.objects.filter(thread=finished.activity.id).count()
    jury = finished.browser(Role.JURY)

    send(newcomer)
    finished.judge("Accepted")
    follow_originals()

    assert [door for door, _, body in walk(jury, site_addresses(finished.accepted)) if b"newt" in body] == []
    assert LedgerRecord.objects.filter(thread=finished.activity.id).count() == records
    assert checked(document, tmp_path).startswith("equal")
    assert jury.get("/admin/").url == "/admin/contest/cup/"
    assert options_of(Activity.objects.get(copy_for_practice__isnull=False)).feedback == Feedback.EVERYTHING
    equal()


@first_in_gate("phase", PHASES)
def test_it_opens_only_when_it_is_allowed_public_and_over(finished, newcomer, phase):
    for is_allowed, is_public in ((False, True), (True, False), (True, True)):
        ContestOptions.objects.filter(activity=finished.activity).update(practice_for_all=is_allowed)
        finished.activity.public = is_public
        finished.at(phase)
        is_open = is_allowed and is_public and phase in {"ended, still frozen", "results shown"}

        for client in (newcomer, logged_in(finished.ravens.user)):
            assert client.post(BEGIN).status_code == (302 if is_open else 404)
            assert bool(listed(client)) is is_open


def test_it_closes_while_a_team_has_extra_time(finished, newcomer):
    send(newcomer)
    extra = PersonalTime.objects.create(activity=finished.activity, team=finished.ravens, extra_minutes=60)

    follow_originals()
    finished.judge("Wrong answer")

    assert newcomer.post(BEGIN).status_code == 404
    assert "Wrong answer" not in words(newcomer.get(f"{COPY}/problems/A"))
    extra.delete()
    follow_originals()
    assert "Wrong answer" in words(newcomer.get(f"{COPY}/problems/A"))


@pytest.mark.exhaustive
def test_the_copy_follows_mended_tests_and_new_letters(finished, newcomer):
    send(newcomer)
    finished.judge("Accepted")
    original = Assignment.objects.get(round__activity=finished.activity)
    with one_transaction():
        sharing.unshare(original)
    mended = ProblemVersionFactory(problem=original.problem, number=2, package=present_version(original).package)
    Assignment.objects.filter(id=original.id).update(slug="B")
    assign(original.round, factories.ProblemFactory(title="Yak"), slug="A", position=2)

    follow_originals()

    assert present_version(Assignment.objects.get(copy_for_practice__original=original)) == mended
    assert newcomer.post("/contests/cup/problems/B/practise").url == f"{COPY}/problems/A"
    assert newcomer.post(BEGIN).url == f"{COPY}/problems/B"
    assert listed(newcomer) == ["B Zebra crossing Solved", "A Yak"]
    assert ContestSubmission.objects.filter(contest=finished.activity).count() == 1
    equal()


def test_the_switch_is_refused_where_it_would_do_nothing(cup):
    cup.at("before")
    form = OpenForm(cup.browser(Role.JURY), "/admin/contest/cup/settings/")

    assert not form.send(practice_for_all=True, public=False)
    assert "Only a contest that everybody sees" in form.errors


def test_an_erased_team_leaves_the_copy_too(finished):
    send(logged_in(finished.ravens.user))
    finished.judge("Accepted")

    erase_participant(finished.ravens.id, by="user:1", reason="asked for")

    assert not Participant.objects.filter(user=finished.ravens.user).exists()


def test_the_copy_follows_new_points_and_a_corrected_pdf(finished, newcomer):
    original = Assignment.objects.get()
    original.statement_pdfs.create(language="en", file=factories.package(b"%PDF-1.4 wrong"))
    send(newcomer)
    corrected = factories.package(b"%PDF-1.4 corrected")
    original.statement_pdfs.update(file=corrected)
    Assignment.objects.filter(id=original.id).update(points=40)

    follow_originals()

    copy = Assignment.objects.get(copy_for_practice__original=original)
    assert (copy.points, copy.statement_pdfs.get().file) == (40, corrected)
    equal()


def register(client):
    password = "eight grey otters"
    return client.post("/join", {"code": CODE, "name": "Heron", "username": "heron", "password1": password, "password2": password})


def test_the_joining_code_gives_a_place_for_practice_and_none_in_the_contest(finished, newcomer, client):
    ContestOptions.objects.update(joining_code=CODE)
    assert "Join with a code" in words(client.get("/login"))
    assert texts(finished.browser(Role.JURY).get("/admin/contest/cup/teams/"), "#joining-code") == [CODE]

    assert register(client).url == COPY
    assert register(Client()).url == COPY  # as if the first answer was lost
    assert newcomer.post("/join", {"code": CODE, "name": "Newt"}).url == COPY
    assert logged_in(finished.ravens.user).post("/join", {"code": CODE, "name": "Ravens"}).url == "/contests/cup"

    send(client)
    assert {team.name for team in Participant.objects.exclude(activity=finished.activity)} == {"Heron", "Newt"}
    assert set(finished.activity.participants.all()) == {finished.otters, finished.ravens}
    equal()


def test_a_code_that_no_longer_works_is_not_advertised(finished, client):
    ContestOptions.objects.update(joining_code=CODE, practice_for_all=False)

    assert "no longer valid" in words(register(client))
    assert "Join with a code" not in words(client.get("/login"))
    assert CODE not in words(finished.browser(Role.JURY).get("/admin/contest/cup/teams/"))


def test_the_list_leads_to_her_tries_and_the_front_page_has_no_second_contest(finished, newcomer):
    def link_for(client):
        return BeautifulSoup(client.get("/practice").content, "html.parser").select_one(".rows a")["href"]

    send(newcomer)

    assert link_for(newcomer) == f"{COPY}/problems/A"
    assert link_for(Client()) == link_for(logged_in(finished.ravens.user)) == "/contests/cup/problems/A"
    assert "Practice: Spring" not in words(newcomer.get("/"))


@pytest.mark.quick
def test_her_home_marks_what_she_solved_and_has_no_end_or_ranking(finished, newcomer):
    send(newcomer)
    finished.judge("Accepted")

    home = words(newcomer.get(COPY))

    assert "Zebra crossing Solved in practice" in home
    assert [text for text in ("0 solved", "Ended", "Scoreboard", "deadline") if text in home] == []


def test_the_switch_lets_a_team_practise_with_its_usual_form(finished):
    ContestOptions.objects.update(practice_for_all=False)
    assert OpenForm(finished.browser(Role.JURY), "/admin/contest/cup/settings/").send(practice_for_all=True, reason="A club")
    ravens = logged_in(finished.ravens.user)

    ravens.post("/contests/cup/submit", {"problem": "A", "language": "python3", "code": "print(1)", "key": "1"})
    finished.judge("Accepted")

    assert "Solved in practice" in words(ravens.get("/contests/cup"))
    # The mark must not tell a verdict that waits for another team.
    PersonalTime.objects.create(activity=finished.activity, team=finished.otters, extra_minutes=60)
    assert "Solved in practice" not in words(ravens.get("/contests/cup"))


def test_the_settings_say_how_a_newcomer_gets_in(finished):
    jury, address = finished.browser(Role.JURY), "/admin/contest/cup/settings/"
    assert "The joining code is off" in words(jury.get(address))

    OpenForm(jury, address).save(joining_code=True)

    assert "with the joining code. Show the code" in words(jury.get(address))


@pytest.mark.exhaustive
def test_the_director_reads_of_a_newcomer_and_her_question_in_the_original(finished, newcomer):
    jury = finished.browser(Role.JURY)
    assert texts(jury.get("/admin/contest/cup/"), "#newcomers") == []
    send(newcomer)
    newt = Participant.objects.get(user__username="newt")
    Clarification.objects.create(activity=newt.activity, team=newt, question="Why?")

    for page in ("", "teams/", "clarifications/", "submissions/"):
        (note,) = texts(jury.get(f"/admin/contest/cup/{page}"), "#newcomers")
        assert note.startswith("1 newcomer practises")
        assert "1 question is open there. Open Practice: Spring" in note


def test_the_copy_s_overview_has_her_work_and_nothing_of_a_ranking(finished, newcomer):
    send(newcomer)
    finished.judge("Accepted")

    (overview,) = texts(finished.browser(Role.JURY).get("/admin/contest/practice-spring-cup/"), "#live")

    assert overview.startswith("Open for practice.")
    assert "Accepted" in overview
    assert [text for text in ("no tries", "Ended", "Scoreboard", "Publish") if text in overview] == []


def is_taken(client, key="2") -> bool:
    return client.post(f"{COPY}/submit", {"problem": "A", "language": "python3", "code": f"print({key})", "key": key}).status_code == 302


HIDING = {
    "private": lambda contest: Activity.objects.filter(id=contest.id).update(public=False),
    "not begun": lambda contest: Activity.objects.filter(id=contest.id).update(opens_at=IN_A_YEAR, closes_at=None),
    "called off": lambda contest: contest.rounds.update(opens_at=IN_A_YEAR),
}


@first_in_gate("how", HIDING)
def test_the_copy_hides_at_once_what_its_original_hides(finished, newcomer, how):
    send(newcomer)
    finished.judge("Wrong answer")

    HIDING[how](finished.activity)

    assert newcomer.get(f"{COPY}/problems/A").status_code == 404
    assert not is_taken(newcomer)
    for address in (COPY, f"{COPY}/problems", API_OF_COPY, f"{API_OF_COPY}/submissions", "/api/ccs/contests/practice-spring-cup/problems"):
        told = newcomer.get(address).content.decode()
        assert [secret for secret in ("Zebra", "Wrong answer") if secret in told] == [], address


def test_closed_practice_takes_no_program_and_its_api_tells_no_verdict(finished, newcomer):
    send(newcomer)
    finished.judge("Wrong answer")
    assert b"Wrong answer" in newcomer.get(f"{API_OF_COPY}/submissions").content

    PersonalTime.objects.create(activity=finished.activity, team=finished.ravens, extra_minutes=60)

    assert b"Wrong answer" not in newcomer.get(f"{API_OF_COPY}/submissions").content
    assert not is_taken(newcomer)
    assert "Practice is closed" in words(newcomer.get(f"{COPY}/problems/A"))


def test_the_copy_s_own_switches_show_no_more_than_its_original_allows(finished, newcomer):
    send(newcomer)
    ContestOptions.objects.exclude(activity=finished.activity).update(model_solutions=True, feedback=Feedback.FAILED_TEST)
    ContestOptions.objects.filter(activity=finished.activity).update(feedback=Feedback.VERDICT)

    copy = Activity.objects.get(copy_for_practice__isnull=False)

    assert (options_of(copy).model_solutions, options_of(copy).feedback, copy.feedback_level) == (False, "verdict", "verdict")


def test_a_very_long_name_is_cut(finished):
    send(logged_in(UserFactory(username="long", first_name="a" * 150, last_name="b" * 150)))

    assert Participant.objects.get(user__username="long").name.startswith("a" * 150 + " b")
