from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("judging", "0035_missing_files"),
    ]

    operations = [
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
                    ("amended", "amended"),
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
