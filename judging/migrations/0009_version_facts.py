import django.contrib.postgres.fields
import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("judging", "0008_delivery_runs"),
    ]

    operations = [
        migrations.CreateModel(
            name="VersionFacts",
            fields=[
                (
                    "version",
                    models.OneToOneField(
                        on_delete=django.db.models.deletion.CASCADE,
                        primary_key=True,
                        related_name="facts",
                        serialize=False,
                        to="judging.problemversion",
                    ),
                ),
                ("time_limit_ms", models.PositiveIntegerField(null=True)),
                ("memory_limit_bytes", models.PositiveBigIntegerField(null=True)),
                ("languages", django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), default=list, size=None)),
                ("wants_answers", models.BooleanField(default=False)),
                ("needs_time_limit", models.BooleanField(default=False)),
                ("tests", models.PositiveIntegerField()),
                ("max_score", models.FloatField(null=True)),
                ("subtasks", models.JSONField(default=list)),
                (
                    "features",
                    django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=64), default=list, size=None),
                ),
            ],
            options={
                "default_permissions": (),
            },
        ),
    ]
