"""Let an app add to what a lower one does, without being named there.

An app adds in its module `hooks.py`, which is imported before any hook is read.
The lower code loops over what was added.
"""

from collections.abc import Iterator

from config.shared.apps import load_pages_and_hooks


class Hook[T]:
    """What the installed apps have added, in their order."""

    def __init__(self) -> None:
        self._added: list[T] = []

    def add(self, item: T) -> T:
        """Add an item, and return it, so that this can decorate a function."""
        self._added.append(item)
        return item

    def __iter__(self) -> Iterator[T]:
        load_pages_and_hooks()
        return iter(self._added)


class StartupHook[T](Hook[T]):
    """A hook that lazy apps add to in `startup.py`, so that reading it imports no pages."""

    def __iter__(self) -> Iterator[T]:
        return iter(self._added)
