"""Salt the ledger's digest of a judge's own settings. A stored configuration gets its salt when those change."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("judging", "0036_amended_record")]

    operations = [
        migrations.AddField(
            model_name="lane",
            name="config_salt",
            field=models.CharField(blank=True, db_default="", default="", editable=False, max_length=32),
        ),
    ]
