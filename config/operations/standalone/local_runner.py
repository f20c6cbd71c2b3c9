"""The installation's own runner. It judges in the sandbox or not at all."""

import os
import shutil
import sys
from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from config.operations.standalone.parts import Part, Say
from config.operations.standalone.processes import Child
from config.operations.standalone.waiting import is_free
from config.shared.database import database_now
from judging import queue
from runners import conda_forge
from runners.agent.client.identity import load_identity
from runners.agent.errors import EXIT_REFUSED, EXIT_REVOKED
from runners.agent.rules.installations import SUMMARY_FILE
from runners.models import Runner, RunnerState

BUBBLEWRAP = conda_forge.Package("bubblewrap", "0.11.1")


class LocalRunner(Part):
    """Approved by its key's file, so that no other machine can pose as it."""

    def __init__(self, server: str, *, state: Path, log: Path, say: Say, options: Sequence[str] = ()) -> None:
        argv = [sys.executable, "-m", "runners.agent", "run", "--server", server, "--state", str(state), *options]
        super().__init__("The runner", argv, log=log, say=say)
        self.env = {"NO_PROXY": "*", "no_proxy": "*", **bubblewrap(say)}
        self._state = state
        self._decided = False
        self._refusal = ""
        self._has_said_compilers = False
        with suppress(OSError):
            (state / SUMMARY_FILE).unlink()  # it is of an earlier start
        self._began_at = database_now()

    def check(self) -> None:
        if self.child is None and not is_free(self._state / "lock"):
            return  # the runner of a killed start takes a moment to end
        super().check()
        if self.child is not None and not self._decided and (runner := runner_of(self._state / "key")):
            self._welcome(runner)
        if self._decided and not self._has_said_compilers:
            self._say_compilers()

    def _say_compilers(self) -> None:
        with suppress(OSError):  # the runner has not written it yet
            if summary := (self._state / SUMMARY_FILE).read_text(encoding="utf-8").strip():
                self._say(summary)
                self._has_said_compilers = True

    def _welcome(self, runner: Runner) -> None:
        """Approve the runner once it has registered, and say whether it can judge."""
        if runner.last_seen_at is None or runner.last_seen_at < self._began_at:
            return  # the row still describes the machine at an earlier start
        is_new = runner.state == RunnerState.PENDING
        if is_new:
            queue.approve(runner.id)
        if runner.fault:
            # The runner stays and tries again, and its alert comes only a minute later.
            self._say_refusal(f"{runner.fault}\nThe whole remedy is in its log: {self._log}")
        elif is_new:
            self._say(f"This machine judges in the sandbox, as the runner {runner.name}.")
        self._decided = True

    def report(self, ended: Child) -> None:
        self._decided = False
        if ended.exit_code == EXIT_REVOKED:
            self._say_refusal(f"An operator revoked its runner's key.\nRemedy: delete {self._state / 'key'}")
        elif ended.exit_code == EXIT_REFUSED and ended.last_words():
            self._say_refusal(refusal_of(ended))
        else:
            super().report(ended)

    def _say_refusal(self, refusal: str) -> None:
        """Say it once, however often the runner repeats it."""
        if refusal != self._refusal:
            self._say(f"THIS MACHINE DOES NOT JUDGE: {refusal}\nSubmissions wait until that is fixed, or another runner judges them.")
        self._refusal = refusal


def refusal_of(runner: Child) -> str:
    """Return the reason and the whole remedy with which a runner has refused to start."""
    _, found, refusal = runner.output().rpartition("assize-agent: ")
    return refusal.strip() if found else runner.last_words()


def runner_of(key: Path) -> Runner | None:
    """Return the runner that has registered with the key in this file. Raises Unavailable if the file holds no key."""
    return Runner.objects.filter(fingerprint=load_identity(key).fingerprint).first() if key.exists() else None


def bubblewrap(say: Say) -> dict[str, str]:
    """Return the environment in which a runner finds bubblewrap, after downloading it if the machine has none."""
    found = shutil.which(os.environ.get("ASSIZE_BWRAP") or "bwrap")
    try:
        return {"ASSIZE_BWRAP": found or str(conda_forge.obtain(BUBBLEWRAP) / "bwrap")}
    except conda_forge.Unavailable as error:
        say(str(error))
        return {}
