"""In a shared pool, each contest is told its own wait."""

import pytest

from contests.models import Activity, ContestOptions
from contests.models.options import ContestKind
from contests.pools.priority import prioritise_contest
from judging.alerts.checks.pools import BEHIND
from judging.alerts.current import current_alerts
from judging.capacity.place_in_queue import Waiting, waiting
from judging.rules.states import Priority
from runners.models import Runner
from tests import factories
from tests.support.events import Event, numbered_runner
from tests.support.queue import OPERATOR, claimed, report, stored
from tests.support.reading import words

TAKES = 50


@pytest.fixture
def cup(still_clock):
    return Event.numbered(1, slug="cup")


@pytest.fixture
def homework(still_clock, cup):
    """A class whose ten waiting submissions keep the only runner busy for 500 seconds."""
    event = Event.numbered(2, slug="homework")
    ContestOptions.objects.create(activity_id=event.id, kind=ContestKind.CLASS)
    runner = numbered_runner(1)
    for team in range(14):
        event.submit(team)
    for _ in range(3):
        job = claimed(runner)
        still_clock.forward(seconds=TAKES)
        report(job)
    claimed(runner)
    Runner.objects.update(last_seen_at=still_clock.now())
    return event


def behind():
    [alert] = [alert for alert in current_alerts() if alert.kind is BEHIND]
    return alert


def overview(slug):
    operator = factories.logged_in(factories.UserFactory(superuser=True))
    return words(operator.get(f"/admin/contest/{slug}/"))


def test_a_team_waits_for_its_own_contest_and_for_the_turns_between(cup, homework):
    jobs = [stored(cup.submit(team).job) for team in range(2)]

    assert list(map(waiting, jobs)) == [Waiting(1, 2 * TAKES), Waiting(2, 4 * TAKES)]


@pytest.mark.parametrize(("sent", "wait"), [(0, "50 s"), (1, "2 min")])
def test_a_contest_is_not_behind_because_of_homework(cup, homework, sent, wait):
    for team in range(sent):
        cup.submit(team)

    alert, page = behind(), overview("cup")

    assert (alert.red, alert.concerns) == (False, {homework.problem.lane_id})
    assert "is behind" not in page
    assert f"new job waits {wait}" in page
    assert "is behind" in overview("homework")


def test_a_contest_does_not_wait_for_a_class_with_a_lower_priority(cup, homework):
    prioritise_contest(Activity.objects.get(id=homework.id), Priority.PRACTICE, by=OPERATOR, reason="")

    assert "new job waits 0 s" in overview("cup")


def test_a_contest_is_behind_because_of_its_own_jobs(cup, homework):
    for team in range(4):
        cup.submit(team)

    alert = behind()

    assert alert.red
    assert alert.concerns == {cup.problem.lane_id, homework.problem.lane_id}
