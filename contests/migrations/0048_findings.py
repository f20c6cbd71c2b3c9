"""The records of an import's notes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0047_drop_actor"),
    ]

    operations = [
        migrations.AddField(
            model_name="versionorigin",
            name="findings",
            field=models.JSONField(null=True),
        ),
    ]
