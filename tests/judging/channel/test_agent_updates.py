"""`--self-update`: what the site offers, what the runner takes, and what it then starts."""

import asyncio
import hashlib
import io
import json
import platform
import shutil
import subprocess
import sys
import tarfile
from contextlib import closing
from unittest.mock import Mock

import pytest

from config.launcher.launch import PROJECT
from judging.channel.messages import Machine
from judging.channel.updates import offer
from runners.agent import VERSION
from runners.agent.client.http import Http
from runners.agent.client.responses import Answer
from runners.agent.errors import Unavailable
from runners.agent.updating import start
from runners.agent.updating.install import MAIN, install, require_safe_way
from runners.models import Runner
from runners.source_package import source_archive
from tests import factories
from tests.support.jobs.channel import free_port, serving
from tests.support.jobs.queue import stored
from tests.support.runner.judging import never
from tests.support.runner.own_runner import OwnRunner, send

SITE = "https://judge.example"
OLD = "0.6.9"
JUDGE = "from runners.agent import VERSION\nfrom runners.judge import Result\njudge = lambda job: Result(VERSION)"


def offered(version, channel="site"):
    return asyncio.run(offer(Machine("linux", "x86_64", version, channel), site=SITE))


@pytest.mark.quick
def test_the_site_offers_its_package_only_to_an_older_runner_that_asks(client, db, time_machine):
    update = offered(OLD)
    source_archive.cache_clear()
    time_machine.move_to(2_000_000_000)

    assert (update.version, update.checksum) == (VERSION, hashlib.sha256(client.get(update.url).content).hexdigest())
    assert [offered(OLD, None), offered(OLD, "stable"), offered(VERSION), offered("0.100.0")] == [None] * 4


@pytest.mark.parametrize(("url", "version"), [(f"{SITE}/r.tgz", "9.0"), (f"{SITE}.org/r.tgz", VERSION)])
def test_a_configured_release_goes_first_if_it_is_on_the_site(settings, url, version):
    settings.RUNNER_RELEASES = {"x86_64": {"version": "9.0", "url": url, "checksum": ""}}

    assert (offered(OLD).version, offered(OLD, None).version) == (version, "9.0")


def test_updates_need_https_or_loopback(monkeypatch):
    monkeypatch.setenv("no_proxy", "*")
    for server in (SITE, "http://localhost:8000", "http://[::1]", "http://127.0.0.1"):
        require_safe_way(server)
    for server in ("http://judge.example", "http://127.0.0.1.judge.example"):
        with pytest.raises(Unavailable, match="needs HTTPS"):
            require_safe_way(server)


@pytest.fixture
def installs(monkeypatch, tmp_path):
    """`installs(files, **offer)` offers a small package. Nothing is really downloaded."""

    def installed(files=(), **changes):
        packed = io.BytesIO()
        with tarfile.open(fileobj=packed, mode="w:gz") as archive:
            for name, text in ({"judge.py": "", "pyproject.toml": 'project.name = "assize-runner"'} | dict(files)).items():
                member = tarfile.TarInfo(f"assize-runner/{name}")
                member.size = len(text)
                archive.addfile(member, io.BytesIO(text.encode()))
        checksum = hashlib.sha256(packed.getvalue()).hexdigest()

        def download(_http, _url, target, **_):
            target.write_bytes(packed.getvalue())
            return Answer(200, b"", sha256=checksum)

        monkeypatch.setattr(Http, "download", download)
        update = {"version": "9.0", "url": "/r.tgz", "checksum": checksum} | changes
        return install(update, tmp_path, server=SITE, cancelled=never)

    return installed


@pytest.mark.parametrize(
    ("changes", "reason"),
    [
        ({"version": VERSION}, "not newer"),
        ({"version": "../9.0"}, "not newer"),
        ({"url": "//other.example/r.tgz"}, "not on this runner's server"),
        ({"url": "http://judge.example/r.tgz"}, "not on this runner's server"),
        ({"checksum": "0" * 64}, "SHA-256 differs"),
        ({"files": {"pyproject.toml": 'project.name = "other"'}}, "not assize-runner"),
        ({"files": {"../../../key": ""}}, "not a plain file"),
    ],
)
def test_a_refused_offer_leaves_nothing(installs, tmp_path, caplog, changes, reason):
    assert not installs(**changes)
    assert reason in caplog.text
    assert list(tmp_path.iterdir()) == []


