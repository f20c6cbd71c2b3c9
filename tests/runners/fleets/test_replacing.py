"""A member that takes no work is replaced, and what an operator decided about it lasts."""

from datetime import timedelta

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from judging import queue
from judging.capacity.fleets import MOST_REPLACED
from runners.models import Pool, Runner
from tests import factories
from tests.support.jobs import ledger
from tests.support.jobs.fleets import demand, metric, register
from tests.support.jobs.machines import FULL, describe


def submit(language="python3"):
    return factories.submission(props=f'{{"language":"{language}"}}')


@pytest.mark.parametrize("trouble", ["paused", "unwell", "compiler"])
def test_the_demand_exceeds_the_workers_of_a_member_that_cannot_take_the_job(fleet, trouble):
    member = fleet.join()
    broken = {"python3": "gone"} if trouble == "compiler" else {}
    describe(member, workers=4, fault=FULL if trouble == "unwell" else "", brokenLanguages=broken)
    if trouble == "paused":
        queue.pause_runner(member.box.id, reason="fan")
    queue.sweep()
    assert demand() == 0

    submit()

    assert demand() == 5


def test_a_broken_compiler_that_no_job_needs_asks_for_nobody(fleet):
    describe(fleet.join(), brokenLanguages={"cpp": "gone"})
    submit()

    assert demand() == 1


def test_a_broken_image_does_not_scale_without_end(fleet):
    for _ in range(MOST_REPLACED + 2):
        describe(fleet.join(), fault=FULL)
    submit()

    assert (demand(), metric('assize_fleet_members{fleet="cloud"}')) == (1 + MOST_REPLACED, 0)


@pytest.mark.parametrize("is_member_first", [True, False])
def test_a_member_keeps_its_own_pause_when_its_fleet_is_resumed(fleet, is_member_first):
    faulty, _ = fleet.join(), fleet.join()
    for runner in [faulty.box.id, fleet.id][:: 1 if is_member_first else -1]:
        queue.pause_runner(runner, reason="")
    assert faulty.post("runner/leave").status_code == 204

    queue.resume_runner(fleet.id)

    assert list(Runner.objects.exclude(paused_at=None).values_list("id", flat=True)) == [faulty.box.id]


def test_each_replaced_token_keeps_its_own_day(fleet, clock):
    def admits(token):
        return register(Ed25519PrivateKey.generate(), fleetToken=token).status_code == 200

    second = queue.replace_fleet_token(fleet.id)
    clock.forward(hours=23)
    third = queue.replace_fleet_token(fleet.id)
    assert [admits(fleet.token), admits(second), admits(third)] == [True, True, True]

    clock.forward(hours=2)
    assert [admits(fleet.token), admits(second)] == [False, True]

    queue.replace_fleet_token(fleet.id, old_lasts=timedelta(0))
    assert [admits(second), admits(third)] == [False, False]
    ledger.equal()


def test_the_expired_leases_of_forgotten_members_still_count(fleet, clock):
    for _ in range(3):
        submit()
        fleet.join().claim(leaseSeconds=60)
        for _ in range(2):
            clock.forward(minutes=6)
            queue.sweep()

    assert (fleet.row.members.count(), metric("assize_recent_expired_leases")) == (0, 3)


def test_a_key_that_nobody_approved_adds_no_pool_and_no_metric(transactional_db):
    answer = register(Ed25519PrivateKey.generate(), tags=["stranger"])
    assert (metric('assize_pool_runners{pool="stranger"}'), Pool.objects.filter(name="stranger").count()) == (None, 0)

    queue.approve(answer.json()["runnerId"])

    assert (metric('assize_pool_runners{pool="stranger"}'), Pool.objects.filter(name="stranger").count()) == (1, 1)


@pytest.mark.parametrize("trouble", ["paused", "unwell", "compiler"])
def test_a_full_fleet_admits_the_replacement_that_it_asks_for(fleet, trouble):
    queue.resize_fleet(fleet.id, max_members=1)
    member = fleet.join()
    describe(member, fault=FULL if trouble == "unwell" else "", brokenLanguages={"python3": "gone"} if trouble == "compiler" else {})
    if trouble == "paused":
        queue.pause_runner(member.box.id, reason="fan")

    assert [fleet.try_joining().status_code for _ in range(2)] == [200, 409]


def test_a_broken_image_fills_its_fleet_at_last(fleet):
    queue.resize_fleet(fleet.id, max_members=1)
    for _ in range(MOST_REPLACED + 1):
        describe(fleet.join(), fault=FULL)

    assert fleet.try_joining().status_code == 409
