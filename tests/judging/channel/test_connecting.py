"""Connecting to the channel, and the end of keys."""

import json

import pytest
from django.conf import settings
from django.db import transaction
from websockets.exceptions import ConnectionClosed, InvalidStatus

from judging import queue
from judging.channel.asgi import registry_of
from judging.errors import RunnerNotApproved
from judging.models import Thread
from runners import authentication, channel_keys
from runners.models import BearerToken, ChannelKey, Runner
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.channel import ACCEPTED, OPERATOR, claimed_by, stored
from tests.support.jobs.locks import until_waiting


def refusal(channel_site, runner, **how):
    with pytest.raises(InvalidStatus) as refused:
        channel_site.connect(runner, **how)
    return refused.value.response


def test_a_key_is_made_as_existing_clients_insist_and_kept_hashed(channel_site, runner):
    key = channel_site.keys[runner]

    assert key.startswith("bencher_runner_")
    assert len(key.removeprefix("bencher_runner_")) == 30
    assert key.removeprefix("bencher_runner_").isalnum()
    assert key.encode() not in bytes(ChannelKey.objects.get(runner=runner).digest)


def test_a_runner_may_be_named_by_its_slug(channel_site, runner):
    assert channel_site.connect(runner, named="box-1").ask("ready", poll_timeout=1) == {"event": "no_job"}


def test_two_runners_of_one_name_have_two_slugs(channel_site, runner):
    other = channel_site.runner(name="box 1")

    assert (Runner.objects.get(id=other).slug or "").startswith("box-1-")


WRONG = {
    "malformed": "bencher_runner_short",
    "unknown": "bencher_runner_" + "x" * 30,
    "without the prefix": "x" * 45,
    "with more behind": "bencher_runner_" + "x" * 31,
    "not even ASCII": "bencher_runner_" + "é" * 30,
}


@pytest.mark.parametrize("key", WRONG.values(), ids=WRONG)
def test_a_wrong_key_is_refused_before_the_upgrade(channel_site, runner, key):
    answer = refusal(channel_site, runner, key=key.encode().decode("latin-1"))

    assert (answer.status_code, answer.headers["WWW-Authenticate"]) == (401, "Bearer")


def test_anothers_key_a_replaced_one_and_a_revoked_runner_are_refused_alike(channel_site, runner):
    other, revoked = channel_site.runner(name="box 2"), channel_site.runner(name="box 3")
    queue.revoke(revoked, by=OPERATOR, reason="stolen")
    old = channel_site.keys[runner]
    queue.replace_channel_key(runner, by=OPERATOR)

    answers = [
        refusal(channel_site, other, key=channel_site.keys[revoked]),
        refusal(channel_site, runner, key=old),
        refusal(channel_site, revoked),
    ]

    assert [answer.status_code for answer in answers] == [401, 401, 401]
    assert len({bytes(answer.body) for answer in answers}) == 1


def test_a_pending_runner_gets_no_key(channel_site):
    with pytest.raises(RunnerNotApproved):
        queue.replace_channel_key(factories.pending_box().id, by=OPERATOR)


def test_who_is_connected_how_and_since_when_is_kept(channel_site, runner, clock):
    box = factories.box()
    bearer = BearerToken.objects.get(runner=box.id)
    authentication.seen(authentication.Bearer(box.runner, 60.0, None), address="127.0.0.1")
    first = Runner.objects.get(id=box.id)
    assert (first.transport, bearer.runner_id) == ("rest", box.id)

    clock.forward(seconds=60)
    authentication.seen(authentication.Bearer(box.runner, 60.0, None), address=None)
    assert Runner.objects.get(id=box.id).connected_since == first.connected_since
    clock.forward(seconds=121)
    authentication.seen(authentication.Bearer(box.runner, 60.0, None), address=None)
    assert Runner.objects.get(id=box.id).connected_since != first.connected_since

    channel_site.connect(runner)
    authentication.seen(authentication.Bearer(Runner.objects.get(id=runner), 60.0, None), address=None)
    assert Runner.objects.get(id=runner).transport == "channel"


def test_too_many_connections_in_a_minute_are_refused_and_only_good_ones_count(channel_site, runner, clock):
    for _ in range(20):
        refusal(channel_site, runner, key="bencher_runner_" + "x" * 30)
    for _ in range(16):
        channel_site.connect(runner).close()

    answer = refusal(channel_site, runner)

    assert (answer.status_code, answer.headers["Retry-After"]) == (429, "30")
    clock.forward(seconds=61)
    channel_site.connect(runner)


def test_another_address_is_no_channel(channel_site, runner):
    answer = refusal(channel_site, runner, named=f"{runner}/jobs")

    assert answer.status_code == 404


def in_mode(channel_site, runner, mode):
    wire = channel_site.connect(runner)
    if mode == "polling":
        wire.say("ready", poll_timeout=60)
        assert wire.is_silent(0.3)
        return wire, None
    return wire, channel_site.running(wire) if mode == "executing" else None


def revoke(runner):
    queue.revoke(runner, by=OPERATOR, reason="stolen")


def replace(runner):
    queue.replace_channel_key(runner, by=OPERATOR)