def test_a_release_with_other_libraries_needs_pip(installs, monkeypatch, caplog):
    pip = Mock(return_value=Mock(returncode=1, stderr="no index"))
    monkeypatch.setattr(subprocess, "run", pip)

    assert not installs({"pyproject.toml": '[project]\nname = "assize-runner"\ndependencies = ["rich==99"]'})
    assert pip.call_args.args[0][-1] == "rich==99"
    assert "no index" in caplog.text


@pytest.mark.parametrize(("present", "is_tried_again"), [(f"print('{VERSION}')", False), ("exit(2)", True)])
def test_a_crashing_release_is_given_up_only_if_the_present_one_starts(installs, tmp_path, monkeypatch, caplog, *, present, is_tried_again):
    monkeypatch.setattr("sys.orig_argv", ["python", "-c", present])
    assert installs({"__main__.py": "1 / 0"})

    start.start_newest(tmp_path)

    assert "ZeroDivisionError" in caplog.text
    assert (tmp_path / "9.0").exists() == is_tried_again
    # Installing it again would restart the runner for ever.
    assert not installs()


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_an_old_runner_gets_no_job_through_two_bad_offers_and_then_updates_itself(movable_clock, clock, tmp_path):
    old = tmp_path / "old"
    agent = shutil.copytree(PROJECT / "runners", old / "runners") / "agent/__init__.py"
    agent.write_text(agent.read_text().replace(VERSION, OLD))
    (old / "version.py").write_text(JUDGE)
    options = ("--self-update", "--judge=version@1=version.py:judge")
    work, port = factories.work(problem_type="version@1"), free_port()

    def offering(checksum):
        release = {"version": "9.0", "url": "/runner/source.tar.gz", "checksum": checksum}
        return serving(port=port, ASSIZE_RUNNER_RELEASES=json.dumps({platform.machine(): release}))

    with closing(OwnRunner(port, tmp_path)) as own:
        with offering("0" * 64):
            own.start(*options, code=old)
            waiting = send(work, "any text")
            own.wait_for(lambda: "SHA-256 differs" in own.log)

        # This package is not the version that the offer names, so its trial start fails.
        with offering(hashlib.sha256(source_archive()).hexdigest()):
            # One wait for each step, because every start looks for all compilers.
            for step in ("is installed: starting again", "does not start", "it did not start before"):
                own.wait_for(lambda step=step: step in own.log)
            assert own.log.count(f"release 9.0 does not start, so {OLD} goes on") == 1
            assert stored(waiting).fence == 0

        with serving(port=port):
            assert own.outcome(waiting) == VERSION
            assert Runner.objects.get().version == VERSION
            own.kill()
            own.start(*options, code=old)
            assert own.outcome(send(work, "any text")) == VERSION
            assert "is installed" not in own.log

    assert sorted(path.name for path in (own.state / "releases").iterdir()) == [VERSION, "9.0.failed"]


def start_with_worker(folder, work, *options):
    """Run a runner whose worker only evaluates `work`, and so calls no server."""
    code = f"from runners.agent.worker.loop import Worker\nWorker.work = lambda self, _: {work}\n{MAIN}"
    command = [sys.executable, "-c", code, "run", "--unsafe", f"--server=http://127.0.0.1:{free_port()}", f"--state={folder}"]
    return subprocess.run([*command, *options], cwd=PROJECT, capture_output=True, text=True, timeout=100, check=False)


@pytest.mark.exhaustive
@pytest.mark.parametrize(("has_claimed", "left"), [(False, f"{VERSION}.failed"), (True, VERSION)])
def test_a_release_that_crashes_before_its_first_claim_is_given_up(tmp_path, has_claimed, left):
    (tmp_path / "releases" / VERSION).mkdir(parents=True)

    assert start_with_worker(tmp_path, f"setattr(self, 'has_claimed', {has_claimed}) or 1 / 0").returncode == 1
    assert [path.name for path in (tmp_path / "releases").iterdir()] == [left]


@pytest.mark.exhaustive
def test_a_judge_that_has_loaded_before_does_not_keep_the_runner_down(tmp_path):
    file = tmp_path / "version.py"
    file.write_text(JUDGE)
    option = f"--judge=version@1={file}:judge"
    assert start_with_worker(tmp_path, "None", option).returncode == 0
    file.write_text("def")

    again = start_with_worker(tmp_path, "None", option)

    assert (again.returncode, "SyntaxError" in again.stderr) == (0, True)
    assert start_with_worker(tmp_path, "None", option, start.TRIAL_OPTION).returncode == 2
    assert start_with_worker(tmp_path, "None", f"{option}_mistyped").returncode == 2
