"""Confine a contest to networks and computers, and keep where a secret problem may be shown."""

import django.contrib.postgres.fields
import django.db.models.deletion
from django.db import migrations, models

CASCADE = django.db.models.deletion.CASCADE


def key():
    return "id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")


class Migration(migrations.Migration):
    dependencies = [("contests", "0068_verdict_salts")]

    operations = [
        migrations.AddField(
            model_name="contestoptions",
            name="networks",
            field=django.contrib.postgres.fields.ArrayField(models.TextField(), blank=True, db_default=[], default=list),
        ),
        migrations.AddField(
            model_name="contestoptions",
            name="one_computer",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.CreateModel(
            name="Computer",
            fields=[
                key(),
                ("team", models.ForeignKey(on_delete=CASCADE, related_name="computers", to="contests.participant")),
                ("address", models.GenericIPAddressField()),
                ("digest", models.CharField(blank=True, max_length=64)),
                ("is_bound", models.BooleanField(default=False)),
                ("at", models.DateTimeField()),
            ],
            options={
                "ordering": ["-at"],
                "default_permissions": (),
                "constraints": [
                    models.UniqueConstraint(condition=models.Q(is_bound=True), fields=("team",), name="computer_bound_once"),
                ],
            },
        ),
        migrations.CreateModel(
            name="AllowedTwin",
            fields=[
                key(),
                ("secret", models.ForeignKey(db_index=False, on_delete=CASCADE, related_name="+", to="contests.assignment")),
                ("activity", models.ForeignKey(on_delete=CASCADE, related_name="+", to="contests.activity")),
            ],
            options={
                "default_permissions": (),
                "constraints": [models.UniqueConstraint(fields=("secret", "activity"), name="allowed_twin_once")],
            },
        ),
    ]
