"""Salt the reason of a verdict by hand, so that the ledger has only its digest. Older rows stay as they were recorded."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("contests", "0067_join_requests")]

    operations = [
        migrations.AddField(
            model_name="manualverdict",
            name="salts",
            field=models.JSONField(db_default={}, default=dict, editable=False),
        ),
    ]
