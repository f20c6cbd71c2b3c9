"""Scores and pauses of webhooks, results that teams have read, and medals that fit."""

import django.db.models.deletion
from django.db import migrations, models

# `restore` leaves this mark where it does not find the column (contests/models/webhooks.py).
PAUSE_RESTORED = """
UPDATE contests_webhook SET paused_because = 'restored', last_failure = ''
WHERE last_failure = 'restored'
"""
# Earlier changes are no news. `judge_counting` is installed only after the migrations.
READ_SO_FAR = """
INSERT INTO contests_readresult (submission_id, team_id, verdict, score)
SELECT DISTINCT ON (s.id) s.id, t.id, coalesce(m.verdict, r.verdict), coalesce(m.score, r.score)
FROM judging_submission s
    JOIN contests_participant t ON t.id = s.author
    LEFT JOIN contests_manualverdict m ON m.submission_id = s.id
    LEFT JOIN judging_result r ON r.submission_id = s.id AND r.verdict <> ''
        AND NOT EXISTS (SELECT FROM judging_rejudgingitem i WHERE i.job = r.job_id AND i.aside)
        AND NOT EXISTS (SELECT FROM judging_job j WHERE j.id = r.job_id AND j.voided_at IS NOT NULL)
WHERE m.id IS NOT NULL OR s.attempts > 1 AND r.id IS NOT NULL
ORDER BY s.id, r.attempt DESC
"""


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0048_opinions"),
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
        migrations.RunSQL([PAUSE_RESTORED, READ_SO_FAR], migrations.RunSQL.noop),
    ]
