"""Each limit of docs/reference/settings.md changes what the site does.

A probe does something near a limit, and returns what it saw. It runs twice on one database: with
the default, and then with the changed variable.
"""

import ast
import io
import re
import runpy
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass, fields
from datetime import datetime, timedelta
from functools import cached_property
from typing import Any, NamedTuple
from uuid import UUID, uuid4

import pytest
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from django.core.management import call_command

from config.launcher.launch import PROJECT
from config.operations.server.long_poll import shortened
from contests.features.runs import limits as run_limits
from contests.models import Activity
from judging import queue
from judging.capacity.fleets import loads, time_starts
from judging.errors import PayloadTooLarge
from judging.files.garbage import collect_unattached
from judging.files.images import push
from judging.models import Attachment, Job, Maintenance, Problem, StoredFile
from judging.notify import Poll
from judging.queue.reap import end_expired_leases
from judging.rules.limits import Limits
from runners import channel_keys
from runners.models import Runner
from runners.silence import is_silent
from tests import factories
from tests.support.jobs.fleets import Fleet, register
from tests.support.jobs.protocol import Api
from tests.support.jobs.queue import claimed, release, report, stored, token_of
from tests.support.scenes.contests import program, send
from tests.support.scenes.runs import ADD


@dataclass
class Scene:
    """One run of a probe. Its pool keeps it apart from the jobs and runners of the other run."""

    pool: str
    clock: Any
    fixture: Callable[[str], Any]

    @cached_property
    def box(self) -> factories.Box:
        return factories.box(tags=(self.pool,))

    @property
    def api(self) -> Api:
        return Api(self.box)

    @property
    def runner(self) -> Runner:
        return Runner.objects.get(id=self.box.id)

    @cached_property
    def work(self) -> factories.Work:
        return factories.work(pools=(self.pool,))

    def submit(self) -> UUID:
        return factories.submission(self.work).job

    def claim(self, **asked: Any) -> dict[str, Any]:
        self.submit()
        return self.api.claim(**asked)

    def start_on_channel(self) -> queue.ClaimedJob:
        self.submit()
        job = queue.claim_on_channel(self.box.id)
        assert isinstance(job, queue.ClaimedJob)
        queue.start(job.row.id, token=token_of(job))
        return job

    def seconds_until(self, instant: str) -> float:
        return (datetime.fromisoformat(instant) - self.clock.now()).total_seconds()


def outcome(answer: Any) -> int | str:
    """Return the code of an API's refusal, or else the status."""
    return answer.json()["code"] if answer.status_code >= 400 else answer.status_code


# Leases


def lease_seconds(**asked: Any) -> Callable[[Scene], float]:
    return lambda scene: scene.seconds_until(scene.claim(**asked)["leaseExpiresAt"])


def tries_of_a_new_problem(scene: Scene) -> int:
    problem = Problem.objects.create(slug=scene.pool)
    version = factories.ProblemVersionFactory(problem=problem)
    lane = factories.LaneFactory(problem=problem)
    receipt = factories.submission(factories.Work(problem, version, lane))
    return stored(receipt.job).max_deliveries


def tries_used_by_two_releases(scene: Scene) -> int:
    job = scene.submit()
    for _ in range(2):
        release(claimed(scene.box.id))
    return stored(job).deliveries


def tries_used_by_two_unanswered_leases(scene: Scene) -> int:
    job = scene.submit()
    for _ in range(2):
        claimed(scene.box.id)
        scene.clock.forward(hours=1)
        end_expired_leases()
    return stored(job).deliveries


def longest_wait_for_work(scene: Scene) -> int:
    poll = Poll()
    as_served = {"asgi.scope": {"assize.poll": poll}}
    scene.api.client.post(
        "/api/v1/runner/jobs/claim",
        {"waitSeconds": 10_000},
        content_type="application/json",
        headers=scene.box.bearer,
        **as_served,
    )
    assert poll.wait_seconds is not None
    return round(shortened(poll.wait_seconds, draw=0))


