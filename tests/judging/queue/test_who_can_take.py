"""Check each reason for which a runner gets no job against every caller that predicts a claim."""

import json
from dataclasses import dataclass
from types import SimpleNamespace
from typing import Any
from uuid import UUID, uuid4

import pytest
from django.contrib.auth.models import AnonymousUser
from django.db import connection
from django.test import RequestFactory

from config.shared.database import Clock
from contests.admin.overview import checklist
from contests.admin.submissions.waiting import why
from contests.api.packages import versions_for
from contests.models import Assignment
from judging import queue
from judging.capacity import fleets, queries, waits
from judging.capacity.fallbacks import help_with_jobs, is_helped
from judging.errors import RunnerNotApproved
from judging.models import Job, Lane
from judging.queue import ClaimedJob, Report
from judging.queue.runners.blame import recent_leases
from runners.admin.forms import ApproveRunnerForm
from runners.agent import PRODUCT, VERSION
from runners.agent.packages.features import FEATURES
from runners.compilers import compilers_in
from runners.models import Runner, RunnerState
from runners.registration import note_pools
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.queue import OPERATOR, claimed, report

pytestmark = pytest.mark.django_db

UNJUDGEABLE = Report(infrastructure_failure=True, unjudgeable=True, failure_reason="The function ran out of time.")
SOUND = {"product": PRODUCT, "version": VERSION, "features": sorted(FEATURES), "languages": ["java"], "room_mib": 4096}

REASONS = {
    "none": lambda work: {},
    "approval": lambda work: {"state": RunnerState.PENDING},
    "type": lambda work: {"problem_types": ["other@1"]},
    "flag": lambda work: {"external": True},
    "pool": lambda work: {"tags": ["elsewhere"]},
    "only a fallback": lambda work: {"tags": ["spare"]},
    "pause": lambda work: {"paused_at": Clock()},
    "fault": lambda work: {"fault": "The disk is full."},
    "too old": lambda work: {"version": "0.9.0"},
    "no sandbox": lambda work: {"machine": '{"isolated":false}'},
    "language": lambda work: {"languages": ["c"], "missing_languages": ["java"]},
    "version": lambda work: {"compilers": compilers_in([{"java": "javac 17.0.2"}])},
    "broken compiler": lambda work: {"withdrawn": ["java"]},
    "feature": lambda work: {"features": []},
    "withheld version": lambda work: {"withdrawn": [str(work.version.id)]},
    "memory": lambda work: {"room_mib": 512},
}
"""The columns in which the runner differs from a sound one."""

