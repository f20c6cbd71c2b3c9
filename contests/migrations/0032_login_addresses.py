"""Keep the addresses from which teams logged in."""

import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0031_late_period"),
    ]

    operations = [
        migrations.CreateModel(
            name="LoginAddress",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("address", models.GenericIPAddressField()),
                ("at", models.DateTimeField(db_index=True)),
                ("team", models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="logins", to="contests.participant")),
            ],
            options={
                "default_permissions": (),
            },
        ),
    ]
