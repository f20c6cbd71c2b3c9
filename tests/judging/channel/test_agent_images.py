"""Our runner judges `image@1` with a real Podman."""

import itertools
import json
import os
import shutil
import socket
from contextlib import closing

import pytest

from judging import queue
from judging.alerts.current import current_alerts
from judging.channel.job_message import job_frame
from judging.channel.messages import write
from judging.models import Problem, Result
from runners.agent.client.claim import Claim
from runners.agent.client.finished import Finished
from runners.agent.client.responses import Blocked
from runners.agent.errors import OutOfRoom, Unavailable, Unjudgeable
from runners.agent.jobs.image import container
from runners.agent.jobs.image.kind import Images
from runners.agent.jobs.image.podman import Podman, PodmanFailed
from runners.agent.jobs.kind import HeldJob
from runners.agent.programs.executor import Executor
from runners.agent.sandbox import BoxSettings
from runners.agent.sandbox.room import Room
from runners.agent.worker.agent import Settings
from runners.agent.worker.spool import Spool
from runners.models import Pool
from tests.support.harness import needs
from tests.support.harness.patience import until
from tests.support.jobs.channel import ACCEPTED, OPERATOR, stored
from tests.support.runner.images import SUM, image_problem
from tests.support.runner.judging import never
from tests.support.runner.own_runner import processes_with, send

pytestmark = pytest.mark.sandbox
LOOP = "while :; do :; done"
GREEDY = "busybox dd if=/dev/zero of=/dev/null bs=100M count=1"
FLOOD = "busybox yes"
ACCEPT = """echo '{"verdict": "Accepted"}'"""
NAP = f"100.{os.getpid()}"
"""Seconds by which a sleeping process can be found."""


@pytest.fixture(autouse=True)
def small_pool(channel_site):
    needs.podman()
    Pool.objects.update_or_create(name="default", defaults={"memory_mib": 64, "disk_mib": 16})


@pytest.fixture
def careless(channel_site, author):
    """A problem whose image lets the submission be its judge."""
    return image_problem(channel_site.served.port, author, judge=". /judge/submission/*")


def leftovers(own):
    """Count the runner's containers, their control groups, and the teams' layers."""
    key = Settings("", own.state, "").box().key
    containers = Podman(own.state / "images", key).ask("ps", "--all", "--quiet").split()
    groups = [folder for folder, _, _ in os.walk("/sys/fs/cgroup") if folder.endswith(f"{key}-image")]
    return len(containers), len(groups), len(list(own.state.rglob("job.json")))


def wrapped_podman(folder, script):
    """Return a PATH whose `podman` first runs this script."""
    (folder / "podman").write_text(f'#!/bin/bash\n{script}\nexec {shutil.which("podman")} "$@"\n')
    (folder / "podman").chmod(0o755)
    return f"{folder}:{os.environ['PATH']}"


@pytest.mark.exhaustive
def test_the_manuals_image_gives_its_four_verdicts_and_no_program_harms_the_runner(channel_site, author, own, careless):
    example = image_problem(channel_site.served.port, author)
    Problem.objects.filter(id=careless.problem.id).update(timeout_seconds=6)
    own.start("--images")

    for work, program, outcome in [
        (example, "echo 0", "Wrong answer"),
        (example, "exit 3", "Runtime error"),
        (example, LOOP, "Time limit exceeded"),
        (example, f"kill -9 -1; busybox sleep 4; {SUM}", "Time limit exceeded"),
        (example, FLOOD, "Runtime error"),
        (careless, LOOP, "did not end within 6 s"),
        (careless, FLOOD, "more than 8 MiB of output"),
        (careless, f"exec {GREEDY}", "no JSON object with a verdict"),
        (example, SUM, "Accepted"),
    ]:
        job = send(work, program)
        assert outcome in own.outcome(job)
        assert stored(job).fence == 1

    assert "unwell" not in own.log
    assert leftovers(own) == (0, 0, 2)
    own.close()
    assert list(own.state.rglob("job.json")) == []


@pytest.mark.exhaustive
def test_a_cancel_stops_the_container_and_a_kill_leaves_one_verdict(own, careless, clock):
    own.start("--images")
    cancelled = send(careless, f"busybox sleep {NAP}")
    own.wait_for(lambda: processes_with(NAP))
    queue.cancel(cancelled, by=OPERATOR, reason="a wrong problem")
    own.wait_for(lambda: not processes_with(NAP))

    job = send(careless, f"busybox sleep {NAP}; {ACCEPT}")
    own.wait_for(lambda: processes_with(NAP))
    own.kill()
    own.start("--images")
    assert leftovers(own) == (0, 0, 0)
    assert processes_with(NAP) == []

    clock.forward(seconds=200)
    queue.sweep()
    own.wait_for(lambda: processes_with(NAP))
    os.kill(*processes_with(NAP), 9)

    assert own.outcome(job) == "Accepted"
    assert (stored(job).fence, Result.objects.count()) == (2, 1)


