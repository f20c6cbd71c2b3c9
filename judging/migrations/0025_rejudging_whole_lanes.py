from django.contrib.postgres.fields import ArrayField
from django.db import migrations, models

# Earlier releases did not store it. They took a lane as whole if the rejudging passed over no older submission.
FROM_ARRIVALS = """
UPDATE judging_rejudging r SET whole_lanes = ARRAY(
    SELECT taken.lane_id
    FROM (SELECT DISTINCT s.lane_id FROM judging_rejudgingitem i JOIN judging_submission s ON s.id = i.submission_id
        WHERE i.rejudging_id = r.id) taken
    WHERE NOT EXISTS (SELECT FROM judging_submission s
        WHERE s.lane_id = taken.lane_id AND s.deleted_at IS NULL AND s.created_at < r.created_at
            AND NOT EXISTS (SELECT FROM judging_rejudgingitem i WHERE i.rejudging_id = r.id AND i.submission_id = s.id)))
WHERE r.aside AND r.state IN ('working', 'open', 'applied')
"""


class Migration(migrations.Migration):
    dependencies = [("judging", "0024_alert_periods")]

    operations = [
        migrations.AddField(
            model_name="rejudging",
            name="whole_lanes",
            field=ArrayField(
                base_field=models.UUIDField(), db_default=[], default=list, editable=False, size=None
            ),
        ),
        migrations.RunSQL(FROM_ARRIVALS, migrations.RunSQL.noop),
    ]
