import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("judging", "0011_salts"),
    ]

    operations = [
        migrations.CreateModel(
            name="FactsSupplement",
            fields=[
                (
                    "facts",
                    models.OneToOneField(
                        on_delete=django.db.models.deletion.CASCADE,
                        primary_key=True,
                        related_name="supplement",
                        serialize=False,
                        to="judging.versionfacts",
                    ),
                ),
                ("is_one_point", models.BooleanField(default=False)),
                ("inputs", models.JSONField(default=list)),
            ],
            options={
                "default_permissions": (),
                "indexes": [models.Index(condition=models.Q(("is_one_point", True)), fields=["facts"], name="supplement_one_point")],
            },
        ),
    ]
