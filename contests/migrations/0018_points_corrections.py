import django.db.models.deletion
import django.db.models.functions.datetime
from django.db import migrations, models

MARK_PROBLEMS = """
INSERT INTO contests_pointscorrection (assignment_id)
SELECT a.id FROM contests_assignment a JOIN contests_round r ON r.id = a.round_id JOIN contests_activity c ON c.id = r.activity_id
WHERE c.scoring IN ('best', 'subtasks', 'last') AND EXISTS (SELECT FROM judging_submission s WHERE s.lane_id = a.lane_id)
"""


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0017_medal_shares"),
    ]

    operations = [
        migrations.CreateModel(
            name="PointsCorrection",
            fields=[
                (
                    "assignment",
                    models.OneToOneField(
                        on_delete=django.db.models.deletion.CASCADE,
                        primary_key=True,
                        related_name="+",
                        serialize=False,
                        to="contests.assignment",
                    ),
                ),
                ("changes", models.JSONField(null=True)),
                ("created_at", models.DateTimeField(db_default=django.db.models.functions.datetime.Now())),
            ],
            options={
                "default_permissions": (),
            },
        ),
        migrations.RunSQL(MARK_PROBLEMS, migrations.RunSQL.noop),
    ]
