"""Names for the actors in ledger records."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.contrib.auth import get_user_model

from runners.models import Runner


@dataclass(frozen=True, slots=True)
class Actor:
    """An actor: a name, and the row of a runner that still exists."""

    name: str
    runner: Runner | None = None


def actors(words: Iterable[str]) -> dict[str, Actor]:
    """The actors by how the ledger calls them; two queries for any number."""
    known = [(word, *word.partition(":")[::2]) for word in set(words)]
    runners = Runner.objects.in_bulk([UUID(id_) for _, kind, id_ in known if kind == "runner" and is_uuid(id_)])
    users = get_user_model()._default_manager.in_bulk([id_ for _, kind, id_ in known if kind == "user" and id_.isdecimal()])
    return {word: _actor(word, kind, id_, runners, users) for word, kind, id_ in known}


def _actor(word: str, kind: str, id_: str, runners: dict[Any, Runner], users: dict[Any, Any]) -> Actor:
    if kind == "runner" and is_uuid(id_):
        runner = runners.get(UUID(id_))
        return Actor(runner.name if runner else f"runner {id_[-12:]} (forgotten)", runner)
    if kind == "user" and id_.isdecimal():
        return Actor(users[int(id_)].get_username() if int(id_) in users else f"user {id_}")
    return Actor({"reaper": "the reaper", "system": "the server"}.get(word, word))


def is_uuid(text: str) -> bool:
    try:
        UUID(text)
    except ValueError:
        return False
    return True
