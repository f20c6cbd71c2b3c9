"""The process that calls judge functions. It forks for each call, which spares Python's start.

The runner sends a `Call`. The fork sends its `Code`, any number of requests to compile or run,
and then a report, or a sentence that says why it has none. The host sends None when the fork is gone.
"""

import contextlib
import fcntl
import multiprocessing
import os
import select
import signal
import sys
import threading
import traceback
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import partial
from multiprocessing.connection import Connection
from pathlib import Path
from typing import Any

from runners.agent.jobs.function.interface import CompileRequest, Job, Result, RunRequest, report_of
from runners.agent.jobs.function.loading import load
from runners.agent.sandbox.bwrap import FIRST_TO_BE_KILLED
from runners.agent.sandbox.memfd import memfd_create
from runners.agent.sandbox.start_boxes import pidfd_open


@dataclass(frozen=True, slots=True)
class Call:
    """`target` is FILE.py:NAME or MODULE:NAME. Without a `job`, the function is only loaded."""

    target: str
    folder: Path = Path()
    job: Mapping[str, Any] = field(default_factory=dict)


def serve(fd: int) -> None:
    """Answer calls until the runner hangs up, as it also does when it is killed."""
    os.set_inheritable(fd, False)
    # Python 3.14 would start processes that cannot import a judge's file. A judge can still choose.
    multiprocessing.set_start_method = partial(multiprocessing.set_start_method, force=True)
    multiprocessing.set_start_method("fork")
    runner = Connection(fd)
    with contextlib.suppress(EOFError, ConnectionError):
        while True:
            call = runner.recv()
            child = os.fork()
            if child == 0:
                try:
                    os.setpgid(0, 0)
                    runner.send(_answer(call, runner))
                finally:
                    os._exit(0)
            if code := _wait_for(child, runner):
                # The fork may have sent half of a message, so this connection must end.
                sys.exit(code if code > 0 else 128 - code)
            runner.send(None)


def _wait_for(child: int, runner: Connection) -> int:
    """Wait until the fork ends or the runner hangs up, and kill all that the fork has started."""
    ended = pidfd_open(child)
    events = select.poll()
    events.register(ended, select.POLLIN)
    events.register(runner, select.POLLHUP)
    events.poll()
    os.close(ended)
    os.kill(child, signal.SIGKILL)
    with contextlib.suppress(ProcessLookupError):
        os.killpg(child, signal.SIGKILL)
    return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])


def _answer(call: Call, runner: Connection) -> dict[str, Any] | str:
    # The function's threads and processes share the connection, and must not swap answers.
    one_thread, one_process = threading.Lock(), memfd_create("lock")

    def sandbox(request: RunRequest | CompileRequest) -> Any:
        with one_thread:
            fcntl.lockf(one_process, fcntl.LOCK_EX)
            try:
                runner.send(request)
                return runner.recv()
            finally:
                fcntl.lockf(one_process, fcntl.LOCK_UN)

    # If the function fills the memory, the kernel must not choose the runner.
    with contextlib.suppress(OSError):
        Path("/proc/self/oom_score_adj").write_text(str(FIRST_TO_BE_KILLED))
    try:
        function, code = load(call.target)
        runner.send(code)
        if not call.job:
            return {}
        os.chdir(call.folder)
        result = function(Job(**call.job, _sandbox=sandbox))
        if not isinstance(result, Result):
            return f"returned {type(result).__name__} instead of a Result"
        return report_of(result)
    except BaseException as error:
        traceback.print_exc()
        # This sentence becomes public, and the error's text can quote the answer.
        return f"raised {type(error).__name__}"
