"""Why no runner can claim a waiting job, and its place in line if one can."""

from __future__ import annotations

from queue_contract.model.needs import StoreWithNeeds, is_generating
from queue_contract.model.store import CONNECTED
from queue_contract.model.things import Entry, Runner
from queue_contract.needs import Cause

SILENT = 45
"""Seconds without a call after which a runner that declares features no longer answers."""
LACKS: tuple[Cause, ...] = ("no time limit", "no feature", "no language")


def cause_of(store: StoreWithNeeds, job: Entry) -> Cause | None:
    """Return the job's own cause, or else that of the job that is next in its thread."""
    waiting = [other for other in job.thread.jobs if other.state == "queued"]
    head = min(waiting, key=lambda other: other.turn_in_thread)
    return _own_cause(store, job) or _own_cause(store, head)


def place_of(store: StoreWithNeeds, job: Entry) -> int:
    """Count the claimable jobs for its runners that are more urgent, or before it in its own turn."""
    lane = job.thread.lane
    rivals = [thread for thread in store.threads.values() if thread.lane.external == lane.external and thread.lane.pools & lane.pools]
    heads = [head for thread in rivals if (head := store.head(thread))]
    turn = (job.priority, "events")
    ahead = [head for head in heads if head.priority < job.priority]
    ahead += [head for head in heads if head.turns.get(turn) == job.turns[turn] and head.place < job.place]
    return 1 + sum(_own_cause(store, head) is None for head in ahead)


def _own_cause(store: StoreWithNeeds, job: Entry) -> Cause | None:
    lane = job.thread.lane
    if store.level != "open":
        return "maintenance"
    if lane.paused:
        return "paused"
    if lane.external and not store.external:
        return "external off"
    if not job.version.has_tests and not is_generating(job):
        return "no tests"
    return _cause_in_fleet(store, job)


def _cause_in_fleet(store: StoreWithNeeds, job: Entry) -> Cause | None:
    """What the working runners lack is told first: the remedy is nearest there."""
    lane = job.thread.lane
    matching = [runner for runner in store.runners.values() if runner.standing == "approved" and store.fits(runner, lane)]
    if not matching:
        return "no runner"
    working = [runner for runner in matching if not runner.paused and _answers(store, runner)]
    lacking = {store.lacks(runner, job) for runner in working or matching}
    if None not in lacking:
        return next(cause for cause in LACKS if cause in lacking)
    return None if working else "runners away"


def _answers(store: StoreWithNeeds, runner: Runner) -> bool:
    """A runner of another maker may wait long for work, and say nothing for half of its lease."""
    jobs = store.jobs.values()
    if any(store.runners[name] is runner for job in jobs for name in job.lost_by):
        return False
    usual: float = SILENT
    if runner.features is None:
        leases = [job.lease.granted for job in jobs if job.lease and store.runners[job.lease.runner] is runner]
        usual = max(SILENT, max(leases) / 2) if leases else CONNECTED
    return store.clock - runner.seen < usual
