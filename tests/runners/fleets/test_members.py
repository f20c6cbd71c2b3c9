"""Runners join a fleet with its token, follow the operators' decisions about it, and are forgotten when they have gone."""

import io
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from django.core.management import CommandError, call_command
from django.db import connection, transaction

from config.shared.signing import signed
from judging import queue
from judging.errors import FleetDecides
from judging.models import Attachment, Job, LedgerRecord, Result
from runners import keys
from runners.models import BearerToken, FleetToken, Runner
from tests import factories
from tests.support.jobs import ledger
from tests.support.jobs.fleets import Fleet, register
from tests.support.jobs.locks import until_waiting
from tests.support.jobs.protocol import Api, refused

pytestmark = pytest.mark.usefixtures("transactional_db")


def command(*words: str) -> str:
    """Return the last line of `assize fleet`."""
    out = io.StringIO()
    call_command("fleet", *words, stdout=out)
    return out.getvalue().splitlines()[-1]


def finish(member: Api, job: dict) -> None:
    assert member.about(job, "report", verdict="Accepted").status_code == 200


def sweep_for(clock, *, seconds: int) -> None:
    """Let so much time pass twice, with a sweep after each."""
    for _ in range(2):
        clock.forward(seconds=seconds)
        queue.sweep()


@pytest.mark.quick
def test_the_command_prints_a_token_that_is_stored_hashed_and_admits_to_the_fleets_pools():
    token = command("add", "cloud", "--pools", "Lab, exam", "--max-size", "3")
    fleet = Fleet(Runner.objects.get().id, token)

    member = fleet.join(tags=["other"])

    assert bytes(FleetToken.objects.get().digest) == keys.digest(token)
    assert (member.box.runner.tags, fleet.row.max_members) == (["lab", "exam"], 3)
    assert token not in str(list(LedgerRecord.objects.values_list("data")))


@pytest.mark.parametrize(
    ("words", "said"),
    [
        (["add", "cloud"], "called cloud already"),
        (["add", 'a"b'], "lowercase letters"),
        (["add", "x" * 64], "1 to 63"),
        (["add", "big", "--max-size", "0"], "from 1 to"),
        (["add", "big", "--pools", "p" * 65], "too long"),
        (["token", "other"], "no fleet called other"),
        (["token", "cloud", "--pools", "a"], "belong to"),
    ],
)
def test_the_command_refuses_in_a_sentence(fleet, words, said):
    with pytest.raises(CommandError, match=said):
        command(*words)


@pytest.mark.parametrize("token", ["assize_fleet_wrong", " ", "\x00\ud800"])
def test_a_wrong_token_is_refused_and_leaves_no_runner(fleet, token):
    refused(register(Ed25519PrivateKey.generate(), fleetToken=token), 403, "runner.fleet.token")

    assert Runner.objects.count() == 1


def test_without_a_token_a_runner_waits_for_approval_and_can_join_later_by_signing(fleet):
    key = Ed25519PrivateKey.generate()

    first = register(key, channel=True).json()
    unsigned = register(key, fleetToken=fleet.token)
    signed_again = register(key, fleetToken=fleet.token, signs=True).json()

    assert (first.keys(), first["state"]) == ({"runnerId", "fingerprint", "state"}, "pendingApproval")
    refused(unsigned, 403, "runner.nonce.unknown")
    assert signed_again == first | {"state": "approved"}
    ledger.equal()


def test_a_key_that_is_approved_elsewhere_cannot_join(fleet):
    own, foreign = factories.box(), Fleet.add("other").join().box

    for box in (own, foreign):
        refused(register(box.key, fleetToken=fleet.token, signs=True), 409, "runner.fleet.foreign")
    refused(Api(own).post("runner/leave"), 409, "runner.fleet.none")


def test_a_replaced_token_works_for_a_day_or_not_at_all_and_members_stay(fleet, clock):
    second = Fleet(fleet.id, command("token", "cloud"))
    fleet.join()
    clock.forward(seconds=24 * 3600 + 1)
    refused(fleet.try_joining(), 403, "runner.fleet.token")
    member = second.join()

    Fleet(fleet.id, command("token", "cloud", "--now")).join()

    refused(second.try_joining(), 403, "runner.fleet.token")
    assert member.post("runner/heartbeat").status_code == 204
    ledger.equal()


