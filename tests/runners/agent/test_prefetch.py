"""Packages that come before their first submission, while there is nothing to judge."""

import subprocess
import sys
import threading
from pathlib import Path

import pytest

from runners.agent.client import backoff
from runners.agent.client.api import Api, Profile
from runners.agent.client.claim import Claim
from runners.agent.client.http import Http
from runners.agent.client.identity import load_identity
from runners.agent.client.registration import Enrolment
from runners.agent.jobs.kind import HeldJob
from runners.agent.jobs.table import JobKinds
from runners.agent.machine.troubles import Troubles
from runners.agent.programs.cache import Cache
from runners.agent.programs.tools import Tools
from runners.agent.rules.compiler_search import find_installations
from runners.agent.rules.language_table import languages
from runners.agent.sandbox import BoxSettings, open_box
from runners.agent.worker.prefetch import Prefetch
from tests.runners.agent.server import FakeServer, Problem
from tests.support.harness import needs
from tests.support.runner.judging import PLAIN, SUM, made_package, never, zipped

ROOT = Path(__file__).resolve().parents[3]
CHECKER = "int main() { return 0; }"


@pytest.fixture
def server():
    fake = FakeServer()
    yield fake
    fake.close()


@pytest.fixture
def listed(server, tmp_path):
    """`listed(config, files)`: a package that the server tells of; its bytes."""

    def tell(config=f"{PLAIN}checker: {{source: checker/c.c, language: c}}\n", files=(("checker/c.c", CHECKER),)):
        content = zipped(made_package(tmp_path / "package", config, SUM, dict(files)), tmp_path / "package.zip").read_bytes()
        server.packages.append({"problemType": "standard-io@1", **server.store(content)})
        return content

    return tell


@pytest.fixture
def tools(tmp_path):
    needs.open_files()
    box = open_box(BoxSettings(tmp_path / "scratch", "t", unsafe=True))
    return Tools(box, find_installations(languages()), Cache(tmp_path / "cache").open())


@pytest.fixture
def troubles():
    return Troubles()


@pytest.fixture
def prefetch(server, tools, troubles, tmp_path):
    http = Http(server.url)
    identity = load_identity(tmp_path / "key")
    api = Api(http, identity)
    profile = Profile("box", "test", "1", ("standard-io@1",), (), {})
    enrolment = Enrolment(api, profile, fingerprint=identity.fingerprint, sleep=lambda _: True)
    enrolment.ensure(0)
    yield Prefetch(api, tools, enrolment, threading.Event(), troubles)
    http.close()


@pytest.mark.languages("python3", "cpp")
def test_the_first_submission_waits_for_no_package_and_no_checker(server, listed, prefetch, tools):
    content = listed()
    prefetch.look()
    programs = {path.name for path in (tools.cache.root / "entries").glob("program-*")}
    server.submit(content, b"int main() { return 0; }", "a.c", "c")
    job = server.queue[0]

    def fetch(file, target):
        assert file.role == "source"
        target.write_bytes(server.files[file.file_id])

    finished = JobKinds(tools).do(HeldJob(Claim("j", "t", 60, job), fetch), never)

    assert finished.report["verdict"] == "Accepted"
    assert len(programs) == 1
    assert {path.name for path in (tools.cache.root / "entries").glob("program-*")} == programs


@pytest.mark.languages("python3", "cpp")
def test_nothing_is_fetched_while_there_is_something_to_judge(server, listed, prefetch, tools):
    listed()
    with tools.places.job():
        prefetch.look()
    assert list((tools.cache.root / "entries").iterdir()) == []

    prefetch.look()
    assert len(list((tools.cache.root / "entries").iterdir())) == 2


def test_a_package_that_cannot_be_judged_is_tried_once_and_the_others_come(server, listed, prefetch, tools):
    listed("groups: 7\n")
    listed(PLAIN, ())
    server.packages += [{"problemType": "unheard-of@9"}, 5]

    prefetch.look()
    prefetch.look()

    assert len(server.called("runner/packages/")) == 2
    assert len(list((tools.cache.root / "entries").iterdir())) == 1


def test_a_damaged_package_is_withheld_until_its_repair_and_the_later_ones_come(server, listed, prefetch, troubles, monkeypatch):
    monkeypatch.setattr(backoff, "SHORTEST_S", 0.01)
    content = listed(PLAIN, ())
    listed(f"{PLAIN}# another\n", ())
    damaged = server.packages[0]
    damaged["problemVersionId"] = "v1"
    server.files[damaged["fileId"]] = b"other bytes"

    prefetch.look()

    assert troubles.withheld() == ["v1"]
    assert len(server.called(server.packages[1]["fileId"])) == 1

    server.files[damaged["fileId"]] = content
    prefetch.look()

    assert troubles.unfetched() == {}


@pytest.mark.parametrize("how", [Problem(404, "not_found"), 500, "garbage"])
def test_a_server_that_tells_of_none_is_no_trouble(server, listed, prefetch, how):
    listed()
    server.misbehave(how, "runner/packages")

    prefetch.look()

    assert server.called("runner/packages/") == []


@pytest.mark.languages("cpp")
def test_an_agent_with_nothing_to_do_looks_for_packages(server, listed, tmp_path):
    listed()
    code = "import sys\nfrom runners.agent import cli, worker\nimport runners.agent.worker.prefetch\n"
    code += "worker.prefetch.EVERY_S = .2\ncli.main(sys.argv[1:])"
    options = ["run", "--unsafe", "--server", server.url, "--state", str(tmp_path / "state"), "--wait-seconds", "1"]
    with subprocess.Popen([sys.executable, "-c", code, *options], cwd=ROOT, stderr=subprocess.DEVNULL) as agent:
        try:
            server.until(lambda: list((tmp_path / "state" / "cache" / "entries").glob("program-*")), 60)
        finally:
            agent.terminate()
