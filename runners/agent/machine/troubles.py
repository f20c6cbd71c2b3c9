"""Keep what the workers meet besides the checkup's findings: a hang, failing claims, and files that do not get through."""

import threading
import time
from collections.abc import Mapping
from typing import Any, NamedTuple

HUNG = "A worker hangs, and its job was given to other runners. Check the disks, then restart the runner."
CLAIMS_FAIL_S = 60.0
"""A runner whose claims have failed for so long is unwell."""
WITHHELD_S = 60.0
"""Then a job may try the package again. The prefetch tries sooner, but only those of running contests."""
TOLD_S = 900.0
MOST_WITHHELD = 100
MOST_REASONS, LONGEST_REASON = 20, 150
"""The whole `machine` may have 16 kB."""


class FailingClaims(NamedTuple):
    """The claims that have failed since the last answered one: the times of the first and the last, and the last one's reason."""

    first_at: float
    last_at: float
    reason: str


class Troubles:
    """Safe for several threads."""

    def __init__(self) -> None:
        self.hung: set[object] = set()
        """The workers that hang."""

        self._lock = threading.Lock()
        self._unfetched: dict[str, tuple[float, str]] = {}
        self._unsent: tuple[float, str] | None = None
        self._failing_claims: FailingClaims | None = None

    @property
    def has_last_claim_failed(self) -> bool:
        return self._failing_claims is not None

    def note_claim_failed(self, reason: str) -> None:
        now = time.monotonic()
        with self._lock:
            first_at = self._failing_claims.first_at if self._failing_claims else now
            self._failing_claims = FailingClaims(first_at, now, reason[:LONGEST_REASON])

    def note_claim_answered(self) -> None:
        with self._lock:
            self._failing_claims = None

    def note_server_away(self) -> None:
        """Begin the minute again: claims that fail during an outage or maintenance say nothing about this runner."""
        with self._lock:
            if not self.fault_of_claims():
                self._failing_claims = None

    def fault_of_claims(self) -> str:
        """Return why this runner gets no work, once its claims have failed for a minute."""
        failing = self._failing_claims
        if failing is None or time.monotonic() - failing.first_at < CLAIMS_FAIL_S:
            return ""
        # After a short trouble, the pause and the next claim's wait for work can together take a minute too.
        if failing.last_at - failing.first_at < CLAIMS_FAIL_S / 2:
            return ""
        return f"Its requests for work have failed for a minute: {failing.reason.rstrip('.')}."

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
            "fault": HUNG if self.hung else condition.get("fault") or self.fault_of_claims(),
            "shortages": shortages,
            "withheldVersions": withheld[:MOST_WITHHELD],
            "unfetchedVersions": dict(list(self.unfetched().items())[:MOST_REASONS]),
        }
