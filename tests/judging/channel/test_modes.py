"""The three modes of one connection, and how it begins and ends."""

import json
import time
from uuid import UUID

import pytest
from django.db import transaction

from judging import queue
from judging.models import Maintenance, Thread
from runners.models import Pool, Runner
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.channel import ACCEPTED, OPERATOR, stored

BAD = [
    "no json",
    "[]",
    "{}",
    '{"event": "hello"}',
    '{"event": "ready", "poll_timeout": 0}',
    '{"event": "ready", "poll_timeout": 901}',
    '{"event": "ready", "poll_timeout": "5"}',
    '{"event": "completed", "results": []}',
    '{"event": "completed", "job": null, "results": []}',
    '{"event": "completed", "job": "no id", "results": []}',
    '{"event": "failed", "job": "00000000-0000-7000-8000-000000000000", "results": []}',
    '{"event": "completed", "job": "00000000-0000-7000-8000-000000000000", "results": [{"stdout": ""}]}',
]


@pytest.mark.parametrize("frame", BAD)
def test_idle_a_bad_message_closes(wire, frame):
    wire.send(frame)

    assert wire.closed() == (1007, '"bad_message"')


@pytest.mark.parametrize("frame", BAD[:4])
def test_polling_a_bad_message_is_ignored(channel_site, wire, frame):
    wire.say("ready", poll_timeout=60)
    wire.send(frame)
    assert wire.is_silent()

    job = channel_site.submit()

    assert wire.hear()["uuid"] == str(job)


@pytest.mark.parametrize("frame", BAD[:4])
def test_executing_a_bad_message_is_ignored(channel_site, wire, frame):
    channel_site.running(wire)

    wire.send(frame)

    assert wire.is_silent()
    assert wire.ask("heartbeat") == {"event": "ack"}


def test_a_paused_runner_finishes_its_run_and_hears_of_no_other_until_it_is_resumed(channel_site, wire, runner):
    job = channel_site.running(wire)
    queue.pause_runner(runner, reason="dust")
    assert wire.ask("heartbeat") == {"event": "ack"}
    wire.ask("completed", job=str(job), results=ACCEPTED)
    until(lambda: stored(job).state == "completed")
    waiting = channel_site.submit()

    assert wire.ask("ready", poll_timeout=1) == {"event": "no_job"}
    wire.say("ready", poll_timeout=60)
    assert wire.is_silent()
    queue.resume_runner(runner)

    assert wire.hear()["uuid"] == str(waiting)


def test_binary_frames_are_ignored_in_every_mode(channel_site, wire):
    wire.send(b"idle")
    wire.say("ready", poll_timeout=60)
    wire.send(b"polling")
    assert wire.is_silent()
    job = channel_site.submit()
    assert wire.hear()["uuid"] == str(job)

    wire.send(b"executing")

    assert wire.ask("running") == {"event": "ack"}


def test_null_for_an_optional_member_reads_as_absent_and_unknown_members_are_ignored(channel_site, wire):
    job = channel_site.submit()

    wire.send('{"event": "ready", "poll_timeout": null, "runner": null, "mood": "fine"}')

    assert wire.hear()["uuid"] == str(job)


def test_no_job_comes_when_the_poll_is_over_and_not_before(wire):
    began = time.monotonic()

    assert wire.ask("ready", poll_timeout=1) == {"event": "no_job"}

    assert time.monotonic() - began >= 0.99
    assert wire.ask("ready", poll_timeout=1) == {"event": "no_job"}


def test_polling_ready_running_and_heartbeat_are_ignored(channel_site, wire):
    wire.say("ready", poll_timeout=60)
    wire.say("ready", poll_timeout=1)
    wire.say("running")
    wire.say("heartbeat")
    assert wire.is_silent(1.3)

    job = channel_site.submit()

    assert wire.hear()["uuid"] == str(job)


def test_polling_a_terminal_message_is_acknowledged_and_does_not_end_the_poll(channel_site, wire):
    job = channel_site.running(wire)
    wire.say("completed", job=job, results=ACCEPTED)
    assert wire.hear()["event"] == "ack"
    wire.say("ready", poll_timeout=60)

    assert wire.ask("completed", job=job, results=ACCEPTED) == {"event": "ack", "job": str(job)}

    second = channel_site.submit()
    assert wire.hear()["uuid"] == str(second)


def test_executing_ready_is_acknowledged(channel_site, wire):
    channel_site.running(wire)

    assert wire.ask("ready") == {"event": "ack"}

    assert wire.ask("heartbeat") == {"event": "ack"}


def test_idle_signs_of_life_are_ignored_while_nothing_is_held(wire):
    wire.say("heartbeat")
    wire.say("running")

    assert wire.is_silent()
    assert wire.ask("ready", poll_timeout=1) == {"event": "no_job"}


def test_a_finished_run_leaves_the_connection_idle(channel_site, wire):
    first = channel_site.running(wire)
    wire.ask("completed", job=first, results=ACCEPTED)

    second = channel_site.running(wire)

    assert second != first
    wire.send("no json")
    assert wire.is_silent()


def test_executing_a_terminal_message_about_another_job_leaves_the_run_going(channel_site, wire, clock):
    other = channel_site.running(wire)
    wire.ask("completed", job=other, results=ACCEPTED)
    channel_site.running(wire)

    assert wire.ask("completed", job=other, results=ACCEPTED) == {"event": "ack", "job": str(other)}

    channel_site.submit()
    assert wire.ask("ready") == {"event": "ack"}
    assert wire.ask("heartbeat") == {"event": "ack"}


