"""A rejudging brings the present version to every submission, whatever its jobs are doing."""

import pytest

from judging import queue, rejudging
from judging.models import Job, RejudgingItem
from judging.models.counting import counting_attempt
from judging.queue import ClaimedJob
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.queue import OPERATOR, claimed, release, report, stored
from tests.support.jobs.soundness import assert_sound
from tests.support.jobs.versions import next_version, waiting_attempt


def hold(*receipts, **wanted):
    submissions = [sent.submission for sent in receipts]
    batch = rejudging.begin(submissions, by=OPERATOR, wanted=rejudging.Wanted("new tests", aside=True, **wanted))
    queue.work_off()
    return batch


def judge_all(runner):
    while isinstance(job := queue.claim(runner), ClaimedJob):
        report(job)


def judged_by(*receipts):
    """Return the versions that gave the verdicts which count, with None for a missing verdict."""
    attempts = [counting_attempt(sent.submission) for sent in receipts]
    return {stored(one.job).version_id if one.verdict else None for one in attempts}


@pytest.mark.quick
def test_a_waiting_job_gets_the_corrected_tests_in_its_place_and_without_a_hold(one_problem, box_1):
    sent = one_problem.submit()
    version = next_version(one_problem)
    one_problem.submit()

    hold(sent)
    report(claimed(box_1))

    assert judged_by(sent) == {version}


@first_in_gate("ending", ["apply", "correct again", "discard"])
def test_jobs_in_every_state_get_a_verdict(one_problem, box_1, ending):
    receipts = [one_problem.submit() for _ in range(6)]
    judged, running, back_before, back_after, forwarded = (claimed(box_1) for _ in range(5))
    report(judged)
    queue.progress(forwarded.row.id, token=forwarded.row.token, runner=box_1, outside_id="elsewhere")
    next_version(one_problem)
    release(back_before)
    release(forwarded)
    assert rejudging.preview([sent.submission for sent in receipts]).waiting == 2
    batch = hold(*receipts)
    release(back_after)
    if ending == "correct again":
        receipts.append(one_problem.submit())
        next_version(one_problem)
    queue.carry_over()
    assert queue.carry_over() == 0
    if ending == "discard":
        rejudging.cancel(batch, by=OPERATOR)
        queue.work_off()
    report(running)
    judge_all(box_1)

    for job in (judged, running, forwarded):
        assert counting_attempt(job.row.submission).job == job.row.id
    if ending != "discard":
        rejudging.apply(batch, by=OPERATOR)
        assert judged_by(*receipts) == {one_problem.version}
        rejudging.undo(batch, by=OPERATOR)
    assert None not in judged_by(*receipts)
    assert not Job.objects.filter(id__in=RejudgingItem.objects.values("job"), state="superseded")
    assert_sound()


def test_an_urgent_result_on_hold_does_not_displace_the_first_verdict(one_problem, box_1, clock):
    sent = one_problem.submit(urgent=True)
    claimed(box_1)
    hold(sent, urgent=True)
    clock.forward(hours=1)
    queue.sweep()

    judge_all(box_1)

    assert judged_by(sent) == {one_problem.version}
    assert_sound()


def test_a_waiting_job_that_was_overtaken_is_not_taken_for_the_rejudge(one_problem, box_1):
    sent = one_problem.submit()
    first = claimed(box_1)
    urgent = one_problem.rejudge(sent.submission, urgent=True)
    release(first)
    report(claimed(box_1))
    assert counting_attempt(sent.submission).job == urgent

    hold(sent)
    judge_all(box_1)

    assert counting_attempt(sent.submission).number == 3


def test_an_attempt_that_is_put_back_keeps_its_hold(one_problem, box_1):
    sent = one_problem.submit()
    report(claimed(box_1))
    batch = hold(sent)
    queue.cancel(one_problem.rejudge(sent.submission), by=OPERATOR, reason="a slip")
    again = waiting_attempt(sent.submission).id
    judge_all(box_1)

    assert counting_attempt(sent.submission).job == sent.job
    rejudging.apply(batch, by=OPERATOR)
    assert counting_attempt(sent.submission).job == again
    assert_sound()


def test_an_attempt_of_a_discarded_rejudging_is_not_put_back(one_problem, box_1):
    sent = one_problem.submit()
    report(claimed(box_1))
    batch = hold(sent)
    single = one_problem.rejudge(sent.submission)
    rejudging.cancel(batch, by=OPERATOR)
    queue.work_off()

    assert queue.cancel(single, by=OPERATOR, reason="a slip") is None
    assert RejudgingItem.objects.get(rejudging=hold(sent)).state == "opened"
    assert_sound()


def test_a_first_attempt_that_is_merged_with_a_rejudge_outlives_discard(one_problem, box_1):
    sent = one_problem.submit()
    first = claimed(box_1)
    version = next_version(one_problem)
    hold(one_problem.submit())
    batch = rejudging.begin([sent.submission], by=OPERATOR, wanted=rejudging.Wanted("at once"))
    queue.work_off()
    release(first)
    assert queue.carry_over() == 1

    rejudging.cancel(batch, by=OPERATOR)
    queue.work_off()
    judge_all(box_1)

    assert judged_by(sent) == {version}
    assert_sound()


def test_a_waiting_rejudge_without_hold_stays_without(one_problem, box_1):
    sent = one_problem.submit()
    report(claimed(box_1))
    one_problem.rejudge(sent.submission)
    version = next_version(one_problem)

    hold(sent)
    judge_all(box_1)

    assert judged_by(sent) == {version}
