"""Run the periodic steps.

Servers and the commands `reap` and `prune` all use this, and may overlap.
"""

import threading
import time
from collections import Counter, deque
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import asdict
from datetime import timedelta
from queue import Empty, SimpleQueue

import structlog
from django.db import connections

from config.shared.database import Clock, recent
from config.shared.registry import PERIODIC, Every, Periodic
from judging.errors import StorageBusy, StorageUnavailable
from judging.models import Installation, ReaperStep
from judging.periodic.idle_steps import IdleSteps
from judging.periodic.step_runs import FAILURES, StepRun, error_line, store_runs
from judging.periodic.swept import Swept
from judging.transactions import let_go, one_read, require_database

log = structlog.get_logger()
PATIENCE_SECONDS = 30
LAST_WAITS = 4
HANGS = f"It has not ended within {PATIENCE_SECONDS} seconds."
# The names of the two steps that other code asks about.
ENDING_LEASES = "ending expired leases"
FINDING_ALERTS = "finding alerts"
_left_behind: dict[Periodic, threading.Thread] = {}
"""The threads of the steps that did not end in time."""

Perform = Callable[[Periodic], object]


def _work(step: Periodic) -> object:
    return step.work()


def steps_of(every: Every) -> list[Periodic]:
    """Return the steps of one pace: first those of `judging/startup.py`, in its order, then the others.

    Django loads the features first, but an expired lease must not wait for a feature's slow step.
    """
    steps = [step for step in PERIODIC if step.every is every]
    return sorted(steps, key=lambda step: not _is_of_queue(step))


def _is_of_queue(step: Periodic) -> bool:
    return step.work.__module__.startswith("judging.")


def run_periodic(every: Every, *, may_wait: bool = False, perform: Perform = _work) -> list[StepRun]:
    """Run each step of a pace, and store how it ended.

    With `may_wait`, the steps run in the caller's thread, however long they take. A failing step
    does not stop the others. Raises StorageUnavailable if the database is gone.
    """
    steps = steps_of(every)
    runs = []
    for run in (_run(step, perform) for step in steps) if may_wait else _run_aside(steps, perform):
        if run.error:
            require_database()
        runs.append(run)
    # If the table is locked, skip the bookkeeping, so that `reap` can go on with its next pace.
    with suppress(StorageBusy), one_read():
        if every is Every.SWEEP:
            _note_sweep(runs)
        store_runs(runs)
    return runs


def _run(step: Periodic, perform: Perform) -> StepRun:
    if step in _left_behind and _left_behind[step].is_alive():
        return StepRun(step, error=TimeoutError(HANGS))
    errors: list[Exception] = []
    result, began = None, time.monotonic()
    token = FAILURES.set(errors)
    try:
        with one_read():
            result = perform(step)
    except Exception as error:
        is_outage = isinstance(error, StorageBusy | StorageUnavailable)
        log.error("item_failed", of="periodic work", item=str(step), error=error_line(error), exc_info=not is_outage)
        errors.append(error)
    FAILURES.reset(token)
    return StepRun(step, result, errors[-1] if errors else None, timedelta(seconds=time.monotonic() - began))


def _run_aside(steps: Sequence[Periodic], perform: Perform) -> Iterator[StepRun]:
    """Run the steps in another thread. If one hangs, leave that thread behind and go on in a new one."""
    waiting = deque(steps)
    ended: SimpleQueue[StepRun] = SimpleQueue()

    def work() -> None:
        with suppress(IndexError, StorageBusy, StorageUnavailable), one_read():
            while step := waiting.popleft():
                run = _run(step, perform)
                ended.put(run)
                if _left_behind.get(step) is thread:
                    store_runs([run])
        connections.close_all()

    let_go()
    # An executor's threads would keep the process from ending, so this is a daemon thread.
    thread = threading.Thread(target=work, name="reaper", daemon=True)
    thread.start()
    done = 0
    try:
        while done < len(steps):
            yield ended.get(timeout=PATIENCE_SECONDS)
            done += 1
    except Empty:
        _left_behind[steps[done]] = thread
    finally:
        waiting.clear()
    if done < len(steps):
        yield StepRun(steps[done], error=TimeoutError(HANGS))
        yield from _run_aside(steps[done + 1 :], perform)


def wait_for_slow_steps() -> None:
    """Wait for the steps that were left behind, before the process ends. They may only be slow."""
    for _ in range(LAST_WAITS):
        slow = [thread for thread in _left_behind.values() if thread.is_alive()]
        if not slow:
            return
        slow[0].join(PATIENCE_SECONDS)
        # `start` and Kubernetes begin no other `reap` while this one runs, so keep sweeping.
        run_periodic(Every.SWEEP)
        run_periodic(Every.WATCH)


def take_turn(step_name: str, period: timedelta) -> bool:
    """Return True if no process has run this step within the period, and note that we are running it.

    This is a conditional UPDATE, because a transaction pooler would leak an advisory lock.
    """
    step = ReaperStep.objects.filter(name=step_name)
    with suppress(StorageBusy), one_read():
        is_taken = step.exclude(recent("tried_at", period)).update(tried_at=Clock())
        return bool(is_taken) or not step.exists()
    return True


def sweep() -> Swept:
    """Run the reaper's most frequent steps once.

    If one of the queue's own steps failed, raise its error.
    """
    runs = run_periodic(Every.SWEEP, may_wait=True)
    for run in runs:
        if run.error and run.result is None and _is_of_queue(run.step):
            raise run.error
    return swept_by(runs)


def sweep_if_due(every: timedelta) -> Swept | None:
    """Run a sweep, unless some process has done so within `every`."""
    if not take_turn(ENDING_LEASES, every):
        return None
    idle_steps = IdleSteps()

    def perform(step: Periodic) -> object:
        # The statement for all idle steps could wait for a lock on any table, and a lease must not.
        return step.work() if step.name == ENDING_LEASES else idle_steps.work(step)

    return swept_by(run_periodic(Every.SWEEP, perform=perform))


def swept_by(runs: Sequence[StepRun]) -> Swept:
    """Add up the counts of these steps."""
    counts: Counter[str] = Counter()
    for run in runs:
        if isinstance(run.result, Swept):
            counts.update(asdict(run.result))
    return Swept(**counts)


def _note_sweep(runs: Sequence[StepRun]) -> None:
    """Store what a sweep did. Its time is stored only if it could end the expired leases."""
    swept = swept_by(runs)
    columns: dict[str, object] = {"last_sweep": swept.summary[:200]}
    if any(run.step.name == ENDING_LEASES and not run.error for run in runs):
        columns["last_sweep_at"] = Clock()
    if str(swept):
        columns.update(last_work_at=Clock(), last_work=swept.summary[:200])
    if not Installation.objects.update(**columns):
        Installation.objects.get_or_create(id=1, defaults=columns)
