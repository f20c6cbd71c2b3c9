"""Keep the reasons that operators type outside the ledger. Earlier records stay as they are."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("judging", "0039_alert_facts")]

    operations = [
        migrations.CreateModel(
            name="LedgerReason",
            fields=[
                ("digest", models.CharField(max_length=64, primary_key=True, serialize=False)),
                ("subject", models.UUIDField(db_index=True)),
                ("at", models.DateTimeField()),
                ("salt", models.CharField(max_length=32)),
                ("text", models.TextField()),
            ],
            options={"default_permissions": ()},
        ),
    ]
