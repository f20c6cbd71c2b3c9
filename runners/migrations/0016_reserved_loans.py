import django.contrib.postgres.fields
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("runners", "0015_server_certificate")]

    operations = [
        migrations.AddField(
            model_name="loan",
            name="pools_before",
            field=django.contrib.postgres.fields.ArrayField(
                base_field=models.CharField(max_length=64),
                help_text="The pools that a reserved runner has left. Null for a borrowed runner.",
                null=True,
                size=None,
            ),
        ),
    ]
