"""A pool's fallback gets jobs that have waited, and its failures end none."""

import json
from dataclasses import replace
from datetime import timedelta
from uuid import UUID, uuid4

import pytest
from django.conf import settings
from django.db import connection

from config.shared.database import Clock
from judging import queue
from judging.ledger.audit.explain import history_of
from judging.models import Lane, LeaseToken, Maintenance, Problem
from judging.queue import ClaimedJob, Nothing, Report
from judging.queue.reap import end_expired_leases
from judging.queue.runners.blame import recent_leases
from judging.queue.runners.pause_failing import held_back_runners
from judging.rules.states import Priority
from runners.agent import PRODUCT
from runners.agent.running import RUN_TYPE
from runners.models import Runner
from runners.registration import note_pools
from tests import factories
from tests.support.jobs.ledger import equal, records
from tests.support.jobs.plans import pages_read
from tests.support.jobs.queue import BROKEN, claimed, release, report, stored
from tests.support.pages.reading import words

ACCEPTED = json.dumps({"results": [{"exit_code": 0, "stdout": '{"verdict": "Accepted"}'}]}).encode()
BLANK = ACCEPTED.replace(b"Accepted", b" ")


@pytest.fixture
def spare(one_problem):
    """A runner of the fallback of `default`."""
    note_pools(["spare"])
    queue.name_fallback("default", "spare")
    return one_problem.runner("spare-1", tags=["spare"])


@pytest.fixture
def waited(one_problem, spare, clock):
    """A job of `default` that has waited for its minute."""
    job = one_problem.submit().job
    clock.forward(seconds=60)
    return job


@pytest.mark.quick
def test_a_job_is_offered_after_a_minute_and_its_lease_says_so(one_problem, spare, clock):
    job = one_problem.submit().job
    clock.forward(seconds=55)
    assert queue.claim(spare) is Nothing.WANT_OF_WORK
    clock.forward(seconds=5)

    report(claimed(spare))

    assert (stored(job).state, LeaseToken.objects.get().is_fallback) == ("completed", True)
    equal()


def test_events_take_turns_at_a_fallback_whatever_it_judges_in_between(one_problem, spare, clock):
    helped = [one_problem.other_lane(event=UUID(int=number)) for number in (1, 3)]
    own = one_problem.other_lane(event=UUID(int=2), pools=["spare"])
    for lane in sorted(2 * helped):
        one_problem.submit(lane=lane)
    clock.forward(seconds=60)

    served = set()
    for _ in helped:
        one_problem.submit(lane=own)
        assert claimed(spare).row.lane == own
        served.add(claimed(spare).row.lane)

    assert served == set(helped)


@pytest.mark.parametrize("priority", [Priority.URGENT, Priority.CONTEST])
def test_a_fallbacks_own_runs_take_turns_with_its_help(one_problem, spare, clock, priority):
    runner = one_problem.runner("spare-2", tags=["spare"], problem_types=[factories.STANDARD_IO, RUN_TYPE])
    helped = one_problem.other_lane(priority=priority)
    runs = one_problem.other_lane(priority=priority, pools=["spare"], problem_type=RUN_TYPE)
    for lane in 4 * [helped, runs]:
        one_problem.submit(lane=lane)
    clock.forward(seconds=60)

    assert [claimed(runner).row.lane for _ in range(4)] == 2 * [runs, helped]


def test_the_class_decides_first_and_then_whose_work_it_is(one_problem, spare, clock):
    jobs = {}
    for priority in reversed(Priority):
        jobs["helped", priority] = one_problem.submit(lane=one_problem.other_lane(priority=priority)).job
        jobs["own", priority] = one_problem.submit(lane=one_problem.other_lane(priority=priority, pools=["spare"])).job
    clock.forward(seconds=60)

    taken = [claimed(spare).row.id for _ in range(8)]

    in_order = [(whose, priority) for priority in Priority for whose in ("own", "helped")]
    assert taken == [jobs[whose, priority] for whose, priority in in_order if whose == "own" or priority <= Priority.PRACTICE]
    assert queue.claim(spare) is Nothing.WANT_OF_WORK
    assert LeaseToken.objects.filter(is_fallback=True).count() == 3


def test_a_young_job_hides_no_older_one_behind_it(one_problem, spare, clock):
    older = one_problem.submit().job
    queue.prioritise(older, Priority.PRACTICE, by="user:1", reason="later")
    clock.forward(seconds=60)
    for _ in range(5):
        one_problem.submit()

    assert claimed(spare).row.id == older


