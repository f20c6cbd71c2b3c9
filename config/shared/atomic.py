"""Django's `atomic`, with last steps: work that only a transaction which commits does, right before its commit."""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from contextvars import ContextVar

from django.db import transaction

Step = Callable[[], object]

IS_JOINT: ContextVar[bool] = ContextVar("is_joint", default=False)
"""True while several operations share one transaction."""
_last_steps: ContextVar[list[Step] | None] = ContextVar("last_steps", default=None)


@contextmanager
def atomic(*, durable: bool = False) -> Iterator[None]:
    """Provide a transaction or a savepoint. If it is rolled back, its last steps are dropped."""
    outer = _last_steps.get()
    steps: list[Step] = []
    with transaction.atomic(durable=durable):
        token = _last_steps.set(steps)
        try:
            yield
        finally:
            _last_steps.reset(token)
        if transaction.get_rollback():
            return
        if outer is not None:
            outer.extend(steps)
            return
        with joint():
            for step in steps:
                step()


def before_commit(step: Step) -> None:
    """Run a step at the end of the outermost `atomic`, or now if there is none. If it raises, nothing is saved."""
    steps = _last_steps.get()
    if steps is None:
        step()
    else:
        steps.append(step)


def after_commit(step: Step) -> None:
    """Run a step once the transaction has committed. Its failure is logged, and does not fail what is saved by then."""

    # Django logs a failure under the function's name, and a `partial` has none.
    def run_step() -> None:
        step()

    transaction.on_commit(run_step, robust=True)


@contextmanager
def joint() -> Iterator[None]:
    """Let the operations in this block be a part of the transaction under way."""
    token = IS_JOINT.set(True)
    try:
        yield
    finally:
        IS_JOINT.reset(token)


def savepoint() -> AbstractContextManager[None]:
    """Undo this block after an error, if its operations share a transaction. Otherwise each commits by itself."""
    return atomic() if IS_JOINT.get() else nullcontext()
