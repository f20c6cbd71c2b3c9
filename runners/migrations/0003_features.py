"""Keep each runner's features where a claim can read them."""

import django.contrib.postgres.fields
from django.db import migrations, models

from runners.abilities import features


def fill_in(apps, schema_editor):
    """Read the stored registrations: a runner that keeps running does not register again."""
    runners = apps.get_model("runners", "Runner").objects.using(schema_editor.connection.alias)
    for runner in runners.exclude(generation=None):
        runners.filter(id=runner.id).update(features=features(runner.generation, runner.machine))


class Migration(migrations.Migration):
    dependencies = [("runners", "0002_abilities")]

    operations = [
        migrations.AddField(
            model_name="runner",
            name="features",
            field=django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), editable=False, null=True, size=None),
        ),
        migrations.RunPython(fill_in, migrations.RunPython.noop),
    ]
