import django.db.models.deletion
from django.db import migrations, models

import runners.keys


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0002_penalty_reason"),
        ("judging", "0007_restored_record"),
    ]

    operations = [
        migrations.CreateModel(
            name="StatementPdf",
            fields=[
                ("id", models.UUIDField(default=runners.keys.new_id, editable=False, primary_key=True, serialize=False)),
                ("language", models.CharField(blank=True, max_length=12)),
                (
                    "assignment",
                    models.ForeignKey(
                        db_index=False, on_delete=django.db.models.deletion.CASCADE, related_name="statement_pdfs", to="contests.assignment"
                    ),
                ),
                ("file", models.ForeignKey(on_delete=django.db.models.deletion.PROTECT, related_name="+", to="judging.storedfile")),
            ],
            options={
                "default_permissions": (),
                "constraints": [models.UniqueConstraint(fields=("assignment", "language"), name="statement_pdf_once")],
            },
        ),
    ]
