"""The metric that autoscalers read, and a site whose only fleet is at zero."""

from datetime import timedelta

import pytest
from django.db import connection, transaction

from config.shared.database import database_now
from contests.models import Activity
from contests.problems.offered import offered
from contests.site.problem_set import problem_set_of
from judging import queue
from judging.alerts.current import current_alerts
from judging.capacity import waits
from judging.capacity.why_waiting import Obstacle
from judging.models import Job, Maintenance
from judging.queue.runners.fleet_abilities import abilities_of_members
from judging.sql import functions
from runners.models import Runner
from tests import factories
from tests.factories import ActivityFactory, RoundFactory
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.fleets import Fleet, demand, metric
from tests.support.scenes.runs import connected

pytestmark = pytest.mark.usefixtures("transactional_db")


def why_it_waits() -> list[Obstacle]:
    return [group.wait.first.obstacle for group in waits.heap_groups()]


def test_demand_is_always_there_and_counts_waiting_and_held_jobs(fleet):
    assert demand() == 0
    for _ in range(3):
        factories.submission()
    assert demand() == 3

    member = fleet.join()
    job = member.claim()
    assert demand() == 3
    factories.claimed(factories.box())
    assert demand() == 2
    member.about(job, "report", verdict="Accepted")
    assert demand() == 1
    queue.revoke(fleet.id, by="user:1", reason="over")
    assert demand() == 0


def test_a_fleet_learns_any_ability_on_which_its_members_agree(fleet):
    members = [fleet.join().box.id for _ in range(2)]
    Runner.objects.filter(id__in=members).update(os="windows")
    Runner.objects.filter(id=members[0]).update(arch="aarch64")
    source = (functions.FOLDER / "runners" / "stated_abilities.sql").read_text()

    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute(source[: source.index("$$;") + 2].replace("'product',", "'os', r.os, 'arch', r.arch, 'product',"))
        learned = abilities_of_members(fleet.id)
        transaction.set_rollback(True)

    assert (learned["os"], learned["arch"]) == ("windows", "")


def test_work_that_the_fleet_cannot_claim_is_no_demand(fleet):
    fleet.come_and_go(languages=["python3"])
    paused = factories.work()
    factories.submission(paused)
    queue.pause(paused.lane.id, reason="wrong tests")
    factories.submission(factories.work(pools=("exam",)))
    factories.submission(factories.work(problem_type="other@1"))
    factories.submission(factories.work(external=True))
    factories.submission(props='{"language":"java"}')
    Fleet.add("exam", tags=["exam"])

    assert (demand(), demand("exam")) == (0, 1)
    member = fleet.join()
    assert member.post("runner/jobs/claim").status_code == 204
    factories.submission(props='{"language":"python3"}')
    assert demand() == 1


def test_an_attempt_behind_a_running_one_starts_no_member(fleet):
    sent = factories.submission()
    fleet.join().claim()
    queue.rejudge(sent.submission, by="user:1", reason="again")

    assert demand() == 1


@pytest.mark.parametrize("stopped_by", ["pause", "maintenance"])
def test_a_fleet_that_gets_no_work_needs_members_only_for_what_it_holds(fleet, stopped_by):
    ActivityFactory(opens_at=database_now())
    factories.submission()
    factories.submission()
    member = fleet.join()
    job = member.claim()
    if stopped_by == "pause":
        queue.pause_runner(fleet.id, reason="")
    else:
        queue.switch_maintenance(Maintenance.DRAINING, reason="upgrade")

    assert demand() == 1
    member.about(job, "report", verdict="Accepted")
    assert demand() == 0
    assert member.post("runner/leave").status_code == 204


