"""Silence, cut lines, restarts, and the races between them."""

import asyncio
import json
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from datetime import datetime
from uuid import uuid4

import pytest
from django.db import transaction

from judging import queue
from judging.channel import messages
from judging.channel.database import Database
from judging.errors import StorageUnavailable
from judging.files import run_outputs
from judging.models import Outcome, Problem
from judging.rules.run_output import Iteration
from runners import channel_keys
from runners.models import Runner
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.channel import ACCEPTED, OPERATOR, ChannelSite, at_once, claimed_by, is_quiet, outcome_of, serving, stored
from tests.support.jobs.ledger import equal
from tests.support.jobs.locks import until_waiting

LAPSED = 101
OVER_LIMIT = 3661
EXCEEDED = ("cancelled", "the run exceeded its limit of 3660 seconds")
OUTPUT = messages.document([Iteration(0, '{"verdict": "Accepted"}')])


@pytest.fixture(scope="module")
def impatient(movable_clock):
    """A server that gives a silent runner three seconds."""
    with serving(ASSIZE_HEARTBEAT_SECONDS="3") as site:
        yield site


@pytest.fixture
def hasty(impatient, clock):
    """A hall on the impatient server."""
    with ExitStack() as lines:
        yield ChannelSite(impatient, factories.work(), lines)
    until(is_quiet)


def reconnected(channel_site, runner, wire):
    wire.drop()
    return channel_site.connect(runner)


@pytest.mark.parametrize("sign", ["heartbeat", "running"])
def test_a_cut_run_goes_on_over_the_next_connection(channel_site, runner, sign):
    job = channel_site.running(channel_site.connect(runner))
    started = stored(job).started_at

    wire = reconnected(channel_site, runner, channel_site.connect(runner))

    assert wire.ask(sign) == {"event": "ack"}
    assert stored(job).started_at == started
    assert wire.ask("completed", job=job, results=ACCEPTED) == {"event": "ack", "job": str(job)}
    until(lambda: stored(job).state == "completed")


@pytest.mark.parametrize(("sign", "begins"), [("running", True), ("heartbeat", False)])
def test_a_run_that_had_not_begun_begins_on_the_next_connection_when_it_says_so(channel_site, runner, sign, begins):
    first = channel_site.connect(runner)
    job = channel_site.claimed(first)

    wire = reconnected(channel_site, runner, first)

    assert wire.ask(sign) == {"event": "ack"}
    assert (stored(job).started_at is not None) == begins


def test_a_run_that_goes_on_over_the_next_connection_has_a_whole_lease_at_once(channel_site, runner, wire):
    job = channel_site.running(wire)
    deadline = stored(job).lease_until

    reconnected(channel_site, runner, wire).ask("heartbeat")

    assert stored(job).lease_until > deadline


def test_a_run_that_passed_its_limit_while_the_line_was_down_is_not_resumed(channel_site, runner, wire, clock):
    Problem.objects.update(timeout_seconds=10)
    job = channel_site.running(wire)
    wire = reconnected(channel_site, runner, wire)
    clock.forward(seconds=72)

    assert wire.ask("heartbeat") == {"event": "cancel"}
    assert stored(job).state == "cancelled"


def test_only_the_runners_own_unfinished_run_is_resumed(channel_site, runner, wire):
    finished, job, _ = (channel_site.submit() for _ in range(3))
    claimed_by(runner)
    outcome_of(finished, runner, OUTPUT)
    claimed_by(runner)
    claimed_by(channel_site.runner())

    assert wire.ask("running") == {"event": "ack"}
    assert stored(job).started_at is not None


def completed_on_the_channel(runner):
    outcome_of(claimed_by(runner).id, runner, OUTPUT)


def cancelled_on_the_channel(runner):
    queue.cancel(claimed_by(runner).id, by=OPERATOR, reason="a wrong problem")


def cancelled_over_rest(runner):
    queue.cancel(queue.claim(runner).row.id, by=OPERATOR, reason="a wrong problem")


