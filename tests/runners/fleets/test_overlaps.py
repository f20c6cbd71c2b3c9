"""Work that waited for an operator's change of a runner goes by that change."""

from concurrent.futures import ThreadPoolExecutor
from functools import partial

import pytest

from judging import queue
from judging.queue.runners.loans import return_loans
from judging.queue.runners.members import forget_gone, leave
from judging.transactions import joint_transaction
from runners.models import Loan
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.locks import in_own_session, until_waiting


@pytest.mark.parametrize("way", ["signing off", "sweep", "replacement"])
def test_a_member_that_is_paused_while_it_is_being_forgotten_keeps_its_pause(clock, way):
    fleet = Fleet.add(max_members=1)
    member = fleet.join().box.id
    clock.forward(seconds=3600)
    forget_gone()  # This only sets the deadline.
    clock.forward(seconds=3600)
    ways = {"signing off": partial(leave, member), "sweep": forget_gone, "replacement": fleet.join}

    with ThreadPoolExecutor() as pool, joint_transaction():
        queue.pause_runner(member, reason="broken")
        forgetting = pool.submit(in_own_session, ways[way])
        until_waiting(1)

    assert forgetting.exception() is None
    assert fleet.row.members.get(id=member).paused_reason == "broken"


def test_a_lent_fleet_that_is_moved_while_it_is_being_given_back_stays_in_the_pool(fleet):
    queue.retag(fleet.id, tags=["spare", "lab"])
    Loan.objects.create(runner=fleet.row, pool="lab")

    with ThreadPoolExecutor() as pool, joint_transaction():
        queue.retag(fleet.id, tags=["lab"])
        returning = pool.submit(in_own_session, return_loans, "lab")
        until_waiting(1)

    assert returning.result() == []
    assert fleet.row.tags == ["lab"]
