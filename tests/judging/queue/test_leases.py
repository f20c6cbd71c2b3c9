"""The rules of a lease."""

import pytest
from django.db import transaction

from judging import queue
from judging.errors import (
    JobStateWrong,
    LeaseForeign,
    LeaseMalformed,
    LeaseStale,
    NotFound,
    RunnerNotApproved,
    VerdictMissing,
    VerdictTooLong,
)
from judging.models import LeaseToken, Problem, Result
from judging.queue import Nothing, Report
from judging.rules.states import JobState
from runners import registration
from runners.keys import new_id
from runners.models import Runner
from tests.support.jobs.queue import ACCEPTED, BROKEN, OPERATOR, WRONG, claimed, renew, report, stored, token_of

pytestmark = pytest.mark.quick


def test_a_runner_that_lost_its_lease_cannot_report(one_problem, box_1, box_2, clock):
    one_problem.submit()
    stale = claimed(box_1)
    clock.forward(seconds=601)
    queue.sweep()
    fresh = claimed(box_2)

    with pytest.raises(LeaseStale):
        report(stale)

    assert report(fresh, WRONG).state is JobState.COMPLETED
    assert Result.objects.get().verdict == "Wrong answer"


def test_a_killed_runners_job_is_attempt_one_of_the_same_job_under_a_new_token(one_problem, box_1, box_2, clock):
    receipt = one_problem.submit()
    first = claimed(box_1)
    renew(first)
    clock.forward(seconds=601)
    queue.sweep()
    second = claimed(box_2)

    assert (second.row.id, second.row.attempt, second.row.deliveries) == (receipt.job, 1, 2)
    assert second.row.token != first.row.token
    assert LeaseToken.objects.get(token=token_of(first)).ending == "expired"


@pytest.mark.parametrize(("past", "state"), [(595, "running"), (600, "queued"), (601, "queued")])
def test_the_sweep_takes_a_job_at_its_deadline_and_not_before(one_problem, box_1, clock, past, state):
    receipt = one_problem.submit()
    renew(claimed(box_1))
    clock.forward(seconds=past)
    queue.sweep()

    assert stored(receipt.job).state == state


def test_an_expired_lease_that_nobody_took_still_renews_and_reports(one_problem, box_1, clock):
    one_problem.submit()
    job = claimed(box_1)
    clock.forward(seconds=700)

    assert renew(job).until > clock.now()
    assert report(job).state is JobState.COMPLETED


def test_renewing_never_shortens(one_problem, box_1, clock):
    one_problem.submit()
    job = claimed(box_1, lease_seconds=900)

    assert renew(job, seconds=60).until == job.until
    clock.forward(seconds=100)
    assert renew(job, seconds=900).until > job.until


def test_a_renewal_without_a_length_is_by_the_granted_lease(one_problem, box_1, clock):
    one_problem.submit()
    job = claimed(box_1, lease_seconds=120)
    clock.forward(seconds=50)

    assert 110 <= (renew(job).until - clock.now()).total_seconds() <= 120


@pytest.mark.parametrize(
    ("asked", "granted"), [(None, 600), (59, 60), (60, 60), (3600, 3600), (3601, 3600), (-5, 60), (1e300, 3600), (90.9, 90)]
)
def test_a_lease_is_clamped_and_never_refused(one_problem, box_1, asked, granted):
    one_problem.submit()

    assert claimed(box_1, lease_seconds=asked).row.granted == granted


def test_a_delivery_heard_of_once_counts_when_it_is_lost(one_problem, box_1, clock):
    receipt = one_problem.submit()
    job = claimed(box_1)
    queue.progress(job.row.id, token=job.row.token, runner=box_1)
    clock.forward(seconds=1201)
    queue.sweep()

    assert (stored(receipt.job).deliveries, stored(receipt.job).refunds) == (1, 0)