@first_in_gate(
    ("start", "end", "pools", "expected"),
    [
        (16, 300, [], 0),
        (14, 300, [], 1),
        (14, 300, ["exam"], 0),
        (-290, 10, [], 1),
        (-300, -1, [], 0),
        (-59, None, [], 1),
        (-61, None, [], 0),
        (-61, 100_000, [], 0),
        (None, None, [], 0),
    ],
)
def test_a_contest_keeps_one_member_ready(fleet, start, end, pools, expected):
    now = database_now()
    opens_at, closes_at = (minutes and now + timedelta(minutes=minutes) for minutes in (start, end))
    contest = ActivityFactory(opens_at=opens_at, closes_at=closes_at, pools=pools)
    assert demand() == expected
    RoundFactory(activity=contest)
    assert demand() == expected


def test_a_part_of_a_class_keeps_a_member_of_its_own_pool_ready(fleet):
    Fleet.add("exam", tags=["exam"])
    RoundFactory(activity__opens_at=None, opens_at=database_now() + timedelta(minutes=5), pools=["exam"])

    assert (demand(), demand("exam")) == (0, 1)


def test_zero_becomes_a_fault_when_no_member_comes_for_the_work(fleet, clock):
    fleet.come_and_go()
    clock.forward(seconds=3600)
    factories.submission()
    queue.sweep()
    assert why_it_waits() == [Obstacle.STARTING]
    assert (metric('assize_runners{state="silent"}'), metric('assize_pool_starting_fleets{pool="default"}')) == (0, 1)

    clock.forward(seconds=301)
    queue.sweep()
    assert why_it_waits() == [Obstacle.NONE_CONNECTED]
    assert (demand(), metric('assize_pool_starting_fleets{pool="default"}')) == (1, None)

    fleet.join()
    assert why_it_waits() == [Obstacle.IN_LINE]


def test_work_waits_for_a_resume_if_the_fleet_is_paused(fleet):
    factories.submission()
    queue.pause_runner(fleet.id, reason="")
    assert why_it_waits() == [Obstacle.ALL_PAUSED]

    fleet.join()
    assert why_it_waits() == [Obstacle.ALL_PAUSED]
    assert (demand(), metric('assize_fleet_members{fleet="cloud"}')) == (0, 1)


def test_a_member_that_is_paused_alone_does_not_take_the_place_of_one_that_works(fleet, clock):
    paused = fleet.join()
    queue.pause_runner(paused.box.id, reason="broken")
    assert demand() == 0

    factories.submission()
    queue.sweep()
    assert (demand(), metric('assize_fleet_members{fleet="cloud"}')) == (2, 0)
    assert why_it_waits() == [Obstacle.STARTING]

    clock.forward(seconds=301)
    paused.post("runner/heartbeat")
    assert why_it_waits() == [Obstacle.ALL_PAUSED]
    assert f"fleet {fleet.id}" in [alert.key for alert in current_alerts()]

    fleet.join().claim()
    assert demand() == 2


ODD = [
    {"languages": ["c17"]},
    {"external": True},
    {"problemTypes": ["other@1"]},
]


@first_in_gate("odd", ODD)
def test_an_odd_member_hides_no_work_that_the_others_can_judge(fleet, odd):
    fleet.join()
    newcomer = fleet.join(**odd)
    for _ in range(3):
        factories.submission(props='{"language":"python3"}')
    assert demand() == 3

    queue.sweep()
    assert demand() == 3
    newcomer.post("runner/leave")
    queue.sweep()
    assert demand() == 3


@first_in_gate("odd", ODD)
def test_work_that_nobody_can_judge_starts_one_member_when_the_fleets_memory_is_old(fleet, clock, odd):
    fleet.come_and_go(**odd)
    for _ in range(3):
        factories.submission(props='{"language":"python3"}')
    clock.forward(seconds=14 * 60)
    assert demand() == 0
    clock.forward(seconds=61)
    assert demand() == 1

    fleet.come_and_go(**odd)
    assert demand() == 0
    clock.forward(seconds=15 * 60 + 1)
    assert demand() == 1
    fleet.join()
    assert demand() == 3


