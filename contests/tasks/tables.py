"""Read and write procrastinate's tables without importing that library, which is slow to load."""

from typing import Any

from django.db import connection


def rows(query: str, *parameters: Any) -> list[tuple[Any, ...]]:
    """Run a statement on the library's tables, for what it has no method for."""
    with connection.cursor() as cursor:
        cursor.execute(query, parameters)
        return cursor.fetchall()