OF_ONE_JOB = {"no sandbox", "language", "version", "broken compiler", "feature", "withheld version", "memory"}
OF_ONE_TEAM = {"language", "version", "broken compiler", "memory"}
DIFFERENCES = {
    "a fleet replaces a member that is unwell": ("fleet's demand", {"fault", "too old", "broken compiler", "withheld version"}),
    "a package is fetched before any job is known, and while a runner is mended": ("packages", {"fault", "too old", *OF_ONE_JOB}),
    "only an approved runner has a token to ask for packages": ("packages", {"approval"}),
    "a pool's numbers are about no single job": ("pool's numbers", OF_ONE_JOB),
    "Approve says what a runner may take once it is approved": ("Approve", {"approval"}),
    "the list before the start is about problems, and has another line for languages": ("before the start", OF_ONE_TEAM),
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
        job = factories.submission(self.work, author=uuid4(), props=json.dumps({"language": "java"})).job
        report(claimed(self.sound), Report(infrastructure_failure=True, failure_reason="no room", room_mib=512))
        self.clock.forward(minutes=1)
        Runner.objects.filter(id=self.runner).update(last_seen_at=Clock())
        return job


def make_scene(reason: str, clock) -> Scene:
    work = factories.work(package=factories.package(), config='{"contestTimeFactors":{"java":2}}')
    Assignment.objects.create(round=factories.RoundFactory(), problem=work.problem, lane=work.lane, slug="A", position=1)
    Lane.objects.filter(id=work.lane.id).update(language_versions={"java": "25"})
    approved = SOUND | {"state": RunnerState.APPROVED}
    sound = factories.RunnerFactory(**approved | {"version": f"{VERSION}.1"})
    runner = factories.RunnerFactory(last_seen_at=Clock(), **approved | REASONS[reason](work))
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
    [heap] = [heap for heap in waits.heaps() if heap.lane == scene.work.lane.id]
    return not heap.wait.lasting


def by_stand_ins(scene, job):
    return ask("SELECT judge_has_stand_in(%s, %s, judge_needs(%s), '2 minutes')", scene.sound, scene.work.lane.id, job)


def by_holding_back(scene, job):
    """A runner that is held back asks both."""
    left = ask("SELECT judge_left_to_fallback(%s, '45 seconds', '2 minutes')", [str(scene.work.version.id)])
    return job in left or by_stand_ins(scene, job)


def by_why_it_waits(scene, job):
    return by_obstacles(scene, job) or is_helped(help_with_jobs([job])[job])


def by_approve(scene, job):
    request = RequestFactory().get("/")
    request.user, request.session = AnonymousUser(), {}
    form = ApproveRunnerForm(request=request, obj=Runner.objects.get(id=scene.runner))
    return "May take all the work that waits now." in list(form.get_summary())


def by_the_silent_runners_page(scene, job):
    claimed(scene.sound)
    page = why(Job.objects.get(id=job), now=scene.clock.now())
    is_promised = "takes over" in page.then
    assert is_promised == ("Return it to the queue now" in [cure.words for cure in page.cures])
    return is_promised


def by_the_list_before_the_start(scene, job):
    problem = Assignment.objects.get()
    row = SimpleNamespace(task=problem, balloon=SimpleNamespace(letter="A"))
    return not checklist._machines(problem.round.activity, [row]).title.startswith("No runner")


def by_others_first(scene, job):
    report(claimed(scene.sound), Report(infrastructure_failure=True, failure_reason="broken"))
    return not isinstance(queue.claim(scene.sound), ClaimedJob)


def by_another_version(scene, job):
    return report(claimed(scene.sound), UNJUDGEABLE).state == "queued"


def by_packages(scene, job):
    return bool(versions_for(Runner.objects.get(id=scene.runner)))


def by_pools_numbers(scene, job):
    return queries.squads().strength(scene.work.lane).connected > 0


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
    "why it waits": by_why_it_waits,
    "holding back": by_holding_back,
    "others first": by_others_first,
    "another version": by_another_version,
    "Approve": by_approve,
    "a silent runner's job": by_the_silent_runners_page,
    "before the start": by_the_list_before_the_start,
    "obstacles": by_obstacles,
    "pausing": by_stand_ins,
    "packages": by_packages,
    "pool's numbers": by_pools_numbers,
    "fleet's demand": by_fleets_demand,
}
ONLY_OWN_RUNNERS = {"obstacles", "pausing", "packages", "pool's numbers"}
"""These promise nothing about a job. They name what the pool itself lacks, or keep work that no fallback takes from being stranded."""
FALLBACKS_ASKERS = {name: asker for name, asker in ASKERS.items() if name not in ONLY_OWN_RUNNERS}


def who_counts_the_runner(scene, askers):
    counted = set()
    for name, asker in askers.items():
        job = scene.send()
        if asker(scene, job):
            counted.add(name)
        if Job.objects.filter(id=job, finished_at=None).exists():
            queue.cancel(job, by=OPERATOR, reason="asked")
    return counted


@pytest.mark.parametrize("reason", REASONS)
def test_all_who_ask_agree_on_whether_a_runner_can_take_a_job(reason, clock):
    counted = who_counts_the_runner(make_scene(reason, clock), ASKERS)

    on_purpose = {name for name, reasons in DIFFERENCES.values() if reason in reasons}
    assert counted == {"none": set(ASKERS), "only a fallback": set(FALLBACKS_ASKERS)}.get(reason, on_purpose)


@pytest.mark.parametrize("reason", REASONS)
def test_the_claim_decides_alike_far_down_the_queue(reason, clock):
    """It tries the first 16 threads, and then looks lane by lane."""
    scene = make_scene(reason, clock)
    foreign = factories.work(problem_type="foreign@1")
    for _ in range(16):
        queue.submit(queue.NewSubmission(lane=foreign.lane.id, version=foreign.version.id, files=()), actor=OPERATOR)

    assert by_the_claim(scene, scene.send()) == (reason in {"none", "only a fallback"})


@first_in_gate("reason", sorted(REASONS.keys() - {"pool", "only a fallback"}))
def test_all_other_conditions_hold_for_a_fallback(reason, clock):
    scene = make_scene(reason, clock)
    Runner.objects.filter(id=scene.runner).update(tags=["spare"])

    counted = who_counts_the_runner(scene, FALLBACKS_ASKERS)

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
