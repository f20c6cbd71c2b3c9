"""Pupils read a model solution once its week is over for everybody, and the teacher is asked before a change shows or reopens it."""

from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.features.gradebook.grades import give_grade
from contests.models import Activity, Assignment, ContestOptions, PersonalTime, Round
from contests.pools.routing import assign
from contests.schedule.kinds import KINDS
from tests import factories
from tests.support.harness.tasks import run_tasks
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import links, words
from tests.support.problems import dropping
from tests.support.problems.writing import Form

pytestmark = pytest.mark.django_db(transaction=True)
PROBLEMS, SETTINGS = "/admin/contest/cup/problems/", "/admin/contest/cup/settings/"
SOLUTION = "print(input())  # <b>gerbil</b>"
HOUR = timedelta(hours=1)
SHOWN = "Pupils can then see the model solution of problem A."
KNOWN = "Pupils may have read the model solution of problem A already. It is hidden until the new time is over for everybody."


@pytest.fixture
def teacher():
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))


@pytest.fixture
def contest(teacher):
    """A class whose only week has ended an hour ago."""
    contest = factories.ActivityFactory(slug="cup", opens_at=database_now() - 9 * HOUR, closes_at=database_now() + 99 * HOUR)
    KINDS["class"].create_options(contest)
    Form(teacher, f"{PROBLEMS}write").fill(title="Echo", solution=SOLUTION).row(1, input="1", output="1").save()
    Round.objects.update(closes_at=database_now() - HOUR)
    return contest


@pytest.fixture
def pupil(contest):
    return factories.logged_in(factories.ParticipantFactory(activity=contest).user)


def reads_solution(pupil) -> bool:
    found = links(pupil.get("/contests/cup/problems/A"), "Read the model solution")
    answer = pupil.get(found[0] if found else "/contests/cup/problems/A/solution")
    assert answer.status_code == (200 if found else 404)
    return "<b>gerbil</b>" in words(answer)


def test_the_switch_asks_first_and_then_shows_the_solution(teacher, pupil):
    form = OpenForm(teacher, SETTINGS)

    assert not form.send(model_solutions=True)
    assert (form.effects, reads_solution(pupil)) == ([SHOWN], False)
    assert form.send()
    assert reads_solution(pupil)


@pytest.mark.quick
def test_it_waits_for_another_pupil_and_for_a_later_week_with_the_same_problem(contest, pupil):
    ContestOptions.objects.update(model_solutions=True)
    PersonalTime.objects.create(activity=contest, team=factories.ParticipantFactory(activity=contest), extra_minutes=70)
    assert not reads_solution(pupil)

    PersonalTime.objects.update(extra_minutes=50)
    assert reads_solution(pupil)

    later = factories.RoundFactory(activity=contest, position=2, opens_at=database_now() + HOUR)
    assign(later, Assignment.objects.get().problem, slug="B")
    assert not reads_solution(pupil)


def test_each_extension_warns_after_it_was_read(contest, teacher, pupil):
    ContestOptions.objects.update(model_solutions=True)
    assert reads_solution(pupil)

    # At the second, the solution is hidden again.
    for ill in factories.ParticipantFactory.create_batch(2, activity=contest):
        form = OpenForm(teacher, f"/admin/contests/participant/{ill.id}/extra-time/")
        assert not form.send(minutes=600)
        assert KNOWN in form.effects
        assert form.send()
        assert not reads_solution(pupil)


@pytest.mark.exhaustive
def test_an_edit_that_adds_a_solution_to_a_past_week_asks_first(teacher, pupil):
    Form(teacher, f"{PROBLEMS}A/edit").fill(solution="").save()
    ContestOptions.objects.update(model_solutions=True)
    form = Form(teacher, f"{PROBLEMS}A/edit").fill(solution=SOLUTION)

    assert SHOWN in words(form.post())
    assert not reads_solution(pupil)
    form.save()
    assert reads_solution(pupil)


@pytest.mark.exhaustive
def test_a_new_problem_in_a_past_week_asks_before_it_shows_its_solution(contest, teacher):
    ContestOptions.objects.update(model_solutions=True)
    form = Form(teacher, f"{PROBLEMS}write").fill(title="New", solution=SOLUTION).row(1, input="2", output="2")

    assert "Pupils can then see the model solution of problem B." in words(form.post())
    assert Assignment.objects.count() == 1
    form.save()
    assert Assignment.objects.count() == 2


@pytest.mark.exhaustive
@pytest.mark.parametrize("effect", ["can then see the model solution of problem “Pears”", "does not cover problem “Pears”"])
def test_dropped_problems_ask_too_and_only_once(contest, teacher, pupil, effect):
    if "solution" in effect:
        ContestOptions.objects.update(model_solutions=True)
    else:
        Activity.objects.update(scoring="best")
        give_grade(contest.participants.get().id, Assignment.objects.get().id, points=None, max_score=None, note="", by="system")
    model = {"submissions/accepted/model.py": SOLUTION}
    zips = {f"{title}.zip": dropping.archive(dropping.problem(title) | model) for title in ("Apples", "Pears")}

    dropping.drop_from_page(teacher, contest, zips)
    run_tasks()

    assert effect in words(teacher.get(PROBLEMS))
    assert Assignment.objects.count() == 1
    dropping.confirm(teacher, contest)
    assert Assignment.objects.count() == 3
