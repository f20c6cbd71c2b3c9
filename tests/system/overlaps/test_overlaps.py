"""Two requests leave what one of their two orders would leave, in rows and in answers."""

from functools import partial

import pytest

from judging.queue.lanes.idle import rest_lanes
from tests.support.jobs.locks import no_deadlock
from tests.support.jobs.soundness import assert_sound
from tests.system.overlaps.calls import ACTIONS, ON_FLEETS, ON_POOLS, ON_RUNNERS, partners_of
from tests.system.overlaps.overlapping import Pair, two_threads, untrue_refusals
from tests.system.overlaps.scene import Scene, Snapshot

KNOWN_FAULTS = [
    ("remove the problem", 'DELETE FROM "contests_assignment"', "submit first"),
    ("submit first", "judging_submissionfile", "remove the problem"),
    ("submit first", "judging_submissionfile", "remove the team as a program"),
    ("late result", "judge_lock", "revoke by script"),
    ("late result", "judge_lock", "new channel key"),
    ("pause the fleet", "django_admin_log", "resume a member"),
    ("add by script", "runners_pool", "retag"),
    ("rename", 'UPDATE "contests_activity"', "move by script"),
    ("submit", "judging_submissionfile", "replace the tests"),
    ("submit late, for the first time", "judging_submissionfile", "extend, and count late ones"),
    ("end now", "django_admin_log", "submit"),
    ("leave", "judge_forget_members", "pause a member and its fleet"),
    ("rejudge its work", "judging_rejudgingitem", "claim"),
    ("report", "judge_write", "reserve"),
]
"""One stop for each way in which overlapping requests have gone wrong."""


@pytest.fixture
def site(clock):
    scene = Scene(clock)
    snapshot = Snapshot()
    with snapshot.session:
        yield scene, snapshot


@pytest.fixture
def pair_of(site):
    with no_deadlock(), two_threads() as threads:
        yield partial(Pair, *site, threads)


@pytest.mark.exhaustive
@pytest.mark.timeout(600)
def test_the_known_overlaps_leave_what_an_order_leaves(pair_of):
    faults = []
    for first, stop, second in KNOWN_FAULTS:
        faults += pair_of(first, second).faults_at(stop)
    assert_sound()

    assert not faults, "\n".join(faults)


@pytest.mark.exhaustive
@pytest.mark.timeout(1800)
@pytest.mark.parametrize("action", ACTIONS)
def test_an_action_and_another_request_leave_what_an_order_leaves_wherever_one_is_stopped(pair_of, action):
    faults = []
    for other in partners_of(action):
        faults += pair_of(action, other).all_faults()
        # A submission does not wait for a change that has locked its lane. The next sweep marks that lane as active.
        rest_lanes()
        assert_sound()

    assert not faults, "\n".join(faults)


@pytest.mark.exhaustive
@pytest.mark.parametrize("actions", [["borrow"], ON_RUNNERS, ON_FLEETS, ON_POOLS], ids=["borrowing", "runners", "fleets", "pools"])
@pytest.mark.timeout(600)
def test_an_action_that_says_that_nothing_was_changed_has_saved_nothing(site, actions):
    untrue = {name: found for name in actions if (found := untrue_refusals(*site, name))}

    assert untrue == {}
