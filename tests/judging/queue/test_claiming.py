"""The job that a claim gets, and the order of jobs."""

from concurrent.futures import ThreadPoolExecutor

import pytest

from contests.pools.routing import assign, retag_activity, retag_round
from judging import queue
from judging.errors import RunnerNotApproved
from judging.models import Installation, Job, Lane, Maintenance, Problem
from judging.queue import Nothing
from judging.transactions import joint_transaction
from runners.keys import new_id
from tests.factories import ActivityFactory, ProblemFactory, ProblemVersionFactory, RoundFactory
from tests.support.jobs.locks import until_waiting
from tests.support.jobs.meeting import in_threads
from tests.support.jobs.queue import OPERATOR, claimed, release, report, stored

pytestmark = pytest.mark.quick


@pytest.mark.parametrize(
    "fields",
    [
        {"problem_types": ["icpc@1"]},
        {"problem_types": ["standard-io@1 "]},
        {"problem_types": []},
        {"external": True},
        {"tags": ["finals"]},
    ],
)
def test_a_runner_that_does_not_fit_gets_nothing(one_problem, fields):
    one_problem.submit()

    assert not isinstance(queue.claim(one_problem.runner(**fields)), queue.ClaimedJob)


def test_external_work_goes_to_external_runners_alone_and_only_when_the_switch_is_on(one_problem, box_1):
    one_problem.submit(lane=one_problem.other_lane(external=True))
    forwarder = one_problem.runner(external=True)

    assert queue.claim(box_1) is Nothing.WANT_OF_WORK
    assert queue.claim(forwarder) is Nothing.SHUT
    queue.switch_external(True)
    assert claimed(forwarder)


@pytest.mark.gate
@pytest.mark.parametrize(
    ("work", "tags", "fits"),
    [
        (["default"], [], True),
        (["default"], ["default"], True),
        (["finals"], ["finals"], True),
        (["finals", "spare"], ["spare", "other"], True),
        (["finals"], ["default"], False),
        (["finals"], [], False),
        (["Finals"], ["finals"], False),
    ],
)
def test_pools_meet_by_any_common_tag(one_problem, work, tags, fits):
    one_problem.submit(lane=one_problem.other_lane(pools=work))

    assert isinstance(queue.claim(one_problem.runner(tags=tags)), queue.ClaimedJob) is fits


@pytest.mark.parametrize("state", ["pending", "revoked", "unknown"])
def test_a_runner_without_approval_is_refused(one_problem, state):
    runner = new_id() if state == "unknown" else one_problem.runner(approved=state == "revoked")
    if state == "revoked":
        queue.revoke(runner, by=OPERATOR, reason="lost")

    with pytest.raises(RunnerNotApproved):
        queue.claim(runner)


@pytest.mark.parametrize("level", [Maintenance.DRAINING, Maintenance.CLOSED])
def test_nothing_is_handed_out_in_maintenance_and_all_of_it_afterwards(one_problem, box_1, level):
    one_problem.submit()
    queue.switch_maintenance(level, reason="new switch")

    assert queue.claim(box_1) is Nothing.SHUT
    queue.switch_maintenance(Maintenance.OPEN)
    assert claimed(box_1)


def test_a_drain_closes_when_nothing_runs_and_keeps_its_first_time_and_reason(one_problem, box_1):
    one_problem.submit()
    job = claimed(box_1)
    first = queue.switch_maintenance(Maintenance.DRAINING, reason="new switch")
    queue.sweep()
    again = queue.switch_maintenance(Maintenance.DRAINING, reason="something else")

    assert (again.level, again.since, again.reason) == (Maintenance.DRAINING, first.since, "new switch")
    report(job)
    queue.sweep()
    assert queue.switch_maintenance(Maintenance.CLOSED).since == first.since


def test_a_drain_closes_after_its_time_even_when_something_runs(one_problem, box_1, clock):
    one_problem.submit()
    claimed(box_1, lease_seconds=3600)
    queue.switch_maintenance(Maintenance.DRAINING, reason="new switch")
    clock.forward(seconds=299)
    assert not queue.close_if_drained()
    clock.forward(seconds=2)

    assert queue.close_if_drained()


def test_a_drain_does_not_close_over_a_claim_under_way(one_problem, box_1):
    """The claim began before the drain, so its holder must be able to report."""
    one_problem.submit()
    with ThreadPoolExecutor(1) as pool:
        with joint_transaction():
            claimed(box_1)
            assert in_threads(lambda: queue.switch_maintenance(Maintenance.DRAINING, reason="new switch"))
            closing = pool.submit(in_threads, queue.close_if_drained)
            until_waiting(1)
        assert closing.result(60) == [False]

    assert Job.objects.get().state == "running"
    assert Installation.objects.get().level == Maintenance.DRAINING


