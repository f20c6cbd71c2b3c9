"""The third part: jobs that wait for another job or for another version, and long work that gives way."""

from __future__ import annotations

import pytest

from queue_contract.cases.base import claimed, lost, progress, refused, release, report, states
from queue_contract.cases.job_needs import NeedsCase, assert_both_read, judge_all
from queue_contract.interface import CONTEST, JURY, PRACTICE, REJUDGE, Delivery, Id
from queue_contract.needs import GENERATED, LONGEST_PAUSE, NeedsClient

each_lack = pytest.mark.parametrize("lack", [{"tests": False}, {"time_limit": False}], ids=["tests", "time limit"])


def newest_job(queue: NeedsClient, submission: Id) -> Id:
    return queue.submission(submission).jobs[-1]


def begin_generating(queue: NeedsClient, lane: Id) -> Id:
    """Publish a version without tests, and return the job that the next sweep sends for them."""
    queue.publish(lane, tests=False)
    queue.sweep()
    job = queue.generating(lane)
    assert job is not None
    return job


def give_way(queue: NeedsClient, held: Delivery, paused_seconds: float = 0) -> Id | None:
    delivery = queue.give_way(held.job, held.token, held.runner, paused_seconds=paused_seconds)
    return delivery.job if delivery else None


class Lending(NeedsCase):
    """A job that others wait for has the class of the most urgent of them."""

    def test_runs_do_not_keep_a_submission_from_its_tests(self, store, queue, lane, box, ada):
        unready = store.lane()
        queue.publish(unready, tests=False)
        queue.start_run(lane, author=ada)
        queue.submit(unready)
        queue.sweep()

        assert claimed(queue, box).job == queue.generating(unready)

    def test_generating_falls_back_when_nothing_waits_for_it(self, queue, lane):
        generating = begin_generating(queue, lane)
        assert queue.job(generating).priority == JURY
        waiting = queue.submit(lane)
        queue.sweep()
        assert queue.job(generating).priority == CONTEST
        queue.delete(waiting.submission)
        queue.sweep()

        assert queue.job(generating).priority == JURY

    def test_generating_keeps_the_class_that_an_operator_gave_it(self, queue, lane):
        generating = begin_generating(queue, lane)
        queue.prioritise(generating, PRACTICE)
        queue.sweep()

        assert queue.job(generating).priority == PRACTICE

    def test_a_rejudging_that_waits_for_tests_lends_its_class(self, queue, lane, box):
        judged = queue.submit(lane).submission
        judge_all(queue, box)
        queue.rejudge_many((judged,))
        generating = begin_generating(queue, lane)

        assert len(queue.submission(judged).jobs) == 1
        assert queue.job(generating).priority == REJUDGE

    def test_runs_do_not_keep_a_try_behind_a_rejudge_of_its_thread(self, queue, lane, box, ada):
        first = queue.submit(lane, thread="bob").submission
        judge_all(queue, box)
        queue.rejudge(first)
        run = queue.start_run(lane, author=ada).submission
        second = queue.submit(lane, thread="bob").submission

        assert judge_all(queue, box) == [first, second, run]


class Generating(NeedsCase):
    """The job that brings a version's tests."""

    def test_a_submission_is_judged_by_the_version_that_has_the_generated_tests(self, queue, lane, box):
        generating = begin_generating(queue, lane)
        waiting = queue.submit(lane)
        delivery = claimed(queue, box)
        assert delivery.job == generating
        report(queue, delivery, verdict=GENERATED)
        queue.sweep()
        assert queue.store_tests(lane)

        judged = claimed(queue, box)
        assert judged.submission == waiting.submission
        assert queue.version(judged.job) == queue.version(waiting.job) + 1

    def test_after_a_failure_the_submission_waits_until_an_operator_tries_again(self, queue, lane, box):
        failing = begin_generating(queue, lane)
        waiting = queue.submit(lane)
        with refused("generating.notFailed"):
            queue.generate_again(lane)
        report(queue, claimed(queue, box), infrastructure="the generator crashed", unjudgeable=True)
        queue.sweep()
        assert not queue.store_tests(lane)
        assert queue.claim(box) is None
        assert_both_read(queue, waiting.job, "no tests")
        queue.generate_again(lane)

        assert claimed(queue, box).job == queue.generating(lane) != failing

    def test_generating_is_cancelled_when_its_version_is_replaced(self, queue, lane):
        generating = begin_generating(queue, lane)
        queue.publish(lane)
        queue.sweep()

        assert states(queue, generating) == ["cancelled"]


