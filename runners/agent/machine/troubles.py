"""Keep what the workers meet besides the checkup's findings: a hang, and files that do not get through."""

import threading
import time
from collections.abc import Mapping
from typing import Any

HUNG = "A worker hangs, and its job was given to other runners. Check the disks, then restart the runner."
WITHHELD_S = 60.0
"""Then a job may try the package again. The prefetch tries sooner, but only those of running contests."""
TOLD_S = 900.0
MOST_WITHHELD = 100
MOST_REASONS, LONGEST_REASON = 20, 150
"""The whole `machine` may have 16 kB."""


class Troubles:
    """Safe for several threads."""

    def __init__(self) -> None:
        self.hung: set[object] = set()
        """The workers that hang."""

        self._lock = threading.Lock()
        self._unfetched: dict[str, tuple[float, str]] = {}
        self._unsent: tuple[float, str] | None = None

    def note_unfetched(self, version: str, reason: str) -> None:
        """Note that the server answers, but does not give this version's package."""
        if version:
            with self._lock:
                self._unfetched[version] = (time.monotonic(), reason[:LONGEST_REASON])

    def note_fetched(self, version: str) -> None:
        with self._lock:
            self._unfetched.pop(version, None)

    def unfetched(self, within_s: float = TOLD_S) -> dict[str, str]:
        """Return why each package failed lately, by the id of its version."""
        since = time.monotonic() - within_s
        with self._lock:
            return {version: reason for version, (at, reason) in self._unfetched.items() if at > since}

    def withheld(self) -> list[str]:
        return list(self.unfetched(WITHHELD_S))

    def note_unsent(self, sentence: str) -> None:
        self._unsent = (time.monotonic(), sentence)

    def added_to(self, condition: Mapping[str, Any]) -> dict[str, Any]:
        """Return the checkup's members of `machine`, with these troubles."""
        shortages = []
        if self._unsent and self._unsent[0] > time.monotonic() - TOLD_S:
            shortages.append(self._unsent[1])
        withheld = [*self.withheld(), *condition.get("withheldVersions", ())]
        return {
            **condition,
            "fault": HUNG if self.hung else condition.get("fault", ""),
            "shortages": shortages,
            "withheldVersions": withheld[:MOST_WITHHELD],
            "unfetchedVersions": dict(list(self.unfetched().items())[:MOST_REASONS]),
        }
