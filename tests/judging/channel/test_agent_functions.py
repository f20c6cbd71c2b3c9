"""Our runner judges with a function, on both transports and through a kill."""

import json
import os

import pytest

from judging import queue
from judging.models import Problem, Result
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.channel import stored
from tests.support.runner.judging import is_running
from tests.support.runner.own_runner import processes_with, send

pytestmark = pytest.mark.sandbox
NAP = f"101.{os.getpid()}"
JUDGE = f"""
import os, pathlib, threading, time
from runners.judge import Result

def judge(job):
    mark = pathlib.Path(__file__).with_name("pids")
    if not mark.exists():
        mark.write_text(f"{{os.getpid()}} {{os.getppid()}}")
        threading.Thread(target=lambda: job.run(["sleep", "{NAP}"], seconds=60)).start()
        time.sleep(100)
    number = int(job.files["source"].read_text())
    return Result("Accepted" if number == 42 else "Wrong answer", extra={{"number": number}}, metrics={{"half": number / 2}})
"""


@pytest.mark.exhaustive
@pytest.mark.parametrize("transport", ["rest", "channel"])
def test_a_kill_in_mid_job_leaves_one_verdict_and_nothing_else(own, clock, tmp_path, transport):
    (tmp_path / "number.py").write_text(JUDGE)
    option = f"--judge=number@1={tmp_path}/number.py:judge"
    work = factories.work(problem_type="number@1", cap=2)
    job = send(work, "42")
    own.start(option, transport=transport)
    own.wait_for(lambda: processes_with(NAP))

    own.kill()
    until(lambda: not any(map(is_running, (tmp_path / "pids").read_text().split())))
    own.start(option, transport=transport)
    assert processes_with(NAP) == list((own.state / "scratch").iterdir()) == []
    clock.forward(seconds=200)
    queue.sweep()

    assert own.outcome(job) == "Accepted"
    assert (stored(job).fence, json.loads(Result.objects.get().extra)) == (2, {"number": 42})

    assert json.loads(Result.objects.get().metrics) == {"half": 21}

    raising = send(work, "many")
    assert "raised ValueError" in own.outcome(raising)
    assert stored(raising).leases.filter(attachments__name="log").exists()
    assert own.outcome(send(work, "41")) == "Wrong answer"
    Problem.objects.update(adapter="exit-code")
    assert own.outcome(send(work, "41")) in {"Wrong answer", "Runtime error"}
    assert "unwell" not in own.log
