"""The steps that other applications add to every sweep."""

from collections.abc import Callable

from judging.queue.batches import each_safely

STEPS: list[Callable[[], bool]] = []
"""An application adds its own when it is loaded. A step returns True if it found work. Several sweeps can run it at once."""


def run_steps() -> int:
    """Run each step, and return how many found work. One that fails is logged, and runs again in the next sweep."""
    return each_safely(STEPS, lambda step: step(), of="sweep")
