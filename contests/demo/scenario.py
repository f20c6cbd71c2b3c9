"""Send programs in, kill a runner that judges one, and watch all of them to their verdicts."""

import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from typing import Any, Protocol

from contests.demo.api_client import Caller, Unexpected
from contests.demo.solutions import Solution

POLL_SECONDS = 0.4
SILENCE_SECONDS = 90.0
"""When nothing changes for so long, something is wrong."""

INTO_IT_SECONDS = 1.5
"""The runner is killed so long after it got the job: in the middle of judging."""


class Killer(Protocol):
    """An object that can kill and restart a runner."""

    def kill_and_restart(self, name: str) -> None:
        """SIGKILL this one, and start it afresh."""

    def must_live(self) -> None:
        """Raise when a program of the demo ended by itself."""


@dataclass(slots=True)
class Entry:
    """One submission of the demo, as the API told of it last."""

    solution: Solution
    document: dict[str, Any]

    @property
    def attempt(self) -> dict[str, Any]:
        return self.document["attempts"][0]

    @property
    def state(self) -> str:
        return str(self.document["state"])

    @property
    def verdict(self) -> str:
        return str(self.document.get("verdict", ""))

    @property
    def settled(self) -> bool:
        """Return whether nothing more will happen to it."""
        return self.state not in ("queued", "running")

    @property
    def right(self) -> bool:
        return self.verdict == self.solution.verdict

    @property
    def history(self) -> list[dict[str, Any]]:
        """The deliveries of the newest attempt, oldest first."""
        return list(self.attempt.get("history", []))

    @property
    def runner(self) -> str:
        """Return the runner that has it or had it last; empty before the first delivery."""
        return str(self.history[-1].get("runner", "")) if self.history else ""


@dataclass(slots=True)
class Recovery:
    """A runner is killed over one submission, and the submission must not notice."""

    entry: Entry
    killer: Killer
    say: Callable[[str], None]
    killed: str = ""
    _held_since: float = field(default=0.0)

    def look(self) -> None:
        """Kill the holder once it is in the middle of judging."""
        if self.killed or self.entry.state != "running":
            self._held_since = 0.0
            return
        self._held_since = self._held_since or time.monotonic()
        if time.monotonic() - self._held_since >= INTO_IT_SECONDS:
            self.killed = self.entry.runner
            self.killer.kill_and_restart(self.killed)
            self.say(
                f"1. Claim: {self.killed} takes {self.entry.solution.file} under a lease, "
                "a deadline that it must renew.\n"
                f"2. Crash: {self.killed} is killed while it judges, and started afresh. "
                "Its lease ends within 10 seconds."
            )

    @property
    def happened(self) -> bool:
        """Same job, attempt 1, the first delivery expired with its runner, and a later one brought the verdict."""
        attempt, history = self.entry.attempt, self.entry.history
        if not self.killed or len(self.entry.document["attempts"]) != 1 or len(history) < 2:
            return False
        lost = history[0].get("runner") == self.killed and history[0].get("ending") == "expired"
        return lost and attempt["attempt"] == 1 and attempt["deliveries"] >= 2 and self.entry.right

    @property
    def missed(self) -> bool:
        """Return True if the submission was judged before its runner was killed, which shows nothing."""
        if not self.killed:
            return True
        first = self.entry.history[0]
        return self.entry.right and (first.get("runner"), first.get("ending")) == (self.killed, "reported")

    @property
    def told(self) -> str:
        """Return what became of it, in a sentence."""
        what = self.entry.solution.file
        if self.missed:
            return f"Recovery was not shown this time: {what} was judged before its runner could be killed. Nothing is wrong."
        if not self.happened:
            ended = f"{self.entry.state} {self.entry.verdict}".strip()
            return f"Recovery FAILED: {self.killed} was killed over {what}, which ended as {ended}."
        return f"   {self.entry.runner} claimed the same job under a new lease: {self.entry.verdict}."


def send_all(team: Caller, activity: str, solutions: Iterable[Solution]) -> list[Entry]:
    return [Entry(solution, team.send(activity, solution)) for solution in solutions]


def watch(entries: list[Entry], *, look: Callable[[], dict[str, dict[str, Any]]], each: Callable[[], None]) -> None:
    """Look again and again until all are settled; `each` is called after every look. Raises Unexpected on silence."""
    changed_at = time.monotonic()
    while not all(entry.settled for entry in entries):
        seen = look()
        for entry in entries:
            before, entry.document = entry.document, seen.get(entry.document["id"], entry.document)
            if entry.document != before:
                changed_at = time.monotonic()
        each()
        if time.monotonic() - changed_at > SILENCE_SECONDS:
            left = ", ".join(entry.solution.file for entry in entries if not entry.settled)
            raise Unexpected(f"Nothing happened for {SILENCE_SECONDS:.0f} s; still waiting for {left}.")
        time.sleep(POLL_SECONDS)
