"""A change that concerns many teams can be confirmed while they go on submitting."""

from functools import partial

import pytest

from config.shared.confirmation import Unconfirmed
from config.shared.database import database_now
from contests.changes import path
from contests.models import Activity, Assignment
from tests.contests.changes.scene import HOUR, SETTINGS, dialog, judged, points_of, problem
from tests.factories import ParticipantFactory
from tests.support.pages.open_forms import OpenForm

pytestmark = pytest.mark.django_db(transaction=True)


def solvers(lesson, count, *, after=()):
    """Add teams that have solved the problem, after these verdicts."""
    teams = ParticipantFactory.create_batch(count, activity=lesson.activity)
    for team in teams:
        for verdict in (*after, "Accepted"):
            judged(lesson, team, verdict)
    return teams


def test_new_verdicts_do_not_ask_again(lesson, teacher):
    solvers(lesson, 6)
    form = OpenForm(teacher, dialog(problem(), "adjust"))
    assert not form.send(points=40)
    assert "6 pupils lose points." in form.effects

    [newest] = solvers(lesson, 1)

    assert form.send()
    assert points_of(newest) == 40


@pytest.mark.exhaustive
def test_twice_as_many_losers_ask_again(lesson, teacher):
    solvers(lesson, 6)
    form = OpenForm(teacher, dialog(problem(), "adjust"))
    assert not form.send(points=40)

    solvers(lesson, 6)

    assert not form.send()
    assert "12 pupils lose points." in form.effects
    assert form.send()


@pytest.mark.exhaustive
def test_an_edited_form_asks_again_if_its_effects_differ(lesson, teacher):
    Activity.objects.update(scoring="icpc")
    solvers(lesson, 6, after=["Wrong answer"])
    form = OpenForm(teacher, SETTINGS)
    assert not form.send(penalty_minutes=30)

    assert not form.send(penalty_minutes=60)
    assert form.send(title="Autumn")


@pytest.mark.exhaustive
def test_a_sender_without_a_form_is_not_asked_again_either(lesson):
    solvers(lesson, 6)
    change = partial(path.make_change, [lesson.activity.id], partial(Assignment.objects.update, points=40))
    with pytest.raises(Unconfirmed) as asked:
        change(confirmed="")

    [newest] = solvers(lesson, 1)
    change(confirmed=asked.value.question.digest)

    assert points_of(newest) == 40


@pytest.mark.exhaustive
def test_late_work_is_counted_although_more_comes_at_each_step(lesson, teacher, monkeypatch):
    now = database_now().replace(second=0, microsecond=0)
    Activity.objects.update(opens_at=now - 5 * HOUR, closes_at=now - HOUR)
    lesson.activity.refresh_from_db()
    teams = solvers(lesson, 6)
    effects_of = path._effects_of

    def with_a_new_solver(trials):
        teams.extend(solvers(lesson, 1))
        return effects_of(trials)

    monkeypatch.setattr(path, "_effects_of", with_a_new_solver)
    form = OpenForm(teacher, dialog(lesson.activity, "change-times"))
    assert not form.send(length="9:00", count_late="on")
    assert "The points of 6 pupils change." in form.effects

    assert form.send(), (form.effects, form.errors)
    assert [points_of(team) for team in teams] == [100] * 8