def test_the_oldest_goes_first_and_what_comes_back_keeps_its_place(one_problem, box_1):
    receipts = [one_problem.submit() for _ in range(3)]
    release(claimed(box_1))

    assert [claimed(box_1).row.id for _ in range(3)] == [receipt.job for receipt in receipts]


def test_lanes_are_served_in_one_order_of_age(one_problem, box_1):
    other = one_problem.other_lane()
    receipts = [one_problem.submit(lane=lane) for lane in (other, one_problem.lane, other, one_problem.lane)]

    assert [claimed(box_1).row.id for _ in range(4)] == [receipt.job for receipt in receipts]


@pytest.mark.exhaustive
def test_work_behind_a_long_foreign_head_is_found_in_its_own_order(one_problem, box_1):
    foreign = one_problem.other_lane(pools=["finals"])
    for _ in range(40):
        one_problem.submit(lane=foreign)
    mine = [one_problem.submit(lane=one_problem.other_lane()) for _ in range(3)]

    assert [claimed(box_1).row.id for _ in range(3)] == [receipt.job for receipt in mine]
    assert queue.claim(box_1) is Nothing.WANT_OF_WORK


def test_priority_classes_come_before_age(one_problem, box_1):
    jury, practice, contest = (one_problem.submit(lane=one_problem.other_lane(priority=n)) for n in (4, 2, 1))
    rejudged = one_problem.submit()
    report(claimed(box_1))  # contest, the oldest of its class
    report(claimed(box_1))  # the one to be rejudged
    again = one_problem.rejudge(rejudged.submission)
    urgent = one_problem.rejudge(contest.submission, urgent=True)

    assert [claimed(box_1).row.id for _ in range(4)] == [urgent, practice.job, again, jury.job]


def test_a_paused_lane_keeps_its_work_and_gives_it_out_in_order_when_resumed(one_problem, box_1):
    queue.pause(one_problem.lane, reason="the checker crashes")
    receipts = [one_problem.submit() for _ in range(3)]

    assert queue.claim(box_1) is Nothing.WANT_OF_WORK
    queue.resume(one_problem.lane)
    assert [claimed(box_1).row.id for _ in range(3)] == [receipt.job for receipt in receipts]


def test_a_rejudge_waits_for_the_attempt_a_runner_holds(one_problem, box_1, box_2):
    receipt = one_problem.submit()
    held = claimed(box_1)
    again = one_problem.rejudge(receipt.submission)

    assert queue.claim(box_2) is Nothing.WANT_OF_WORK
    report(held)
    assert claimed(box_2).row.id == again


def test_a_rejudge_ends_a_queued_sibling_which_no_runner_ever_sees(one_problem, box_1):
    receipt = one_problem.submit()
    again = one_problem.rejudge(receipt.submission)

    assert (stored(receipt.job).state, stored(receipt.job).replaced_by) == ("superseded", again)
    assert claimed(box_1).row.id == again
    assert queue.claim(box_1) is Nothing.WANT_OF_WORK


def test_a_returned_attempt_goes_before_the_rejudge_that_waited_for_it(one_problem, box_1, box_2, clock):
    receipt = one_problem.submit()
    held = claimed(box_1)
    queue.progress(held.row.id, token=held.row.token, runner=box_1)
    again = one_problem.rejudge(receipt.submission)
    clock.forward(seconds=1300)

    assert claimed(box_2).row.id == receipt.job
    assert stored(again).state == "queued"


def test_an_urgent_rejudge_overtakes_a_delivery_that_expired_unheard(one_problem, box_1, box_2, clock):
    receipt = one_problem.submit()
    held = claimed(box_1)
    urgent = one_problem.rejudge(receipt.submission, urgent=True)
    assert report_is_open(held)
    clock.forward(seconds=601)

    assert claimed(box_2).row.id == urgent
    assert stored(receipt.job).state == "queued"


def test_a_claim_meets_every_expired_lease_and_not_only_the_longest_expired(one_problem, box_1, box_2, clock):
    """A foreign one that expired first must not hide the one this runner may take."""
    foreign = one_problem.runner(tags=["finals"])
    one_problem.submit(lane=one_problem.other_lane(pools=["finals"]))
    claimed(foreign)
    receipt = one_problem.submit()
    claimed(box_1)
    clock.forward(seconds=601)

    assert claimed(box_2).row.id == receipt.job


def test_many_expired_leases_never_keep_a_claim_from_work_that_waits(one_problem, box_1, box_2, clock):
    expired = [one_problem.submit() for _ in range(20)]
    for _ in expired:
        claimed(box_1)
    clock.forward(seconds=601)
    one_problem.submit()

    assert claimed(box_2)


def report_is_open(job) -> bool:
    return stored(job.row.id).token == job.row.token


