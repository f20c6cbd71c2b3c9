"""Bring procrastinate's tables to its version 3.12, with the library's own statements.

Its step that drops the earlier functions is left out: servers of the last release still call them during an upgrade.
"""

from importlib.metadata import distribution

from django.db import migrations


def statements(name: str) -> str:
    path = distribution("procrastinate").locate_file(f"procrastinate/sql/migrations/{name}.sql")
    # `migrate` is one transaction, in which no index can be changed concurrently.
    return path.read_text(encoding="utf-8").replace(" CONCURRENTLY", "")


FETCH_WITHOUT_MODES = statements("03.11.00_01_pre_fetch_job_skip_null_lock")
FORWARD = [
    FETCH_WITHOUT_MODES,
    statements("03.12.00_01_pre_add_lock_mode"),
    statements("03.12.00_02_pre_retry_job_fail_on_queueing_lock_conflict"),
    statements("03.12.00_03_pre_add_todo_doing_lock_index"),
    statements("03.12.00_51_post_drop_id_lock_index"),
]
BACKWARD = [
    "DROP TYPE procrastinate_job_to_defer_v2, procrastinate_lock_mode CASCADE",
    "DROP INDEX procrastinate_jobs_todo_doing_lock_idx_v1",
    FETCH_WITHOUT_MODES,
]


class Migration(migrations.Migration):
    dependencies = [("contests", "0072_administrator_role")]

    operations = [migrations.RunSQL(FORWARD, BACKWARD)]
