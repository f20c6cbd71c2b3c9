"""The token that made or confirmed a drop."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0046_webhooks"),
    ]

    operations = [
        migrations.AddField(
            model_name="drop",
            name="actor",
            field=models.CharField(
                db_default="", default="", help_text="The ledger's name for a token of `user` that acts.", max_length=80
            ),
        ),
    ]
