from django.contrib.postgres.fields import ArrayField
from django.db import migrations, models

import runners.keys


class Migration(migrations.Migration):
    """`contests/apps.py` fills the new table, once the ledger's triggers are installed."""

    dependencies = [("contests", "0054_own_judge")]

    operations = [
        migrations.CreateModel(
            name="EarlierWorth",
            fields=[
                ("id", models.UUIDField(default=runners.keys.new_id, editable=False, primary_key=True, serialize=False)),
                ("since", models.DateTimeField()),
                ("max_score", models.FloatField(null=True)),
                ("points", models.FloatField()),
                ("ignores_scaling", models.BooleanField()),
                ("is_for_accepted", models.BooleanField(default=True)),
                ("activity", models.ForeignKey("contests.activity", models.CASCADE, related_name="+")),
                ("lane", models.OneToOneField("judging.lane", models.CASCADE, related_name="earlier_worth")),
            ],
            options={"default_permissions": ()},
        ),
        migrations.AddField("manualverdict", "measure", models.CharField(blank=True, db_default="", default="", max_length=16)),
        migrations.AddField("manualgrade", "measure", models.CharField(blank=True, db_default="", default="", max_length=16)),
        migrations.AddField("checkedwarnings", "left_points", ArrayField(models.FloatField(null=True), db_default=[], default=list)),
    ]
