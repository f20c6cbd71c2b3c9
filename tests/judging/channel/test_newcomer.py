"""Runners written from the documents alone: the client that is printed there, and one that judges our own problem types."""

import json
import os
import re
import subprocess
import sys
from contextlib import ExitStack

import pytest

from config.launcher import launch
from contests.demo.packages import package
from judging import queue
from runners.agent.client.claim import Claim
from runners.agent.jobs.kind import HeldJob
from runners.agent.jobs.table import JobKinds
from runners.agent.programs.cache import CAPACITY, Cache
from runners.agent.programs.tools import Tools
from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.language_table import languages
from runners.agent.sandbox import BoxSettings, open_box
from tests import factories
from tests.judging.channel.pushing import ask
from tests.runners.agent.icpc import legacy, written
from tests.support.harness.patience import until
from tests.support.jobs.channel import ChannelSite, is_quiet, stored
from tests.support.runner.judging import zipped

STANDARD_IO = (factories.STANDARD_IO,)
SUM = {
    factories.STANDARD_IO: b"import sys\nprint(sum(map(int, sys.stdin.read().split()[1:])))\n",
    "icpc@1": b"print(sum(map(int, input().split())))\n",
}


def printed_client() -> str:
    section = (launch.PROJECT / "docs/reference/channel.md").read_text().split("## Judge over a WebSocket")[1].split("\n## ")[0]
    found = re.search(r"```python\n(.*?)```", section, re.DOTALL)
    assert found is not None
    return found[1]


@pytest.mark.exhaustive
def test_the_client_in_the_docs_judges_a_job(served, clock, tmp_path):
    program = tmp_path / "channel.py"
    program.write_text(printed_client())
    with ExitStack() as lines:
        job = ChannelSite(served, factories.work(), lines).submit()
        _, key = queue.add_channel_runner("box 1", problem_types=STANDARD_IO, tags=())

        done = subprocess.run([sys.executable, program, served.url("box-1"), key], capture_output=True, text=True, timeout=30, check=False)

    assert done.returncode == 0, done.stderr
    assert done.stdout.splitlines() == ["> ready < job", "> running < ack", *["> heartbeat < ack"] * 3, "> completed < ack"]
    until(lambda: stored(job).state == "completed")
    until(is_quiet)


@pytest.fixture
def tools(tmp_path) -> Tools:
    """What judges our own problem types, without anything that talks to a server."""
    box = open_box(BoxSettings(tmp_path / "scratch", f"newcomer{os.getpid()}", unsafe=True))
    return Tools(box, find_installations(languages()), Cache(tmp_path / "cache", CAPACITY).open())


@pytest.mark.exhaustive
@pytest.mark.parametrize("problem_type", [factories.STANDARD_IO, "icpc@1"])
def test_a_runner_that_knows_only_the_channel_judges_our_own_problem_types(channel_site, tools, tmp_path, problem_type):
    """It fetches the package and the program with the token of the job, and prints the report."""
    icpc = zipped(written(tmp_path / "icpc", legacy()), tmp_path / "icpc.zip").read_bytes()
    content = {factories.STANDARD_IO: package("A"), "icpc@1": icpc}[problem_type]
    channel_site.work = factories.work(problem_type=problem_type, package=factories.package(content))
    runner, key = queue.add_channel_runner("newcomer", problem_types=(problem_type,), tags=())
    wire = channel_site.connect(runner, key=key)
    for program, verdict in ((SUM[problem_type], "Accepted"), (b"print(-1)\n", "Wrong answer")):
        job = channel_site.submit(source=factories.stored_file(program), props='{"language":"python3"}')
        told = wire.ask("ready")

        def fetch(file, path, told=told):
            address = f"/v2/{told['config']['project']}/blobs/sha256:{file.sha256}"
            path.write_bytes(ask(channel_site, told["oci_token"], "GET", address).raise_for_status().content)

        wire.ask("running")
        done = JobKinds(tools).do(HeldJob(Claim.read(told["claim"], granted_s=60), fetch), lambda: False)
        wire.ask("completed", job=job, results=[{"exit_code": 0, "stdout": json.dumps(done.report)}])

        until(lambda job=job: stored(job).state == "completed")
        assert stored(job).result.verdict == verdict