def test_a_run_is_never_offered(one_problem, spare, clock):
    runs = one_problem.runner("spare-2", tags=["spare"], problem_types=[RUN_TYPE])
    one_problem.submit(lane=one_problem.other_lane(problem_type=RUN_TYPE))
    clock.forward(seconds=60)

    assert queue.claim(runs) is Nothing.WANT_OF_WORK


def test_a_paused_queue_and_maintenance_stop_a_fallback_too(one_problem, spare, waited):
    queue.pause(one_problem.lane, reason="wrong tests")
    assert queue.claim(spare) is Nothing.WANT_OF_WORK
    queue.resume(one_problem.lane)
    queue.switch_maintenance(Maintenance.DRAINING, reason="upgrade")
    assert queue.claim(spare) is Nothing.SHUT


def test_a_fallbacks_own_fallback_does_not_count(one_problem, waited):
    far = one_problem.runner("far-1", tags=["far"])
    note_pools(["far"])
    queue.name_fallback("spare", "far")

    assert queue.claim(far) is Nothing.WANT_OF_WORK


def test_two_pools_can_be_each_others_fallback(one_problem, spare, box_1, clock):
    queue.name_fallback("spare", "default")
    for lane, helper in ((one_problem.lane, spare), (one_problem.other_lane(pools=["spare"]), box_1)):
        job = one_problem.submit(lane=lane).job
        clock.forward(seconds=60)
        report(claimed(helper))
        assert LeaseToken.objects.get(job=job).is_fallback

    equal()


def test_a_runner_of_both_pools_takes_the_job_as_its_own(one_problem, waited):
    claimed(one_problem.runner("both", tags=["default", "spare"]))

    assert not LeaseToken.objects.get().is_fallback


def test_without_the_fallback_nothing_is_offered(spare, waited):
    queue.name_fallback("default", None)

    assert queue.claim(spare) is Nothing.WANT_OF_WORK


def _on_channel(end):
    def fail(runner, clock):
        row = queue.claim_on_channel(runner).row
        queue.start(row.id, token=row.token)
        end(row, clock)

    return fail


def _over_the_limit(row, clock):
    while queue.beat(row.id, token=row.token) is queue.Answer.ACK:
        clock.forward(seconds=80)


def _falls_silent(runner, clock):
    queue.progress((row := claimed(runner).row).id, token=row.token, runner=runner)
    clock.forward(seconds=601)
    end_expired_leases()


def _never_answers(runner, clock):
    claimed(runner)
    clock.forward(seconds=601)
    end_expired_leases()


FAILURES = {
    "reported": lambda runner, _: report(claimed(runner), BROKEN),
    "unjudgeable": lambda runner, _: report(claimed(runner), Report(infrastructure_failure=True, unjudgeable=True, failure_reason="no")),
    "no room": lambda runner, _: report(claimed(runner), Report(infrastructure_failure=True, failure_reason="no room", room_mib=64)),
    "silent": _falls_silent,
    "never heard": _never_answers,
    "answer lost": lambda runner, _: queue.undo_delivery((row := claimed(runner).row).id, token=row.token),
    "released": lambda runner, _: release(claimed(runner)),
    "returned": lambda runner, _: queue.give_back(claimed(runner).row.id, by="user:1", reason="it hangs"),
    "failed": _on_channel(lambda row, _: queue.fail(row.id, runner=row.runner, token=row.token, output=b"{}", error="no image")),
    "cancelled": _on_channel(lambda row, _: queue.abandon(row.id, runner=row.runner, token=row.token)),
    "unreadable": _on_channel(lambda row, _: queue.finish(row.id, runner=row.runner, token=row.token, output=b'{"results": []}')),
    "blank": _on_channel(lambda row, _: queue.finish(row.id, runner=row.runner, token=row.token, output=BLANK)),
    "over the limit": _on_channel(_over_the_limit),
}


