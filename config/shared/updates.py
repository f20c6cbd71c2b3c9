"""Give many rows values of their own, with one statement.

Django's `bulk_update` does the same, but spends far longer on building its SQL than PostgreSQL
does on running it.
"""

import json
from collections.abc import Sequence

from django.db import connection
from django.db.models import Model


def update_each(rows: Sequence[Model], columns: Sequence[str]) -> None:
    """Store these columns of rows of one table. Each value must be readable from its `str`."""
    if not rows:
        return
    table = rows[0]._meta.db_table
    values = [{name: getattr(row, name) for name in ("id", *columns)} for row in rows]
    assignments = ", ".join(f'"{name}" = given."{name}"' for name in columns)
    statement = f"""
        UPDATE {table} SET {assignments}
        FROM json_populate_recordset(NULL::{table}, %s) given WHERE {table}.id = given.id
    """
    with connection.cursor() as cursor:
        cursor.execute(statement, [json.dumps(values, default=str)])
