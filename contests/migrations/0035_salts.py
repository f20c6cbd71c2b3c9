"""Salt the ledger's digests of teams' texts. An older text gets its salt when it changes."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0034_hidden_output"),
    ]

    operations = [
        migrations.AddField(
            model_name="disqualification",
            name="salts",
            field=models.JSONField(db_default={}, default=dict, editable=False),
        ),
        migrations.AddField(
            model_name="participant",
            name="salts",
            field=models.JSONField(db_default={}, default=dict, editable=False),
        ),
    ]
