"""The parts of an installation. Each is checked once a second, and starts again what has ended."""

import sys
import time
from collections.abc import Callable, Sequence
from datetime import timedelta
from pathlib import Path

from config.operations.standalone.logs import cut_if_long
from config.operations.standalone.processes import Child
from judging.ledger.replay.exit_codes import DIVERGED, EQUAL, UNKNOWN

Say = Callable[[str], None]

ASSIZE = (sys.executable, "-m", "config")
LONGEST_PAUSE_SECONDS = 30.0
JOBS = {
    "reap": timedelta(minutes=1),
    "audit --since-mark": timedelta(minutes=5),
    "prune": timedelta(days=1),
    "audit": timedelta(weeks=1),
    "backup --daily": timedelta(days=1),
}
SIDE_BY_SIDE = (["reap"], [job for job in JOBS if job != "reap"])
"""The reaper never waits for another job."""
RETRY = timedelta(minutes=5)
"""A job that could not run is tried again after this time, or when it is due anyway."""
LONGEST_SKIP = timedelta(hours=1)
"""After this time a job runs even if it seems needless. `reap` also removes unused uploads, which no server does."""


class Part:
    """A program that must always run. The pause before a new start grows while it keeps ending."""

    def __init__(self, name: str, argv: Sequence[str], *, log: Path, say: Say) -> None:
        self.name = name
        self.child: Child | None = None
        self.env: dict[str, str] = {}
        self._argv = argv
        self._log = log
        self._say = say
        self._pause = 0.0
        self._due = 0.0

    def check(self) -> None:
        now = time.monotonic()
        if self.child is not None and self.child.exit_code is not None:
            ended, self.child = self.child, None
            ran_long = now - self._due > LONGEST_PAUSE_SECONDS
            self._pause = 0 if ran_long else min(self._pause * 2 + 1, LONGEST_PAUSE_SECONDS)
            self._due = now + self._pause
            self.report(ended)
        if self.child is None and now >= self._due:
            self.child = Child(self.name, self._argv, log=self._log, env=self.env)
            self._due = now
        cut_if_long(self._log)

    def report(self, ended: Child) -> None:
        self._say(f"{self.name} ended with {ended.exit_code} and is started again. Its log: {ended.log}")

    def stop(self) -> None:
        if self.child is not None:
            self.child.stop()


class PeriodicJobs:
    """Runs some of cron's jobs, one at a time. A job's log tells when it last ran through, so a machine that was off catches up."""

    def __init__(self, logs: Path, say: Say, jobs: Sequence[str], *, is_needless: Callable[[str], bool] = lambda _: False) -> None:
        """`is_needless` says whether a job would find nothing to do now. Then its turn is skipped."""
        self._logs = logs
        self._say = say
        self._jobs = jobs
        self._is_needless = is_needless
        self._child: Child | None = None
        self._retry_at: dict[str, float] = {}
        self._failures: dict[str, str] = {}
        """The last message about each job that keeps failing."""

    def check(self) -> None:
        if self._child is None:
            job = next(filter(self._is_due, self._jobs), None)
            if job and self._can_skip(job):
                self._retry_at[job] = time.monotonic() + JOBS[job].total_seconds()
            elif job:
                self._start(job)
        elif self._child.exit_code is not None:
            ended, self._child = self._child, None
            # Set first, because a full disk can fail the next steps too.
            self._retry_at[ended.name] = time.monotonic() + min(JOBS[ended.name], RETRY).total_seconds()
            if _ran_through(ended):
                self._note_run(ended)
            else:
                self._note_failure(ended)

    def stop(self) -> None:
        if self._child is not None:
            self._child.stop()
            self._child = None

    def _start(self, job: str) -> None:
        log = self._log(job).with_suffix(".running")
        log.unlink(missing_ok=True)
        self._child = Child(job, [*ASSIZE, *job.split()], log=log, env={})

    def _note_run(self, ended: Child) -> None:
        job = ended.name
        if self._failures.pop(job, None):
            self._say(f"`{job}` works again.")
        if ended.exit_code:
            self._say(ended.with_last_words(f"`{job}` ended with {ended.exit_code}"))
        ended.log.touch()
        ended.log.replace(self._log(job))
        self._log(job).with_suffix(".failed").unlink(missing_ok=True)

    def _note_failure(self, ended: Child) -> None:
        job = ended.name
        words = ended.with_last_words(f"`{job}` ended with {ended.exit_code}")
        cause = words.splitlines()[-1]  # earlier lines can have the time in them
        if self._failures.get(job) != cause:
            self._say(words)
        self._failures[job] = cause
        ended.log.replace(self._log(job).with_suffix(".failed"))

    def _is_due(self, job: str) -> bool:
        if time.monotonic() < self._retry_at.get(job, 0):
            return False
        return not self._ran_within(job, JOBS[job])

    def _can_skip(self, job: str) -> bool:
        return job not in self._failures and self._ran_within(job, LONGEST_SKIP) and self._is_needless(job)

    def _ran_within(self, job: str, span: timedelta) -> bool:
        log = self._log(job)
        return log.exists() and abs(time.time() - log.stat().st_mtime) < span.total_seconds()

    def _log(self, job: str) -> Path:
        return self._logs / f"{job.replace(' --', '-')}.log"


def _ran_through(ended: Child) -> bool:
    """An audit that found something has done its work, and another would find the same."""
    if ended.name.startswith("audit"):
        return ended.exit_code in (EQUAL, DIVERGED, UNKNOWN)
    return ended.exit_code == 0