def cancelled_while_it_gave_way(runner):
    paused = claimed_by(runner)
    queue.claim(runner)
    queue.cancel(paused.id, by=OPERATOR, reason="a wrong problem")


@pytest.mark.parametrize(
    ("past", "answer"),
    [
        ([completed_on_the_channel, cancelled_on_the_channel], "cancel"),
        ([cancelled_on_the_channel, completed_on_the_channel], "ack"),
        ([cancelled_on_the_channel, cancelled_over_rest], "ack"),
        ([cancelled_while_it_gave_way], "cancel"),
    ],
    ids=["the last run", "an earlier run", "before a job over REST", "during a job over REST"],
)
def test_a_new_connection_is_told_to_stop_only_if_the_last_run_was_taken(channel_site, runner, wire, past, answer):
    channel_site.submit()
    channel_site.submit()
    for step in past:
        step(runner)

    wire.say("heartbeat")

    # Messages are answered in order, so an `ack` means that the heartbeat got no answer.
    assert wire.ask("canceled", job=uuid4())["event"] == answer


def test_the_older_connection_of_a_run_is_closed_when_it_goes_on_elsewhere(channel_site, runner):
    first, second = channel_site.connect(runner), channel_site.connect(runner)
    channel_site.running(first)

    assert second.ask("heartbeat") == {"event": "ack"}

    assert first.closed(2) == (1000, '"resumed elsewhere"')
    assert second.ask("heartbeat") == {"event": "ack"}


def test_nothing_is_resumed_while_two_runs_are_held(channel_site, runner):
    first, second, third = (channel_site.connect(runner) for _ in range(3))
    channel_site.running(first)
    channel_site.running(second)

    third.say("heartbeat")

    assert third.is_silent()


def test_a_job_claimed_over_rest_is_not_resumed_on_the_channel(channel_site, runner, wire):
    channel_site.submit()
    queue.claim(runner)

    wire.say("heartbeat")

    assert wire.is_silent()


@pytest.mark.parametrize("sign", ["heartbeat", "running"])
def test_a_job_cancelled_while_the_line_was_down_is_told_to_the_first_sign_of_life(channel_site, runner, sign):
    first = channel_site.connect(runner)
    job = channel_site.running(first)
    first.drop()
    queue.cancel(job, by=OPERATOR, reason="a wrong problem")

    wire = channel_site.connect(runner)

    assert wire.ask(sign) == {"event": "cancel"}
    wire.say(sign)
    assert wire.is_silent()


def test_a_job_requeued_while_the_line_was_down_is_told_too(channel_site, runner, clock):
    first = channel_site.connect(runner)
    job = channel_site.running(first)
    first.drop()
    clock.forward(seconds=LAPSED)
    queue.sweep()
    assert stored(job).state == "queued"

    assert channel_site.connect(runner).ask("heartbeat") == {"event": "cancel"}


def test_a_result_whose_ack_was_lost_is_sent_again_before_the_next_job(channel_site, runner):
    first = channel_site.connect(runner)
    job = channel_site.running(first)
    first.say("completed", job=job, results=ACCEPTED)
    first.drop()
    until(lambda: stored(job).state == "completed")

    wire = channel_site.connect(runner)

    assert wire.ask("completed", job=job, results=ACCEPTED) == {"event": "ack", "job": str(job)}
    assert Outcome.objects.filter(job=job).count() == 1
    channel_site.running(wire)


def test_a_silent_runner_loses_its_job_and_its_connection(hasty):
    runner = hasty.runner()
    wire = hasty.connect(runner)
    job = hasty.running(wire)
    began = time.monotonic()

    assert wire.closed() == (1000, '"heartbeat_timeout"')

    assert time.monotonic() - began > 2.9
    row = stored(job)
    assert (row.state, row.reason, row.deliveries) == ("queued", "contact with the runner was lost", 1)


def test_a_silent_runner_of_a_job_at_its_cap_fails_it_and_may_still_deliver(hasty):
    hasty.work = factories.work(cap=1)
    runner = hasty.runner()
    wire = hasty.connect(runner)
    job = hasty.running(wire)
    wire.closed()
    assert stored(job).state == "failed"

    hasty.connect(runner).ask("completed", job=job, results=ACCEPTED)

    until(lambda: stored(job).state == "completed")


