from django.db import migrations, models

# Their validators and images may write messages that nobody meant teams to read.
KEEP_THEIR_SECRETS = """
UPDATE judging_problem p SET shows_messages = false
WHERE problem_type IN ('icpc@1', 'image@1')
    OR EXISTS (SELECT FROM judging_judgeimage i WHERE i.problem_id = p.id)
"""


class Migration(migrations.Migration):
    dependencies = [("judging", "0022_all_languages")]

    operations = [
        migrations.AddField(
            "problem",
            "shows_messages",
            models.BooleanField(
                "show the judge's messages",
                db_default=True,
                default=True,
                help_text="A validator's teammessage.txt, or a judge's tests and message, under the level of feedback.",
            ),
        ),
        migrations.RunSQL(KEEP_THEIR_SECRETS, migrations.RunSQL.noop),
    ]