@pytest.mark.parametrize("failure", FAILURES)
def test_a_fallbacks_failure_costs_the_job_nothing_and_that_runner_gets_it_twice(one_problem, box_1, spare, clock, failure):
    Problem.objects.update(timeout_seconds=10, max_deliveries=2)
    job = one_problem.submit().job
    report(claimed(box_1), BROKEN)
    clock.forward(minutes=3)

    for _ in range(2):
        FAILURES[failure](spare, clock)

    row = stored(job)
    assert (row.state, row.deliveries, row.releases, row.refunds) == ("queued", 1, 0, 0)
    clock.forward(minutes=11)
    assert queue.claim(spare) is Nothing.WANT_OF_WORK
    assert report(claimed(one_problem.runner("spare-2", tags=["spare"]))).state == "completed"
    equal()


def test_what_a_team_can_cause_is_not_held_against_a_fallback(one_problem, spare, clock):
    for _ in range(3):
        one_problem.submit()
    clock.forward(seconds=60)
    for _ in range(3):
        FAILURES["unjudgeable"](spare, clock)

    assert recent_leases() == []


def test_equal_small_spares_leave_a_greedy_job_to_a_larger_one(one_problem, spare, waited):
    small, large = (one_problem.runner(f"spare-{room}", tags=["spare"], room_mib=room) for room in (64, 4096))
    FAILURES["no room"](spare, None)

    assert queue.claim(small) is Nothing.WANT_OF_WORK
    assert claimed(large).row.id == waited


def test_a_fallback_that_only_stopped_gets_the_job_again(spare, waited):
    release(claimed(spare))

    assert claimed(spare).row.id == waited


def test_a_problem_with_one_lease_gets_no_help(one_problem, box_1, spare, clock):
    Problem.objects.update(max_deliveries=1)
    job = one_problem.submit().job
    clock.forward(seconds=60)

    assert queue.claim(spare) is Nothing.WANT_OF_WORK
    assert claimed(box_1).row.id == job


def test_the_ledger_says_why_the_lease_was_given_back_in_a_version_that_older_readers_skip(spare, waited):
    report(claimed(spare), BROKEN)

    *earlier, returned = records(stored(waited).thread_id)
    assert (returned.type, returned.v, returned.data["fallback"]) == ("requeued", 3, True)
    assert {record.v for record in earlier} == {2}
    assert "this lease does not count, because it was a fallback's." in " ".join(history_of(returned.thread))


def test_the_jobs_page_lists_a_fallbacks_failures_and_blames_no_problem(one_problem, spare, waited):
    for runner in (spare, one_problem.runner("spare-2", tags=["spare"])):
        report(claimed(runner), BROKEN)

    page = words(factories.logged_in(factories.UserFactory(superuser=True)).get(f"/admin/judging/job/{waited}/", follow=True))

    assert "the checker crashed" in page
    assert "lies with the submission" not in page


def seen(*runners):
    Runner.objects.filter(id__in=runners).update(last_seen_at=Clock())


def test_a_spare_that_has_failed_less_goes_first_and_hides_no_later_job(one_problem, spare, clock):
    other = one_problem.runner("spare-2", tags=["spare"])
    jobs = [one_problem.submit().job for _ in range(6)]
    clock.forward(seconds=60)
    seen(other)

    for job in jobs:
        failing = claimed(spare)
        assert failing.row.id == job
        report(failing, BROKEN)

    assert queue.claim(spare) is Nothing.WANT_OF_WORK
    assert claimed(other).row.id == jobs[0]


def test_a_broken_runner_of_the_pool_leaves_a_job_to_a_spare_also_in_its_first_minute(one_problem, box_1, spare, clock):
    job = one_problem.submit().job
    seen(spare)
    report(claimed(box_1), BROKEN)

    assert queue.claim(box_1) is Nothing.WANT_OF_WORK
    clock.forward(seconds=60)
    assert claimed(spare).row.id == job


@pytest.mark.parametrize("why_not", ["class", "silent", "tries"])
def test_a_job_is_not_left_to_a_spare_that_would_not_take_it(one_problem, box_1, spare, clock, why_not):
    job = one_problem.submit().job
    clock.forward(seconds=60)
    if why_not == "class":
        queue.prioritise(job, Priority.REJUDGE, by="user:1", reason="later")
    for _ in range(2 if why_not == "tries" else 0):
        release(claimed(spare))
    Runner.objects.filter(id=spare).update(product=PRODUCT, last_seen_at=Clock())
    clock.forward(seconds=settings.LIMITS.silent_after.seconds + 1 if why_not == "silent" else 0)

    report(claimed(box_1), BROKEN)

    assert claimed(box_1).row.id == job


