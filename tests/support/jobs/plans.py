"""Count the database pages that a statement reads, whichever tests ran before, and ask what it is expected to cost."""

from django.db import connection, transaction

READINGS = 3
JIT_ABOVE_COST = 100_000
"""PostgreSQL's default."""


def truncate_tables():
    """Give the product's tables new files. Rows that earlier tests deleted leave dead pages and tall indexes, which would be counted."""
    tables = [name for name in connection.introspection.table_names() if name.startswith(("judging_", "runners_", "contests_"))]
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("SET LOCAL session_replication_role = replica")
        cursor.execute(f"TRUNCATE {', '.join(tables)}")


def pages_read(statement, *values):
    """Return the lowest of a few counts. Autovacuum can drop a kept plan at any time, and planning again reads pages too."""
    counts = []
    with connection.cursor() as cursor:
        for _ in range(READINGS):
            cursor.execute(f"EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) {statement}", values or None)
            plan = cursor.fetchone()[0][0]["Plan"]
            counts.append(plan["Shared Hit Blocks"] + plan["Shared Read Blocks"])
    return min(counts)


def estimated_cost(statement):
    """Return the planner's estimate, without running the statement."""
    with connection.cursor() as cursor:
        cursor.execute(f"EXPLAIN (FORMAT JSON) {statement}")
        return cursor.fetchone()[0][0]["Plan"]["Total Cost"]
