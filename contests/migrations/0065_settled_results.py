"""Store which outdated verdicts the jury has let stand, and let the sweep rejudge the others."""

import django.contrib.postgres.fields
import django.db.models.deletion
from django.db import migrations, models

OVERRIDES = [
    ("open", "while the contest still took submissions"),
    ("unjudged", "before every result was settled"),
    ("unanswered", "before every question was answered"),
]

KEEP_VERDICTS = """
INSERT INTO contests_keptverdict (submission_id, version, config, code, was_published)
SELECT s.id, present.id, l.config, '', coalesce(final.at >= s.created_at, false)
FROM contests_assignment a
    JOIN contests_round r ON r.id = a.round_id
    JOIN judging_lane l ON l.id = a.lane_id
    CROSS JOIN LATERAL (
        SELECT v.id, v.created_at FROM judging_problemversion v
        WHERE v.problem_id = l.problem_id AND v.id = coalesce(l.version_id, v.id) ORDER BY v.number DESC LIMIT 1) present
    CROSS JOIN LATERAL (
        SELECT max(o.at) AS at FROM judging_ledgerrecord o
        WHERE o.thread = l.id AND o.type = 'changed' AND o.data->>'table' = 'configuration') configured
    -- The publication that counts, if it is final.
    LEFT JOIN LATERAL (
        SELECT p.at, p.despite FROM contests_publication p
        WHERE p.activity_id = r.activity_id
            AND NOT EXISTS (SELECT FROM contests_publicationwithdrawal w WHERE w.publication_id = p.id)
        ORDER BY p.number DESC LIMIT 1) final ON final.despite = '{}'
    JOIN judging_submission s ON s.lane_id = l.id AND s.author IS NOT NULL
    LEFT JOIN LATERAL (
        SELECT b.state, b.settled_at FROM judging_rejudgingitem i JOIN judging_rejudging b ON b.id = i.rejudging_id
        WHERE i.submission_id = s.id AND i.note <> 'another rejudging has it' ORDER BY b.created_at DESC LIMIT 1) newest ON true
WHERE final.at >= s.created_at
    -- A Discard answers only the changes that came before it.
    OR newest.state IN ('cancelling', 'cancelled') AND newest.settled_at >= greatest(present.created_at, configured.at)
"""

NOTE_LANES = """
INSERT INTO contests_changedlane (lane, due_at)
SELECT a.lane_id, now() FROM contests_assignment a
WHERE EXISTS (SELECT FROM judging_submission s WHERE s.lane_id = a.lane_id AND s.author IS NOT NULL)
"""


class Migration(migrations.Migration):
    dependencies = [("contests", "0064_default_python")]

    operations = [
        migrations.CreateModel(
            name="ChangedLane",
            fields=[
                ("lane", models.UUIDField(primary_key=True, serialize=False)),
                ("due_at", models.DateTimeField()),
            ],
            options={"default_permissions": ()},
        ),
        migrations.CreateModel(
            name="KeptVerdict",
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
                ("version", models.UUIDField()),
                ("config", models.TextField(blank=True, default="")),
                ("code", models.TextField(blank=True, default="")),
                ("was_published", models.BooleanField(default=False)),
            ],
            options={"default_permissions": ()},
        ),
        migrations.AlterField(
            model_name="publication",
            name="despite",
            field=django.contrib.postgres.fields.ArrayField(
                base_field=models.CharField(choices=OVERRIDES, max_length=16),
                default=list,
                size=None,
            ),
        ),
        migrations.RunSQL([KEEP_VERDICTS, NOTE_LANES], migrations.RunSQL.noop),
    ]