def is_closed_after_a_minute_of_draining(scene: Scene) -> bool:
    queue.switch_maintenance(Maintenance.OPEN)
    scene.claim()
    queue.switch_maintenance(Maintenance.DRAINING)
    scene.clock.forward(minutes=1)
    return queue.close_if_drained()


# Runners and fleets


def login_a_minute_after_the_challenge(scene: Scene) -> int | str:
    nonce = Api().post("runner/auth/challenge", {"fingerprint": scene.box.fingerprint}).json()["nonce"]
    scene.clock.forward(minutes=1)
    signed = {"fingerprint": scene.box.fingerprint, "nonce": nonce, "signature": scene.box.sign(nonce)}
    return outcome(Api().post("runner/auth/token", signed))


def claim_an_hour_after_the_login(scene: Scene) -> int:
    api = scene.api
    scene.clock.forward(hours=1)
    return api.post("runner/jobs/claim", {}).status_code


def registration(*tags: str) -> Callable[[Scene], int | str]:
    return lambda _: outcome(register(Ed25519PrivateKey.generate(), tags=tags))


def is_contact_stored_after_five_seconds(scene: Scene) -> bool:
    scene.api.post("runner/jobs/claim", {})
    scene.clock.forward(seconds=5)
    scene.api.post("runner/jobs/claim", {})
    return scene.runner.last_seen_at == scene.clock.now()


def is_a_foreign_runner_silent_after_a_minute(scene: Scene) -> bool:
    scene.api.post("runner/jobs/claim", {})
    scene.clock.forward(minutes=1)
    return is_silent(scene.runner, now=scene.clock.now())


def is_a_fleet_late_after_a_minute(scene: Scene) -> bool:
    fleet = Fleet.add(scene.pool, tags=[scene.pool])
    fleet.come_and_go()
    scene.submit()
    time_starts()
    scene.clock.forward(minutes=1)
    [load] = [load for load in loads() if load.fleet == fleet.id]
    return load.is_late


def is_a_member_kept_a_minute_after_its_silence_is_noticed(scene: Scene) -> bool:
    fleet = Fleet.add(scene.pool)
    fleet.join()
    for minutes in (3, 1):
        scene.clock.forward(minutes=minutes)
        queue.forget_gone()
    return Runner.objects.filter(fleet=fleet.id).exists()


# Sizes


THOUSAND_BYTES = {"text": "x" * 1000}


def reporting(**members: Any) -> Callable[[Scene], int | str]:
    said = {"verdict": "Wrong answer"} | members
    return lambda scene: outcome(scene.api.about(scene.claim(), "report", **said))


def kept_of_a_long_reason(scene: Scene) -> tuple[int, int]:
    """Return its bytes after a failure over REST, and after one on the channel."""
    reason = "x" * 10_000
    over_rest = scene.claim()
    scene.api.about(over_rest, "report", infrastructureFailure=True, failureReason=reason)
    rest_reason = stored(over_rest["jobId"]).reason or ""
    queue.cancel(UUID(over_rest["jobId"]), by="user:1", reason="It would be claimed again.")

    job = scene.start_on_channel()
    queue.fail(job.row.id, runner=scene.box.id, token=token_of(job), output=b"{}", error=reason)
    channel_reason = stored(job.row.id).reason or ""
    return len(rest_reason.encode()), len(channel_reason.encode())


def releasing_three_jobs(scene: Scene) -> int | str:
    jobs = [{"jobId": str(uuid4()), "leaseToken": str(uuid4())} for _ in range(3)]
    return outcome(scene.api.post("runner/jobs/releases", {"jobs": jobs}))


def uploading_a_thousand_bytes(scene: Scene) -> int:
    return scene.api.upload(b"x" * 1000).status_code


def submitting_a_thousand_bytes(scene: Scene) -> int:
    url = scene.fixture("contest").sending
    return scene.fixture("student").post(url, **program(b"#" * 1000)).status_code


