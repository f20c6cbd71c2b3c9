"""One table: the reasons for which a runner gets no job, against all who ask whether it could."""

import json
from dataclasses import dataclass
from typing import Any
from uuid import UUID, uuid4

import pytest
from django.db import connection

from config.shared.database import Clock
from contests.api.packages import versions_for
from contests.models import Assignment
from judging import queue
from judging.errors import RunnerNotApproved
from judging.health import fleets, queries, waits
from judging.health.fallbacks import help_with_jobs, is_helped
from judging.health.why_waiting import strength
from judging.models import Job
from judging.queue import ClaimedJob, Report
from judging.queue.blame import recent_leases
from runners.agent import GENERATION
from runners.agent.packages.features import FEATURES
from runners.models import Runner, RunnerState
from runners.registration import note_pools
from tests import factories
from tests.support.queue import OPERATOR, claimed, report

pytestmark = pytest.mark.django_db

UNJUDGEABLE = Report(infrastructure_failure=True, unjudgeable=True, failure_reason="The function ran out of time.")
SOUND = {"generation": GENERATION, "features": sorted(FEATURES), "languages": ["java"], "room_mib": 4096}

REASONS = {
    "none": lambda work: {},
    "approval": lambda work: {"state": RunnerState.PENDING},
    "type": lambda work: {"problem_types": ["other@1"]},
    "flag": lambda work: {"external": True},
    "pool": lambda work: {"tags": ["elsewhere"]},
    "only a fallback": lambda work: {"tags": ["spare"]},
    "pause": lambda work: {"paused_at": Clock()},
    "fault": lambda work: {"fault": "The disk is full."},
    "language": lambda work: {"languages": ["c"], "missing_languages": ["java"]},
    "broken compiler": lambda work: {"withdrawn": ["java"]},
    "feature": lambda work: {"features": []},
    "withheld version": lambda work: {"withdrawn": [str(work.version.id)]},
    "memory": lambda work: {"room_mib": 512},
}
"""The columns in which the runner differs from a sound one."""

OF_ONE_JOB = {"language", "broken compiler", "feature", "withheld version", "memory"}
DIFFERENCES = {
    "a fleet replaces a member that is unwell": ("fleet's demand", {"fault", "broken compiler", "withheld version"}),
    "a package is fetched before any job is known, and while a runner is mended": ("packages", {"fault", *OF_ONE_JOB}),
    "only an approved runner has a token to ask for packages": ("packages", {"approval"}),
    "a pool's numbers are about no single job": ("pool's numbers", OF_ONE_JOB),
    "a fallback gets a job that has waited": ("claim", {"only a fallback"}),
    "a fleet grows for what it gets as a fallback": ("fleet's demand", {"only a fallback"}),
}
"""These askers count the runner on purpose, although the others do not."""


@dataclass
class Scene:
    """The runner in question, and a sound one of another version that does not answer."""

    work: factories.Work
    runner: UUID
    sound: UUID
    clock: Any

    def send(self) -> UUID:
        """Return a waiting job in Java that is known to need over 512 MiB."""
        job = factories.submission(self.work, props=json.dumps({"language": "java"})).job
        report(claimed(self.sound), Report(infrastructure_failure=True, failure_reason="no room", room_mib=512))
        self.clock.forward(minutes=1)
        Runner.objects.filter(id=self.runner).update(last_seen_at=Clock())
        return job


def make_scene(reason: str, clock) -> Scene:
    work = factories.work(package=factories.package(), config='{"contestTimeFactors":{"java":2}}')
    Assignment.objects.create(round=factories.RoundFactory(), problem=work.problem, lane=work.lane, slug="A", position=1)
    approved = SOUND | {"state": RunnerState.APPROVED}
    sound = factories.RunnerFactory(version="0.8.0", **approved)
    runner = factories.RunnerFactory(version="0.7.0", last_seen_at=Clock(), **approved | REASONS[reason](work))
    note_pools(["spare"])
    queue.name_fallback("default", "spare")
    return Scene(work, runner.id, sound.id, clock)


def ask(statement: str, *values):
    with connection.cursor() as cursor:
        cursor.execute(statement, values)
        return cursor.fetchone()[0]


def by_the_claim(scene, job):
    try:
        return isinstance(queue.claim(scene.runner), ClaimedJob)
    except RunnerNotApproved:
        return False


