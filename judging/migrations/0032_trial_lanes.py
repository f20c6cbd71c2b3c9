"""Keep whether a lane belongs to a trial run where a claim can read it. contests/sql/mark_trial_lanes.sql fills the column."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("judging", "0031_lane_hold")]

    operations = [
        migrations.AddField(
            model_name="lane",
            name="is_trial",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
    ]
