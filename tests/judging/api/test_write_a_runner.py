"""The tutorial "Write a runner": its own commands, against a real server."""

import os
import re
import signal
import subprocess
import sys
from contextlib import suppress
from pathlib import Path

import pytest

from config.launcher.launch import PROJECT
from contests.demo.seed import seed
from judging import queue
from judging.models import Job, LedgerRecord
from runners.models import Runner
from tests.support.harness import needs
from tests.support.servers.live_server import Server

pytestmark = pytest.mark.django_db(transaction=True)
PAGE = PROJECT / "docs/tutorials/write-a-runner.md"


def blocks(text, language):
    """The blocks marked `sh` start the demo and name its address. The test does that in its own way."""
    return "".join(re.findall(rf"(?s)```{language}\n(.*?)```", text))


@pytest.fixture
def server(settings, tmp_path, monkeypatch):
    """It shares a folder of files with the test, which stores the demo's packages."""
    for name, value in re.findall(r"(ASSIZE_\w+)=(\S+)", blocks(PAGE.read_text(), "sh")):
        monkeypatch.setenv(name, value)
    data = tmp_path / "site"
    storage = settings.STORAGES["default"] | {"OPTIONS": {"location": data / "files"}}
    settings.STORAGES = settings.STORAGES | {"default": storage}
    running = Server(data)
    running.start()
    yield running
    running.end(signal.SIGTERM)
    running.http.close()


@pytest.fixture
def terminal(server, tmp_path):
    """A shell that reads its commands from a pipe, and ends at the first that fails."""
    needs.programs("curl", "openssl", install="curl openssl")
    variables = {"api": server.url.rstrip("/"), "PATH": f"{Path(sys.executable).parent}:{os.environ['PATH']}", "HOME": str(tmp_path)}
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen(["bash", "-euo", "pipefail"], cwd=tmp_path, env=variables, start_new_session=True, **pipes) as shell:
        yield shell
        with suppress(ProcessLookupError):
            os.killpg(shell.pid, signal.SIGKILL)


def type_in(terminal, commands):
    """Return what the commands print. Errors go to the test's own output."""
    terminal.stdin.write(f"{commands}\nprintf '\\nfinished\\n'\n")
    terminal.stdin.flush()
    printed = ""
    while (line := terminal.stdout.readline()) != "finished\n":
        assert line, f"A command failed after:\n{printed}"
        printed += line
    return printed


@pytest.mark.exhaustive
def test_a_reader_judges_with_curl_and_loses_a_lease(terminal):
    seed()
    page = PAGE.read_text()
    registering, by_hand, too_late = re.split(r"(?m)^## (?:Be approved|Let a lease expire)$", page)

    printed = type_in(terminal, blocks(registering, "bash"))
    runner = Runner.objects.get(name="my-runner")
    assert f"Fingerprint: {runner.fingerprint}" in printed
    queue.approve(runner.id)

    printed = type_in(terminal, blocks(by_hand, "bash"))
    assert "config.yml" in printed
    assert printed.count("leaseExpiresAt") == 2
    assert printed.split()[-1] == "Accepted"

    printed = type_in(terminal, "{\n" + blocks(too_late, "bash") + "} 2>&1")
    assert printed.strip() == blocks(too_late, "console").strip()
    assert LedgerRecord.objects.get(type="expired").actor == "reaper"
    assert sorted(Job.objects.values_list("state", flat=True)) == ["completed", "queued"]
