"""Conditions of the queue that matter only beside other rows."""

from types import SimpleNamespace

import pytest

from judging.queue.channel import run
from tests.support.jobs.queue import claimed, token_of


@pytest.mark.parametrize("is_holder", [True, False])
def test_a_lost_lease_counts_only_for_the_runner_that_had_it(one_problem, box_1, box_2, is_holder):
    one_problem.submit()
    one_problem.submit()
    token = token_of(claimed(box_1))
    claimed(box_2)
    job = SimpleNamespace(lost_token=token, waiting_outcome=None)

    sender = SimpleNamespace(row=job, token=token, runner=box_1 if is_holder else box_2)

    assert run.LastMessage.lost.fget(sender) is is_holder
