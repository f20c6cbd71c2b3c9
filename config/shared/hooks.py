"""Let an app add to what a lower one does, without being named there.

An app adds in its module `hooks.py`, which is imported when Django starts. The lower code loops over what was added.
"""

from collections.abc import Iterator
from typing import Generic, TypeVar

T = TypeVar("T")


class Hook(Generic[T]):
    """What the installed apps have added, in their order."""

    def __init__(self) -> None:
        self._added: list[T] = []

    def add(self, item: T) -> T:
        """Add an item, and return it, so that this can decorate a function."""
        self._added.append(item)
        return item

    def __iter__(self) -> Iterator[T]:
        return iter(self._added)
