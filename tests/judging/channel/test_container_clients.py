"""Clients that run container images, as they are: what they refuse to read, and when they forget a result."""

import json
import re
from collections.abc import Callable

import pytest
from websockets.exceptions import ConnectionClosed

from judging.channel.job_message import spec_of
from judging.files.blobs import local_path
from judging.models import Problem
from runners.models import Pool, Runner
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.channel import ACCEPTED, stored

NAMES = ["gpu_a100", "größe", "python 3.12", "GPU  (new)", "-x-", "...", "日本", "é" * 64, "a" * 63 + " b", "ﬁ" * 64]


def is_slug(text: str) -> bool:
    """Whether a client takes this for a slug."""
    return len(text) <= 64 and re.fullmatch("[a-z0-9]+(-[a-z0-9]+)*", text) is not None


def is_name(text: str) -> bool:
    """Whether a client takes this for a name."""
    return text == text.strip() and 0 < len(text.encode()) <= 64


def refused(job: dict) -> set[str]:
    """The members of a job for which a client refuses all of it."""
    spec, config = job["spec"], job["config"]
    good = {
        "name": is_name(spec["name"]),
        "slug": is_slug(spec["slug"]),
        "os": spec["os"] in {"linux", "macos", "windows"},
        "architecture": spec["architecture"] in {"x86_64", "aarch64"},
        "sandbox": spec["sandbox"] == "firecracker",
        "cpu": 1 <= spec["cpu"] <= 256,
        "memory": spec["memory"] > 0,
        "disk": spec["disk"] > 0,
        "timeout": 1 <= job["timeout"] <= 86_400 and 1 <= config["timeout"] <= 86_400,
        "digest": re.fullmatch("sha256:[0-9a-f]{64}", config["digest"]) is not None,
        "file_paths": all(path.startswith("/") for path in config["file_paths"]),
    }
    return {name for name, is_good in good.items() if not is_good}


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", NAMES)
def test_a_job_can_be_read_whatever_its_pool_is_called(channel_site, name):
    channel_site.work = factories.work(pools=(name,))
    wire = channel_site.connect(channel_site.runner(tags=(name,)))
    channel_site.submit()

    assert refused(wire.ask("ready")) == set()


def test_a_job_can_be_read_however_long_its_problem_may_take(channel_site, wire):
    Problem.objects.filter(id=channel_site.work.problem.id).update(timeout_seconds=2**31 - 1)
    channel_site.submit()

    assert refused(wire.ask("ready")) == set()


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", NAMES)
def test_a_runner_can_be_named_by_its_slug_whatever_it_is_called(channel_site, name):
    runner = channel_site.runner(name=name)

    assert is_slug(Runner.objects.get(id=runner).slug or "")


@pytest.mark.exhaustive
def test_pools_whose_names_have_no_letters_have_slugs_of_their_own(channel_site):
    one, other = (Pool.objects.get_or_create(name=name)[0] for name in ("...", "日本"))

    assert spec_of(one).slug != spec_of(other).slug


@pytest.mark.exhaustive
def test_a_client_is_told_the_hardware_of_the_pool_and_what_to_collect(channel_site):
    channel_site.work = factories.work(pools=("large",))
    Problem.objects.filter(id=channel_site.work.problem.id).update(file_paths=["/tmp/verdict.json"])
    Pool.objects.update_or_create(name="large", defaults={"cpu": 8, "memory_mib": 4096, "disk_mib": 2048, "architecture": "aarch64"})
    wire = channel_site.connect(channel_site.runner(tags=("large",)))
    channel_site.submit()

    told = wire.ask("ready")

    spec = told["spec"]
    assert (spec["cpu"], spec["memory"], spec["disk"], spec["architecture"]) == (8, 4 * 2**30, 2 * 2**30, "aarch64")
    assert told["config"]["file_paths"] == ["/tmp/verdict.json"]


@pytest.mark.exhaustive
def test_a_client_is_told_that_a_run_which_exits_with_1_is_complete(channel_site, wire):
    channel_site.submit()

    assert wire.ask("ready")["config"]["allow_failure"] is True


class Client:
    """What the original client does with a result: it keeps it until an answer names the job, and sends it again until then.

    It reads one answer after each heartbeat, which is the answer to what it said before: the last one is unread when the run ends.
    """

    def __init__(self, channel_site, runner):
        self.channel_site, self.runner = channel_site, runner
        self.wire = channel_site.connect(runner)

    def judge(self) -> str:
        """Take a job and run it; its id. The result is sent next."""
        job = self.wire.ask("ready")["uuid"]
        self.wire.say("running")
        for _ in range(2):
            self.wire.say("heartbeat")
            self.wire.hear()
        return job

    def deliver(self, job: str, *, until_lost: Callable[[], object]) -> None:
        """Send the result once, and again on this connection or on a new one while it is not taken.

        `until_lost` is done when the connection is lost for the first time.
        """
        result = {"job": job, "results": ACCEPTED}
        self.wire.say("completed", **result)
        if self._next_answer() == {"event": "ack", "job": job}:
            return
        for _ in range(5):
            self.wire.say("completed", **result)
            if (answer := self._next_answer()) is not None:
                assert answer["event"] == "ack"
                return
            until_lost()
            self.wire = self.channel_site.connect(self.runner)

    def _next_answer(self) -> dict | None:
        try:
            return json.loads(self.wire.socket.recv(5))
        except ConnectionClosed:
            return None


@pytest.mark.exhaustive
def test_the_answer_to_a_heartbeat_is_not_taken_for_the_answer_to_a_result(channel_site, runner):
    job = channel_site.submit()
    wire = channel_site.connect(runner)
    channel_site.handed(wire, job)

    assert [wire.ask(event) for event in ("running", "heartbeat", "ready")] == [{"event": "ack"}] * 3


@pytest.mark.exhaustive
def test_a_result_that_could_not_be_kept_is_sent_again_and_counts(channel_site, runner):
    job = channel_site.submit()
    client = Client(channel_site, runner)
    assert client.judge() == str(job)
    until(lambda: stored(job).started_at is not None)
    in_the_way = local_path(str(channel_site.work.problem.id))
    assert in_the_way is not None
    in_the_way.write_bytes(b"where the folder of the outputs should be")

    client.deliver(str(job), until_lost=in_the_way.unlink)

    until(lambda: stored(job).state == "completed")
