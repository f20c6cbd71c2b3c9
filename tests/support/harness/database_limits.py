"""Shorter limits on waiting for the database."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from django.db import connection, connections

from judging.errors import Refusal

WAIT_MS = 60


def bounded(call: Callable[[], Any], bound: str) -> Any:
    """Return the result of a call on a connection with a small limit, or the refusal."""

    def run() -> Any:
        try:
            with connection.cursor() as cursor:
                cursor.execute(f"SET {bound} = {WAIT_MS}")
            return call()
        except Refusal as refusal:
            return refusal
        finally:
            connections.close_all()

    with ThreadPoolExecutor(1) as pool:
        return pool.submit(run).result(30)