@pytest.mark.parametrize("finder", ["socket", "sweep"])
def test_a_silent_runner_over_its_limit_is_cancelled(hasty, clock, finder):
    wire = hasty.connect(hasty.runner())
    job = hasty.running(wire)
    # A lease that lasts to the limit, as after an hour of heartbeats.
    held = stored(job)
    queue.renew(job, token=held.token, runner=held.runner_id, lease_seconds=3600)
    clock.forward(seconds=OVER_LIMIT - 90)
    queue.beat(job, token=held.token)
    clock.forward(seconds=90)
    if finder == "sweep":
        queue.sweep()

    assert wire.closed() == (1000, '"job_timeout_exceeded"')

    assert (stored(job).state, stored(job).reason) == EXCEEDED
    equal()


def test_a_result_counts_that_could_not_be_delivered_until_after_the_limit(channel_site, runner, wire, clock):
    job = channel_site.running(wire)
    wire = reconnected(channel_site, runner, wire)
    clock.forward(seconds=OVER_LIMIT)
    queue.sweep()

    wire.ask("completed", job=job, results=ACCEPTED)

    until(lambda: stored(job).state == "completed")
    equal()


def test_a_silent_runner_keeps_its_job_until_the_deadline_in_the_frame(hasty):
    wire = hasty.connect(hasty.runner())
    job = hasty.claimed(wire)

    wire.closed()

    assert stored(job).leases.get().ended_at >= datetime.fromisoformat(wire.seen[0]["claim"]["leaseExpiresAt"])


@pytest.mark.parametrize(("timeout", "seconds"), [(3600, 90), (5, 65)])
def test_the_deadline_in_the_frame_is_the_heartbeat_timeout_or_an_earlier_hard_limit(channel_site, wire, timeout, seconds):
    Problem.objects.update(timeout_seconds=timeout)
    job = channel_site.claimed(wire)

    told = datetime.fromisoformat(wire.seen[0]["claim"]["leaseExpiresAt"])

    assert (told - stored(job).claimed_at).total_seconds() == seconds


@pytest.mark.parametrize("pause", [0.2, 0.0])
def test_what_is_no_valid_message_does_not_count_as_a_sign_of_life(hasty, pause):
    wire = hasty.connect(hasty.runner())
    hasty.running(wire)
    stop = threading.Event()

    def chatter():
        while not stop.wait(pause):
            wire.send("no json")
            wire.send(b"binary")
            wire.say("ready")

    talking = threading.Thread(target=chatter)
    talking.start()
    try:
        assert wire.closed() == (1000, '"heartbeat_timeout"')
    finally:
        stop.set()
        talking.join()


def test_heartbeats_keep_a_run_for_as_long_as_they_come(hasty):
    wire = hasty.connect(hasty.runner())
    job = hasty.running(wire)

    for _ in range(9):
        time.sleep(0.4)
        assert wire.ask("heartbeat")["event"] == "ack"
        queue.sweep()

    assert (stored(job).state, stored(job).fence) == ("running", 1)


def test_the_silence_of_an_older_connection_means_nothing_while_a_newer_one_speaks(hasty):
    runner = hasty.runner()
    first, second = hasty.connect(runner), hasty.connect(runner)
    job = hasty.running(first)

    for _ in range(9):
        assert second.ask("heartbeat") == {"event": "ack"}
        time.sleep(0.4)

    assert (stored(job).state, stored(job).fence) == ("running", 1)


def test_a_cut_run_that_nobody_takes_up_ends_with_its_lease(channel_site, runner, clock):
    wire = channel_site.connect(runner)
    job = channel_site.running(wire)
    wire.drop()
    queue.sweep()
    assert stored(job).state == "running"

    clock.forward(seconds=LAPSED)
    queue.sweep()

    assert (stored(job).state, stored(job).reason) == ("queued", "contact with the runner was lost")


