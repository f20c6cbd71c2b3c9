"""Note in each pool's history what operators do to its runners. The entries outlast the runners."""

import json
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from django.contrib.admin.models import CHANGE, LogEntry
from django.contrib.admin.options import get_content_type_for_model

from config.shared.database import Clock
from config.shared.signing import signer
from judging.text import listed, storable
from runners.models import Pool, Runner

RETAGGED = "retagged"


class RunnersChange(NamedTuple):
    """An entry in a pool's history. It reads: `action`, the runners' names, then `rest`."""

    action: str
    rest: str
    names: dict[str, str]
    """The runners' names by their ids."""


def note_in_pools(action: str, runners: Iterable[Runner], *, reason: str = "") -> None:
    """Note an action, such as "paused", in these runners' pools.

    Call this in the operation's transaction.
    """
    rest = f": {storable(reason)}" if reason else ""
    note_changes([(runner, runner.pools, rest) for runner in runners], action=action)


def note_changes(changes: Sequence[tuple[Runner, Iterable[str], str]], *, action: str) -> None:
    """Note an action for (runner, pools, rest) triples.

    Only operators' actions are noted. What the server does by itself raises an alert instead.
    """
    kind, _, account = signer().partition(":")
    if kind != "user" or not changes:
        return
    by_entry: dict[tuple[str, str], RunnersChange] = {}
    for runner, pools, rest in changes:
        for pool in pools:
            change = by_entry.setdefault((rest, pool), RunnersChange(action, rest, {}))
            change.names[str(runner.id)] = runner.name

    ids = dict(Pool.objects.filter(name__in={pool for _, pool in by_entry}).values_list("name", "id"))
    LogEntry.objects.bulk_create(
        LogEntry(
            action_time=Clock(),
            user_id=int(account.partition(":")[0]),
            content_type=get_content_type_for_model(Pool),
            object_id=str(ids.get(pool, "")),
            object_repr=pool,
            action_flag=CHANGE,
            change_message=_message(change),
        )
        for (_, pool), change in sorted(by_entry.items())
    )


def _message(change: RunnersChange) -> str:
    """Return an entry's JSON. Django's history page shows `changed`, and ignores `runners`."""
    words = f"runners: {change.action} {listed(sorted(change.names.values()))}{change.rest}"
    return json.dumps([{"changed": {"fields": [words.removesuffix(".")]}, "runners": change}])


def change_in(entry: LogEntry) -> RunnersChange | None:
    """Return the change that an entry describes, or None if the entry is about the pool itself."""
    try:
        return RunnersChange(*json.loads(entry.change_message)[0]["runners"])
    except ValueError, LookupError, TypeError:
        return None
