import django.contrib.postgres.fields
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0037_typed_work"),
    ]

    operations = [
        migrations.AddField(
            model_name="dropcandidate",
            name="effects",
            field=django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), default=list, size=None),
        ),
        migrations.AddField(
            model_name="dropcandidate",
            name="effects_mark",
            field=models.TextField(default=""),
        ),
    ]
