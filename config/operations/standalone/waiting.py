"""Wait for the programs of the demo and of `start` to come up. A busy computer can need minutes."""

import fcntl
import time
from collections.abc import Callable, Sequence
from pathlib import Path

import httpx

from config.operations.standalone.processes import Child, Died

POLL_SECONDS = 0.1
REMINDER_SECONDS = 30.0
GIVE_UP_MINUTES = 30
"""Only a program that hangs takes this long."""


def wait_until(
    done: Callable[[], bool],
    *,
    waiting_for: str,
    programs: Sequence[Child],
    say: Callable[[str], None],
    limit_minutes: float = GIVE_UP_MINUTES,
) -> None:
    """Wait while the programs live, and say for what. Raises Died if one ends, or at the limit."""
    logs = "".join(f"\nIts log: {program.log}" for program in programs)
    began = time.monotonic()
    next_reminder = REMINDER_SECONDS
    while not done():
        for program in programs:
            program.must_live()

        waited = time.monotonic() - began
        if waited > limit_minutes * 60:
            raise Died(
                f"Gave up waiting for {waiting_for} after {limit_minutes:g} minutes. "
                "Close other programs, check that memory and disk have room, and start again."
                f"{logs}"
            )
        if waited >= next_reminder:
            say(f"Still waiting for {waiting_for} after {waited:.0f} s. Is this computer busy?{logs}")
            next_reminder = waited * 2
        time.sleep(POLL_SECONDS)


def answers(server: str) -> bool:
    """Return whether the server at this URL is up. One that is closed for maintenance is."""
    # httpx would load all authorities for each try, also for plain HTTP.
    uses_tls = server.startswith("https:")
    try:
        httpx.get(f"{server}/api/v1/health", timeout=5, trust_env=False, verify=uses_tls)
    except httpx.HTTPError:
        return False
    return True


def is_free(lock: Path) -> bool:
    """Return True if no process holds a lock file: the runners of a killed demo take a moment to end."""
    if not lock.exists():
        return True
    with lock.open("ab") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return False
    return True
