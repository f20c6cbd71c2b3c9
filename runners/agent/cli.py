"""The command line: `run`, `doctor`, `verify`, `try`, `bench`."""

import argparse
import contextlib
import json
import os
import re
import shutil
import signal
import socket
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import httpx

from runners.agent import bench, doctor
from runners.agent.client.claim import MAX_LEASE_S, MIN_LEASE_S
from runners.agent.client.identity import read_fleet_token
from runners.agent.engines import verify
from runners.agent.errors import EXIT_REFUSED, Interrupted, Unavailable
from runners.agent.jobs.function.kind import JUDGE_S
from runners.agent.jobs.function.local import try_function
from runners.agent.machine_size import require_cores, warn_of_shared_cores
from runners.agent.problem_types import IMAGE_TYPE, PROBLEM_TYPES
from runners.agent.programs.cache import CAPACITY
from runners.agent.rules.sizes import max_package_bytes
from runners.agent.sandbox import UNPRIVILEGED_UID, BoxSettings, Cancelled, remedies
from runners.agent.updating.install import require_safe_way, warn_without_pip
from runners.agent.updating.start import TRIAL_OPTION
from runners.agent.worker import agent
from runners.agent.worker.init import stopping_signals
from runners.agent.worker.log import set_up_logging
from runners.agent.worker.loop import Habits

MEMBER_DRAIN_S = 300


def main(arguments: Sequence[str]) -> int:
    """Run one command; answers its exit code: 2 is a refusal, with a line of reason and one of remedy."""
    asked = parser().parse_args(arguments)
    set_up_logging()
    try:
        return int(asked.command(asked))
    except Interrupted:
        return 128 + signal.SIGTERM
    except Unavailable as error:
        sys.stderr.write(f"assize-agent: {error.reason}\nRemedy: {error.remedy}\n")
        return EXIT_REFUSED


def parser() -> argparse.ArgumentParser:
    name = "assize-runner" if sys.argv[0].endswith("assize-runner") else "python -m runners.agent"
    top = argparse.ArgumentParser(prog=name, description="The reference runner of Assize.")
    commands = top.add_subparsers(required=True, metavar="COMMAND")
    run = commands.add_parser("run", help="claim jobs from a server and judge them")
    run.set_defaults(command=_run)
    run.add_argument("--server", required=True, metavar="URL")
    run.add_argument("--state", required=True, type=_absolute, metavar="DIR", help="this runner's key, spool and cache; one agent each")
    run.add_argument("--name", default=socket.gethostname()[:128])
    run.add_argument("--tags", action="append", default=[], metavar="A,B", help="pools, for the first registration only; can be repeated")
    run.add_argument("--fleet-token", type=Path, metavar="FILE", help="join the fleet whose token is in this file, without approval")
    run.add_argument(
        "--drain-seconds",
        type=int,
        metavar="N",
        help=f"after SIGTERM, finish the present jobs for this long; default {MEMBER_DRAIN_S} in a fleet, else 0",
    )
    run.add_argument("--exit-when-idle", type=int, metavar="SECONDS", help="end with 0 after so long without a job")
    run.add_argument("--max-jobs", type=int, metavar="N", help="end with 0 after so many jobs")
    run.add_argument("--workers", type=int, default=1, metavar="N", help="jobs at a time, at most one less than there are cores")
    run.add_argument(
        "--parallel-tests", type=int, default=1, metavar="N", help="tests of one submission at a time, while the other workers have no job"
    )
    run.add_argument("--transport", choices=("rest", "channel"), default="rest")
    run.add_argument("--channel-key", type=Path, metavar="FILE", help="where --transport channel finds the key an operator made")
    run.add_argument("--lease-seconds", type=int, default=90, metavar="N", help=f"{MIN_LEASE_S} to {MAX_LEASE_S}")
    run.add_argument("--wait-seconds", type=int, default=25, metavar="N", help="how long a claim waits for work")
    run.add_argument("--cache", type=_absolute, metavar="DIR", help="may be shared by agents of one user")
    run.add_argument("--cache-bytes", type=int, default=CAPACITY, metavar="N")
    run.add_argument(
        "--judge",
        action="append",
        default=[],
        metavar="TYPE=FILE.py:FUNCTION",
        help="judge an own problem type with a function of a file or a module; can be repeated",
    )
    run.add_argument("--images", action="store_true", help="also judge image@1, with Podman; needs the channel")
    run.add_argument("--self-update", action="store_true", help="install and start the server's newer runner; needs the channel")
    run.add_argument(TRIAL_OPTION, dest="is_trial", action="store_true", help=argparse.SUPPRESS)
    trying = commands.add_parser("try", help="judge a local file with a function, without a server")
    trying.set_defaults(command=_try)
    trying.add_argument("function", metavar="FILE.py:FUNCTION", help="or MODULE:FUNCTION")
    trying.add_argument("package", type=Path, metavar="PACKAGE", help="the problem's file")
    trying.add_argument("source", type=Path, metavar="SUBMISSION", help="a team's file")
    for option in ("--props", "--config"):
        trying.add_argument(option, type=_json_object, default={}, metavar="JSON")
    for command in (run, trying):
        command.add_argument("--judge-seconds", type=_seconds, default=JUDGE_S, metavar="N", help="a function's time for one job")
    look = commands.add_parser("doctor", help="say what this machine can judge, and what to fix")
    look.set_defaults(command=_doctor)
    judge = commands.add_parser("verify", help="judge a package's own submissions and compare with what their folders promise")
    judge.set_defaults(command=_verify)
    judge.add_argument("package", type=Path, metavar="PACKAGE", help="a folder or a zip")
    judge.add_argument("--all-tests", action="store_true", help="do not stop at the test that decides; slow programs take long")
    speed = commands.add_parser("bench", help="measure how many tests a second this machine judges")
    speed.set_defaults(command=_bench)
    for command in (run, trying, look, judge, speed):
        command.add_argument("--unsafe", action="store_true", help="no isolation: for a demonstration with trusted programs only")
        command.add_argument("--uid", type=int, default=UNPRIVILEGED_UID, metavar="N", help="whom an agent of root becomes to run programs")
        command.add_argument("--cgroup", metavar="NAME", help="the control group to work below")
    return top