@pytest.mark.parametrize(("verdict", "refusal"), [(" ", VerdictMissing), ("x" * 65, VerdictTooLong)])
def test_a_report_refused_for_its_verdict_was_heard_all_the_same(one_problem, box_1, verdict, refusal):
    """Anything a runner did answer against counts."""
    receipt = one_problem.submit()
    job = claimed(box_1)

    with pytest.raises(refusal):
        report(job, Report(verdict=verdict))
    assert (stored(receipt.job).state, stored(receipt.job).heard) == ("running", True)
    assert report(job).state is JobState.COMPLETED


def test_five_infrastructure_failures_fail_the_job_with_the_last_reason_and_no_score(one_problem, box_1):
    receipt = one_problem.submit()
    for n in range(5):
        answer = report(claimed(box_1), Report(infrastructure_failure=True, failure_reason=f"no disk {n}", score=3.0))

    result = Result.objects.get()
    assert (answer.state, answer.result) == (JobState.FAILED, result.id)
    assert stored(receipt.job).reason == "Given up after 5 deliveries: infrastructure failure: no disk 4"
    assert (result.verdict, result.score, result.failure_reason) == ("", None, "no disk 4")


def test_an_infrastructure_failure_below_the_cap_goes_back_with_its_reason_and_no_result(one_problem, box_1):
    receipt = one_problem.submit()
    answer = report(claimed(box_1), BROKEN)

    assert (answer.result, answer.state, answer.duplicate) == (None, JobState.QUEUED, False)
    assert stored(receipt.job).reason == "the checker crashed"


def test_the_same_report_twice_is_one_result(one_problem, box_1):
    one_problem.submit()
    job = claimed(box_1)
    first, again = report(job), report(job, WRONG)

    assert (first.duplicate, again.duplicate) == (False, True)
    assert first.result == again.result
    assert Result.objects.get().verdict == "Accepted"


def test_a_repeat_answers_the_state_of_now_for_ever(one_problem, box_1, clock):
    one_problem.submit()
    job = claimed(box_1)
    report(job)
    queue.void(job.row.id, by=OPERATOR, reason="wrong data")
    clock.forward(days=400)

    assert report(job).duplicate


def test_another_token_is_stale_even_from_the_owner_of_the_result(one_problem, box_1):
    one_problem.submit()
    job = claimed(box_1)
    report(job)

    with pytest.raises(LeaseStale):
        queue.report(job.row.id, ACCEPTED, token=new_id(), runner=box_1)


def test_a_leaked_token_is_foreign_in_another_runners_hands(one_problem, box_1, box_2):
    one_problem.submit()
    job = claimed(box_1)

    for call in (queue.renew, queue.progress, queue.release):
        with pytest.raises(LeaseForeign):
            call(job.row.id, token=job.row.token, runner=box_2)
    with pytest.raises(LeaseForeign):
        report(job, runner=box_2)


def test_a_result_another_runner_asks_for_by_its_token_is_stale(one_problem, box_1, box_2):
    one_problem.submit()
    job = claimed(box_1)
    report(job)

    with pytest.raises(LeaseStale):
        report(job, runner=box_2)


def test_no_lease_matches_no_token(one_problem, box_1):
    receipt = one_problem.submit()

    for call in (queue.renew, queue.progress, queue.release):
        with pytest.raises(LeaseStale):
            call(receipt.job, token=None, runner=box_1)
    with pytest.raises(LeaseMalformed):
        queue.report(receipt.job, ACCEPTED, token=None, runner=box_1)


def test_a_job_nobody_issued_is_not_found(one_problem, box_1):
    for call in (queue.renew, queue.progress, queue.release):
        with pytest.raises(NotFound):
            call(new_id(), token=new_id(), runner=box_1)


