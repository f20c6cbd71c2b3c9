"""The installation's own runner. It judges in the sandbox or not at all."""

import os
import shutil
import sys
from pathlib import Path

from config.standalone.parts import Part, Say
from config.standalone.processes import Child
from config.standalone.waiting import is_free
from judging import queue
from runners import conda_forge
from runners.agent.client.identity import load_identity
from runners.agent.errors import EXIT_REFUSED, EXIT_REVOKED
from runners.models import Runner, RunnerState

BUBBLEWRAP = conda_forge.Package("bubblewrap", "0.11.1")


class LocalRunner(Part):
    """Approved by its key's file, so that no other machine can pose as it."""

    def __init__(self, server: str, *, state: Path, log: Path, say: Say) -> None:
        argv = [sys.executable, "-m", "runners.agent", "run", "--server", server, "--state", str(state)]
        super().__init__("The runner", argv, log=log, say=say)
        self.env = {"NO_PROXY": "*", "no_proxy": "*", **bubblewrap(say)}
        self._state = state
        self._decided = False
        self._refusal = ""

    def check(self) -> None:
        if self.child is None and not is_free(self._state / "lock"):
            return  # the runner of a killed start takes a moment to end
        super().check()
        if self.child is not None and not self._decided and (runner := runner_of(self._state / "key")):
            if runner.state == RunnerState.PENDING:
                queue.approve(runner.id)
                self._say(f"This machine judges in the sandbox, as the runner {runner.name}.")
            self._decided = True

    def report(self, ended: Child) -> None:
        """Say a refusal once, however often the runner repeats it."""
        self._decided = False
        if ended.exit_code == EXIT_REVOKED:
            refusal = f"An operator revoked its runner's key.\nRemedy: delete {self._state / 'key'}"
        elif ended.exit_code == EXIT_REFUSED and ended.last_words():
            refusal = ended.last_words().rpartition("assize-agent: ")[2]
        else:
            super().report(ended)
            return
        if refusal != self._refusal:
            self._say(f"THIS MACHINE DOES NOT JUDGE: {refusal}\nSubmissions wait until that is mended, or another runner judges them.")
        self._refusal = refusal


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
