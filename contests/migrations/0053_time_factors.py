"""A contest can give slow languages more time."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("contests", "0052_lone_runners")]

    operations = [
        migrations.AddField("contestoptions", "time_factors", models.JSONField(blank=True, db_default={}, default=dict)),
    ]
