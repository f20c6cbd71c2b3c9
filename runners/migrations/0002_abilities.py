"""Keep each runner's generation and languages where a claim can read them."""

import django.contrib.postgres.fields
from django.db import migrations, models

from runners.abilities import abilities


def fill_in(apps, schema_editor):
    """Read the stored registrations: a runner that keeps running does not register again."""
    runners = apps.get_model("runners", "Runner").objects.using(schema_editor.connection.alias)
    for runner in runners.all():
        runners.filter(id=runner.id).update(**abilities(runner.product, runner.version, runner.machine))


class Migration(migrations.Migration):

    dependencies = [
        ('runners', '0001_initial'),
    ]

    operations = [
        migrations.AddField(
            model_name='runner',
            name='generation',
            field=models.SmallIntegerField(editable=False, null=True),
        ),
        migrations.AddField(
            model_name='runner',
            name='languages',
            field=django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), editable=False, null=True, size=None),
        ),
        migrations.AddField(
            model_name='runner',
            name='missing_languages',
            field=django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), editable=False, null=True, size=None),
        ),
        migrations.RunPython(fill_in, migrations.RunPython.noop),
    ]
