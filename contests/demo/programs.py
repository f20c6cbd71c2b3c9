"""The server and the runners of the demo: started, approved, killed, restarted, and all stopped at the end."""

import fcntl
import importlib.util
import shutil
import socket
import sys
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any
from uuid import UUID

from config.operations.standalone.local_runner import refusal_of
from config.operations.standalone.processes import Child, Died
from config.operations.standalone.signals import ignore_signals
from config.operations.standalone.waiting import answers, is_free, wait_until
from contests.demo.api_client import Caller
from judging import queue
from runners.agent.client.identity import Identity, load_identity
from runners.agent.errors import EXIT_REFUSED, EXIT_REVOKED
from runners.models import RunnerState

NAMES = ("demo-1", "demo-2")
NEWCOMER = "demo-3"
HOST = "127.0.0.1"
OPERATOR = "system"
LEASES = {
    "ASSIZE_LEASE_MIN_SECONDS": "5",
    "ASSIZE_LEASE_MAX_SECONDS": "10",
    "ASSIZE_HEARTBEAT_SECONDS": "5",
    "ASSIZE_TICKER_SECONDS": "1",
}
"""Shorter than in a contest, so that people see a lost lease reaped. The demo without runners of its own does not use it."""

DIRECT = {"NO_PROXY": "*", "no_proxy": "*"}
"""The runners reach only this machine, so no proxy applies."""

UNSAFE = """
!!! The runners judge WITHOUT ISOLATION (--unsafe): programs run on this machine's files and network.
!!! Good enough for the demo's own programs and for nothing else. Each start tries the sandbox again.
The sandbox does not work here: {refusal}
To test it again:  {python} -m runners.agent doctor
"""


