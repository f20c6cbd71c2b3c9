"""Verbs and rules that the contract's first release did not ask for. A store without them skips their cases."""

import inspect

import pytest

from queue_contract.interface import Client, Id, Store


def offers(queue: Client, verb: str) -> bool:
    """Return whether the client has this verb. The empty one that a subclass of `Client` inherits does not count."""
    return hasattr(queue, verb) and getattr(type(queue), verb, None) is not getattr(Client, verb)


def is_first_release(queue: Client) -> bool:
    """Return whether the store was written against the first release, which had no `undo_delivery`."""
    return not offers(queue, "undo_delivery")


def needs(queue: Client, *verbs: str) -> None:
    """Skip the case unless the store has these verbs."""
    if missing := [verb for verb in verbs if not offers(queue, verb)]:
        pytest.skip(f"the store has no {', '.join(missing)}")


def later_rule(queue: Client) -> None:
    """Skip the case for a store of the first release."""
    if is_first_release(queue):
        pytest.skip("the rule is newer than the store: give it undo_delivery to have this checked")


def undo(queue: Client, job: Id, token: Id) -> None:
    """Undo a delivery under either name of the verb."""
    (queue.undo_handout if is_first_release(queue) else queue.undo_delivery)(job, token)


def prune(store: Store, queue: Client, lane: Id, *, seconds: float) -> int:
    """Prune what finished more than so many seconds ago, with the argument that the store takes."""
    if is_first_release(queue) and "before" not in inspect.signature(queue.prune).parameters:
        return queue.prune(lane, seconds=seconds)
    return queue.prune(lane, before=store.now() - seconds)
