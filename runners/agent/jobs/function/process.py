"""The runner's side of `host.py`: start that process, make calls, and end it."""

import os
import subprocess
import sys
from multiprocessing.connection import Pipe, wait
from typing import Any

from runners.agent.errors import InfrastructureFailure, Interrupted
from runners.agent.jobs.function.host import Call
from runners.agent.jobs.function.interface import CompileRequest, RunRequest, Sandbox
from runners.agent.jobs.function.loading import Code
from runners.agent.programs.ran import exit_reason
from runners.agent.sandbox import Cancelled
from runners.agent.sandbox.cgroup import signal_all
from runners.agent.sandbox.sweep import session_pids

LOOK_EVERY_S = 0.1
PRINTED_BYTES = 64 << 10
START = """
import sys
sys.path[:] = sys.argv[2:]
from runners.agent.jobs.function.host import serve
serve(int(sys.argv[1]))
"""


class FunctionFailed(InfrastructureFailure):
    """The function gave no result."""


class Host:
    """Makes one call at a time. It keeps the last one's `code`, and the end of what it `printed`."""

    def __init__(self) -> None:
        self.printed = b""
        self.code: Code | None = None
        self._line, theirs = Pipe()
        self._output, writing = os.pipe()
        # The same path, so that a runner which has updated itself gets a host of its own version.
        path = map(os.path.abspath, sys.path)
        try:
            self._process = subprocess.Popen(
                # Python would take cached bytecode for a judge that was saved twice in a second.
                [sys.executable, "-B", "-u", "-c", START, str(theirs.fileno()), *path],
                stdin=subprocess.DEVNULL,
                stdout=writing,
                stderr=writing,
                pass_fds=[theirs.fileno()],
                start_new_session=True,
            )
        finally:
            theirs.close()
            os.close(writing)

    def is_alive(self) -> bool:
        return self._process.poll() is None

    def call(self, call: Call, sandbox: Sandbox, must_stop: Cancelled) -> dict[str, Any]:
        """Return the function's report. After any exception, the host must be closed."""
        self.printed, self.code = b"", None
        answer: dict[str, Any] | str = "exited without a result"
        try:
            self._line.send(call)
            while (message := self._receive(must_stop)) is not None:
                if isinstance(message, RunRequest | CompileRequest):
                    self._line.send(sandbox(message))
                elif isinstance(message, Code):
                    self.code = message
                else:
                    answer = message
        except (EOFError, ConnectionError):
            answer = f"crashed: {exit_reason(self._process.wait())}"
        if isinstance(answer, str):
            raise FunctionFailed(f"the judge {call.target} {answer}")
        return answer

    def _receive(self, must_stop: Cancelled) -> Any:
        while not must_stop():
            ready = wait([self._line, self._output], LOOK_EVERY_S)
            if self._output in ready:
                self.printed += os.read(self._output, PRINTED_BYTES)
                self.printed = self.printed[-PRINTED_BYTES:]
            if self._line in ready:
                return self._line.recv()
        raise Interrupted

    def close(self) -> None:
        self._line.close()
        signal_all(session_pids(self._process.pid))
        self._process.wait()
        os.close(self._output)
