"""Tell that the database has restarted. Transaction numbers and snapshots can be compared only within one run of its server.

Each new run can give out numbers again: its files may be a restored copy, a promoted standby may have been behind, and a
recovery forgets the transactions that were not yet in the WAL on the disk.
"""

from django.db import connection

# When one of its processes dies, PostgreSQL recovers under the same postmaster, whose start time stays. But every recovery
# discards the statistics and notes the time. Any role can read that, also on a standby, and no dump contains it. The archiver's
# statistics are used because operators rarely reset them, which looks like a restart too.
SERVER_RUN = """(
    SELECT judge_server() || '/' || extract(epoch FROM greatest(pg_postmaster_start_time(), stats_reset))
    FROM pg_stat_archiver)"""
"""SQL for a text that changes with every start, crash recovery and failover. The feed's epochs store it."""


def server_run() -> str:
    """Return the name of the server's present run."""
    with connection.cursor() as cursor:
        cursor.execute(f"SELECT {SERVER_RUN}")
        name: str = cursor.fetchone()[0]
    return name
