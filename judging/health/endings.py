"""Tell a fault that was mended from one that has only left the list."""

import hashlib
import os
from collections.abc import Collection, Mapping
from datetime import datetime
from functools import cached_property
from typing import Any

from django.db.models import Q

from judging.errors import StorageUnavailable
from judging.files import open_file
from judging.health import queries
from judging.health.alerts import kind_of, subject_of
from judging.health.coverage import expected_work
from judging.health.given_up import given_up
from judging.health.late_jobs import cancelled_by_the_clock
from judging.health.queue_alerts import FRESH
from judging.health.work_alerts import WORK_KINDS
from judging.models import Incident, ProblemVersion
from judging.text import identifier
from runners.models import Runner, RunnerState

RUNNER_KINDS = frozenset({"unwell", "shortage", "shared-key", "fleet", "paused", "verdicts"})
STOPPAGES = ("contest", "stuck", "paused")
"""The kinds of alert that stand for the others about the same work."""
REPLACED = "Another alert about these submissions has taken its place."
MOST_HASHED = 50 << 20
"""Of a larger package only the size is checked, because a transaction waits meanwhile."""


class Endings:
    """Looks up why the alerts with these keys are no longer among the `incidents`."""

    def __init__(self, keys: Collection[str], incidents: Mapping[str, Incident], now: datetime) -> None:
        self._keys = keys
        self._incidents = incidents
        self._now = now

    def why_not_mended(self, key: str) -> str:
        """Return a sentence, or an empty text if the fault was mended."""
        kind, subject = kind_of(key), subject_of(key)
        if kind in RUNNER_KINDS:
            return self._of_runner(kind, subject)
        if kind in WORK_KINDS:
            return self._of_work(kind, subject)
        if kind == "problem":
            return "Few jobs have failed at it in the last hour, or few were tried."
        if kind == "package" and _is_still_damaged(subject):
            return "Its file is still missing or damaged, but no runner asks for it."
        if self._lacks_verdicts(kind, subject):
            return "Submissions are still without a verdict."
        return ""

    def good_news(self, key: str) -> str:
        """Return how to say that this fault was mended, if there is a better way than to repeat it."""
        title = self._contests.get(subject_of(key)) if kind_of(key) == "contest" else None
        return f"{title} is judged again." if title else ""

    def _of_runner(self, kind: str, subject: str) -> str:
        runner = self._runners.get(identifier(subject))
        if runner is None or runner.state == RunnerState.REVOKED:
            return "The runner was removed."
        if runner.paused_at is not None:
            return "The runner was paused."
        if kind not in {"fleet", "paused"} and not queries.answers(runner):
            return "The runner no longer answers."
        return ""

    def _of_work(self, kind: str, subject: str) -> str:
        if identifier(subject) is None:
            # It was about a pool. Its jobs count for their contest from an hour before the start.
            is_stopped = any(kind_of(key) in {"contest", "stuck", kind} for key in self._incidents)
            return REPLACED if is_stopped or f"paused {subject}" in self._incidents else ""
        if subject not in self._contests:
            return "The contest is over, or was moved or deleted."
        if any(f"{stoppage} {subject}" in self._incidents for stoppage in STOPPAGES):
            return REPLACED

        languages = self._incidents.get(f"languages {subject}")
        if kind in {"slow", "stuck"} and languages and languages.red:
            return REPLACED
        if kind == "languages" and Runner.objects.filter(state=RunnerState.REVOKED, revoked_at__gt=self._now - FRESH).exists():
            return "A runner was removed. Teams cannot choose a language that no runner has."
        return ""

    def _lacks_verdicts(self, kind: str, subject: str) -> bool:
        if kind == "given-up":
            return bool(given_up(Q(lane__problem__slug=subject)))
        return kind == "late" and bool(cancelled_by_the_clock(since=self._now - 7 * queries.GIVEN_UP_WITHIN))

    @cached_property
    def _runners(self) -> dict[Any, Any]:
        ids = filter(None, (identifier(subject_of(key)) for key in self._keys))
        return queries.with_contact(Runner.objects.all()).in_bulk(list(ids))

    @cached_property
    def _contests(self) -> dict[str, str]:
        return {str(work.contest): work.title for work in expected_work()}


def _is_still_damaged(version_id: str) -> bool:
    version = ProblemVersion.objects.filter(id=version_id).select_related("package").first()
    if version is None or version.package is None:
        return False
    try:
        with open_file(version.package) as file:
            if version.package.size_bytes > MOST_HASHED:
                return file.seek(0, os.SEEK_END) != version.package.size_bytes
            digest = hashlib.file_digest(file, "sha256")  # type: ignore[call-overload]
    except (OSError, StorageUnavailable):
        return True
    return digest.hexdigest() != version.package.sha256