def test_a_full_fleet_refuses_until_a_member_leaves_or_falls_silent_without_a_job(clock):
    fleet = Fleet.add(max_members=2)
    factories.submission()
    busy, leaving = fleet.join(), fleet.join()
    busy.claim()
    refused(fleet.try_joining(), 409, "runner.fleet.full")
    assert register(leaving.box.key, fleetToken=fleet.token, signs=True).status_code == 200

    leaving.post("runner/leave")
    fleet.join()
    clock.forward(seconds=50)
    replacement = fleet.join()

    assert {member.id for member in fleet.row.members.all()} == {busy.box.id, replacement.box.id}
    refused(fleet.try_joining(), 409, "runner.fleet.full")


def in_threads(*calls):
    def run(call):
        try:
            return call()
        finally:
            connection.close()

    with ThreadPoolExecutor(len(calls)) as threads:
        return list(threads.map(run, calls))


def test_runners_that_join_together_never_exceed_the_size_and_none_escapes_a_pause():
    fleet = Fleet.add(max_members=3)

    *answers, _ = in_threads(*[fleet.try_joining] * 5, lambda: queue.pause_runner(fleet.id, reason="costs"))

    assert sorted(answer.status_code for answer in answers) == [200, 200, 200, 409, 409]
    assert [member.paused_reason for member in fleet.row.members.all()] == ["costs"] * 3
    ledger.equal()


def test_pausing_and_retagging_apply_to_present_and_later_members(fleet):
    factories.submission(factories.work(pools=("exam",)))
    early = fleet.join()
    queue.retag(fleet.id, tags=["exam"])
    queue.pause_runner(fleet.id, reason="costs")
    late = fleet.join()

    assert [member.post("runner/jobs/claim").status_code for member in (early, late)] == [204, 204]
    with pytest.raises(FleetDecides):
        queue.resume_runner(late.box.id)
    with pytest.raises(FleetDecides):
        queue.retag(late.box.id, tags=["other"])
    queue.resume_runner(fleet.id)
    factories.submission(factories.work(pools=("exam",)))
    assert early.claim()["jobId"] != late.claim()["jobId"]


def test_revoking_a_fleet_ends_its_token_and_members_and_returns_their_jobs(fleet, clock):
    sent = factories.submission()
    member = fleet.join()
    job = member.claim()

    assert queue.revoke(fleet.id, by="user:1", reason="leaked") == [sent.job]

    refused(member.about(job, "report", verdict="Accepted"), 403, "runner.notApproved")
    refused(fleet.try_joining(), 409, "runner.fleet.revoked")
    refused(register(member.box.key, fleetToken=fleet.token, signs=True), 409, "runner.revoked")
    queue.forget(fleet.id)
    assert not Runner.objects.exists()
    refused(fleet.try_joining(), 403, "runner.fleet.token")
    ledger.equal()


def test_a_member_that_was_revoked_alone_is_never_forgotten_and_takes_no_place(clock):
    fleet = Fleet.add(max_members=1)
    member = fleet.join()
    queue.revoke(member.box.id, by="user:1", reason="odd")
    sweep_for(clock, seconds=3600)

    refused(register(member.box.key, fleetToken=fleet.token, signs=True), 409, "runner.revoked")
    fleet.join()


def test_a_killed_member_is_forgotten_only_after_its_job_was_taken_back(fleet, clock):
    sent = factories.submission()
    killed, ordinary = fleet.join(), factories.box()
    killed.claim(leaseSeconds=600)

    clock.forward(seconds=121)
    queue.sweep()
    clock.forward(seconds=301)
    queue.sweep()
    assert fleet.row.members.count() == 1
    clock.forward(seconds=179)
    queue.sweep()

    assert set(Runner.objects.values_list("id", flat=True)) == {fleet.id, ordinary.id}
    assert fleet.join().claim()["jobId"] == str(sent.job)
    ledger.equal()


def test_an_outage_of_the_site_forgets_only_the_members_that_stay_silent_after_it(fleet, clock):
    healthy = fleet.join()
    fleet.join()

    for _ in range(2):
        clock.forward(seconds=3600)
        queue.sweep()
        assert healthy.post("runner/heartbeat").status_code == 204

    assert fleet.row.members.get().id == healthy.box.id


