"""Run the table of periodic work."""

from config.shared.registry import PERIODIC, Every, Periodic
from judging.queue.batches import each_safely


def run_periodic(every: Every) -> None:
    """Run each piece of work of this pace. One that fails is logged, and runs again the next time."""
    due = [periodic for periodic in PERIODIC if periodic.every is every]
    each_safely(due, _run, of="periodic work")


def _run(periodic: Periodic) -> bool:
    periodic.work()
    return True
