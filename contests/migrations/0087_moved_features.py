"""Let waiting tasks find the features in their new folder."""

from django.db import migrations

MOVED = r"^contests\.(contest_api|similarity|toolchains)\."
NEW_PLACE = r"contests.features.\1."

MOVED_TASKS = f"""
UPDATE procrastinate_jobs
SET task_name = regexp_replace(task_name, '{MOVED}', '{NEW_PLACE}')
WHERE task_name ~ '{MOVED}'
"""

MOVED_EXPORTS = f"""
UPDATE procrastinate_jobs
SET args = args || jsonb_build_object(
    'members', regexp_replace(args ->> 'members', '{MOVED}', '{NEW_PLACE}')
)
WHERE args ->> 'members' ~ '{MOVED}'
"""


class Migration(migrations.Migration):
    dependencies = [("contests", "0086_inherited_hiding")]

    operations = [
        migrations.RunSQL(MOVED_TASKS, migrations.RunSQL.noop),
        migrations.RunSQL(MOVED_EXPORTS, migrations.RunSQL.noop),
    ]