def by_obstacles(scene, job):
    [heap] = waits.heaps([scene.work.lane.id])
    return not heap.wait.lasting


def by_stand_ins(scene, job):
    return ask("SELECT judge_has_stand_in(%s, %s, judge_needs(%s), '2 minutes')", scene.sound, scene.work.lane.id, job)


def by_others_first(scene, job):
    report(claimed(scene.sound), Report(infrastructure_failure=True, failure_reason="broken"))
    return not isinstance(queue.claim(scene.sound), ClaimedJob)


def by_another_version(scene, job):
    return report(claimed(scene.sound), UNJUDGEABLE).state == "queued"


def by_packages(scene, job):
    return bool(versions_for(Runner.objects.get(id=scene.runner)))


def by_pools_numbers(scene, job):
    return strength(queries.need_of(scene.work.lane), queries.squads()).connected > 0


def by_fleets_demand(scene, job):
    fleet, _ = queue.add_fleet("cloud")
    member = Runner.objects.filter(id=scene.runner)
    decisions = member.values("state", "tags", "paused_at").get()
    member.update(fleet=fleet)
    Runner.objects.filter(id=fleet).update(**decisions)
    queue.learn_abilities()
    [load] = fleets.loads()
    return load.claimable > 0


ASKERS = {
    "claim": by_the_claim,
    "obstacles": by_obstacles,
    "stand-ins": by_stand_ins,
    "others first": by_others_first,
    "another version": by_another_version,
    "packages": by_packages,
    "pool's numbers": by_pools_numbers,
    "fleet's demand": by_fleets_demand,
}
FALLBACKS_ASKERS = {
    "claim": by_the_claim,
    "why it waits": lambda scene, job: is_helped(help_with_jobs([job])[job]),
    "fleet's demand": by_fleets_demand,
}


@pytest.mark.parametrize("reason", REASONS)
def test_all_who_ask_agree_on_whether_a_runner_can_take_a_job(reason, clock):
    scene = make_scene(reason, clock)
    counted = set()
    for name, asker in ASKERS.items():
        job = scene.send()
        if asker(scene, job):
            counted.add(name)
        if Job.objects.filter(id=job, finished_at=None).exists():
            queue.cancel(job, by=OPERATOR, reason="asked")

    on_purpose = {name for name, reasons in DIFFERENCES.values() if reason in reasons}
    assert counted == (set(ASKERS) if reason == "none" else on_purpose)


@pytest.mark.parametrize("reason", REASONS)
def test_the_claim_decides_alike_far_down_the_queue(reason, clock):
    """It tries the first 16 threads, and then looks lane by lane."""
    scene = make_scene(reason, clock)
    foreign = factories.work(problem_type="foreign@1")
    for _ in range(16):
        queue.submit(queue.NewSubmission(lane=foreign.lane.id, version=foreign.version.id, files=()), actor=OPERATOR)

    assert by_the_claim(scene, scene.send()) == (reason in {"none", "only a fallback"})


@pytest.mark.parametrize("reason", [*sorted(REASONS.keys() - {"pool", "only a fallback"}), "no sandbox"])
def test_all_other_conditions_hold_for_a_fallback(reason, clock):
    scene = make_scene("none" if reason == "no sandbox" else reason, clock)
    machine = '{"isolated":false}' if reason == "no sandbox" else ""
    Runner.objects.filter(id=scene.runner).update(tags=["spare"], machine=machine)
    counted = set()
    for name, asker in FALLBACKS_ASKERS.items():
        job = scene.send()
        if asker(scene, job):
            counted.add(name)
        queue.cancel(job, by=OPERATOR, reason="asked")

    on_purpose = {name for name, reasons in DIFFERENCES.values() if reason in reasons}
    assert counted == (set(FALLBACKS_ASKERS) if reason == "none" else on_purpose & FALLBACKS_ASKERS.keys())


def test_a_job_that_waits_for_another_version_is_held_against_nobody(clock):
    scene = make_scene("none", clock)
    for _ in range(3):
        factories.submission(scene.work, author=uuid4())
        assert report(claimed(scene.sound), UNJUDGEABLE).state == "queued"

    assert not isinstance(queue.claim(scene.sound), ClaimedJob)
    assert ask("SELECT judge_held_back(%s)", scene.sound) == []
    assert recent_leases() == []
    assert report(claimed(scene.runner), UNJUDGEABLE).state == "failed"
