"""Reference runners against a real server, when one hangs, is cloned or killed, or the server has lost a package."""

import shutil
import subprocess
import sys

import pytest
from django.core.files.storage import default_storage

from config.launcher import launch
from judging.files import blob_name
from judging.models import Job
from judging.queue.missing_files import misses, resume_found
from tests.support.harness.patience import until
from tests.support.jobs import ledger
from tests.support.jobs.channel import stored
from tests.support.jobs.fleets import submission
from tests.support.jobs.machines import alerts

pytestmark = pytest.mark.languages("python3")

PROGRAM = """
import os, sys, time
from runners.agent import cli, watchdog
from runners.agent.client import backoff
from runners.agent.worker import agent
from runners.agent.worker import send_report
from runners.agent.machine import troubles
from runners.agent.jobs import verdict
{change}
cli.main(sys.argv[1:])
"""
HANGS = "watchdog.TICK_S = 0.05; verdict.VerdictKind.do = lambda *_, **__: time.sleep(600)"


@pytest.fixture
def start(site, fleet, tmp_path):
    """`start(name, change, *options)` returns the process of a member whose code is changed by that line."""
    started = []
    token = tmp_path / "token"
    token.write_text(fleet.token)

    def begin(name, change="", *options):
        command = [sys.executable, "-c", PROGRAM.format(change=change), "run", "--server", f"http://127.0.0.1:{site.port}", "--unsafe"]
        command += ["--state", str(tmp_path / name), "--name", name, "--fleet-token", str(token), "--wait-seconds", "2", *options]
        with (tmp_path / f"{name}.log").open("ab") as log:
            started.append(subprocess.Popen(command, cwd=launch.PROJECT, stdout=log, stderr=log))
        return started[-1]

    yield begin
    for process in started:
        process.kill()
        process.wait()


@pytest.mark.exhaustive
@pytest.mark.parametrize("transport", ["rest", "channel"])
def test_the_job_of_a_hanging_runner_goes_to_another(start, tmp_path, transport):
    job = submission(tmp_path)
    start("stuck", HANGS, "--transport", transport)
    until(lambda: stored(job).heard, 60)
    start("sound", "", "--transport", transport)

    until(lambda: stored(job).state == "completed", 60)

    assert (stored(job).result.verdict, stored(job).result.runner.name, stored(job).fence) == ("Accepted", "sound", 2)
    assert [each.partition(", and its job")[0] for each in alerts()] == ["stuck is unwell, and claims nothing. A worker hangs"]
    ledger.equal()


@pytest.mark.exhaustive
def test_a_kept_result_on_the_channel_counts_after_a_restart(start, tmp_path):
    job = submission(tmp_path)
    dying = start("one", "send_report.Courier.deliver = lambda *_: os._exit(9)", "--transport", "channel")
    assert dying.wait(60) == 9

    start("one", "", "--transport", "channel")
    until(lambda: stored(job).state == "completed", 60)

    assert (stored(job).result.verdict, stored(job).fence) == ("Accepted", 1)


@pytest.mark.exhaustive
@pytest.mark.parametrize(("transport", "damage"), [("rest", "missing"), ("channel", "altered"), ("rest", "cut")])
def test_a_job_waits_for_its_package_without_spending_a_lease(start, tmp_path, transport, damage):
    job = submission(tmp_path)
    path = launch.PROJECT / default_storage.path(blob_name(Job.objects.get(id=job).version.package.sha256))
    content = path.read_bytes()
    if damage == "missing":
        path.unlink()
    else:
        path.write_bytes(content[::-1] if damage == "altered" else content[:-9])
    try:
        start("one", "backoff.SHORTEST_S = 0.05; troubles.WITHHELD_S = 4", "--transport", transport)
        # The server notices a missing package. Only the runner hashes one that was sent.
        if damage == "missing":
            until(misses().exists, 60)
        else:
            until(lambda: stored(job).releases, 60)
            assert any(". one cannot fetch it" in each for each in alerts())
    finally:
        path.write_bytes(content)

    resume_found()
    until(lambda: stored(job).state == "completed", 60)

    assert (stored(job).result.verdict, stored(job).deliveries) == ("Accepted", 1)
    until(lambda: alerts() == [], 30)


@pytest.mark.exhaustive
def test_a_copied_state_folder_is_noticed_and_a_restart_is_not(start, fleet, tmp_path):
    def process():
        return fleet.row.members.values_list("process_id", flat=True).first()

    often = "agent.HEARTBEAT_S = 1"
    first = start("one", often, "--workers", "1")
    until(process, 60)
    before = process()
    first.kill()
    first.wait()
    start("one", often)
    until(lambda: process() != before, 60)
    assert alerts() == []

    (tmp_path / "copy").mkdir()
    shutil.copy(tmp_path / "one" / "key", tmp_path / "copy")
    start("copy", often)

    until(lambda: alerts() == ["Two computers use one key: copy at 127.0.0.1 and one at 127.0.0.1."], 60)
