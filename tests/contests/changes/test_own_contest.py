"""Hiding a shared problem never costs a team its own contest."""

import csv
import io
from itertools import takewhile

import pytest
from django.urls import reverse

from config.shared.database import database_now
from contests.features.practice.copies import enter
from contests.models import Activity, AllowedTwin, Colleague, ContestOptions, ManualGrade, Round
from contests.pools.routing import assign
from contests.situations import missed
from contests.situations.settled import Cause, settlement_of
from judging.alerts.current import current_alerts
from tests import factories
from tests.contests.changes.scene import HOUR, dialog, echo_package, judged, problem
from tests.support.harness.tasks import run_tasks
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import words
from tests.support.problems.dropping import drop_from_page
from tests.support.scenes.checker import publish
from tests.support.scenes.parts import give_extra_time

pytestmark = pytest.mark.django_db(transaction=True)
PAGE = "/contests/cup/problems/A"


def red_alerts() -> list[str]:
    return [alert.words for alert in current_alerts() if alert.red and alert.kind.name == "trouble"]


def unsettled(lesson) -> set[str]:
    settlement = settlement_of(Activity.objects.get(slug="cup"), now=database_now())
    return {team.name for team in (lesson.otters, lesson.ravens) if Cause.HIDDEN in settlement.of(team.id).values()}


def later_contest(lesson, *, hours=48, **columns) -> Activity:
    start = database_now() + hours * HOUR
    times = {"opens_at": start, "closes_at": start + 2 * HOUR}
    contest = factories.ActivityFactory(organization=lesson.activity.organization, slug="final", title="Final", **times, **columns)
    factories.RoundFactory(activity=contest)
    return contest


@pytest.fixture
def homework(lesson):
    """The problem opens in two hours, and is due in five."""
    now = database_now()
    Round.objects.update(opens_at=now + 2 * HOUR, closes_at=now + 5 * HOUR)
    return problem()


@pytest.fixture
def final(lesson, homework):
    """The Ravens take part in it. It has no problem yet."""
    contest = later_contest(lesson)
    factories.ParticipantFactory(activity=contest, user=lesson.ravens.user)
    return contest


@pytest.fixture
def hidden(final, homework):
    assign(final.rounds.get(), homework.problem, slug="X")
    return final


def test_a_team_that_joins_a_mirror_keeps_its_contest_and_the_mirror_s_jury_is_alerted(lesson, homework, teacher, clock):
    mirror = later_contest(lesson, enrolment_open=True)
    assign(mirror.rounds.get(), homework.problem, slug="X")
    ravens = factories.logged_in(lesson.ravens.user)

    assert ravens.post("/api/v1/activities/final/enrolment").status_code == 201

    assert red_alerts() == ["Final: 1 team can read X in Spring cup before the start here."]
    overview = words(teacher.get("/admin/contest/final/"))
    assert f"That concerns {mirror.participants.get().name}. They had their places there first, so nothing is hidden from them." in overview
    clock.forward(hours=3)
    assert (ravens.get(PAGE).status_code, unsettled(lesson)) == (200, set())
    assert OpenForm(teacher, dialog(mirror, "allow-twins")).send()
    assert red_alerts() == []


def test_the_newly_joined_contest_still_hides(lesson, homework):
    earlier = later_contest(lesson, hours=-1, enrolment_open=True)
    assign(earlier.rounds.get(), homework.problem, slug="X")
    ravens = factories.logged_in(lesson.ravens.user)

    ravens.post("/contests/final/join", {"name": "Ravens"})

    assert "Problem X is hidden, because another contest still keeps it secret." in words(ravens.get("/contests/final"))


def test_a_dialog_says_what_it_hides_and_offers_to_allow_it(lesson, final, teacher, clock):
    form = OpenForm(teacher, dialog(final, "copy-problems"))

    assert not form.send(source=lesson.activity.id)
    assert "This hides problem A in Spring cup from 1 pupil while their work counts there." in form.effects
    assert "Allow it, so that" in form.form.get_text()
    assert form.send(allow_twins="on")

    clock.forward(hours=3)
    assert (factories.logged_in(lesson.ravens.user).get(PAGE).status_code, red_alerts(), unsettled(lesson)) == (200, [], set())


@pytest.mark.parametrize("tick", [{}, {"allow_twins": "on"}])
def test_a_copy_that_is_hidden_from_its_own_teams_says_so_first_and_afterwards(lesson, homework, teacher, tick):
    quiz = later_contest(lesson, hours=-1)
    factories.ParticipantFactory(activity=quiz, user=lesson.ravens.user)
    form = OpenForm(teacher, dialog(quiz, "copy-problems"))

    assert not form.send(source=lesson.activity.id)
    assert form.effects[0] == "This hides problem A from 1 team while their work counts, because of the secret in Spring cup."
    asked = form.form.get_text()
    assert [text for text in ("can read problem A", "may then be hidden", "opens now.") if text in asked] == []

    assert form.send(**tick)
    told = words(teacher.get("/admin/contest/final/problems/"))
    assert ("Problem A opens now." in told, "For them it is hidden." in told) == (bool(tick), not tick)


def test_a_dropped_package_is_allowed_as_its_question_is_confirmed(lesson, final, teacher, clock):
    drop_from_page(teacher, final, {"echo.zip": echo_package()})
    run_tasks()
    page = words(teacher.get("/admin/contest/final/problems/"))
    assert ("in another contest from 1 pupil while their work counts there." in page, "Allow it" in page) == (True, True)

    teacher.post(reverse("jury_drop_confirm", args=["final", final.drops.get().id]), {"candidate": "0", "allow_twins": "on"})
    run_tasks()

    clock.forward(hours=3)
    assert final.rounds.get().assignments.exists()
    assert factories.logged_in(lesson.ravens.user).get(PAGE).status_code == 200


