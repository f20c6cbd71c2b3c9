"""Two requests leave what one of their two orders would leave, in rows and in answers."""

import pytest

from tests.conftest import DATABASE_SERVER
from tests.support.locks import no_deadlock
from tests.support.soundness import assert_sound
from tests.system.overlaps.calls import ACTIONS, partners_of
from tests.system.overlaps.overlapping import Pair, two_threads
from tests.system.overlaps.scene import Scene, Snapshot

KNOWN_FAULTS = [
    ("remove the problem", 'DELETE FROM "contests_assignment"', "submit first"),
    ("submit first", "judging_submissionfile", "remove the problem"),
    ("submit first", "judging_submissionfile", "remove the team"),
    ("late result", "judge_lock", "revoke by script"),
    ("late result", "judge_lock", "new channel key"),
    ("pause the fleet", "django_admin_log", "resume a member"),
    ("add by script", "runners_pool", "retag"),
    ("rename", 'UPDATE "contests_activity"', "move by script"),
    ("submit", "judging_submissionfile", "replace the tests"),
    ("submit", "judging_submissionfile", "rejudge the problem"),
    ("submit late", "judging_submissionfile", "extend, and count late ones"),
    ("end now", "django_admin_log", "submit"),
    ("pause a member and its fleet", 'UPDATE "runners_runner"', "leave"),
    ("rejudge its work", "judging_rejudgingitem", "claim"),
    ("reserve", 'UPDATE "judging_lane"', "report"),
]
"""One stop for each way in which overlapping requests have gone wrong."""


@pytest.fixture
def pair_of(clock):
    scene = Scene(clock)
    snapshot = Snapshot(DATABASE_SERVER)
    with snapshot.session, no_deadlock(), two_threads() as threads:
        yield lambda first, second: Pair(scene, snapshot, threads, first, second)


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
        assert_sound()

    assert not faults, "\n".join(faults)