class Programs:
    """Keeps what it needs in `folder`; `say` prints a line."""

    def __init__(self, *, port: int, folder: Path, say: Callable[[str], None], transport: str = "rest") -> None:
        self.base = f"http://{HOST}:{port}"
        self.folder = folder
        self._port = port
        self._say = say
        self._transport = transport
        self._server: Child | None = None
        self._runners: dict[str, Child] = {}
        self._unsafe = False

    @contextmanager
    def compiling_server(self) -> Iterator[None]:
        """Meanwhile, let another processor compile the modules that only the server imports."""
        if sys.dont_write_bytecode or _is_compiled("config.urls"):
            yield
            return
        argv = [sys.executable, "-c", "import config.asgi, config.urls, config.operations.server.worker"]
        child = Child("The compiler", argv, log=self.folder / "server.log", env={})
        try:
            yield
        finally:
            # The server compiles what is left.
            child.stop()

    def serve(self, *, short_leases: bool) -> None:
        """Start the server and wait until it answers. Raises Died."""
        argv = [sys.executable, "-m", "config", "serve", "--port", str(self._port)]
        self._server = Child("The server", argv, log=self.folder / "server.log", env=LEASES if short_leases else {})
        wait_until(
            lambda: answers(self.base),
            waiting_for="the site to answer",
            programs=[self._server],
            say=self._say,
        )

    def judge(self, operator: Caller) -> None:
        """Start the runners, and approve their keys as an operator would. Raises Died.

        Where the sandbox does not work, they judge without isolation, and the demo says so.
        """
        try:
            self._begin(operator)
        except Died:
            refused = [child for child in self._runners.values() if child.exit_code == EXIT_REFUSED]
            if not refused:
                raise
            notice = UNSAFE.format(refusal=refusal_of(refused[0]), python=sys.executable)
            self.stop_runners()
            self._unsafe = True
            self._begin(operator)
            # Only now is the sandbox known to be the cause: any other refusal was repeated.
            self._say(notice)

    def _begin(self, operator: Caller) -> None:
        """Start the runners, and approve the keys that are in their files. Raises Died."""
        for name, row in self._register(operator, NAMES).items():
            operator.approve(row["id"])
            if self._transport == "channel":
                self._hand_over_key(name, UUID(row["id"]))

    def add_newcomer(self, operator: Caller) -> dict[str, Any]:
        """Start a runner whose approval is left to the user, and return its row. Raises Died."""
        return self._register(operator, [NEWCOMER])[NEWCOMER]

    def _register(self, operator: Caller, names: Sequence[str]) -> dict[str, dict[str, Any]]:
        """Start these runners, and return their rows by name once each has registered. Raises Died."""
        for name in names:
            self._until_free(name)
        before = operator.runners()
        for name in names:
            self._clear(name, self._row_of(name, before))
            self._start(name)
        rows: dict[str, dict[str, Any]] = {}

        def have_registered() -> bool:
            known = operator.runners()
            for name in names:
                row = self._row_of(name, known)
                # The key of an earlier demo is known already. Only when it is seen anew
                # has its runner begun, and has not refused this machine.
                if row.get("lastSeenAt") != self._row_of(name, before).get("lastSeenAt"):
                    rows[name] = row
            return len(rows) == len(names)

        wait_until(
            have_registered,
            waiting_for="the runners to register",
            programs=list(self._runners.values()),
            say=self._say,
        )
        return rows

    def _row_of(self, name: str, known: Mapping[str, dict[str, Any]]) -> dict[str, Any]:
        """Return the row of this runner's key, or an empty one."""
        if not self._key(name).exists():
            return {}
        return known.get(self.identity_of(name).fingerprint, {})

    def identity_of(self, name: str) -> Identity:
        return load_identity(self._key(name))

    def _clear(self, name: str, row: Mapping[str, Any]) -> None:
        """Remove what an earlier demo left and would keep this runner from judging."""
        if row.get("state") == RunnerState.REVOKED:
            self._key(name).unlink()
        # A runner with a spool has judged before, and so would wait for a broken sandbox's repair.
        # Without one it ends at once. The jobs of unsent results are judged again.
        shutil.rmtree(self._state(name) / "spool", ignore_errors=True)

    def _start(self, name: str) -> None:
        self._until_free(name)
        agent = [sys.executable, "-m", "runners.agent", "run", "--server", self.base, "--name", name]
        argv = [*agent, "--state", str(self._state(name)), *(["--unsafe"] if self._unsafe else [])]
        # An approval alone must be enough for the newcomer, and the channel needs a second key.
        if self._transport == "channel" and name != NEWCOMER:
            argv += ["--transport", "channel", "--channel-key", str(self._channel_key(name))]
        self._runners[name] = Child(f"Runner {name}", argv, log=self.folder / f"{name}.log", env=DIRECT)

    def _until_free(self, name: str) -> None:
        wait_until(
            lambda: is_free(self._state(name) / "lock"),
            waiting_for=f"the runner {name} of an earlier demo to end",
            programs=[],
            say=self._say,
        )

    def _state(self, name: str) -> Path:
        return self.folder / name

    def _key(self, name: str) -> Path:
        return self._state(name) / "key"

    def _channel_key(self, name: str) -> Path:
        return self._state(name) / "channel-key"

    def _hand_over_key(self, name: str, runner: UUID) -> None:
        """Give a runner its key for the channel, as an operator would who copies it from the page."""
        place = self._channel_key(name)
        place.touch(mode=0o600)
        place.write_text(queue.replace_channel_key(runner, by=OPERATOR))

    def kill_and_restart(self, name: str) -> None:
        """SIGKILL a runner, and start a new one in its place, which has the same key and nothing else."""
        self._runners[name].kill()
        self._start(name)

    def must_live(self) -> None:
        """Raise Died when any of them ended by itself. A runner may end because the user revoked it."""
        for child in self._runners.values():
            if child.exit_code not in (None, EXIT_REVOKED):
                child.must_live()
        if self._server is not None:
            self._server.must_live()

    def stop_runners(self) -> None:
        """Stop the runners: what they hold goes back to the queue."""
        for child in self._runners.values():
            child.end()
        for child in self._runners.values():
            child.stop()
        self._runners.clear()

    def end(self) -> None:
        """Stop everything at any moment, even if Ctrl-C is pressed again meanwhile."""
        ignore_signals()
        self.stop_runners()
        if self._server is not None:
            self._server.stop()


def _is_compiled(module: str) -> bool:
    spec = importlib.util.find_spec(module)
    return bool(spec and spec.cached and Path(spec.cached).exists())


@contextmanager
def alone_in(folder: Path) -> Iterator[None]:
    """Be the only demo of a folder. Raises Died when there is one."""
    folder.mkdir(parents=True, exist_ok=True)
    with (folder / "lock").open("ab") as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            raise Died(f"Another demo runs in {folder.parent}. End that one, or choose another folder with --data.") from None
        yield


def free_port(asked: int | None, *, usual: int) -> int:
    """The port asked for; else the usual one, or the next that is free. Raises Died when the one asked for is not."""
    if asked is not None:
        if asked not in range(1, 65536):
            raise Died(f"There is no port {asked}: they are 1 to 65535.")
        if not _is_free(asked):
            raise Died(f"Port {asked} is in use. Choose another with --port.")
        return asked
    return next(port for port in range(usual, usual + 1000) if _is_free(port))


def _is_free(port: int) -> bool:
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind((HOST, port))
        except OSError:
            return False
    return True