def test_only_an_operator_of_the_secret_allows_it_in_a_dialog(lesson, hidden):
    Round.objects.filter(activity=lesson.activity).update(opens_at=hidden.closes_at, closes_at=hidden.closes_at + HOUR)
    account = factories.UserFactory(is_staff=True)
    Colleague.objects.create(activity=lesson.activity, user=account, name="Colleague")
    form = OpenForm(factories.logged_in(account), dialog(lesson.activity.rounds.get(), "adjust"))
    start = f"{database_now() + 20 * HOUR:%Y-%m-%dT%H:%M}"

    assert not form.send(opens_at=start)
    assert "This hides problem A from 1 pupil while their work counts, because of the secret in another contest." in form.effects
    assert "Allow it, so that" not in form.form.get_text()
    assert form.send(allow_twins="on", anyway="on")
    assert not AllowedTwin.objects.exists()


def test_a_tick_that_was_lost_with_a_mistake_is_asked_for_again(lesson, hidden, teacher):
    part = lesson.activity.rounds
    part.update(opens_at=hidden.closes_at, closes_at=hidden.closes_at + HOUR)
    form = OpenForm(teacher, dialog(part.get(), "adjust"))
    start = f"{database_now() + 20 * HOUR:%Y-%m-%dT%H:%M}"
    assert not form.send(opens_at=start)

    assert not form.send(opens_at="soon", allow_twins="on")
    assert not form.send(opens_at=start)

    assert "Allow it, so that" in form.form.get_text()
    assert form.send(allow_twins="on")
    assert AllowedTwin.objects.exists()


def test_a_hidden_problem_is_red_an_hour_before_and_the_pupil_reads_why(lesson, hidden, teacher, clock):
    ravens = factories.logged_in(lesson.ravens.user)
    assert red_alerts() == []

    clock.forward(minutes=61)
    assert red_alerts() == ["Spring cup: Problem A is hidden from 1 pupil."]

    clock.forward(hours=1)
    page = ravens.get(PAGE)
    assert (page.status_code, page["Refresh"]) == (404, "10")
    assert "another contest still keeps it secret. It appears here by itself. If you need it now, tell the teacher." in words(page)
    assert "Open a problem" not in words(ravens.get("/contests/cup"))
    overview = teacher.get("/admin/contest/cup/")
    urgent = takewhile(lambda line: line[0].is_red, overview.context["attention"])
    assert "Problem A is hidden from 1 pupil." in [matter.title for matter, _ in urgent]
    assert "Let the points stand" not in words(overview)
    assert f"hidden in Spring cup, from {hidden.participants.get().name}," in words(teacher.get("/admin/contest/final/"))

    assert OpenForm(teacher, dialog(hidden, "allow-twins")).send()
    assert (ravens.get(PAGE).status_code, red_alerts(), unsettled(lesson)) == (200, [], {"Ravens"})

    judged(lesson, lesson.ravens)
    assert unsettled(lesson) == set()


def _more_time(lesson, _teacher):
    give_extra_time(lesson.ravens, minutes=100 * 60)


def _excuse(lesson, _teacher):
    ManualGrade.objects.create(team=lesson.ravens, assignment=problem(), points=None, by="user:1", at=database_now())


def _answer(_lesson, teacher):
    assert "Problem A was hidden from 1 pupil while their work counted." in words(teacher.get("/admin/contest/cup/"))
    assert OpenForm(teacher, dialog(problem(), "let-points-stand")).send()


@pytest.mark.parametrize("settle", [_more_time, _excuse, _answer])
def test_the_cell_stays_empty_after_the_secret_until_the_teacher_acts(lesson, hidden, teacher, clock, settle):
    clock.forward(hours=60)
    grades = teacher.get(reverse("jury_grades_csv", args=["cup"])).content.decode("utf-8-sig")
    [row] = [row for row in csv.reader(io.StringIO(grades)) if "Ravens" in row]
    assert row[-4:] == ["", "", "100", "Echo: the problem was hidden"]
    assert unsettled(lesson) == {"Ravens"}

    settle(lesson, teacher)

    assert unsettled(lesson) == set()


def test_more_time_that_is_hidden_too_settles_nothing(lesson, hidden, clock):
    clock.forward(hours=6)
    missed.note_all()
    give_extra_time(lesson.ravens, minutes=120)
    clock.forward(hours=3)
    missed.note_all()

    hidden.participants.all().delete()

    assert unsettled(lesson) == {"Ravens"}


def test_results_that_were_published_earlier_settle_no_later_week(lesson, clock):
    lesson.at("results shown")
    publish(lesson.activity)
    now = database_now()
    Activity.objects.update(closes_at=now + 5 * HOUR)
    Round.objects.update(opens_at=now + 2 * HOUR, closes_at=None)
    final = later_contest(lesson)
    factories.ParticipantFactory(activity=final, user=lesson.ravens.user)
    assign(final.rounds.get(), problem().problem, slug="X")

    clock.forward(hours=6)

    assert unsettled(lesson) == {"Ravens"}


def test_practising_on_a_copy_raises_no_alert(lesson):
    lesson.at("results shown")
    Activity.objects.update(public=True)
    ContestOptions.objects.update_or_create(activity=lesson.activity, defaults={"practice_for_all": True})
    final = later_contest(lesson)
    team = factories.ParticipantFactory(activity=final)
    assign(final.rounds.get(), problem().problem, slug="X")

    copy = enter(Activity.objects.get(slug="cup"), team.user)

    assert factories.logged_in(team.user).get(f"/contests/{copy.slug}/problems/A").status_code == 200
    assert red_alerts() == []
