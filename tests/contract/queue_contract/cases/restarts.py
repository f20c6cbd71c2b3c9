"""Every answer is stored: after any end of every process the queue goes on from there."""

from __future__ import annotations

from queue_contract.cases.base import LEASE, Case, broken, claimed, progress, refused, release, renew, report, states

MONTH = 30 * 86_400
A_MOMENT = 0.001


class Lasting(Case):
    """A runner keeps nothing but caches, and neither does a process of the server."""

    def test_a_receipt_a_lease_and_a_result_outlive_every_process(self, store, queue, lane, box_1):
        receipt = queue.submit(lane, key="k")
        store.reopen()
        assert queue.submit(lane, key="k").job == receipt.job
        delivery = claimed(queue, box_1)
        store.reopen()
        renew(queue, delivery)
        first = report(queue, delivery)
        store.reopen()

        assert report(queue, delivery).result == first.result

    def test_counts_budgets_and_marks_outlive_every_process(self, store, queue, lane, box_1, box_2):
        receipt = queue.submit(lane)
        delivery = claimed(queue, box_1)
        progress(queue, delivery, "outside-1")
        broken(queue, delivery)
        before = queue.job(receipt.job)
        store.reopen()

        assert queue.job(receipt.job) == before
        assert claimed(queue, box_2).outside == "outside-1"

    def test_a_holder_that_died_is_recovered_by_whoever_comes(self, store, queue, lane, box_1, box_2):
        receipt = queue.submit(lane)
        claimed(queue, box_1)
        store.reopen()
        assert queue.claim(box_2) is None
        store.forward(LEASE)

        assert claimed(queue, box_2).job == receipt.job

    def test_what_was_ended_stays_ended(self, store, queue, lane, box_1):
        receipts = [queue.submit(lane) for _ in range(3)]
        queue.cancel(receipts[0].job)
        queue.delete(receipts[1].submission)
        queue.revoke(box_1)
        store.reopen()

        assert states(queue, *(receipt.job for receipt in receipts)) == ["cancelled", "cancelled", "queued"]
        with refused("runner.notApproved"):
            queue.claim(box_1)


class Reclaiming(Case):
    """Finished jobs leave when their time is over; an open one never does."""

    def test_a_finished_job_leaves_after_its_time_and_is_then_unknown(self, store, queue, lane, box_1):
        receipt = queue.submit(lane)
        delivery = claimed(queue, box_1)
        report(queue, delivery)
        finished_at = queue.job(receipt.job).finished_at
        assert queue.prune(lane, before=finished_at - A_MOMENT) == 0
        assert queue.prune(lane, before=finished_at) == 0, "it did not finish before that"

        assert queue.prune(lane, before=finished_at + A_MOMENT) == 1
        for act in (lambda: queue.job(receipt.job), lambda: report(queue, delivery), lambda: queue.cancel(receipt.job)):
            with refused("not_found"):
                act()

    def test_the_results_of_what_left_stay(self, store, queue, lane, box_1):
        receipt = queue.submit(lane)
        report(queue, claimed(queue, box_1), verdict="Wrong answer")
        queue.rejudge(receipt.submission)
        report(queue, claimed(queue, box_1), verdict="Accepted")
        store.forward(MONTH + 1)
        assert queue.prune(lane, before=store.now() - MONTH) == 2
        store.reopen()

        stands = queue.submission(receipt.submission)
        assert (stands.jobs, stands.verdicts) == ((), ("Wrong answer", "Accepted"))

    def test_an_open_job_never_leaves(self, store, queue, lane, box_1, box_2):
        receipts = [queue.submit(lane) for _ in range(3)]
        progress(queue, claimed(queue, box_1))
        release(queue, claimed(queue, box_2))
        store.forward(10 * MONTH)

        assert queue.prune(lane, before=store.now() - MONTH) == 0
        assert states(queue, *(receipt.job for receipt in receipts)) == ["running", "queued", "queued"]

    def test_an_open_attempt_stays_when_the_finished_ones_leave_and_the_count_goes_on(self, store, queue, lane, box_1):
        receipt = queue.submit(lane)
        report(queue, claimed(queue, box_1))
        store.forward(MONTH + 1)
        again = queue.rejudge(receipt.submission)
        assert queue.prune(lane, before=store.now() - MONTH) == 1

        assert queue.submission(receipt.submission).jobs == (again,)
        assert queue.job(again).attempt == 2
        assert queue.job(queue.rejudge(receipt.submission)).attempt == 3

    def test_a_key_lives_as_long_as_its_ticket(self, store, queue, lane, box_1):
        first = queue.submit(lane, key="k")
        report(queue, claimed(queue, box_1))
        store.forward(MONTH + 1)
        assert queue.submit(lane, key="k").existing
        queue.prune(lane, before=store.now() - MONTH)

        assert queue.submit(lane, key="k").submission != first.submission

    def test_other_lanes_are_left_alone(self, store, queue, lane, box_1):
        receipt = queue.submit(lane)
        report(queue, claimed(queue, box_1))
        store.forward(MONTH + 1)

        assert queue.prune(store.lane(), before=store.now() - MONTH) == 0
        assert states(queue, receipt.job) == ["completed"]
