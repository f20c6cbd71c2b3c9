"""Record which revision of the conversion made a version, and what an older one got wrong."""

import django.contrib.postgres.fields
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0018_points_corrections"),
    ]

    operations = [
        migrations.AddField(
            model_name="versionorigin",
            name="mistakes",
            field=django.contrib.postgres.fields.ArrayField(base_field=models.CharField(max_length=40), null=True, size=None),
        ),
        migrations.AddField(
            model_name="versionorigin",
            name="refusal",
            field=models.TextField(db_default="", default=""),
        ),
        migrations.AddField(
            model_name="versionorigin",
            name="revision",
            field=models.PositiveSmallIntegerField(db_default=1, default=2),
        ),
    ]