@pytest.mark.parametrize("mode", ["idle", "polling", "executing"])
@pytest.mark.parametrize("end", [revoke, replace])
def test_the_end_of_a_key_closes_at_once_and_requeues(channel_site, runner, mode, end):
    wire, job = in_mode(channel_site, runner, mode)

    end(runner)

    assert wire.closed(15) == (1008, '"key_not_valid"')
    if job is not None:
        assert (stored(job).state, stored(job).deliveries) == ("queued", 1)


def test_a_new_key_leaves_jobs_over_rest_and_those_of_other_runners(channel_site, runner):
    jobs = [channel_site.submit() for _ in range(3)]
    claimed_by(runner)
    queue.claim(runner)
    claimed_by(channel_site.runner())

    replace(runner)

    assert [stored(job).state for job in jobs] == ["queued", "running", "running"]


def test_a_claim_that_waited_while_its_key_was_replaced_hands_nothing_out(channel_site, runner, wire):
    job = channel_site.submit()
    with transaction.atomic():
        row = Runner.objects.select_for_update().get(id=runner)
        wire.say("ready")
        until_waiting(1)
        channel_keys.replace(row)

    assert wire.closed() == (1008, '"key_not_valid"')
    assert (stored(job).state, stored(job).deliveries) == ("queued", 0)


def mark_revoked(runner):
    Runner.objects.filter(id=runner).update(state="revoked", revoked_at="2026-01-01T00:00:00Z")


def store_new_key(runner):
    channel_keys.replace(Runner.objects.get(id=runner))


@pytest.mark.parametrize("end", [mark_revoked, store_new_key])
def test_a_late_result_whose_key_ends_while_it_waits_is_not_taken(channel_site, runner, wire, clock, end):
    job = channel_site.running(wire)
    clock.forward(seconds=101)
    queue.sweep()
    with transaction.atomic():
        list(Thread.objects.select_for_update(no_key=True).filter(jobs=job))
        wire.say("completed", job=job, results=ACCEPTED)
        until_waiting(1)
        end(runner)

    with pytest.raises(ConnectionClosed) as closed:
        wire.hear()
    assert closed.value.rcvd.code == 1008
    assert stored(job).state == "queued"


def test_a_key_that_ended_ends_nothing_by_its_messages(channel_site, runner):
    wire = channel_site.connect(runner)
    job = channel_site.running(wire)
    mark_revoked(runner)

    wire.say("completed", job=job, results=ACCEPTED)

    assert wire.closed() == (1008, '"key_not_valid"')
    assert stored(job).waiting_outcome is None


def test_what_arrived_before_the_key_ended_stays(channel_site, runner):
    wire = channel_site.connect(runner)
    job = channel_site.running(wire)
    wire.ask("completed", job=job, results=ACCEPTED)

    revoke(runner)

    queue.sweep()
    assert stored(job).state == "completed"


def test_an_output_of_25_mebibytes_is_judged(channel_site, runner):
    wire = channel_site.connect(runner)
    job = channel_site.running(wire)

    printed = "a line\n" * (25 * 2**20 // 7) + str(ACCEPTED[0]["stdout"])
    wire.say("completed", job=job, results=[{"exit_code": 0, "stdout": printed}])

    assert wire.hear(30) == {"event": "ack", "job": str(job)}
    until(lambda: stored(job).state == "completed", 30)


def test_a_retagged_runner_stays_connected(channel_site, runner):
    wire = channel_site.connect(runner)
    queue.retag(runner, tags=["finals"])

    assert wire.is_silent()
    assert wire.ask("ready", poll_timeout=1) == {"event": "no_job"}


def test_an_output_that_is_too_long_fails_the_job_and_says_so(channel_site, runner):
    wire = channel_site.connect(runner)
    job = channel_site.running(wire)

    wire.say("completed", job=job, results=[{"exit_code": 0, "stdout": "x" * settings.CHANNEL_MAX_BYTES}])

    assert wire.closed()[0] == 1009
    until(lambda: stored(job).state == "failed")
    assert "The run's output is longer than a message on the channel may be:" in (stored(job).reason or "")


def test_a_message_as_long_as_allowed_is_taken(channel_site, runner):
    wire = channel_site.connect(runner)
    job = channel_site.running(wire)
    frame = len(json.dumps({"event": "completed", "job": str(job), "results": [{"exit_code": 0, "stdout": ""}]}))

    wire.say("completed", job=job, results=[{"exit_code": 0, "stdout": "x" * (settings.CHANNEL_MAX_BYTES - frame)}])

    assert wire.hear(60) == {"event": "ack", "job": str(job)}


@pytest.mark.parametrize(
    ("public_url", "proxies", "scheme", "forwarded", "registry"),
    [
        ("https://judge.example", 0, "ws", b"", "https://judge.example"),
        ("", 0, "wss", b"", "https://hall.example"),
        ("", 1, "ws", b"https", "https://hall.example"),
        ("", 0, "ws", b"https", "http://hall.example"),
    ],
    ids=["configured", "TLS", "TLS at a proxy", "no proxy to believe"],
)
def test_a_runner_is_told_a_registry_that_it_reaches(settings, *, public_url, proxies, scheme, forwarded, registry):
    settings.PUBLIC_URL = public_url
    settings.PROXIES = proxies
    headers = [(b"host", b"hall.example"), (b"x-forwarded-proto", forwarded)]

    assert registry_of({"scheme": scheme, "headers": headers}) == registry
