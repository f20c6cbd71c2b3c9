"""A problem that one contest keeps secret from a reader is not newly shown to that reader in another."""

import io

import pytest
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from config.shared.database import database_now
from contests.accounts import personal_codes
from contests.features.clarifications import questions as clarifications
from contests.features.practice.copies import enter
from contests.models import Activity, AllowedTwin, Assignment, Colleague, ContestOptions, Participant, Round, WindowLength
from contests.pools.routing import assign
from contests.problems import packages, removal, sharing
from contests.schedule import prepare
from contests.schedule.store import start_window
from contests.submissions.erase import remove_team
from contests.visibility.access import Role
from judging.models import Installation
from judging.transactions import one_transaction
from tests import factories
from tests.contests.changes.scene import HOUR, dialog, echo_package
from tests.support.apis.tokens import program_of
from tests.support.pages.doors import first_events, site_addresses, unpacked
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import words
from tests.support.pages.shared_pages import shared
from tests.support.scenes.checker import publish

pytestmark = pytest.mark.django_db(transaction=True)
TITLE = "Echo"


@pytest.fixture
def lesson(cup):
    """A private contest that runs, without the problem."""
    cup.activity.public = False
    cup.at("running")
    return cup


def exam_of(lesson, **columns) -> Activity:
    """Return the Ravens' contest of tomorrow, with the problem."""
    now = database_now()
    times = {"opens_at": now + 24 * HOUR, "closes_at": now + 26 * HOUR}
    columns = {"organization": lesson.activity.organization, **times, **columns}
    exam = factories.ActivityFactory(title="Final", **{"slug": "exam"} | columns)
    factories.RoundFactory(activity=exam)
    factories.ParticipantFactory(activity=exam, user=lesson.ravens.user)
    add(exam)
    return exam


def add(contest) -> Assignment:
    packages.add(contest, io.BytesIO(echo_package()), name="echo.zip")
    return Assignment.objects.get(round__activity=contest, problem__title=TITLE)


def reads(team=None, slug="cup") -> bool:
    client = factories.logged_in(team.user) if team else Client()
    letter = Assignment.objects.get(round__activity__slug=slug, problem__title=TITLE).slug
    return client.get(f"/contests/{slug}/problems/{letter}").status_code == 200


def change(contest, **columns):
    Activity.objects.filter(id=contest.id).update(**columns)


def test_no_address_shows_a_new_twin_to_a_team_of_the_exam(lesson):
    sent = lesson.sent(lesson.ravens)
    exam_of(lesson)
    problem = add(lesson.activity)
    letter = problem.slug
    clarifications.announce(lesson.activity, "Print the line twice.", by="user:1", about=problem)
    browser, program = lesson.browser(Role.TEAM), program_of(lesson.ravens.user)
    doors = site_addresses(sent, letter=letter, problem=letter)

    for client in (browser, program):
        seen = {door: unpacked(client.get(door).getvalue()) for door in doors} | first_events(client)
        assert [door for door, text in seen.items() if TITLE in text or "Print the line" in text] == []
    assert program.post(f"/api/v1/activities/cup/problems/{letter}/submissions").status_code == 404
    assert TITLE in words(factories.logged_in(lesson.otters.user).get("/contests/cup"))
    assert reads(lesson.otters)


def test_a_team_with_a_hidden_problem_shares_no_page(lesson):
    exam_of(lesson)
    add(lesson.activity)

    assert shared(lesson.browser(Role.TEAM), "/problems") is None
    assert shared(factories.logged_in(lesson.otters.user), "/problems") is not None


def _joins(lesson):
    Participant.objects.filter(id=lesson.ravens.id).delete()
    return lambda: factories.ParticipantFactory(activity=lesson.activity, user=lesson.ravens.user)


def _enters_a_code(lesson):
    code = personal_codes.renew(lesson.ravens)
    return lambda: personal_codes.redeem(code, lesson.ravens.user)


def _is_backdated(lesson):
    lesson.at("before")
    return lambda: lesson.at("running")


def _is_moved(lesson):
    later = factories.RoundFactory(activity=lesson.activity, position=2, opens_at=database_now() + HOUR)
    problems = Assignment.objects.filter(round__activity=lesson.activity, problem__title=TITLE)
    problems.update(round=later)
    return lambda: problems.update(round=lesson.activity.rounds.get(position=1))


def _loses_its_windows(lesson):
    lesson.use_windows(30)
    return WindowLength.objects.all().delete


def _starts_its_window(lesson):
    lesson.use_windows(30)
    return lambda: start_window(lesson.ravens, position=1)


@pytest.mark.parametrize("prepare", [_joins, _enters_a_code, _is_backdated, _is_moved, _loses_its_windows, _starts_its_window])
def test_it_stays_hidden_however_the_team_would_come_to_see_it(lesson, prepare):
    add(lesson.activity)
    show = prepare(lesson)
    exam = exam_of(lesson)

    show()

    assert not reads(lesson.ravens)
    change(exam, opens_at=database_now())
    assert reads(lesson.ravens)


def test_visitors_and_those_who_practise_do_not_get_it_when_an_old_contest_is_opened(lesson):
    add(lesson.activity)
    lesson.at("results shown")
    exam_of(lesson)

    change(lesson.activity, public=True)
    ContestOptions.objects.create(activity=lesson.activity, practice_for_all=True)

    assert (reads(), reads(lesson.ravens)) == (False, True)
    assert TITLE not in Client().get("/api/ccs/contests/cup/problems").content.decode()
    copy = enter(Activity.objects.get(slug="cup"), factories.UserFactory())
    assert not Assignment.objects.filter(round__activity=copy, problem__title=TITLE).exists()


