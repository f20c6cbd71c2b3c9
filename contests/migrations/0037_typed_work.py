import django.db.models.functions.datetime
from django.conf import settings
from django.db import migrations, models

# Only the operators' history tells which stored versions the form has made: each was the newest when its entry was written.
# A version whose outputs were computed later has the same digest.
MARK_TYPED = """
WITH typed AS (
    SELECT (SELECT v.id FROM judging_problemversion v
            JOIN contests_assignment a ON a.problem_id = v.problem_id JOIN contests_round r ON r.id = a.round_id
        WHERE e.object_id IN (a.id::text, r.activity_id::text) AND v.created_at <= e.action_time + interval '1 second'
        ORDER BY v.created_at DESC LIMIT 1) AS version
    FROM django_admin_log e WHERE e.change_message ~ '^Problem \\S+ was (written$|saved\\.)')
UPDATE contests_versionorigin SET is_typed = true
WHERE digest IN (SELECT o.digest FROM contests_versionorigin o JOIN typed ON typed.version = o.version_id)
"""


class Migration(migrations.Migration):
    dependencies = [
        ("admin", "0003_logentry_add_action_flag_choices"),
        ("contests", "0036_one_point"),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.RemoveConstraint(
            model_name="problemdraft",
            name="problem_draft_once",
        ),
        migrations.AddField(
            model_name="dropcandidate",
            name="overwrites_id",
            field=models.UUIDField(null=True),
        ),
        migrations.AddField(
            model_name="problemdraft",
            name="form",
            field=models.CharField(blank=True, db_default="", max_length=32),
        ),
        migrations.AddField(
            model_name="problemdraft",
            name="kept_at",
            field=models.DateTimeField(db_default=django.db.models.functions.datetime.Now()),
        ),
        migrations.AddField(
            model_name="versionorigin",
            name="is_typed",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddConstraint(
            model_name="problemdraft",
            constraint=models.UniqueConstraint(
                fields=("user", "contest", "assignment", "language", "form"), name="problem_draft_once", nulls_distinct=False
            ),
        ),
        migrations.RunSQL(MARK_TYPED, migrations.RunSQL.noop),
    ]