def test_an_old_memory_starts_no_member_for_work_that_is_not_the_fleets(fleet, clock):
    fleet.come_and_go()
    paused = factories.work(problem_type="other@1")
    factories.submission(paused)
    queue.pause(paused.lane.id, reason="wrong tests")
    factories.submission(factories.work(pools=("exam",)))
    factories.submission(factories.work(external=True))
    factories.submission(factories.work(problem_type="special@1"))
    clock.forward(seconds=3600)
    connected(types=["special@1"])

    assert demand() == 0


def test_a_killed_member_counts_as_no_runner(fleet, clock):
    fleet.join()
    clock.forward(seconds=50)

    assert [metric(f'assize_runners{{state="{state}"}}') for state in ("idle", "silent")] == [0, 0]
    assert metric('assize_fleet_members{fleet="cloud"}') == 0


@pytest.fixture
def at_zero(lesson, fleet):
    """A class whose only runner is a fleet without members."""
    Runner.objects.filter(id=lesson.runner.box.id).delete()
    Activity.objects.update(opens_at=None)
    fleet.come_and_go(languages=["python3"])
    return lesson


@pytest.mark.exhaustive
def test_at_zero_teams_keep_the_fleets_languages_and_a_run_wakes_it(at_zero, fleet, clock):
    clock.forward(seconds=3600)
    queue.sweep()
    assert [language.id for language in offered(at_zero.contest)] == ["python3"]
    assert demand() == 0

    address = at_zero.start()
    assert demand() == 1
    # A new machine needs longer than a run usually waits.
    clock.forward(seconds=200)
    queue.sweep()
    at_zero.runner = fleet.join()
    queue.sweep()
    at_zero.finish()

    assert at_zero.read(address).status_code == 200
    assert (Job.objects.get().state, demand()) == ("completed", 0)


def test_a_run_is_cancelled_if_the_fleet_never_starts(at_zero, clock):
    at_zero.start()
    queue.sweep()
    clock.forward(seconds=301)
    queue.sweep()

    assert (Job.objects.get().state, demand()) == ("cancelled", 0)


def test_a_paused_fleet_offers_no_runs(at_zero, fleet):
    queue.pause_runner(fleet.id, reason="")

    assert at_zero.post().status_code != 303
    assert not Job.objects.exists()


@pytest.mark.parametrize("ended_by", ["revoking", "pausing", "killing"])
def test_a_run_waits_for_a_new_member_although_an_earlier_one_is_still_listed(at_zero, fleet, clock, ended_by):
    earlier = fleet.join()
    if ended_by == "revoking":
        queue.revoke(earlier.box.id, by="user:1", reason="odd")
    elif ended_by == "pausing":
        queue.pause_runner(earlier.box.id, reason="odd")
    at_zero.start()

    clock.forward(seconds=200)
    if ended_by == "pausing":
        earlier.post("runner/heartbeat")
    queue.sweep()

    assert Job.objects.get().state == "queued"


def test_teams_have_the_languages_of_all_present_members(at_zero, fleet):
    def languages() -> set[str]:
        queue.sweep()
        return {language.id for language in problem_set_of(at_zero.contest).languages}

    old = fleet.join(languages=["python3", "java"])
    fleet.join(languages=["python3", "c17"])
    assert languages() == {"python3", "java", "c17"}

    old.post("runner/leave")
    assert languages() == {"python3", "c17"}


def test_members_that_come_and_go_leave_the_contests_problems_cached(at_zero, fleet):
    def declared(host: str) -> dict:
        return {"machine": {"languages": ["python3"], "host": host}}

    fleet.come_and_go(**declared("pod-1"))
    cached = problem_set_of(at_zero.contest)

    fleet.join(**declared("pod-2"))
    fleet.join(**declared("pod-3"))
    queue.sweep()

    assert problem_set_of(at_zero.contest) is cached