def _run(asked: argparse.Namespace) -> int:
    max_package_bytes()  # A mistyped limit is refused now, not at the first job.
    require_cores(workers=asked.workers, parallel_tests=asked.parallel_tests)
    warn_of_shared_cores(workers=asked.workers, parallel_tests=asked.parallel_tests)
    if not _is_url(asked.server):
        raise Unavailable(f"--server {asked.server!r} is no URL", "write it like https://judge.example.org")
    if asked.exit_when_idle is not None and asked.exit_when_idle < 1:
        raise Unavailable(f"--exit-when-idle {asked.exit_when_idle} leaves no time to claim a job", "give 1 or more seconds")
    if asked.max_jobs is not None and asked.max_jobs < 1:
        raise Unavailable(f"--max-jobs {asked.max_jobs} allows no job", "give 1 or more")
    if asked.max_jobs is not None and asked.self_update:
        raise Unavailable("--self-update would restart the count of --max-jobs", "leave one out")
    if asked.fleet_token is not None:
        read_fleet_token(asked.fleet_token)  # A missing file is refused now, not after the sandbox's checks.
    _check_channel_options(asked)
    settings = agent.Settings(
        server=asked.server,
        state=asked.state,
        name=asked.name,
        tags=tuple(tag.strip() for tag in ",".join(asked.tags).split(",") if tag.strip()),
        workers=asked.workers,
        parallel_tests=asked.parallel_tests,
        channel_key=_channel_key(asked),
        on_channel=asked.transport == "channel",
        fleet_token=asked.fleet_token,
        drain_s=_drain_seconds(asked),
        exit_when_idle_s=asked.exit_when_idle,
        max_jobs=asked.max_jobs,
        unsafe=asked.unsafe,
        uid=asked.uid,
        cgroup=asked.cgroup,
        cache=asked.cache,
        cache_bytes=asked.cache_bytes,
        habits=Habits(lease_s=min(max(asked.lease_seconds, MIN_LEASE_S), MAX_LEASE_S), wait_s=max(asked.wait_seconds, 0)),
        judges=_judges(asked.judge),
        judge_s=asked.judge_seconds,
        images=asked.images,
        self_update=asked.self_update,
        is_trial=asked.is_trial,
    )
    return agent.run(settings)


def _check_channel_options(asked: argparse.Namespace) -> None:
    if asked.images and not shutil.which("podman"):
        raise Unavailable("--images needs Podman, which is not installed", remedies.install("podman runc slirp4netns"))
    for option, is_given in (("--images", asked.images), ("--self-update", asked.self_update)):
        if is_given and asked.transport != "channel":
            raise Unavailable(f"{option} works only on the channel", "add --transport channel")
    if asked.self_update:
        require_safe_way(asked.server)
        warn_without_pip()


