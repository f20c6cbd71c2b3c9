"""Create the tables of procrastinate, which keeps the background tasks.

The library's own migrations cannot run in one transaction, as `migrate` needs it: they add a value to a type and then use it.
"""

from pathlib import Path

from django.db import migrations

SCHEMA = Path(__file__).with_name("procrastinate-3.10.0.sql").read_text(encoding="utf-8")
DROP = """
DROP TABLE procrastinate_events, procrastinate_periodic_defers, procrastinate_jobs, procrastinate_workers CASCADE;
DROP TYPE procrastinate_job_to_defer_v1, procrastinate_job_event_type, procrastinate_job_status CASCADE;
DO $$
DECLARE name regprocedure;
BEGIN
    FOR name IN SELECT oid FROM pg_proc WHERE starts_with(proname, 'procrastinate_') AND pg_function_is_visible(oid) LOOP
        EXECUTE 'DROP FUNCTION ' || name;
    END LOOP;
END $$;
"""


class Migration(migrations.Migration):
    dependencies = [("contests", "0021_document_version")]

    operations = [migrations.RunSQL([SCHEMA], [DROP])]