def test_after_a_cancel_the_connection_is_idle_and_its_canceled_is_acknowledged(channel_site, wire):
    job = channel_site.running(wire)
    queue.cancel(job, by=OPERATOR, reason="a wrong problem")

    assert wire.ask("heartbeat") == {"event": "cancel"}
    wire.say("heartbeat")
    assert wire.is_silent()
    assert wire.ask("canceled", job=job) == {"event": "ack", "job": str(job)}
    channel_site.running(wire)


def test_work_reaches_a_poll_at_once(channel_site, wire):
    wire.say("ready", poll_timeout=60)
    assert wire.is_silent()

    job = channel_site.submit()

    # Sooner than a poll looks again by itself, which takes it twenty seconds.
    assert wire.hear(15)["uuid"] == str(job)


def test_work_in_other_hands_is_looked_for_again_soon_though_nobody_tells(channel_site):
    wire = channel_site.connect(channel_site.runner())
    job = channel_site.submit()
    with transaction.atomic():
        list(Thread.objects.select_for_update(no_key=True).filter(jobs=job))
        wire.say("ready", poll_timeout=60)
        assert wire.is_silent(0.5)

    # Sooner than a poll looks again by itself, which takes it twenty seconds.
    assert wire.hear(15)["uuid"] == str(job)


def test_a_poll_gets_what_a_reopened_installation_hands_out(channel_site, wire):
    queue.switch_maintenance(Maintenance.CLOSED, reason="a new disk")
    job = channel_site.submit()
    wire.say("ready", poll_timeout=60)
    assert wire.is_silent(0.5)

    queue.switch_maintenance(Maintenance.OPEN)

    assert wire.hear()["uuid"] == str(job)


def test_a_job_frame_says_all_that_existing_clients_insist_on(channel_site, runner):
    channel_site.work = factories.work(package=factories.package(), config='{"limits": {"timeMs": 1000}}')
    wire = channel_site.connect(runner)
    job = channel_site.submit()

    told = wire.ask("ready")

    assert told["uuid"] == str(job)
    assert told["timeout"] == told["config"]["timeout"] == 3600
    assert told["created"].endswith("Z")
    spec = {name: told["spec"][name] for name in ("name", "slug", "os", "architecture", "sandbox", "cpu", "memory", "disk", "network")}
    assert spec == {
        "name": "default",
        "slug": "default",
        "os": "linux",
        "architecture": "x86_64",
        "sandbox": "firecracker",
        "cpu": 1,
        "memory": 2**30,
        "disk": 2**30,
        "network": False,
    }
    assert UUID(told["spec"]["uuid"])
    assert None not in told["spec"].values()
    assert told["config"]["registry"] == channel_site.served.http("")
    assert told["config"]["project"] == str(channel_site.work.problem.id)
    assert told["config"]["digest"].startswith("sha256:")
    assert told["claim"]["jobId"] == str(job)
    assert told["claim"]["leaseToken"] == str(stored(job).token)
    assert told["claim"]["config"] == {"limits": {"timeMs": 1000}}
    assert told["oci_token"].count(".") == 2


def test_a_job_frame_has_the_hardware_of_the_pool_that_job_and_runner_share(channel_site):
    channel_site.work = factories.work(pools=("annex", "hall"))
    wire = channel_site.connect(channel_site.runner(tags=("hall",)))
    hardware = {"cpu": 4, "memory_mib": 512, "disk_mib": 2048, "network": True}
    Pool.objects.update_or_create(name="hall", defaults=hardware)
    channel_site.submit()

    spec = wire.ask("ready")["spec"]

    assert (spec["name"], spec["cpu"], spec["network"]) == ("hall", 4, True)
    assert (spec["memory"], spec["disk"]) == (512 * 2**20, 2048 * 2**20)


def test_what_a_machine_says_of_itself_is_kept(channel_site, runner, wire):
    machine = {"os": "linux", "arch": "x86_64", "version": "0.6.1", "channel": "canary", "checksum": "ab" * 32}

    wire.ask("ready", poll_timeout=1, runner=machine)

    row = Runner.objects.get(id=runner)
    assert (row.os, row.arch, row.version, row.release_channel, row.checksum) == tuple(machine.values())
    assert row.transport == "channel"
    assert row.connected_since is not None
    wire.close()
    until(lambda: Runner.objects.get(id=runner).transport == "")


def test_a_run_of_half_a_character_is_not_lost(channel_site, wire):
    job = channel_site.running(wire)

    results = r'[{"exit_code": 0, "stdout": "{\"verdict\": \"Accepted \ud83d\"}"}]'
    wire.send(f'{{"event": "completed", "job": "{job}", "results": {results}}}')

    assert wire.hear() == {"event": "ack", "job": str(job)}
    until(lambda: stored(job).state == "completed")
    assert stored(job).result.verdict == "Accepted \ufffd"


def test_fragments_make_one_message(channel_site, wire):
    job = channel_site.running(wire)
    text = json.dumps({"event": "completed", "job": str(job), "results": ACCEPTED})

    wire.socket.send(text[place : place + 7] for place in range(0, len(text), 7))

    assert wire.hear() == {"event": "ack", "job": str(job)}


def test_a_ping_is_answered_and_none_is_sent(wire):
    assert wire.socket.ping().wait(20)
    assert wire.is_silent()
