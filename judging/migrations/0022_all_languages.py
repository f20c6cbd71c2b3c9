from django.db import migrations, models

KEEP_THEIR_MENU = """
UPDATE judging_problem SET offers_all_languages = true
WHERE problem_type NOT IN ('standard-io@1', 'icpc@1', 'output-only@1')
"""


class Migration(migrations.Migration):
    dependencies = [("judging", "0021_reaper_steps")]

    operations = [
        migrations.AddField(
            "problem",
            "offers_all_languages",
            models.BooleanField(db_default=False, default=False, editable=False),
        ),
        migrations.RunSQL(KEEP_THEIR_MENU, migrations.RunSQL.noop),
    ]
