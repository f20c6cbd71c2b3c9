"""A change that concerns many teams can be confirmed while they go on submitting."""

from uuid import UUID

import pytest

from config.shared.database import database_now
from contests.changes import path
from contests.changes.effects import Effects
from contests.changes.points import CellChange, TeamChange
from contests.models import Activity
from contests.situations.scores import Score
from tests.contests.changes.scene import HOUR, SETTINGS, dialog, judged, points_of, problem
from tests.factories import ParticipantFactory, UserFactory
from tests.support.apis.tokens import program_of
from tests.support.pages.open_forms import OpenForm

API = "/api/v1/activities/cup"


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
def test_an_edited_form_asks_again_if_its_effects_differ(lesson, teacher):
    Activity.objects.update(scoring="icpc")
    solvers(lesson, 6, after=["Wrong answer"])
    form = OpenForm(teacher, SETTINGS)
    assert not form.send(penalty_minutes=30)

    assert not form.send(penalty_minutes=60)
    assert form.send(title="Autumn")


@pytest.mark.exhaustive
def test_a_program_confirms_the_outline_only_for_the_same_call(lesson):
    start = database_now().replace(second=0, microsecond=0) - HOUR
    Activity.objects.update(scoring="icpc", opens_at=start)
    solvers(lesson, 6)
    program = program_of(UserFactory(superuser=True))

    def begin_earlier(hours, **confirmed):
        return program.patch(API, {"opensAt": start - hours * HOUR, **confirmed}, content_type="application/json")

    digest = begin_earlier(1).json()["confirm"]
    solvers(lesson, 1)

    assert begin_earlier(2, confirm=digest).status_code == 409
    assert begin_earlier(1, confirm=digest).status_code == 200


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
    assert "With this change, that work counts." in form.form.get_text()

    assert form.send(), (form.effects, form.errors)
    assert [points_of(team) for team in teams] == [100] * 8


def outline(gains, losses):
    """Return the outline if so many teams gain, and one team loses for each letter of `losses`."""
    nothing, full = Score(0, 100), Score(100, 100)
    teams = [TeamChange(f"loser {number}", "", (CellChange(letter, full, nothing),)) for number, letter in enumerate(losses)]
    teams += [TeamChange(f"winner {number}", "", (CellChange("A", nothing, full),)) for number in range(gains)]
    return Effects(Activity(id=UUID(int=1)), teams=teams).outline


@pytest.mark.parametrize(
    ("shown", "later", "asks_again"),
    [
        ((4, ""), (5, ""), True),
        ((6, ""), (500, ""), False),
        ((20, "AA"), (21, "AA"), False),
        ((20, "AAAA"), (20, "AAAAA"), True),
        ((0, "A" * 8), (0, "A" * 15), False),
        ((0, "A" * 8), (0, "A" * 16), True),
        ((0, "A" * 8), (0, "A" * 8 + "B"), True),
    ],
)
def test_the_outline_keeps_what_an_operator_must_see(shown, later, asks_again):
    assert (outline(*shown) != outline(*later)) is asks_again
