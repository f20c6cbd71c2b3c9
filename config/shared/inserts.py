"""Insert new rows with one prepared statement, also into several tables.

`bulk_create` builds its SQL for each call, and PostgreSQL parses and plans it anew. As there, no
`save` is called and no signal is sent.
"""

from collections.abc import Sequence
from typing import Any

from django.db import DEFAULT_DB_ALIAS, connections
from django.db.models import Model
from django.db.models.expressions import DatabaseDefault

from config.shared.database import Clock, prepared_cursor


def insertion(rows: Sequence[Model]) -> tuple[str, list[Any]]:
    """Return the INSERT for some unsaved rows of one model, and its values. The only expression that it takes is `Clock()`."""
    connection = connections[DEFAULT_DB_ALIAS]
    table = rows[0]._meta
    fields = [field for field in table.concrete_fields if field is not table.auto_field]
    tuples, values = [], []
    for row in rows:
        places = []
        for field in fields:
            value = getattr(row, field.attname)
            if isinstance(value, DatabaseDefault):
                places.append("DEFAULT")
            elif isinstance(value, Clock):
                places.append(Clock.template)
            else:
                places.append("%s")
                values.append(field.get_db_prep_save(value, connection))
        tuples.append(f"({', '.join(places)})")
    columns = ", ".join(f'"{field.column}"' for field in fields)
    return f"INSERT INTO {table.db_table} ({columns}) VALUES {', '.join(tuples)}", values


def insert(rows: Sequence[Model], *related: Sequence[Model]) -> None:
    """Insert rows of one model, and each list in `related` into the table of its own model.

    Only `rows` get the values that the database has chosen, such as their numbers.
    """
    if not rows:
        return
    steps: list[str] = []
    values: list[Any] = []
    for others in filter(None, related):
        sql, own_values = insertion(others)
        steps.append(f"related_{len(steps)} AS ({sql})")
        values += own_values

    sql, own_values = insertion(rows)
    if steps:
        # Foreign keys are checked after the whole statement, so the order does not matter.
        sql = f"WITH {', '.join(steps)} {sql}"
    table: Any = rows[0]._meta
    chosen = [table.pk, *table.db_returning_fields]
    columns = ", ".join(f'"{field.column}"' for field in chosen)
    with prepared_cursor() as cursor:
        cursor.execute(f"{sql} RETURNING {columns}", values + own_values)
        returned = cursor.fetchall()

    for row, found in zip(rows, returned, strict=True):
        for field, value in zip(chosen, found, strict=True):
            setattr(row, field.attname, value)
        row._state.adding, row._state.db = False, DEFAULT_DB_ALIAS
