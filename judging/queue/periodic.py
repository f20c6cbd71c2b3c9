"""Run the table of periodic work."""

from collections.abc import Callable

import structlog

from config.shared.registry import PERIODIC, Every
from judging.errors import Refusal
from judging.queue.batches import note_failure

log = structlog.get_logger()


def run_periodic(every: Every) -> None:
    """Run each piece of work of this pace. One that fails runs again the next time."""
    for periodic in PERIODIC:
        if periodic.every is every:
            run_step(str(periodic), periodic.work)


def run_step(name: str, work: Callable[[], object]) -> None:
    """Do the work. If it fails, log that and note its name, so that the next steps still run."""
    try:
        work()
    except Refusal as refusal:
        log.warning("item_refused", of="periodic work", item=name, code=refusal.code)
        note_failure(name)
    except Exception:
        log.exception("item_failed", of="periodic work", item=name)
        note_failure(name)