def test_a_cancelled_job_has_no_lease_any_more(one_problem, box_1):
    one_problem.submit()
    job = claimed(box_1)
    queue.cancel(job.row.id, by=OPERATOR, reason="the statement was wrong")

    with pytest.raises(LeaseStale):
        report(job)
    with pytest.raises(JobStateWrong):
        queue.cancel(job.row.id, by=OPERATOR, reason="again")
    assert not Result.objects.exists()


def test_a_delivery_that_was_heard_of_is_not_undone(one_problem, box_1):
    receipt = one_problem.submit()
    job = claimed(box_1)
    renew(job)
    queue.undo_delivery(job.row.id, token=token_of(job))

    assert stored(receipt.job).state == "running"


def test_an_operator_returns_a_held_job_and_fences_its_holder_off(one_problem, box_1, box_2):
    one_problem.submit()
    job = claimed(box_1)
    queue.give_back(job.row.id, by=OPERATOR, reason="box 1 is on fire")

    with pytest.raises(LeaseStale):
        renew(job)
    assert claimed(box_2).row.deliveries == 2


def test_a_revoked_runners_jobs_go_back_at_once_and_it_claims_no_more(one_problem, box_1, box_2):
    receipts = [one_problem.submit(), one_problem.submit()]
    held = [claimed(box_1), claimed(box_1)]

    assert set(queue.revoke(box_1, by=OPERATOR, reason="stolen")) == {receipt.job for receipt in receipts}
    with pytest.raises(RunnerNotApproved):
        queue.claim(box_1)
    with pytest.raises(LeaseStale):
        report(held[0])
    assert claimed(box_2).row.deliveries == 2


def test_revoking_five_times_never_fails_a_job_but_the_next_claim_gives_it_up(one_problem, clock):
    receipt = one_problem.submit()
    for n in range(5):
        runner = one_problem.runner(f"box {n}")
        claimed(runner)
        queue.revoke(runner, by=OPERATOR, reason="lent by the wrong school")
    assert (stored(receipt.job).state, stored(receipt.job).deliveries) == ("queued", 5)

    assert queue.claim(one_problem.runner()) is Nothing.WANT_OF_WORK
    assert stored(receipt.job).reason == "Given up after 5 deliveries: runner revoked"


def test_the_sweep_takes_back_what_a_revocation_that_died_halfway_left(one_problem, box_1):
    receipt = one_problem.submit()
    claimed(box_1)
    with transaction.atomic():
        registration.revoke(box_1, reason="and then the process was killed")

    assert queue.sweep().orphaned == 1
    assert stored(receipt.job).state == "queued"


def test_a_forgotten_runners_lease_still_ends(one_problem, box_1):
    receipt = one_problem.submit()
    claimed(box_1)
    Runner.objects.filter(id=box_1).delete()
    queue.sweep()

    assert stored(receipt.job).state == "queued"


def test_two_sweeps_return_a_job_once(one_problem, box_1, clock):
    one_problem.submit()
    claimed(box_1)
    clock.forward(seconds=601)

    assert [queue.sweep().expired, queue.sweep().expired] == [1, 0]


def test_an_expired_lease_is_ended_by_the_next_claim_without_any_sweep(one_problem, box_1, box_2, clock):
    receipt = one_problem.submit()
    claimed(box_1)
    clock.forward(seconds=600)

    assert claimed(box_2).row.id == receipt.job


@pytest.mark.parametrize("seconds", [2**31 - 1, 2**31 - 60])
def test_the_longest_time_a_problem_may_take_stops_no_sweep(one_problem, box_1, box_2, clock, seconds):
    """One problem's number is added to another in the sweep's own statement, which is everybody's."""
    usual = one_problem.submit()
    claimed(box_1, lease_seconds=60)
    problem = Problem.objects.get()
    problem.timeout_seconds = seconds
    problem.full_clean()
    problem.save()
    one_problem.submit()
    claimed(box_2, lease_seconds=3600)
    clock.forward(seconds=100)

    assert queue.sweep().expired == 1

    assert stored(usual.job).state == "queued"
