"""Warn of a pool's name that may be mistyped: it makes a pool without a runner, or without work."""

from collections.abc import Iterable, Iterator
from difflib import get_close_matches

from runners.models import DEFAULT_POOL, Pool


def new_pool_warnings(tags: Iterable[str], *, worn: Iterable[str] = ()) -> Iterator[str]:
    """Yield a sentence for each of these tags that names no pool, and is not `worn` already."""
    known = [*Pool.objects.values_list("name", flat=True), DEFAULT_POOL, *worn]
    for name in tags:
        if name in known:
            continue
        similar = get_close_matches(name, known, n=1)
        hint = f" Did you mean {similar[0]}?" if similar else ""
        yield f"There is no pool {name} yet, so this makes a new one.{hint}"
