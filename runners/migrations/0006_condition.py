"""What a runner declares of its machine's condition, and which members have a pause of their own."""

import django.contrib.postgres.fields
from django.db import migrations, models

# A fleet's pause reached its members in one statement. An earlier pause was the member's own.
MARK_OWN_PAUSES = """
UPDATE runners_runner m SET paused_alone = true FROM runners_runner f
WHERE f.id = m.fleet_id AND m.paused_at IS NOT NULL
    AND (f.paused_at IS NULL OR m.paused_at < f.paused_at - interval '1 second')
"""


class Migration(migrations.Migration):

    dependencies = [
        ('runners', '0005_fleets'),
    ]

    operations = [
        migrations.AddField(
            model_name='runner',
            name='broken_languages',
            field=models.JSONField(db_default={}, default=dict, editable=False, help_text="Why each of them fails, by the language's id."),
        ),
        migrations.AddField(
            model_name='runner',
            name='fault',
            field=models.TextField(db_default='', default='', editable=False, help_text='Why its computer cannot judge. While there is one, the runner is unwell and gets no job.'),
        ),
        migrations.AddField(
            model_name='runner',
            name='paused_alone',
            field=models.BooleanField(db_default=False, default=False, editable=False, help_text="A member has a pause of its own, which outlasts its fleet's."),
        ),
        migrations.AddField(
            model_name='runner',
            name='speed_ms',
            field=models.FloatField(editable=False, help_text='CPU time of a fixed program.', null=True),
        ),
        migrations.AddField(
            model_name='runner',
            name='versions',
            field=models.JSONField(db_default={}, default=dict, editable=False, help_text="The version of each language's compiler."),
        ),
        migrations.AddField(
            model_name='runner',
            name='withdrawn',
            field=django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), db_default=[], default=list, editable=False, help_text='The names of its broken languages, and the versions of problems that need one.', size=None),
        ),
        migrations.AddField(
            model_name='runner',
            name='workers',
            field=models.IntegerField(db_default=1, default=1, editable=False, help_text='Jobs at a time.'),
        ),
            migrations.RunSQL(MARK_OWN_PAUSES, migrations.RunSQL.noop),
    ]
