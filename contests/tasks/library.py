"""procrastinate, on Django's connection of the calling thread. So it shares the caller's transaction, and our deadlines."""

import json
from collections.abc import Coroutine, Iterator
from contextlib import contextmanager
from functools import cache
from typing import Any, LiteralString

from django.db import connection
from procrastinate import App
from procrastinate.contrib.django.django_connector import DjangoConnector
from procrastinate.exceptions import ConnectorException


class BlockingConnector(DjangoConnector):
    """Answer the library's coroutines without an event loop or a thread: the worker forks, which is only safe without threads."""

    async def execute_query_async(self, query: LiteralString, **arguments: Any) -> None:
        self.execute_query(query, **arguments)

    async def execute_query_one_async(self, query: LiteralString, **arguments: Any) -> dict[str, Any]:
        return _decoded(self.execute_query_one(query, **arguments))

    async def execute_query_all_async(self, query: LiteralString, **arguments: Any) -> list[dict[str, Any]]:
        return [_decoded(row) for row in self.execute_query_all(query, **arguments)]


def _decoded(row: dict[str, Any]) -> dict[str, Any]:
    """Django's connection returns JSON as text, and the library expects a job's arguments as a dictionary."""
    if row.get("args"):
        row["args"] = json.loads(row["args"])
    return row


@cache
def app() -> App:
    return App(connector=BlockingConnector())


@contextmanager
def django_errors() -> Iterator[None]:
    """Raise a failure of the database as Django does, so that callers answer it as they do for any other statement."""
    with connection.wrap_database_errors:
        try:
            yield
        except ConnectorException as error:
            raise error.__cause__ or error from None


def result_of[T](call: Coroutine[Any, Any, T]) -> T:
    """Run a coroutine of the library. With our connector it never suspends."""
    with django_errors():
        try:
            call.send(None)
        except StopIteration as end:
            result: T = end.value
            return result
    raise RuntimeError("A call of procrastinate waited for an event loop.")
