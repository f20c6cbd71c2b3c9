"""Keep each dropped file, and the problems found in it, in rows."""

import django.contrib.postgres.fields
import django.db.models.deletion
from django.conf import settings
from django.db import migrations, models

import runners.keys


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0022_background_tasks"),
        ("judging", "0009_version_facts"),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.CreateModel(
            name="Drop",
            fields=[
                ("id", models.UUIDField(default=runners.keys.new_id, editable=False, primary_key=True, serialize=False)),
                (
                    "purpose",
                    models.CharField(
                        choices=[("problems", "Problems"), ("replacement", "Replacement"), ("contest", "Contest")], max_length=12
                    ),
                ),
                ("part_id", models.UUIDField(null=True)),
                ("replaces_id", models.UUIDField(null=True)),
                ("name", models.TextField()),
                ("kept_id", models.UUIDField(null=True)),
                (
                    "state",
                    models.CharField(
                        choices=[
                            ("waiting", "Waiting"),
                            ("running", "Running"),
                            ("asking", "Asking"),
                            ("done", "Done"),
                            ("cancelled", "Cancelled"),
                            ("failed", "Failed"),
                        ],
                        default="waiting",
                        max_length=12,
                    ),
                ),
                ("total", models.PositiveIntegerField(default=0)),
                ("done", models.PositiveIntegerField(default=0)),
                ("skipped", django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), default=list, size=None)),
                ("contest_files", django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), default=list, size=None)),
                ("is_hidden", models.BooleanField(default=False)),
                ("created_at", models.DateTimeField()),
                ("ended_at", models.DateTimeField(null=True)),
                ("contest", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="drops", to="contests.activity")),
                (
                    "upload",
                    models.ForeignKey(null=True, on_delete=django.db.models.deletion.PROTECT, related_name="+", to="judging.storedfile"),
                ),
                (
                    "user",
                    models.ForeignKey(
                        null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to=settings.AUTH_USER_MODEL
                    ),
                ),
            ],
            options={
                "ordering": ("created_at", "id"),
                "default_permissions": (),
            },
        ),
        migrations.CreateModel(
            name="DropCandidate",
            fields=[
                ("id", models.UUIDField(default=runners.keys.new_id, editable=False, primary_key=True, serialize=False)),
                ("position", models.PositiveIntegerField()),
                ("key", models.TextField()),
                ("name", models.TextField()),
                (
                    "state",
                    models.CharField(
                        choices=[
                            ("unconfirmed", "Unconfirmed"),
                            ("waiting", "Waiting"),
                            ("added", "Added"),
                            ("replaced", "Replaced"),
                            ("unchanged", "Unchanged"),
                            ("refused", "Refused"),
                            ("dismissed", "Dismissed"),
                            ("left out", "Left Out"),
                        ],
                        max_length=12,
                    ),
                ),
                ("reason", models.TextField(default="")),
                ("doubt", models.TextField(default="")),
                ("is_ticked", models.BooleanField(default=True)),
                ("excludes", django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), default=list, size=None)),
                ("passed_over", django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), default=list, size=None)),
                ("title", models.TextField(default="")),
                ("format", models.TextField(default="")),
                ("tests", models.PositiveIntegerField(default=0)),
                ("seconds", models.FloatField(null=True)),
                (
                    "assignment",
                    models.ForeignKey(null=True, on_delete=django.db.models.deletion.SET_NULL, related_name="+", to="contests.assignment"),
                ),
                (
                    "drop",
                    models.ForeignKey(
                        db_index=False, on_delete=django.db.models.deletion.CASCADE, related_name="candidates", to="contests.drop"
                    ),
                ),
            ],
            options={
                "ordering": ("position",),
                "default_permissions": (),
            },
        ),
        migrations.AddConstraint(
            model_name="drop",
            constraint=models.CheckConstraint(
                condition=models.Q(
                    models.Q(("state__in", ("waiting", "running")), _negated=True), ("upload__isnull", False), _connector="OR"
                ),
                name="drop_in_progress_has_its_upload",
            ),
        ),
        migrations.AddConstraint(
            model_name="dropcandidate",
            constraint=models.UniqueConstraint(fields=("drop", "position"), name="drop_candidate_once"),
        ),
    ]
