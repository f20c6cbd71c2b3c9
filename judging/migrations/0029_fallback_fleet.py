from django.db import migrations, models

# The tries of a fleet's present members at open jobs count for their fleet.
NOTE_FLEETS = """
UPDATE judging_delivery d SET fallback_fleet = m.fleet_id FROM judging_job j, runners_runner m
WHERE j.state IN ('queued', 'running') AND d.job_id = j.id AND d.is_fallback AND m.id = d.runner_id AND m.fleet_id IS NOT NULL
"""


class Migration(migrations.Migration):
    dependencies = [
        ("judging", "0028_storage_marker"),
        ("runners", "0012_fallback"),
    ]

    operations = [
        migrations.AddField(
            model_name="delivery",
            name="fallback_fleet",
            field=models.UUIDField(
                editable=False,
                help_text="The fleet of a fallback's runner. Its tries at the job still count when that member has left.",
                null=True,
            ),
        ),
        migrations.RunSQL(NOTE_FLEETS, migrations.RunSQL.noop),
    ]
