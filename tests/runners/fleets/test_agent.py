"""The reference runner as a member of a fleet, against a real server: it joins, drains and signs off."""

import signal
import subprocess
import sys

import pytest

from config.launcher import launch
from judging import queue
from judging.models import LeaseToken
from runners.models import Runner
from tests.support.harness.patience import until
from tests.support.jobs import ledger
from tests.support.jobs.channel import stored
from tests.support.jobs.fleets import demand, submission

pytestmark = pytest.mark.languages("python3")


@pytest.fixture
def start(site, fleet, tmp_path):
    """`start('one', '--drain-seconds', '60')` returns the process of a member."""
    started = []

    def begin(name, *options, token=fleet.token, sandbox=False):
        token_file = tmp_path / f"{name}.token"
        token_file.write_text(f"{token}\n")
        command = [sys.executable, "-m", "runners.agent", "run", "--server", f"http://127.0.0.1:{site.port}"]
        command += [] if sandbox else ["--unsafe"]
        command += ["--state", str(tmp_path / name), "--name", name, "--fleet-token", str(token_file), *options]
        with (tmp_path / f"{name}.log").open("ab") as log:
            started.append(subprocess.Popen(command, cwd=launch.PROJECT, stdout=log, stderr=log))
        return started[-1]

    yield begin
    for process in started:
        process.kill()
        process.wait()


@pytest.mark.exhaustive
@pytest.mark.parametrize("transport", ["rest", "channel"])
def test_a_member_drains_by_default_reports_its_job_takes_no_other_and_signs_off(start, fleet, tmp_path, transport):
    go = tmp_path / "go"
    first, second = submission(go), submission(go)
    member = start("one", "--transport", transport)
    until(lambda: stored(first).heard, 60)
    assert stored(first).channel is (transport == "channel")

    member.terminate()
    until(lambda: "draining" in (tmp_path / "one.log").read_text(), 30)
    go.touch()

    assert member.wait(60) == 0
    assert (stored(first).result.verdict, stored(second).state) == ("Accepted", "queued")
    assert LeaseToken.objects.count() == 1
    assert not fleet.row.members.exists()
    ledger.equal()


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize("transport", ["channel", "rest"])
def test_a_fleet_at_zero_is_a_fallback(start, fleet, tmp_path, clock, transport):
    queue.retag(fleet.id, tags=["spare"])
    queue.name_fallback("default", "spare")
    fleet.come_and_go()
    job = submission(waits_for="/")
    assert demand() == 0
    clock.forward(minutes=1)
    assert demand() == 1

    start("one", "--transport", transport, sandbox=True)
    until(lambda: stored(job).state == "completed", 120)

    assert (stored(job).result.verdict, LeaseToken.objects.get().is_fallback, demand()) == ("Accepted", True, 0)
    ledger.equal()


@pytest.mark.exhaustive
@pytest.mark.parametrize(("seconds", "signals"), [("1", [signal.SIGTERM]), ("120", [signal.SIGTERM, signal.SIGINT])])
def test_a_job_that_outlasts_the_drain_goes_back_uncounted(start, fleet, tmp_path, seconds, signals):
    job = submission(tmp_path / "never")
    member = start("one", "--drain-seconds", seconds)
    until(lambda: stored(job).heard, 60)

    for number in signals:
        member.send_signal(number)
        until(lambda: "draining" in (tmp_path / "one.log").read_text())

    assert member.wait(60) == 0
    assert (stored(job).state, stored(job).deliveries) == ("queued", 0)
    assert not fleet.row.members.exists()


@pytest.mark.exhaustive
def test_a_runner_names_a_wrong_token_waits_for_a_place_and_ends_with_its_fleet(start, fleet, tmp_path):
    queue.resize_fleet(fleet.id, max_members=1)
    stranger, first = start("stranger", token="assize_fleet_wrong"), start("one", "--drain-seconds", "600")
    assert stranger.wait(60) == 2
    assert "No fleet of this site has this token" in (tmp_path / "stranger.log").read_text()
    until(lambda: "approved" in (tmp_path / "one.log").read_text(), 60)

    second = start("two", "--transport", "channel")
    until(lambda: "largest size of 1" in (tmp_path / "two.log").read_text(), 60)
    first.terminate()
    assert first.wait(60) == 0
    until(lambda: Runner.objects.filter(name="two", transport="channel").exists(), 60)

    queue.revoke(fleet.id, by="user:1", reason="over")
    assert second.wait(60) == 3
