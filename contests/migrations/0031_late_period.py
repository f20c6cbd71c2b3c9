"""Add the days after a deadline in which late work counts."""

import django.db.models.deletion
from django.db import migrations, models

import runners.keys


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0030_runs"),
    ]

    operations = [
        migrations.CreateModel(
            name="LatePeriod",
            fields=[
                ("id", models.UUIDField(default=runners.keys.new_id, editable=False, primary_key=True, serialize=False)),
                ("percent_per_day", models.PositiveSmallIntegerField()),
                ("days", models.PositiveSmallIntegerField()),
                ("activity", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="+", to="contests.activity")),
                (
                    "round",
                    models.OneToOneField(on_delete=django.db.models.deletion.CASCADE, related_name="late_period", to="contests.round"),
                ),
            ],
            options={
                "default_permissions": (),
                "constraints": [
                    models.CheckConstraint(
                        condition=models.Q(("days__gt", 0), ("percent_per_day__lte", 100)), name="late_period_is_possible"
                    )
                ],
            },
        ),
    ]