def test_at_its_end_the_server_says_that_it_goes_and_held_jobs_keep_their_lease(movable_clock, clock):
    with serving() as site, ExitStack() as lines:
        channel_site = ChannelSite(site, factories.work(), lines)
        executing, polling, idle = (channel_site.connect(channel_site.runner()) for _ in range(3))
        job = channel_site.running(executing)
        polling.say("ready", poll_timeout=60)
        assert polling.is_silent(0.2)

        seconds = site.terminate()

        assert [wire.closed()[0] for wire in (executing, polling, idle)] == [1001, 1001, 1001]
        assert seconds < 10  # less than the server gives to what is under way
        assert (stored(job).state, stored(job).fence) == ("running", 1)


def test_a_run_survives_the_death_of_its_server(movable_clock, clock):
    with serving() as site, ExitStack() as lines:
        channel_site = ChannelSite(site, factories.work(), lines)
        runner = channel_site.runner()
        job = channel_site.running(channel_site.connect(runner))
        site.kill()
    with serving() as site, ExitStack() as lines:
        again = ChannelSite(site, channel_site.work, lines, keys=channel_site.keys)
        wire = again.connect(runner)

        assert wire.ask("heartbeat") == {"event": "ack"}
        wire.ask("completed", job=job, results=ACCEPTED)

    assert stored(job).state == "completed"


def test_the_sweep_processes_what_was_stored_and_not_processed(channel_site, runner, clock):
    job = channel_site.running(channel_site.connect(runner))
    queue.finish(job, runner=runner, token=None, output=OUTPUT)
    queue.sweep()
    assert stored(job).waiting_outcome is not None

    clock.forward(seconds=LAPSED)
    swept = queue.sweep()

    assert (swept.processed, swept.expired) == (1, 0)
    assert (stored(job).state, stored(job).result.verdict) == ("completed", "Accepted")


def test_an_outcome_whose_document_is_gone_fails_its_job(channel_site, runner):
    job = channel_site.running(channel_site.connect(runner))
    outcome = outcome_of(job, runner, b'{"results":[]}')
    run_outputs.remove(channel_site.work.problem.id, job)

    queue.process(outcome)

    assert (stored(job).state, stored(job).reason) == ("failed", "the output makes no result: the output document is gone")


def test_cancel_before_completed_drops_the_outcome(channel_site, wire):
    job = channel_site.running(wire)

    _, told = at_once(
        job,
        lambda: queue.cancel(job, by=OPERATOR, reason="a wrong problem"),
        lambda: wire.ask("completed", job=job, results=ACCEPTED),
    )

    assert told == {"event": "ack", "job": str(job)}
    assert stored(job).state == "cancelled"


def test_completed_before_cancel_keeps_the_outcome(channel_site, wire):
    job = channel_site.running(wire)

    told, refused = at_once(
        job,
        lambda: wire.ask("completed", job=job, results=ACCEPTED),
        lambda: queue.cancel(job, by=OPERATOR, reason="a wrong problem"),
    )

    assert told == {"event": "ack", "job": str(job)}
    assert getattr(refused, "code", None) == "job.state"
    until(lambda: stored(job).state == "completed")


def test_the_end_of_a_lease_before_completed_is_overridden_whatever_the_cap(channel_site, runner, clock):
    for cap in (1, 5):
        channel_site.work = factories.work(cap=cap)
        wire = channel_site.connect(runner)
        job = channel_site.running(wire)
        clock.forward(seconds=LAPSED)

        token = stored(job).token
        at_once(
            job,
            lambda job=job, token=token: queue.lose(job, token=token),
            lambda wire=wire, job=job: wire.ask("completed", job=job, results=ACCEPTED),
        )
        until(lambda job=job: stored(job).state == "completed")


def test_completed_before_the_end_of_a_lease_is_kept(channel_site, wire, clock):
    job = channel_site.running(wire)
    clock.forward(seconds=LAPSED)

    wire.ask("completed", job=job, results=ACCEPTED)
    queue.sweep()

    # The server makes the result after its answer, and a sweep passes by what the server has in hand.
    until(lambda: stored(job).state == "completed")
    assert stored(job).fence == 1