def received_of_an_image_of_a_thousand_bytes(scene: Scene) -> int:
    problem, upload = factories.ProblemFactory().id, uuid4()
    with suppress(PayloadTooLarge):
        push.add_part(problem, upload, io.BytesIO(b"x" * 1000), start=0)
    return push.received(problem, upload)


# How long things are kept


def is_an_unused_upload_kept_for_two_hours(scene: Scene) -> bool:
    file = scene.api.upload().json()["id"]
    scene.clock.forward(hours=2)
    collect_unattached()
    return StoredFile.objects.filter(id=file).exists()


def is_evidence_kept_for_three_days(scene: Scene) -> bool:
    Activity.objects.update(closes_at=None)
    send(scene.fixture("student"), scene.fixture("contest"))
    box = factories.box()
    job = claimed(box.id)
    log = factories.stored_file(uploaded_by=box.id)
    queue.attach(job.row.id, token=token_of(job), runner=box.id, file=log.id, name="log")
    report(job)
    Activity.objects.update(closes_at=scene.clock.now())
    scene.clock.forward(days=3)
    call_command("prune", "--delete-evidence", stdout=io.StringIO())
    return Attachment.objects.filter(file=log).exists()


# Teams' runs


def running(code: str = ADD, *, own: str | None = None) -> Callable[[Scene], int]:
    def probe(scene: Scene) -> int:
        lesson = scene.fixture("lesson")
        status = lesson.post(code, own=own).status_code
        # A team has one run at a time.
        for job in Job.objects.filter(state="queued"):
            queue.cancel(job.id, by="user:1", reason="Make way for the next run.")
        return status

    return probe


# The channel


def state_after_a_minute_of_silence(scene: Scene) -> str:
    job = scene.start_on_channel()
    scene.clock.forward(minutes=1)
    end_expired_leases()
    return stored(job.row.id).state


def answer_to_a_heartbeat_just_after_the_timeout(scene: Scene) -> queue.Answer:
    Problem.objects.filter(id=scene.work.problem.id).update(timeout_seconds=10)
    job = scene.start_on_channel()
    scene.clock.forward(seconds=40)
    return queue.beat(job.row.id, token=token_of(job))


def connections_allowed_of_twenty(scene: Scene) -> int:
    runner, key = queue.add_channel_runner(scene.pool, problem_types=[], tags=[])
    caller = channel_keys.caller(key, str(runner))
    return sum(channel_keys.count_attempt(caller) for _ in range(20))


def prefix_of_a_working_key(scene: Scene) -> str:
    runner, key = queue.add_channel_runner(scene.pool, problem_types=[], tags=[])
    assert channel_keys.caller(key, str(runner)).runner == runner
    return key[: -channel_keys.RANDOM_LENGTH]


def longest_message_of_a_server(_: Scene) -> int:
    """Return the size at which uvicorn ends a connection. The channel's own tests send such a message."""
    return read_anew("config/operations/server/worker.py")["Worker"].CONFIG_KWARGS["ws_max_size"]


class Case(NamedTuple):
    """A variable's other value, a probe, and what the probe sees without and with that value."""

    value: int | str
    probe: Callable[[Scene], object]
    usual: object
    changed: object


