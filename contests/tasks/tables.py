"""Read and write procrastinate's tables without importing that library, which is slow to load."""

from typing import Any

from django.db import connection

from config.shared.database import prepared_cursor


def rows(query: str, *parameters: Any) -> list[tuple[Any, ...]]:
    """Run a statement on the library's tables, for what it has no method for."""
    with connection.cursor() as cursor:
        cursor.execute(query, parameters)
        return cursor.fetchall()


def prepared_rows(query: str, *parameters: Any) -> list[tuple[Any, ...]]:
    """Do the same for a statement that an idle worker keeps repeating. PostgreSQL then plans it only once."""
    with prepared_cursor() as cursor:
        cursor.execute(query, parameters)
        return cursor.fetchall()
