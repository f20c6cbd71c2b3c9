"""Skip the cases of an optional operation for a store that does not have it."""

import pytest

from queue_contract.interface import Client


def offers(queue: Client, verb: str) -> bool:
    """Return whether the client has this verb. The empty one that a subclass of `Client` inherits does not count."""
    return hasattr(queue, verb) and getattr(type(queue), verb, None) is not getattr(Client, verb)


def needs(queue: Client, *verbs: str) -> None:
    """Skip the case unless the store has these verbs."""
    if missing := [verb for verb in verbs if not offers(queue, verb)]:
        pytest.skip(f"the store has no {', '.join(missing)}")
