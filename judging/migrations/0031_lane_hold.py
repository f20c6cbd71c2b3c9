"""Let a new lane keep teams' jobs waiting. Of the stored lanes, only those get a hold that no team can see yet."""

from django.db import migrations, models

CAUSES = [
    ("trial", "until the jury's solutions were tried"),
    ("doubt", "until the jury has answered a doubt"),
]

# This stands here because a dependency of `contests` on this migration would change the order in which a new site gets its roles.
HOLD_COMING_PROBLEMS = """
DO $$ BEGIN IF to_regclass('contests_assignment') IS NOT NULL THEN
    UPDATE judging_lane l SET hold = 'trial'
    FROM contests_assignment a JOIN contests_round r ON r.id = a.round_id JOIN contests_activity c ON c.id = r.activity_id
    WHERE a.lane_id = l.id AND greatest(c.opens_at, r.opens_at) > now()
        AND NOT EXISTS (SELECT FROM judging_submission s WHERE s.lane_id = l.id AND s.author IS NOT NULL);
END IF; END $$
"""


class Migration(migrations.Migration):
    dependencies = [("judging", "0030_no_package_generations")]

    operations = [
        migrations.AddField(
            model_name="lane",
            name="hold",
            field=models.CharField(blank=True, choices=CAUSES, db_default="", default="", editable=False, max_length=8),
        ),
        migrations.RunSQL([HOLD_COMING_PROBLEMS], migrations.RunSQL.noop),
    ]