@pytest.mark.parametrize(("limit", "silence", "is_left"), [(20, 30, False), (90, 60, True)])
def test_the_setting_says_when_a_spare_is_too_silent_to_wait_for(one_problem, box_1, spare, clock, settings, *, limit, silence, is_left):
    settings.LIMITS = replace(settings.LIMITS, silent_after=timedelta(seconds=limit))
    one_problem.submit()
    Runner.objects.filter(id=spare).update(product=PRODUCT, last_seen_at=Clock())
    clock.forward(seconds=silence)

    report(claimed(box_1), BROKEN)

    assert (queue.claim(box_1) is Nothing.WANT_OF_WORK) == is_left


def _fail_for_three_teams(one_problem, runner, clock):
    jobs = [one_problem.submit(author=uuid4()).job for _ in range(3)]
    clock.forward(seconds=60)
    for job in jobs:
        report(claimed(runner), BROKEN)
        queue.cancel(job, by="user:1", reason="enough")


def test_a_runner_that_is_held_back_leaves_to_a_spare_only_what_that_takes(one_problem, box_1, spare, clock):
    _fail_for_three_teams(one_problem, box_1, clock)
    one_problem.submit()
    rejudging = one_problem.submit().job
    queue.prioritise(rejudging, Priority.REJUDGE, by="user:1", reason="later")
    seen(spare)

    assert claimed(box_1).row.id == rejudging
    assert queue.claim(box_1) is Nothing.HELD_BACK
    assert list(held_back_runners()) == [box_1]


@pytest.mark.exhaustive
def test_the_empty_claim_of_a_runner_that_is_held_back_does_not_grow_with_the_queue(one_problem, box_1, spare, clock):
    _fail_for_three_teams(one_problem, box_1, clock)

    def pages_with(more_jobs):
        for _ in range(more_jobs):
            one_problem.submit(author=uuid4())
        # The statistics that earlier tests have left would choose the plans.
        with connection.cursor() as cursor:
            cursor.execute("ANALYZE judging_job, judging_thread")
        seen(spare)
        assert queue.claim(box_1) is Nothing.HELD_BACK
        return pages_read("SELECT answer FROM judge_pick(%s, '45 s', '2 min')", box_1)

    few = pages_with(30)

    # Ten times the jobs make the indexes deeper.
    assert pages_with(270) < 1.5 * few


@pytest.mark.parametrize("tags", [["spare"], []])
def test_a_failing_spare_is_held_back_only_while_another_runner_can_take_over(one_problem, spare, clock, tags):
    _fail_for_three_teams(one_problem, spare, clock)
    jobs = [one_problem.submit().job for _ in range(2)]
    clock.forward(seconds=60)
    assert claimed(spare).row.id == jobs[0]

    seen(one_problem.runner("other", tags=tags))

    assert queue.claim(spare) is Nothing.HELD_BACK


def test_a_spare_does_not_wait_for_a_runner_that_is_held_back(one_problem, box_1, spare, clock):
    _fail_for_three_teams(one_problem, box_1, clock)
    job = one_problem.submit().job
    clock.forward(seconds=60)
    seen(box_1, spare)
    report(claimed(spare), BROKEN)

    assert claimed(spare).row.id == job


def test_a_late_result_on_the_channel_is_still_the_fallbacks(spare, waited, clock):
    row = queue.claim_on_channel(spare).row
    queue.start(row.id, token=row.token)
    clock.forward(seconds=101)
    queue.lose(row.id, token=row.token)

    assert queue.finish(row.id, runner=spare, token=row.token, output=b"{}") is None
    assert stored(waited).state == "queued"
    assert queue.process(queue.finish(row.id, runner=spare, token=row.token, output=ACCEPTED))

    assert stored(waited).state == "completed"
    assert list(LeaseToken.objects.values_list("is_fallback", flat=True)) == [True, True]
    equal()


def test_a_long_job_of_the_fallbacks_own_gives_way_to_the_pool_that_it_helps(one_problem, spare, clock):
    one_problem.submit(lane=one_problem.other_lane(pools=["spare"], priority=Priority.JURY))
    long_job = claimed(spare).row
    one_problem.submit()
    clock.forward(seconds=60)

    passing = queue.give_way(long_job.id, token=long_job.token, runner=spare)

    assert isinstance(passing, ClaimedJob)
    assert Lane.objects.get(id=passing.row.lane).pools == ["default"]