def test_an_urgent_job_that_comes_back_unstarted_gives_way_to_a_newer_urgent_one(one_problem, box_1):
    receipt = one_problem.submit()
    first = one_problem.rejudge(receipt.submission, urgent=True)
    held = claimed(box_1)
    second = one_problem.rejudge(receipt.submission, urgent=True)
    release(held)

    assert held.row.id == first
    assert (stored(first).state, stored(first).replaced_by) == ("superseded", second)
    assert claimed(box_1).row.id == second


def test_attempts_are_numbered_in_order(one_problem, box_1):
    receipt = one_problem.submit()
    for _ in range(3):
        one_problem.rejudge(receipt.submission)

    assert list(Job.objects.order_by("created_at").values_list("attempt", flat=True)) == [1, 2, 3, 4]


def test_a_claimed_job_carries_what_was_sent_and_nothing_of_its_siblings(one_problem, box_1):
    one_problem.submit(props='{"language":"python3"}')
    job = claimed(box_1)

    assert (job.props, job.config, job.version_props) == ('{"language":"python3"}', "", "")
    assert (job.package, job.package_sha256, job.problem_type) == (None, "", "standard-io@1")


def test_a_runner_that_started_first_serves_a_contest_made_later(transactional_db, box_1):
    assert queue.claim(box_1) is Nothing.WANT_OF_WORK
    problem = ProblemFactory(slug="late", title="Late")
    version = ProblemVersionFactory(problem=problem)
    round_ = RoundFactory(activity=ActivityFactory(slug="late", title="Late"), title="One")
    lane = assign(round_, problem, slug="A").lane_id
    queue.submit(queue.NewSubmission(lane=lane, version=version.id, files=()), actor=OPERATOR)

    assert claimed(box_1)


def test_retagging_redirects_work_that_is_already_waiting(one_problem, box_1):
    activity = ActivityFactory(slug="finals", title="Finals")
    pinned = RoundFactory(activity=activity, title="Pinned", position=1, pools=["attic"])
    loose = RoundFactory(activity=activity, title="Loose", position=2)
    problem = Problem.objects.get()
    lanes = [assign(round_, problem, slug="A").lane_id for round_ in (pinned, loose)]
    for lane in lanes:
        one_problem.submit(lane=lane)
    room = one_problem.runner(tags=["room-5"])

    retag_activity(activity.id, pools=["Room-5 "])
    assert claimed(room).row.lane == lanes[1]
    assert queue.claim(room) is Nothing.WANT_OF_WORK
    retag_round(pinned.id, pools=["room-5"])
    assert claimed(room).row.lane == lanes[0]
    retag_round(pinned.id, pools=[])
    assert Lane.objects.get(id=lanes[0]).pools == ["room-5"]


def test_retagging_a_runner_counts_from_its_next_look(one_problem, box_1):
    one_problem.submit(lane=one_problem.other_lane(pools=["finals"]))

    assert queue.claim(box_1) is Nothing.WANT_OF_WORK
    assert queue.retag(box_1, tags=[" Finals", "finals", ""]) == ["finals"]
    assert claimed(box_1)


def test_an_active_lane_is_put_to_rest_by_the_sweep_and_woken_by_work(one_problem, box_1):
    one_problem.submit()
    assert Lane.objects.get(id=one_problem.lane).active
    claimed(box_1)
    assert queue.sweep().idle_lanes == 1
    assert not Lane.objects.get(id=one_problem.lane).active
    one_problem.submit()
    assert Lane.objects.get(id=one_problem.lane).active


def test_a_lane_at_rest_is_woken_by_the_result_that_uncovers_work(one_problem, box_1):
    one_problem.submit(thread_key="t")
    one_problem.submit(thread_key="t")
    job = claimed(box_1)
    queue.sweep()
    assert not Lane.objects.get(id=one_problem.lane).active

    report(job)

    assert Lane.objects.get(id=one_problem.lane).active
    assert claimed(box_1).row.attempt == 1


def test_a_rejudge_judges_by_the_newest_version_and_the_first_judging_by_what_was_sent_to(one_problem, box_1):
    receipt = one_problem.submit()
    newer = ProblemVersionFactory(problem=Problem.objects.get(), number=2, props='{"mended":true}')
    first = claimed(box_1)
    report(first)
    one_problem.rejudge(receipt.submission)
    again = claimed(box_1)

    assert (first.row.version, first.version_props) == (one_problem.version, "")
    assert (again.row.version, again.version_props) == (newer.id, '{"mended":true}')


def test_a_rejudge_in_a_pinned_lane_keeps_to_the_pinned_version(one_problem, box_1):
    receipt = one_problem.submit()
    ProblemVersionFactory(problem=Problem.objects.get(), number=2)
    Lane.objects.filter(id=one_problem.lane).update(version=one_problem.version)
    report(claimed(box_1))
    one_problem.rejudge(receipt.submission)

    assert claimed(box_1).row.version == one_problem.version
