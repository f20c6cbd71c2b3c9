"""The reference runner over the channel, as operators start it, on a line that is cut and a server that dies."""

import io
import socket
import subprocess
import sys
import threading
import time
import zipfile
from contextlib import contextmanager, suppress

import pytest

from config.launcher import launch
from contests.demo.packages import package
from judging import queue
from runners.models import Runner, RunnerState, Transport
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.channel import OPERATOR, free_port, serving, stored

RIGHT = b"import sys\nprint(sum(map(int, sys.stdin.read().split()[1:])))\n"
SLOW = b"import time\ntime.sleep(2)\n" + RIGHT


class Relay:
    """A line between an agent and a server, which can be cut."""

    def __init__(self, port):
        self.port = free_port()
        self._to = port
        self._open = []
        self._listener = socket.create_server(("127.0.0.1", self.port))
        threading.Thread(target=self._serve, daemon=True).start()

    def _serve(self):
        with suppress(OSError):
            while True:
                near, _ = self._listener.accept()
                try:
                    far = socket.create_connection(("127.0.0.1", self._to))
                except OSError:
                    near.close()
                    continue
                self._open += [near, far]
                for one, other in ((near, far), (far, near)):
                    threading.Thread(target=self._pass, args=(one, other), daemon=True).start()

    def _pass(self, one, other):
        with suppress(OSError):
            while data := one.recv(65536):
                other.sendall(data)
        for line in (one, other):
            with suppress(OSError):
                line.shutdown(socket.SHUT_RDWR)

    def cut(self):
        """End every connection there is."""
        for line in self._open:
            with suppress(OSError):
                line.shutdown(socket.SHUT_RDWR)
            line.close()
        self._open.clear()

    def close(self):
        self._listener.close()
        self.cut()


@contextmanager
def judging(port, folder, *options):
    """An agent with a key, for as long as the block lasts; its runner's id."""
    key = folder / "channel-key"
    command = [sys.executable, "-m", "runners.agent", "run", "--server", f"http://127.0.0.1:{port}", "--state", str(folder / "state")]
    command += ["--name", "agent", "--transport", "channel", "--channel-key", str(key), "--unsafe", "--wait-seconds", "5", *options]
    with (folder / "agent.log").open("ab") as log:
        agent = subprocess.Popen(command, cwd=launch.PROJECT, stdout=log, stderr=log)
    try:
        until(lambda: Runner.objects.filter(name="agent").exists(), 60)
        runner = Runner.objects.get(name="agent")
        if runner.state != RunnerState.APPROVED:
            queue.approve(runner.id)
            key.write_text(queue.replace_channel_key(runner.id, by=OPERATOR))
        until(lambda: Runner.objects.get(id=runner.id).transport == Transport.CHANNEL, 60)
        yield runner.id
    finally:
        agent.terminate()
        try:
            agent.wait(60)
        finally:
            agent.kill()


def submission(source):
    work = factories.work(package=factories.package(package("A")))
    return factories.submission(work, source=factories.stored_file(source), props='{"language":"python3"}').job


def log_of(folder):
    return (folder / "agent.log").read_text()


def test_the_agent_judges_over_the_channel(served, clock, tmp_path):
    with judging(served.port, tmp_path):
        job, wrong = submission(RIGHT), submission(b"print(0)\n")

        until(lambda: stored(job).state == stored(wrong).state == "completed", 60)

    assert (stored(job).result.verdict, stored(job).result.score) == ("Accepted", 100.0)
    assert stored(wrong).result.verdict == "Wrong answer"
    assert {one.name for one in stored(job).leases.get().attachments.all()} == {"details", "log"}


@pytest.mark.exhaustive
def test_a_run_survives_a_cut_line_and_its_result_is_delivered(served, clock, tmp_path):
    relay = Relay(served.port)
    with judging(relay.port, tmp_path):
        job = submission(SLOW)
        until(lambda: stored(job).started_at is not None, 60)
        relay.cut()

        until(lambda: stored(job).state == "completed", 60)

    relay.close()
    assert (stored(job).result.verdict, stored(job).fence) == ("Accepted", 1)


@pytest.mark.exhaustive
def test_a_run_survives_the_servers_death(movable_clock, clock, tmp_path):
    port = free_port()
    with serving(port=port) as site, judging(port, tmp_path):
        job = submission(SLOW)
        until(lambda: stored(job).started_at is not None, 60)
        site.kill()
        time.sleep(1)
        with serving(port=port):
            until(lambda: stored(job).state == "completed", 60)
    assert (stored(job).result.verdict, stored(job).fence) == ("Accepted", 1)
    assert "Traceback" not in log_of(tmp_path)


@pytest.mark.exhaustive
def test_an_operators_cancel_stops_the_run_and_is_confirmed(served, clock, tmp_path):
    with judging(served.port, tmp_path):
        job = submission(SLOW)
        until(lambda: stored(job).started_at is not None, 60)
        queue.cancel(job, by=OPERATOR, reason="a wrong problem")
        after = submission(RIGHT)

        until(lambda: stored(after).state == "completed", 60)

    assert stored(job).state == "cancelled"


@pytest.mark.exhaustive
def test_a_stopping_agent_gives_its_job_back(served, clock, tmp_path):
    with judging(served.port, tmp_path):
        job = submission(SLOW)
        until(lambda: stored(job).started_at is not None, 60)

    assert (stored(job).state, stored(job).releases) == ("queued", 1)


@pytest.mark.exhaustive
def test_a_failure_that_is_not_the_runs_gives_the_job_to_the_next_and_the_line_goes_on(served, clock, tmp_path):
    """On the channel itself a failed run is final."""
    packed = io.BytesIO(package("B"))
    with zipfile.ZipFile(packed, "a") as archive:
        archive.writestr("checker/broken.py", "raise SystemExit(9)")
        config = archive.read("config.yml").decode().replace("checker.py", "broken.py")
    crashing = factories.work(package=factories.package(_with(packed, "config.yml", config)))
    with judging(served.port, tmp_path):
        job = factories.submission(crashing, source=factories.stored_file(b"print(1)"), props='{"language":"python3"}').job
        unknown = factories.submission(crashing, source=factories.stored_file(b"print(1)"), props='{"language":"cobol"}').job
        right = submission(RIGHT)
        until(lambda: {stored(each).state for each in (job, unknown, right)} <= {"completed", "failed"}, 60)

    assert "Given up after 5 deliveries: infrastructure failure: the checker ended with 9" in str(stored(job).reason)
    assert "Cannot be judged: The language is not known here." in str(stored(unknown).reason)
    assert stored(right).result.verdict == "Accepted"


def _with(packed, name, text):
    """The archive with one of its files replaced."""
    changed = io.BytesIO()
    with zipfile.ZipFile(packed) as old, zipfile.ZipFile(changed, "w") as new:
        for entry in old.infolist():
            new.writestr(entry, text if entry.filename == name else old.read(entry))
    return changed.getvalue()
