"""Waiting runners are told of the jobs that a result makes claimable."""

import pytest

from judging.notify import Judged, Work
from tests.support.jobs.queue import claimed, report


@pytest.mark.quick
@pytest.mark.parametrize("behind", [True, False], ids=["something waits behind it", "nothing waits behind it"])
def test_a_result_tells_who_waits_for_it_and_who_may_take_what_it_uncovers(one_problem, box_1, monkeypatch, behind):
    told = []
    receipt = one_problem.submit(thread_key="t")
    if behind:
        one_problem.submit(thread_key="t")
    job = claimed(box_1)
    monkeypatch.setattr("judging.queue.lock.announce", lambda *events: told.extend(events))

    report(job)

    uncovered = [Work("standard-io@1", False, frozenset({"default"}))] if behind else []
    assert told == [Judged(receipt.submission), *uncovered]
