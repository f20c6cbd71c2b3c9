"""Call jobs and leases by these names, and keep the reaper's last work and its last run by cron."""

import django.core.validators
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("judging", "0009_version_facts"),
    ]

    operations = [
        migrations.AlterModelOptions(
            name="delivery",
            options={"ordering": ["job", "fence"], "verbose_name": "lease"},
        ),
        migrations.AlterModelOptions(
            name="job",
            options={
                "ordering": ["-created_at", "-id"],
                "permissions": [
                    ("cancel_job", "Can cancel a job"),
                    ("give_back_job", "Can return a job to the queue"),
                    ("void_job", "Can remove a verdict"),
                ],
                "verbose_name": "job",
            },
        ),
        migrations.AddField(
            model_name="installation",
            name="last_reap_command_at",
            field=models.DateTimeField(editable=False, null=True),
        ),
        migrations.AddField(
            model_name="installation",
            name="last_work",
            field=models.CharField(blank=True, db_default="", default="", editable=False, max_length=200),
        ),
        migrations.AddField(
            model_name="installation",
            name="last_work_at",
            field=models.DateTimeField(editable=False, null=True),
        ),
        migrations.AlterField(
            model_name="problem",
            name="max_deliveries",
            field=models.PositiveSmallIntegerField(
                default=5, validators=[django.core.validators.MinValueValidator(1)], verbose_name="leases, at most"
            ),
        ),
        migrations.AlterConstraint(
            model_name="problem",
            name="problem_has_deliveries",
            constraint=models.CheckConstraint(
                condition=models.Q(("max_deliveries__gte", 1)),
                name="problem_has_deliveries",
                violation_error_message="A job needs at least one lease.",
            ),
        ),
        migrations.AlterConstraint(
            model_name="problem",
            name="problem_has_time",
            constraint=models.CheckConstraint(
                condition=models.Q(("timeout_seconds__gte", 1)),
                name="problem_has_time",
                violation_error_message="A job needs at least a second.",
            ),
        ),
    ]
