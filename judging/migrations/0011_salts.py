"""Salt the ledger's digests of submissions and results, and name the record that erases them. Older rows have no salt."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("judging", "0010_operators_words"),
    ]

    operations = [
        migrations.AddField(
            model_name="result",
            name="salt",
            field=models.CharField(db_default="", default="", editable=False, max_length=32),
        ),
        migrations.AddField(
            model_name="submission",
            name="salt",
            field=models.CharField(db_default="", default="", editable=False, max_length=32),
        ),
        migrations.AlterField(
            model_name="ledgerrecord",
            name="type",
            field=models.CharField(
                choices=[
                    ("submitted", "submitted"),
                    ("leased", "leased"),
                    ("displaced", "displaced"),
                    ("renewed", "renewed"),
                    ("started", "started"),
                    ("heard", "heard"),
                    ("admitted", "admitted"),
                    ("released", "released"),
                    ("expired", "expired"),
                    ("requeued", "requeued"),
                    ("arrived", "arrived"),
                    ("reported", "reported"),
                    ("failed", "failed"),
                    ("cancelled", "cancelled"),
                    ("superseded", "superseded"),
                    ("prioritised", "prioritised"),
                    ("voided", "voided"),
                    ("delete_marked", "delete_marked"),
                    ("refused", "refused"),
                    ("excluded", "excluded"),
                    ("included", "included"),
                    ("withdrawn", "withdrawn"),
                    ("erased", "erased"),
                    ("changed", "changed"),
                    ("reclaimed", "reclaimed"),
                    ("restored", "restored"),
                    ("baseline", "baseline"),
                    ("upgraded", "upgraded"),
                ],
                max_length=16,
            ),
        ),
    ]
