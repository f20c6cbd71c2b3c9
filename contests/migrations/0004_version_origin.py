import django.contrib.postgres.fields
import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0003_statement_pdf"),
        ("judging", "0007_restored_record"),
    ]

    operations = [
        migrations.CreateModel(
            name="VersionOrigin",
            fields=[
                (
                    "version",
                    models.OneToOneField(
                        on_delete=django.db.models.deletion.CASCADE,
                        primary_key=True,
                        related_name="origin",
                        serialize=False,
                        to="judging.problemversion",
                    ),
                ),
                ("digest", models.CharField(max_length=64)),
                ("notes", django.contrib.postgres.fields.ArrayField(base_field=models.TextField(), default=list, size=None)),
                (
                    "original",
                    models.ForeignKey(null=True, on_delete=django.db.models.deletion.PROTECT, related_name="+", to="judging.storedfile"),
                ),
            ],
            options={
                "default_permissions": (),
            },
        ),
    ]