def test_two_polls_and_one_job(channel_site):
    wires = [channel_site.connect(channel_site.runner()) for _ in range(2)]
    for wire in wires:
        wire.say("ready", poll_timeout=60)
        assert wire.is_silent()

    job = channel_site.submit()
    until(lambda: stored(job).heard)
    next_job = channel_site.submit()

    assert {wire.hear()["uuid"] for wire in wires} == {str(job), str(next_job)}
    assert stored(job).fence == 1


def test_a_runner_that_hangs_up_while_its_claim_is_under_way_leaves_the_job_to_the_next(channel_site, runner):
    """The delivery is undone when the line is known to be broken, and lapses unheard otherwise: never lost."""
    wire = channel_site.connect(runner)
    wire.say("ready", poll_timeout=60)
    assert wire.is_silent(0.2)
    wire.drop()
    other = channel_site.connect(channel_site.runner())  # the server has noticed by then

    job = channel_site.submit()

    assert other.ask("ready")["uuid"] == str(job)
    assert stored(job).deliveries == 1


def test_a_claim_of_a_runner_that_has_hung_up_is_undone(channel_site, runner):
    """Forced: the claim waits for the runner's row until the line is down."""
    job = channel_site.submit()
    wire, other = channel_site.connect(runner), channel_site.runner()
    with transaction.atomic():
        Runner.objects.select_for_update().get(id=runner)
        wire.say("ready", poll_timeout=60)
        until_waiting(1)
        wire.drop()
        channel_site.connect(other)  # the server has noticed by then

    until(lambda: stored(job).fence == 1 and stored(job).state == "queued")
    assert (stored(job).deliveries, stored(job).refunds) == (0, 1)


def test_a_job_whose_files_are_away_is_given_back_three_times_and_then_left_to_its_lease(channel_site, runner, monkeypatch):
    def without_storage(job, *, registry):
        raise StorageUnavailable

    monkeypatch.setattr("judging.channel.database.job_frame", without_storage)
    job = channel_site.submit()
    caller = channel_keys.caller(channel_site.keys[runner], str(runner))
    states = []

    with ThreadPoolExecutor(1) as pool:
        database = Database(caller, pool, again=pool, registry="")
        for _ in range(4):
            with pytest.raises(StorageUnavailable):
                asyncio.run(database.claim(unasked=False))
            states.append(stored(job).state)

    assert states == ["queued", "queued", "queued", "running"]


def test_a_problem_that_never_tries_again_fails_at_the_first_loss(channel_site, runner, clock):
    Problem.objects.filter(id=channel_site.work.problem.id).update(max_deliveries=1)
    wire = channel_site.connect(runner)
    job = channel_site.running(wire)
    clock.forward(seconds=LAPSED)

    queue.sweep()

    assert stored(job).state == "failed"


@pytest.mark.exhaustive
def test_another_release_is_offered_once_a_connection_and_ends_nothing(movable_clock, clock):
    release = {"version": "2.0.0", "url": "https://judge.example/runner", "checksum": "ab" * 32}
    old = {"os": "linux", "arch": "x86_64", "version": "1.0.0"}
    with serving(ASSIZE_RUNNER_RELEASES=json.dumps({"x86_64": release})) as site, ExitStack() as lines:
        channel_site = ChannelSite(site, factories.work(), lines)
        runner = channel_site.runner()
        wire = channel_site.connect(runner)

        assert wire.ask("ready", runner=old) == {"event": "update", **release}
        job = channel_site.submit()
        assert wire.ask("ready", runner=old)["uuid"] == str(job)
        wire.ask("failed", job=job, results=[], error="to be free")
        for machine in (
            old | {"version": "2.0.0"},
            old | {"arch": "riscv64"},
            old | {"os": "windows"},
            old | {"channel": "canary"},
        ):
            assert channel_site.connect(runner).ask("ready", runner=machine, poll_timeout=1) == {"event": "no_job"}
        assert channel_site.connect(runner).ask("ready", runner=old | {"channel": "stable"})["event"] == "update"