def test_what_could_be_read_stays_and_the_exam_s_overview_asks(lesson, teacher):
    change(lesson.activity, public=True)
    own = add(lesson.activity)
    exam = exam_of(lesson)
    assign(factories.RoundFactory(activity=factories.ActivityFactory()), own.problem, slug="A")
    with one_transaction():
        sharing.unshare(own)
    change(lesson.activity, opens_at=database_now() - HOUR / 2)

    assert (reads(lesson.ravens), reads()) == (True, True)
    assert "They could do so before, so nothing is hidden from them." in words(teacher.get("/admin/contest/exam/"))
    assert OpenForm(teacher, dialog(exam, "allow-twins")).send()
    assert "is not secret" not in words(teacher.get("/admin/contest/exam/"))


@pytest.mark.parametrize("begins", ["with a later start", "with the upgrade"])
def test_a_secret_that_begins_later_takes_nothing_away(lesson, begins):
    is_postponed = begins == "with a later start"
    exam = exam_of(lesson, opens_at=None) if is_postponed else exam_of(lesson)
    add(lesson.activity)

    if is_postponed:
        change(exam, opens_at=database_now() + HOUR)
    else:
        Installation.objects.update_or_create(id=1, defaults={"keeps_secrets_since": database_now()})

    assert reads(lesson.ravens)


@pytest.mark.parametrize(
    ("order", "is_read"),
    [
        ("resit start", False),
        ("resit allow", False),
        ("start resit", True),
        ("allow resit", True),
        ("resit remove", False),
        ("remove resit", True),
        pytest.param("resit dismiss", False, marks=pytest.mark.exhaustive),
        pytest.param("resit delete", False, marks=pytest.mark.exhaustive),
    ],
)
def test_a_second_secret_hides_what_the_first_was_still_hiding(lesson, order, is_read):
    exam = exam_of(lesson)
    secret = exam.rounds.get().assignments.get()
    add(lesson.activity)
    steps = {
        "resit": lambda: exam_of(lesson, slug="resit"),
        "start": lambda: change(exam, opens_at=database_now() - HOUR),
        "remove": lambda: removal.remove(secret),
        "dismiss": lambda: remove_team(exam.participants.get()),
        "delete": lambda: prepare.remove(exam.id),
        "allow": lambda: AllowedTwin.objects.create(secret=secret, activity=lesson.activity, allowed_at=database_now()),
    }

    for step in order.split():
        steps[step]()

    assert reads(lesson.ravens) is is_read


def test_an_exam_that_hides_its_verdicts_hides_the_twin_until_its_end(lesson):
    exam = exam_of(lesson)
    ContestOptions.objects.create(activity=exam, feedback="exam")
    add(lesson.activity)

    change(exam, opens_at=database_now())
    change(exam, closes_at=database_now() + HOUR)
    assert (reads(lesson.ravens, "exam"), reads(lesson.ravens)) == (True, False)

    Round.objects.filter(activity=exam).update(closes_at=database_now())
    assert reads(lesson.ravens)


def test_only_an_operator_of_the_exam_allows_it(lesson, teacher):
    exam = exam_of(lesson)
    letter = add(lesson.activity).slug
    account = factories.UserFactory(is_staff=True)
    Colleague.objects.create(activity=lesson.activity, user=account, name="Colleague")
    colleague = factories.logged_in(account)

    overview = words(colleague.get("/admin/contest/cup/"))
    assert f"Problem {letter} is hidden from 1 team. It is still a secret in another contest." in overview
    assert colleague.post(dialog(exam, "allow-twins")).status_code == 404
    overview = words(teacher.get("/admin/contest/exam/"))
    assert ("Problem A is hidden in Spring cup" in overview, "is not secret" in overview) == (True, False)

    assert OpenForm(teacher, dialog(exam, "allow-twins")).send()

    assert reads(lesson.ravens)
    assert "is hidden from" not in words(teacher.get("/admin/contest/cup/"))


def test_a_code_for_the_exam_takes_away_nothing_that_its_account_could_read(lesson):
    exam = exam_of(lesson)
    code = personal_codes.renew(exam.participants.get())
    add(lesson.activity)

    personal_codes.redeem(code, lesson.ravens.user)

    assert reads(lesson.ravens)


def test_the_past_of_unchanged_contests_is_read_once(lesson):
    exam_of(lesson)
    add(lesson.activity)
    assert not reads(lesson.ravens)

    with CaptureQueriesContext(connection) as queries:
        assert not reads(lesson.ravens)

    assert [query for query in queries if "window_length" in query["sql"]] == []


def test_published_results_do_not_name_a_hidden_problem(lesson):
    exam_of(lesson)
    add(lesson.activity)
    lesson.at("results shown")
    publish(lesson.activity)
    doors = ["/contests/cup/results", reverse("results_document", args=["cup"]), "/api/v1/activities/cup/publications/1"]

    def naming(team):
        client = factories.logged_in(team.user)
        return [door for door in doors if TITLE in unpacked(client.get(door).getvalue())]

    assert (naming(lesson.ravens), naming(lesson.otters)) == ([], doors[1:])


def test_between_organizers_nothing_is_hidden(lesson):
    exam_of(lesson, organization=factories.OrganizationFactory())
    add(lesson.activity)

    assert reads(lesson.ravens)
