import django.contrib.postgres.fields
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("judging", "0032_trial_lanes"),
    ]

    operations = [
        migrations.AddField(
            model_name="verificationitem",
            name="bound_ms",
            field=models.FloatField(null=True),
        ),
        migrations.AddField(
            model_name="verificationitem",
            name="first_job",
            field=models.UUIDField(null=True),
        ),
        migrations.AddField(
            model_name="verificationitem",
            name="passed_in",
            field=django.contrib.postgres.fields.ArrayField(
                base_field=models.CharField(max_length=64), db_default=[], default=list, size=None
            ),
        ),
    ]