@pytest.mark.parametrize("signs_off", [False, True])
def test_a_member_that_was_paused_alone_is_still_paused_when_it_returns_within_a_day(fleet, clock, signs_off):
    factories.submission()
    member = fleet.join()
    member.claim()
    queue.pause_runner(member.box.id, reason="broken")
    if signs_off:
        assert member.post("runner/leave").status_code == 204
        assert Job.objects.get().state == "queued"
    sweep_for(clock, seconds=11 * 3600)

    assert register(member.box.key, fleetToken=fleet.token, signs=True).status_code == 200
    assert fleet.row.members.get().paused_reason == "broken"
    sweep_for(clock, seconds=25 * 3600)
    assert not fleet.row.members.exists()


def test_the_members_of_a_paused_fleet_are_forgotten_as_usual(fleet, clock):
    leaving = fleet.join()
    fleet.join()
    queue.pause_runner(fleet.id, reason="costs")

    leaving.post("runner/leave")
    assert fleet.row.members.count() == 1
    sweep_for(clock, seconds=301)
    assert not fleet.row.members.exists()


def test_the_keys_of_a_revoked_fleet_stay_revoked_until_it_is_forgotten(fleet, clock):
    member = fleet.join()
    queue.revoke(fleet.id, by="user:1", reason="leaked")
    sweep_for(clock, seconds=3600)

    refused(register(member.box.key, signs=True), 409, "runner.revoked")


def test_forgetting_a_fleet_locks_it_before_its_members_tokens_as_the_reaper_does(fleet):
    fleet.join()
    queue.revoke(fleet.id, by="user:1", reason="over")

    with ThreadPoolExecutor(1) as thread, transaction.atomic():
        Runner.objects.select_for_update(no_key=True).get(id=fleet.id)
        forgetting = thread.submit(in_threads, lambda: queue.forget(fleet.id))
        until_waiting(1)
        assert len(BearerToken.objects.select_for_update(nowait=True)) == 1

    forgetting.result()
    assert not Runner.objects.exists()


def test_what_a_member_judged_and_sent_stays_when_it_is_forgotten(fleet):
    factories.submission()
    member = fleet.join()
    job = member.claim()
    member.about(job, "files", fileId=member.upload().json()["id"], name="log")
    member.post("runner/files/attach", {"fileId": member.upload(b"cpu").json()["id"], "name": "machine"})
    finish(member, job)

    assert member.post("runner/leave").status_code == 204

    assert (Result.objects.get().runner_id, Attachment.objects.get().name) == (member.box.id, "log")
    assert (fleet.row.attachments.get().name, fleet.row.jobs_done, fleet.row.members.count()) == ("machine", 1, 0)
    refused(member.post("runner/heartbeat"), 401, "unauthenticated")
    ledger.equal()


@pytest.mark.parametrize("is_heard", [False, True])
def test_signing_off_returns_a_held_job_without_spending_a_delivery(fleet, is_heard):
    factories.submission()
    member = fleet.join()
    job = member.claim()
    if is_heard:
        member.about(job, "progress")

    member.post("runner/leave")

    assert Job.objects.values_list("state", "deliveries").get() == ("queued", 0)
    assert not fleet.row.members.exists()
    ledger.equal()


def test_each_decision_about_a_fleet_has_its_ledger_record(fleet):
    factories.UserFactory(id=7)
    with signed("user:7"):
        queue.pause_runner(fleet.id, reason="")
        queue.resume_runner(fleet.id)
        queue.retag(fleet.id, tags=["exam"])
        queue.resize_fleet(fleet.id, max_members=5)
        queue.revoke(fleet.id, by="user:7", reason="over")

    records = LedgerRecord.objects.filter(thread=fleet.id, actor="user:7").order_by("n")
    assert [record.data["now"] for record in records] == [
        {"paused": "true"},
        {"paused": "false"},
        {"pools": '["exam"]'},
        {"max_members": "5"},
        {"state": "revoked"},
    ]
    ledger.equal()


@pytest.mark.parametrize(
    "damage",
    [
        "UPDATE runners_runner SET tags = '{exam}' WHERE max_members IS NOT NULL",
        "UPDATE runners_runner SET fingerprint = repeat('0', 64) WHERE fleet_id IS NOT NULL",
        "UPDATE runners_fleettoken SET digest = sha256('another')",
    ],
)
def test_the_audit_finds_a_change_without_a_record(fleet, damage):
    fleet.join()
    queue.replace_fleet_token(fleet.id, old_lasts=timedelta(0))
    FleetToken.objects.exclude(expires_at=None).delete()

    ledger.damage(damage)

    assert ledger.diverged()