@pytest.mark.exhaustive
def test_an_output_that_was_kept_before_a_kill_counts(own, careless):
    own.start("--images")
    job = send(careless, f"busybox sleep {NAP}")
    own.wait_for(lambda: processes_with(NAP))
    own.kill()
    Spool(own.state / "spool").put(Finished(str(job), str(stored(job).token), {"results": ACCEPTED}, {}))

    own.start("--images")

    assert (own.outcome(job), stored(job).fence) == ("Accepted", 1)


@pytest.mark.exhaustive
def test_a_broken_podman_makes_the_runner_unwell_and_costs_no_verdict(own, careless, tmp_path):
    Problem.objects.filter(id=careless.problem.id).update(adapter="exit-code")
    broken = tmp_path / "broken"
    own.start("--images", PATH=wrapped_podman(tmp_path, f'[ -e {broken} -a "$4" = run ] && echo "no runtime" >&2 && exit 125'))
    broken.touch()

    job = send(careless, "exit 0")
    own.wait_for(lambda: "no runtime" in own.row.fault and stored(job).state == "queued")
    broken.unlink()

    assert own.outcome(job) == "Accepted"
    assert own.outcome(send(careless, "exit 125")) == "Runtime error"


@pytest.fixture
def images(channel_site, tmp_path):
    with closing(Images(channel_site.served.http(""), tmp_path / "images", BoxSettings(tmp_path, f"i{os.getpid()}"))) as made:
        yield made


@pytest.fixture
def run(channel_site, images, careless):
    """`run(script)` returns the result that the runner would send."""

    def ran(script, work=careless, **changes):
        send(work, script)
        claimed = queue.claim_on_channel(channel_site.runner(problem_types=("image@1",)))
        frame = json.loads(write(job_frame(claimed, registry=""))) | changes
        claim = Claim("job", "token", 60, frame["claim"], frame)
        return images.do(HeldJob(claim, None), Executor(None, never))["results"][0]

    return ran


@pytest.mark.exhaustive
def test_a_container_sees_nothing_of_the_host_and_has_the_pools_network(run, monkeypatch, tmp_path):
    monkeypatch.setenv("ftp_proxy", "secret")
    look = f"busybox env; busybox cat /etc/hosts /proc/net/route; ls -d {tmp_path} /usr"

    seen = run(look)["stdout"]
    assert [word for word in ("secret", "host.containers", "tap0", str(tmp_path), "/usr") if word in seen] == []
    assert "localhost" in seen

    Pool.objects.update(network=True)
    assert "tap0" in run(look)["stdout"]


@pytest.mark.exhaustive
def test_files_are_collected_only_from_the_container(run, careless, tmp_path):
    (tmp_path / "secret").write_text("of the host")
    Problem.objects.filter(id=careless.problem.id).update(file_paths=["/out", "/missing", "/link", "/etc"])

    result = run(f"echo 42 >/out; busybox ln -s {tmp_path}/secret /link; echo oh >&2; exit 127")

    assert result == {"exit_code": 127, "stdout": "", "stderr": "oh\n", "output": {"/out": "42\n"}}


@pytest.mark.exhaustive
def test_a_full_disk_and_a_missing_command_are_the_containers_own_failures(run, channel_site, author):
    with pytest.raises(Unjudgeable, match="more than 16 MiB of files"):
        run("for n in 1 2 3 4 5 6 7 8; do busybox yes >/$n; done; busybox sleep 30")
    with pytest.raises(Unjudgeable, match="does not start"):
        run("", image_problem(channel_site.served.port, author, shell="/missing"))


@pytest.mark.exhaustive
def test_a_job_waits_if_the_registry_refuses_podman(run):
    with pytest.raises(Blocked):
        run("", oci_token="expired")


@pytest.mark.exhaustive
def test_a_failed_pull_is_told_apart_without_podmans_words(run, tmp_path, monkeypatch):
    policy = tmp_path / "policy.json"
    script = f'[ "$4" = pull ] && echo "new words" >&2 && exit 125; [ "$5" = trust ] && cat {policy} && exit'
    monkeypatch.setenv("PATH", wrapped_podman(tmp_path, script))

    with pytest.raises(Blocked, match="new words"):
        run("", oci_token="expired")
    with pytest.raises(PodmanFailed, match="new words"):
        run("")
    policy.write_text('{"default": [{"type": "reject"}]}')
    with pytest.raises(Blocked, match="new words"):
        run("")


@pytest.mark.exhaustive
def test_a_job_waits_while_the_registry_is_away(own, careless, channel_site, tmp_path):
    away = tmp_path / "away"
    away.touch()
    # A socket that does not listen refuses every connection.
    with socket.socket() as deaf:
        deaf.bind(("127.0.0.1", 0))
        script = f'[ -e {away} ] && set -- "${{@/:{channel_site.served.port}/:{deaf.getsockname()[1]}}}"'
        own.start("--images", PATH=wrapped_podman(tmp_path, script))
        job = send(careless, ACCEPT)
        own.wait_for(lambda: own.row.unfetched and stored(job).state == "queued")
        assert (own.row.fault, stored(job).deliveries) == ("", 0)
        away.unlink()

    until(lambda: stored(job).finished_at, seconds=150, pause=1)
    assert own.outcome(job) == "Accepted"