CASES = {
    "ASSIZE_LEASE_SECONDS": Case(200, lease_seconds(), 600, 200),
    "ASSIZE_LEASE_MIN_SECONDS": Case(5, lease_seconds(leaseSeconds=1), 60, 5),
    "ASSIZE_LEASE_MAX_SECONDS": Case(7200, lease_seconds(leaseSeconds=10_000), 3600, 7200),
    "ASSIZE_DELIVERIES": Case(8, tries_of_a_new_problem, 5, 8),
    "ASSIZE_FREE_RELEASES": Case(1, tries_used_by_two_releases, 0, 1),
    "ASSIZE_FREE_REFUNDS": Case(1, tries_used_by_two_unanswered_leases, 0, 1),
    "ASSIZE_WAIT_MAX_SECONDS": Case(900, longest_wait_for_work, 300, 900),
    "ASSIZE_DRAIN_SECONDS": Case(30, is_closed_after_a_minute_of_draining, usual=False, changed=True),
    "ASSIZE_NONCE_SECONDS": Case(30, login_a_minute_after_the_challenge, 200, "runner.nonce.expired"),
    "ASSIZE_TOKEN_SECONDS": Case(60, claim_an_hour_after_the_login, 204, 401),
    "ASSIZE_TAGS": Case(20, registration(*"abcdefghijklmnopq"), "runner.tags.count", 200),
    "ASSIZE_TAG_LENGTH": Case(5, registration("x" * 64), 200, "runner.tags.length"),
    "ASSIZE_SEEN_EVERY_SECONDS": Case(2, is_contact_stored_after_five_seconds, usual=False, changed=True),
    "ASSIZE_CONNECTED_WITHIN_SECONDS": Case(50, is_a_foreign_runner_silent_after_a_minute, usual=False, changed=True),
    "ASSIZE_FLEET_START_SECONDS": Case(30, is_a_fleet_late_after_a_minute, usual=False, changed=True),
    "ASSIZE_MEMBER_GONE_SECONDS": Case(30, is_a_member_kept_a_minute_after_its_silence_is_noticed, usual=True, changed=False),
    "ASSIZE_VERDICT_LENGTH": Case(5, reporting(), 200, "result.verdict.tooLong"),
    "ASSIZE_EXTRA_BYTES": Case(500, reporting(extra=THOUSAND_BYTES), 200, "opaque.tooLarge"),
    "ASSIZE_OPAQUE_BYTES": Case(500, reporting(props=THOUSAND_BYTES), 200, "opaque.tooLarge"),
    "ASSIZE_JSON_BODY_BYTES": Case(500, reporting(props=THOUSAND_BYTES), 200, "payload_too_large"),
    "ASSIZE_REASON_BYTES": Case(8000, kept_of_a_long_reason, (4096, 4096), (8000, 8000)),
    "ASSIZE_BATCH_ITEMS": Case(2, releasing_three_jobs, 200, "runner.batch.size"),
    "ASSIZE_UPLOAD_BYTES": Case(500, uploading_a_thousand_bytes, 201, 413),
    "ASSIZE_SUBMISSION_BYTES": Case(500, submitting_a_thousand_bytes, 201, 413),
    "ASSIZE_IMAGE_BYTES": Case(500, received_of_an_image_of_a_thousand_bytes, 1000, 0),
    "ASSIZE_UNATTACHED_SECONDS": Case(3600, is_an_unused_upload_kept_for_two_hours, usual=True, changed=False),
    "ASSIZE_TICKET_SECONDS": Case(2 * 86_400, is_evidence_kept_for_three_days, usual=True, changed=False),
    "ASSIZE_RUN_SOURCE_BYTES": Case(500, running("#" * 1000), 303, 422),
    "ASSIZE_RUN_INPUT_BYTES": Case(500, running(own="1" * 1000), 303, 422),
    "ASSIZE_HEARTBEAT_SECONDS": Case(20, state_after_a_minute_of_silence, "running", "queued"),
    "ASSIZE_GRACE_SECONDS": Case(5, answer_to_a_heartbeat_just_after_the_timeout, queue.Answer.ACK, queue.Answer.CANCEL),
    "ASSIZE_CHANNEL_ATTEMPTS": Case(18, connections_allowed_of_twenty, 16, 18),
    "ASSIZE_CHANNEL_KEY_PREFIX": Case("hall_", prefix_of_a_working_key, "bencher_runner_", "hall_"),
    "ASSIZE_CHANNEL_MAX_BYTES": Case(500, longest_message_of_a_server, 64 * 1024 * 1024, 500),
}