class CarryingOver(NeedsCase):
    """A job that nobody can judge is replaced by an attempt at the version that has what it lacks. That is not a rejudge."""

    @each_lack
    def test_the_new_attempt_keeps_class_and_urgency(self, queue, lane, lack):
        queue.publish(lane, **lack)
        plain, urgent = queue.submit(lane), queue.submit(lane, urgent=True)
        mended = queue.publish(lane)
        queue.sweep()

        for receipt in (plain, urgent):
            old, new = queue.job(receipt.job), queue.job(newest_job(queue, receipt.submission))
            assert (old.state, old.replaced_by) == ("superseded", new.id)
            assert (new.attempt, new.priority, new.urgent) == (2, old.priority, old.urgent)
            assert queue.version(new.id) == mended

    @each_lack
    @pytest.mark.parametrize("thread", ["ada", None])
    def test_the_new_attempt_keeps_the_place(self, queue, lane, box, lack, thread):
        queue.publish(lane, **lack)
        first = queue.submit(lane, thread=thread)
        queue.publish(lane)
        second = queue.submit(lane, thread=thread)
        queue.sweep()

        assert newest_job(queue, second.submission) == second.job
        assert judge_all(queue, box) == [first.submission, second.submission]

    @each_lack
    def test_nothing_is_carried_to_a_version_that_lacks_the_same(self, queue, lane, lack):
        queue.publish(lane, **lack)
        job = queue.submit(lane).job
        queue.publish(lane, **lack)
        queue.sweep()

        assert states(queue, job) == ["queued"]

    def test_a_job_stays_at_its_version_if_the_lane_has_a_time_limit(self, queue, lane):
        queue.publish(lane, time_limit=False)
        job = queue.submit(lane).job
        queue.set_time_limit(lane)
        queue.publish(lane)
        queue.sweep()

        assert states(queue, job) == ["queued"]

    def test_a_job_that_is_held_or_was_handed_over_stays(self, store, queue, lane):
        other_make = store.runner()
        queue.publish(lane, time_limit=False)
        receipts = [queue.submit(lane) for _ in range(2)]
        held, handed_over = claimed(queue, other_make), claimed(queue, other_make)
        progress(queue, handed_over, outside="elsewhere")
        release(queue, handed_over)
        queue.publish(lane)
        queue.sweep()

        assert [newest_job(queue, receipt.submission) for receipt in receipts] == [held.job, handed_over.job]

    def test_a_job_is_carried_over_while_its_thread_is_busy(self, queue, lane, box):
        queue.submit(lane, thread="ada")
        claimed(queue, box)
        queue.publish(lane, time_limit=False)
        second = queue.submit(lane, thread="ada")
        mended = queue.publish(lane)
        queue.sweep()

        assert queue.version(newest_job(queue, second.submission)) == mended

    @each_lack
    def test_an_urgent_attempt_does_not_wait_for_an_earlier_one_behind_it(self, store, queue, lane, box, lack):
        submission = queue.submit(lane).submission
        unheard = claimed(queue, box)
        queue.publish(lane, **lack)
        queue.rejudge(submission, urgent=True)
        lost(store, queue, unheard)
        mended = queue.publish(lane)
        queue.sweep()

        assert judge_all(queue, box) == [submission]
        assert queue.version(newest_job(queue, submission)) == mended

    @each_lack
    def test_cancelling_the_new_attempt_ends_it(self, queue, lane, box, lack):
        queue.publish(lane, **lack)
        submission = queue.submit(lane).submission
        queue.publish(lane)
        queue.sweep()

        assert queue.cancel(newest_job(queue, submission)) is None
        assert queue.claim(box) is None

    def test_a_job_that_was_ended_meanwhile_is_not_carried_over(self, store, queue, lane):
        queue.publish(lane, time_limit=False)
        receipt = queue.submit(lane)
        queue.publish(lane)

        store.in_order(receipt.job, lambda client: client.cancel(receipt.job), lambda client: client.sweep())

        assert queue.submission(receipt.submission).jobs == (receipt.job,)

    def test_cancelling_a_rejudge_that_was_carried_over_restores_what_it_had_replaced(self, queue, lane):
        queue.publish(lane, time_limit=False)
        submission = queue.submit(lane).submission
        queue.rejudge(submission)
        queue.publish(lane)
        queue.sweep()

        restored = queue.cancel(newest_job(queue, submission))
        assert queue.job(restored).priority == CONTEST

    def test_a_rejudging_does_not_wait_for_a_time_limit_that_the_problem_has(self, queue, lane, box):
        submission = queue.submit(lane).submission
        judge_all(queue, box)
        queue.publish(lane, time_limit=False)
        queue.rejudge_many((submission,))
        queue.sweep()
        mended = queue.publish(lane)
        queue.sweep()

        delivery = claimed(queue, box)
        assert (delivery.submission, queue.version(delivery.job)) == (submission, mended)


class GivingWay(NeedsCase):
    """The holder of long work asks for what is more urgent, and keeps its own job."""

    def test_the_lowest_class_gives_way_and_keeps_its_lease(self, store, queue, lane, box):
        jury = store.lane(priority=JURY)
        queue.submit(jury)
        queue.submit(jury)
        long = claimed(queue, box)
        assert give_way(queue, long) is None
        urgent = queue.submit(lane)

        assert give_way(queue, long) == urgent.job
        assert queue.job(long.job).until == long.until
        assert report(queue, long).state == "completed"

    def test_a_submission_does_not_give_way(self, queue, lane, box):
        queue.submit(lane)
        held = claimed(queue, box)
        queue.submit(lane, urgent=True)

        assert give_way(queue, held) is None

    def test_only_the_holder_can_give_way(self, store, queue, lane, box):
        queue.submit(store.lane(priority=JURY))
        long = claimed(queue, box)
        queue.submit(lane)

        assert queue.give_way(long.job, store.unknown(), box) is None
        assert queue.give_way(long.job, long.token, store.runner()) is None

    def test_generating_that_is_waited_for_takes_turns_with_its_class(self, store, queue, lane, box):
        unready = store.lane()
        queue.publish(unready, tests=False)
        queue.submit(unready)
        queue.sweep()
        generating = claimed(queue, box)
        queue.submit(store.lane(priority=PRACTICE))
        assert give_way(queue, generating) is None
        other = queue.submit(lane)

        assert give_way(queue, generating, LONGEST_PAUSE) is None
        assert give_way(queue, generating, LONGEST_PAUSE - 1) == other.job