@pytest.mark.exhaustive
def test_without_a_network_only_the_jobs_that_need_one_wait(own, careless, channel_site, author, tmp_path):
    own.start("--images", PATH=wrapped_podman(tmp_path, '[[ "$*" =~ network=(slirp|pasta) ]] && exit 125'))
    Pool.objects.update(network=True)
    waiting = send(careless, ACCEPT)
    own.wait_for(lambda: "no network access" in str(own.row.unfetched) and stored(waiting).state == "queued")
    assert any("cannot use the image" in alert.headline for alert in current_alerts())

    Pool.objects.update(network=False)

    assert own.outcome(send(image_problem(channel_site.served.port, author), SUM)) == "Accepted"
    assert (own.row.fault, stored(waiting).deliveries) == ("", 0)


@pytest.mark.exhaustive
def test_a_container_that_runs_out_of_time_leaves_its_output(run, careless):
    Problem.objects.filter(id=careless.problem.id).update(timeout_seconds=4)

    with pytest.raises(Unjudgeable, match="did not end") as raised:
        run("echo test 7; echo begins >&2; busybox sleep 30")

    assert raised.value.details.split() == ["test", "7", "begins"]


@pytest.mark.exhaustive
def test_shared_memory_has_no_limit_of_its_own(run):
    Pool.objects.update(memory_mib=256, disk_mib=256)

    assert run("busybox dd if=/dev/zero of=/dev/shm/a bs=1M count=100")["exit_code"] == 0


@pytest.mark.exhaustive
def test_the_self_test_notices_a_judge_that_cannot_stop_a_program(images, monkeypatch):
    monkeypatch.setattr(container, "CAPABILITIES", container.CAPABILITIES.replace("KILL,", ""))

    with pytest.raises(Unavailable, match="a judge cannot stop a program"):
        images.prove()


@pytest.mark.exhaustive
def test_a_small_runner_judges_what_fits_and_gives_no_verdict_for_the_rest(run, monkeypatch):
    assert run(f"{GREEDY}; echo $?")["stdout"] == "137\n"

    Pool.objects.update(memory_mib=1024)
    monkeypatch.setattr(Room, "free", lambda _: 128 << 20)
    assert run("echo fits")["stdout"] == "fits\n"
    with pytest.raises(OutOfRoom, match="below its limit of 1024 MiB"):
        run(f"{GREEDY}; echo $?")


@pytest.mark.exhaustive
def test_the_self_test_notices_limits_that_podman_ignores(images, tmp_path, monkeypatch):
    dropping = 'for word; do shift; [[ $word =~ ^--(memory|cpus|pids) ]] || set -- "$@" "$word"; done'
    monkeypatch.setenv("PATH", wrapped_podman(tmp_path, dropping))

    with pytest.raises(Unavailable, match="ignores the limits on memory, processes, processors"):
        images.prove()


@pytest.mark.exhaustive
def test_an_image_cannot_ask_for_the_runners_variables(run, channel_site, author, monkeypatch):
    monkeypatch.setenv("RUNNERS_OWN", "secret")
    asking = image_problem(channel_site.served.port, author, judge="echo ${RUNNERS_OWN:-unset}", variables=["RUNNERS_OWN"])

    assert run("", asking)["stdout"] == "unset\n"


@pytest.mark.exhaustive
def test_deleted_files_that_stay_open_are_the_containers_own_failure(run, monkeypatch):
    monkeypatch.setattr(container, "OTHERS_BYTES", 48 << 20)
    hidden = "exec 3>/$n; busybox rm /$n; busybox dd if=/dev/zero bs=1M count=15 conv=fsync >&3; busybox sleep 20 &"

    with pytest.raises(Unjudgeable, match="more than 16 MiB of files"):
        run(f"for n in $(busybox seq 16); do {hidden} done; wait")


@pytest.mark.exhaustive
def test_a_start_that_fails_for_another_cause_than_the_command_is_podmans_fault(run, tmp_path, monkeypatch):
    create = f'{shutil.which("podman")} "${{@:1:3}}" create "${{@:5}}"'
    monkeypatch.setenv("PATH", wrapped_podman(tmp_path, f'[ "$4" = run ] && {create} && echo "fork/exec: no memory" >&2 && exit 126'))

    with pytest.raises(PodmanFailed, match="no memory"):
        run("")


@pytest.mark.exhaustive
def test_a_kill_for_memory_somewhere_on_the_machine_repeats_the_run_once(run, tmp_path, monkeypatch):
    monkeypatch.setenv("PATH", wrapped_podman(tmp_path, f"echo $4 >>{tmp_path}/calls"))
    monkeypatch.setattr(container, "_machine_kills", itertools.count().__next__)

    assert run("echo well")["stdout"] == "well\n"
    assert (tmp_path / "calls").read_text().split().count("run") == 2