def _judges(options: Sequence[str]) -> dict[str, str]:
    """Return the function of each problem type. Raises Unavailable."""
    judges: dict[str, str] = {}
    for option in options:
        problem_type, _, target = option.partition("=")
        if not problem_type or not target:
            raise Unavailable(f"--judge {option} lacks a type or a function", "write it like riddle@1=riddle.py:judge")
        if problem_type in (*PROBLEM_TYPES, IMAGE_TYPE, *judges):
            raise Unavailable(f"the type {problem_type} has a judge already", "give your type a name of its own")
        judges[problem_type] = _target(target)
    return judges


def _target(text: str) -> str:
    if not re.fullmatch(r".+:\w+", text):
        raise Unavailable(f"{text} names no function", "write it like riddle.py:judge or judges.riddle:judge")
    return text


def _absolute(text: str) -> Path:
    """Return a path that also holds for the process that starts boxes, which works in `/`."""
    return Path(text).absolute()


def _seconds(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError("give 1 or more whole seconds")
    return int(text)


def _json_object(text: str) -> dict[str, Any]:
    with contextlib.suppress(ValueError):
        if isinstance(document := json.loads(text), dict):
            return document
    raise argparse.ArgumentTypeError("give a JSON object")


def _try(asked: argparse.Namespace) -> int:
    stopped = _stopped_by_signal()
    with doctor.scratch() as folder:
        return try_function(
            _target(asked.function),
            _box_settings(asked, folder),
            stopped,
            package=asked.package,
            source=asked.source,
            documents={"props": asked.props, "config": asked.config},
            seconds=asked.judge_seconds,
        )


def _is_url(server: str) -> bool:
    try:
        return server.startswith(("http://", "https://")) and bool(httpx.URL(server).host)
    except (httpx.InvalidURL, ValueError):
        return False


def _drain_seconds(asked: argparse.Namespace) -> int:
    """Return the time to drain. A member has some by default, because an autoscaler stops busy ones too. Raises Unavailable."""
    if asked.drain_seconds is None:
        return 0 if asked.fleet_token is None else MEMBER_DRAIN_S
    if asked.drain_seconds < 0:
        raise Unavailable(f"--drain-seconds {asked.drain_seconds} is negative", "0 stops at once")
    return int(asked.drain_seconds)


def _channel_key(asked: argparse.Namespace) -> Path | None:
    """The key's file; None over REST, and for a member of a fleet, which gets its key when it joins. Raises Unavailable."""
    if asked.transport == "rest":
        return None
    if asked.workers != 1:
        raise Unavailable("--transport channel holds one connection, and so one job", "start one agent for each worker")
    if asked.fleet_token is not None:
        if asked.channel_key is not None:
            raise Unavailable("a member of a fleet gets its channel key when it joins", "leave out --channel-key")
        return None
    if asked.channel_key is None:
        raise Unavailable("--transport channel needs --channel-key", "ask an operator for a key and save it in a file")
    return Path(asked.channel_key)


def _doctor(asked: argparse.Namespace) -> int:
    stopped = _stopped_by_signal()
    with doctor.scratch() as folder:
        return doctor.examine(_box_settings(asked, folder), sys.stdout, stopped)


def _verify(asked: argparse.Namespace) -> int:
    stopped = _stopped_by_signal()
    with doctor.scratch() as folder:
        return verify.verify(asked.package, _box_settings(asked, folder), sys.stdout, stopped, all_tests=asked.all_tests)


def _stopped_by_signal() -> Cancelled:
    """Return what says whether this process was told to stop. Whoever asks it ends the run first, so that nothing is left behind."""
    # Not an event: a second signal would wait for ever for the lock that the first one holds.
    signals: list[int] = []
    for number in stopping_signals():
        signal.signal(number, lambda received, _frame: signals.append(received))
    return lambda: bool(signals)


def _bench(asked: argparse.Namespace) -> int:
    stopped = _stopped_by_signal()
    with doctor.scratch() as folder:
        return bench.bench(_box_settings(asked, folder), sys.stdout, stopped)


def _box_settings(asked: argparse.Namespace, scratch: Path) -> BoxSettings:
    return BoxSettings(scratch / "scratch", f"v{os.getpid()}", unsafe=asked.unsafe, uid=asked.uid, cgroup=asked.cgroup)
