"""Scores and pauses of webhooks, results that teams have read, and medals that fit."""

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0048_opinions"),
        ("judging", "0016_faults"),
    ]

    operations = [
        migrations.CreateModel(
            name="ReadResult",
            fields=[
                (
                    "submission",
                    models.OneToOneField(
                        on_delete=django.db.models.deletion.CASCADE,
                        primary_key=True,
                        related_name="+",
                        serialize=False,
                        to="judging.submission",
                    ),
                ),
                ("verdict", models.TextField()),
                ("score", models.FloatField(null=True)),
            ],
            options={
                "default_permissions": (),
            },
        ),
        migrations.AddField(
            model_name="contestoptions",
            name="fits_medals",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="contestoptions",
            name="shows_honors",
            field=models.BooleanField(db_default=True, default=True),
        ),
        migrations.AddField(
            model_name="webhook",
            name="owes_scores",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="webhook",
            name="paused_because",
            field=models.CharField(
                choices=[
                    ("restored", "The site was restored from a backup."),
                    ("gone", "The receiver answered 410, which asks for no more messages."),
                ],
                db_default="",
                default="",
                max_length=16,
            ),
        ),
        migrations.AddField(
            model_name="webhook",
            name="previous_salt",
            field=models.CharField(db_default="", default="", max_length=32),
        ),
        migrations.AddField(
            model_name="webhook",
            name="previous_until",
            field=models.DateTimeField(null=True),
        ),
        migrations.AddField(
            model_name="webhook",
            name="quiet_until",
            field=models.DateTimeField(null=True),
        ),
        migrations.AddField(
            model_name="webhook",
            name="tells_scores",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name="webhookmessage",
            name="lane",
            field=models.UUIDField(null=True),
        ),
        migrations.AlterField(
            model_name="webhookmessage",
            name="state",
            field=models.CharField(
                choices=[("waiting", "waiting"), ("delivered", "delivered"), ("failed", "failed"), ("given_up", "given up")],
                default="waiting",
                max_length=16,
            ),
        ),
        migrations.AlterField(
            model_name="webhookmessage",
            name="submission",
            field=models.UUIDField(null=True),
        ),
        migrations.AddConstraint(
            model_name="webhookmessage",
            constraint=models.UniqueConstraint(
                condition=models.Q(("is_latest", True), ("lane__isnull", False)),
                fields=("webhook", "team", "lane"),
                name="webhook_one_latest_score",
            ),
        ),
        migrations.AddField(
            model_name="readresult",
            name="team",
            field=models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="+", to="contests.participant"),
        ),
    ]
