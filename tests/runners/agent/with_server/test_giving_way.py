"""A long job pauses between two programs, and what is judged meanwhile does not change its result."""

from dataclasses import replace

import pytest

from judging.models import Lane, present_version
from judging.rules.states import Priority
from runners.agent.client.claim import Claim
from runners.agent.client.responses import Unreachable
from runners.agent.jobs.kind import HeldJob
from runners.agent.jobs.table import JobKinds
from runners.agent.programs.places import Places
from runners.agent.programs.stopwatch import Stopwatch
from runners.agent.worker import give_way
from tests import factories
from tests.support.runner.judging import never
from tests.support.scenes.runs import ADD

pytestmark = pytest.mark.quick


def test_it_asks_only_after_some_work_and_until_nothing_is_left(monkeypatch):
    waiting, judged = ["first", "second", None, "later"], []
    pause = give_way.Pauses(lambda _: waiting.pop(0), judged.append, never)
    monkeypatch.setattr(give_way, "WORK_S", 3600)
    pause()
    assert judged == []

    monkeypatch.setattr(give_way, "WORK_S", 0)
    pause()

    assert (judged, waiting) == (["first", "second"], ["later"])


@pytest.mark.parametrize("error", [Unreachable("the line is cut"), OSError("no disk")])
def test_a_fault_of_the_other_job_only_ends_the_pause(monkeypatch, error):
    monkeypatch.setattr(give_way, "WORK_S", 0)
    tried = []

    def judge(claim):
        tried.append(claim)
        raise error

    give_way.Pauses(lambda _: "urgent", judge, never)()

    assert tried == ["urgent"]


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize("places", [1, 4])
def test_a_jury_solution_and_the_submissions_in_its_pauses_get_their_own_verdicts(lesson, tools, places):
    shop, task = replace(tools, places=Places(places)), lesson.problem

    def send(source):
        work = factories.Work(task.problem, present_version(task), task.lane)
        factories.submission(work, source=factories.stored_file(source.encode()), props='{"language":"python3"}')

    def fetch(file, target):
        target.write_bytes(lesson.runner.get(f"runner/files/{file.file_id}").body)

    def report_of(job, **more):
        return JobKinds(shop).do(HeldJob(Claim.read(job, granted_s=60), fetch, **more), never).report

    Lane.objects.update(priority=Priority.JURY)
    send(ADD)
    long = lesson.runner.claim()
    Lane.objects.update(priority=Priority.CONTEST)
    for source in ("print(0)", ADD, "1 / 0"):
        send(source)
    meanwhile, pauses = [], Stopwatch()

    def pause():
        urgent = lesson.runner.about(long, "give-way").json()
        assert "givesWay" not in urgent
        with pauses.running():
            meanwhile.append(report_of(urgent)["verdict"])

    assert long["givesWay"] is True
    report = report_of(long, pause=pause)
    assert report["verdict"] == "Accepted"
    assert report["props"]["asideMs"] >= int(1000 * pauses.seconds) > 0
    assert meanwhile == ["Wrong answer", "Accepted", "Runtime error"]
