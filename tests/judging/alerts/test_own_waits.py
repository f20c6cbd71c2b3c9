"""In a shared pool, each contest is told its own wait."""

import pytest
from django.db import connection, transaction

from contests.models import Activity, ContestOptions
from contests.models.options import ContestKind
from contests.pools.priority import prioritise_contest
from judging import queue
from judging.alerts.checks.pools import BEHIND
from judging.alerts.current import current_alerts
from judging.capacity import backlogs
from judging.capacity.place_in_queue import Waiting, waiting
from judging.models import Incident, Lane
from judging.rules.states import Priority
from runners.models import Runner
from runners.registration import note_pools
from tests import factories
from tests.support.jobs.events import Event, numbered_runner
from tests.support.jobs.queue import OPERATOR, claimed, report, stored
from tests.support.pages.reading import words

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


def test_a_contest_is_behind_because_of_its_own_jobs(cup, homework, still_clock):
    for team in range(4):
        cup.submit(team)
    pass_time(still_clock, 45)

    alert = behind()

    assert alert.red
    assert alert.concerns == {cup.problem.lane_id, homework.problem.lane_id}


def wait_of(event, clock):
    estimate = backlogs.backlogs(clock.now())["default"].estimate
    [turn] = backlogs.turns_of([event.problem.lane_id]).values()
    return estimate.for_turn(turn).wait


def pass_time(clock, seconds):
    clock.forward(seconds=seconds)
    Runner.objects.update(last_seen_at=clock.now())


def test_a_contest_that_urgent_homework_starves_has_a_red_alert(cup, homework):
    prioritise_contest(Activity.objects.get(id=homework.id), Priority.URGENT, by=OPERATOR, reason="")
    assert not behind().red

    cup.submit(1)

    assert behind().red


@pytest.mark.parametrize(("sent", "seconds", "is_red"), [(2, 45, False), (4, 5, False), (4, 45, True)])
def test_a_note_about_homework_leaves_a_contest_its_threshold_and_patience(cup, homework, still_clock, *, sent, seconds, is_red):
    Incident.objects.create(key=behind().key, kind=BEHIND.name, red=False, began_at=still_clock.now())
    for team in range(sent):
        cup.submit(team)
    pass_time(still_clock, seconds)

    alert = behind()

    assert (alert.red, cup.problem.lane_id in alert.concerns) == (is_red, is_red)


def test_a_contest_that_is_behind_is_told_its_own_wait(cup, homework, still_clock):
    for team in range(4):
        cup.submit(team)
    pass_time(still_clock, 45)

    page = overview("cup")

    assert "waits about 11 min" in behind().headline
    assert "waits about 7 min" in page
    assert "waits about 11 min" not in page


def test_a_fallback_does_not_lengthen_a_short_wait(cup, homework, still_clock):
    note_pools(["spare"])
    queue.name_fallback("default", "spare")
    numbered_runner(2, tags=["spare"], last_seen_at=still_clock.now())

    assert backlogs.backlogs(still_clock.now())["default"].estimate.least_wait == 60
    assert wait_of(cup, still_clock) == TAKES


def test_only_the_runs_of_other_events_go_before_a_submission(cup, homework, still_clock):
    job = stored(cup.submit(1).job)
    cup.run()
    assert (waiting(job).seconds, wait_of(cup, still_clock)) == (2 * TAKES, 3 * TAKES)

    Event.numbered(3).run()
    assert (waiting(job).seconds, wait_of(cup, still_clock)) == (3 * TAKES, 4 * TAKES)


def test_a_flooding_team_takes_all_turns_of_its_event(cup, homework, still_clock):
    for _ in range(12):
        cup.submit(1)

    assert wait_of(homework, still_clock) == (10 + 11) * TAKES
    assert backlogs.backlogs(still_clock.now())["default"].estimate.wait == (10 + 11) * TAKES


def test_a_backlog_above_the_limit_hides_no_event(cup, homework, still_clock, monkeypatch):
    limited = backlogs._ESTIMATES.replace(str(backlogs.JUDGED_CAP), "4")
    monkeypatch.setattr(backlogs, "_ESTIMATES", limited)
    cup.submit(1)

    estimate = backlogs.backlogs(still_clock.now())["default"].estimate

    assert {turn.event: share.turns for turn, share in estimate.shares.items()} == {homework.id: 4, cup.id: 1}


def test_an_urgent_job_in_a_paused_lane_costs_no_search_of_all_lanes(cup, homework, still_clock):
    prioritise_contest(Activity.objects.get(id=cup.id), Priority.URGENT, by=OPERATOR, reason="")
    cup.submit(1)
    Lane.objects.filter(id=cup.problem.lane_id).update(paused_at=still_clock.now())
    runner = numbered_runner(2)
    with transaction.atomic(), connection.cursor() as cursor:
        # Only the full search and the fallback use this function.
        cursor.execute("DROP FUNCTION judge_circle_order")
        cursor.execute("SELECT job FROM judge_pick(%s, '45 s', '2 min')", [runner])
        [job] = cursor.fetchone()
        transaction.set_rollback(True)

    assert stored(job).lane_id == homework.problem.lane_id
