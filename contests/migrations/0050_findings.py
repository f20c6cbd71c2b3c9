"""The records of an import's notes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0049_told_results_and_defaults"),
    ]

    operations = [
        migrations.AddField(
            model_name="versionorigin",
            name="findings",
            field=models.JSONField(null=True),
        ),
    ]
