from django.db import migrations, models

# A problem that still waits for an earlier comparison is compared with today's rule anyway.
MARK_PROBLEMS = """
INSERT INTO contests_pointscorrection (assignment_id, changes, awaits_one_point)
SELECT a.id, '[]', true
FROM contests_assignment a JOIN contests_round r ON r.id = a.round_id JOIN contests_activity c ON c.id = r.activity_id
WHERE c.scoring IN ('best', 'subtasks', 'last') AND EXISTS (SELECT FROM judging_submission s WHERE s.lane_id = a.lane_id)
    AND EXISTS (SELECT FROM judging_problemversion v JOIN judging_versionfacts f ON f.version_id = v.id
        WHERE v.problem_id = a.problem_id AND f.max_score = 1)
ON CONFLICT (assignment_id) DO UPDATE SET awaits_one_point = true
"""


class Migration(migrations.Migration):
    dependencies = [
        ("judging", "0012_one_point"),
        ("contests", "0035_salts"),
    ]

    operations = [
        migrations.AddField(
            model_name="pointscorrection",
            name="awaits_one_point",
            field=models.BooleanField(db_default=False),
        ),
        migrations.RunSQL(MARK_PROBLEMS, migrations.RunSQL.noop),
    ]