_RUN_RATES = "tests/contests/features/runs/test_running.py::test_limits_of_size_and_rate_are_named"
_PACKAGE_SIZES = "tests/contests/importing/test_dropping.py::test_sizes_are_bounded_by_the_limits_for_packages_in_megabytes"
CHANGED_ELSEWHERE = {
    "ASSIZE_SILENT_AFTER_SECONDS": "tests/judging/queue/test_fallback.py::test_the_setting_says_when_a_spare_is_too_silent_to_wait_for",
    "ASSIZE_RUNS_PER_MINUTE": _RUN_RATES,
    "ASSIZE_RUNS_PER_DAY": _RUN_RATES,
    "ASSIZE_RUN_WAIT_SECONDS": (
        "tests/contests/features/runs/test_running.py::test_a_run_that_waits_too_long_or_in_a_paused_queue_is_cancelled"
    ),
    "ASSIZE_MAX_TEST_MB": _PACKAGE_SIZES,
    "ASSIZE_MAX_PACKAGE_MB": _PACKAGE_SIZES,
    "ASSIZE_HANDSHAKES_A_MINUTE": "tests/contests/accounts/test_guessing.py::test_an_address_has_its_share_of_passwords_to_look_at",
    "ASSIZE_RUNNER_RELEASES": "tests/judging/channel/test_recovery.py::test_another_release_is_offered_once_a_connection_and_ends_nothing",
}


def read_anew(module: str) -> dict[str, Any]:
    """Return the names that a module would have if a server started now."""
    return runpy.run_path(str(PROJECT / module))


@pytest.fixture
def set_variable(settings, monkeypatch):
    """Set a variable, and take the limits from the environment as a new server would."""

    def set_to(variable: str, value: int | str) -> None:
        monkeypatch.setenv(variable, str(value))
        read = read_anew("config/settings.py")
        for name in ("LIMITS", "JSON_BODY_BYTES", "CHANNEL_KEY_PREFIX"):
            setattr(settings, name, read[name])
        of_runs = read_anew("contests/features/runs/limits.py")["LIMITS"]
        for field in fields(of_runs):
            monkeypatch.setattr(run_limits.LIMITS, field.name, getattr(of_runs, field.name))

    return set_to


@pytest.mark.parametrize("variable", CASES)
def test_a_changed_limit_changes_the_behaviour(variable, set_variable, still_clock, request):
    case = CASES[variable]

    usual = case.probe(Scene("usual", still_clock, request.getfixturevalue))
    set_variable(variable, case.value)
    changed = case.probe(Scene("changed", still_clock, request.getfixturevalue))

    assert (usual, changed) == (case.usual, case.changed)


def variables_of_fields() -> set[str]:
    suffixes = {field.name: "_SECONDS" if isinstance(field.default, timedelta) else "" for field in fields(Limits)}
    return {f"ASSIZE_{name.upper()}{suffix}" for name, suffix in suffixes.items()}


def variables_of_section(title: str) -> set[str]:
    """Return the variables of a table. After `A_B_C`, `…_MIN_C` stands for `A_B_MIN_C`."""
    page = (PROJECT / "docs/reference/settings.md").read_text()
    section = page.partition(f"\n## {title}\n")[2].partition("\n## ")[0]
    found = set()
    for cell in re.findall(r"^\| (`.*?) \|", section, re.MULTILINE):
        names = re.findall(r"`(.*?)`", cell)
        stem = names[0].rpartition("_")[0]
        found |= {name.replace("…", stem) for name in names}
    assert found, title
    return found


def test_every_documented_limit_is_changed_by_a_test():
    documented = variables_of_fields() | variables_of_section("Limits") | variables_of_section("Channel")

    assert documented == CASES.keys() | CHANGED_ELSEWHERE.keys()


@pytest.mark.parametrize("test", sorted(set(CHANGED_ELSEWHERE.values())))
def test_a_test_that_is_named_instead_of_a_probe_exists(test):
    path, _, name = test.partition("::")
    module = ast.parse((PROJECT / path).read_text())

    assert name in {node.name for node in module.body if isinstance(node, ast.FunctionDef)}
