from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("judging", "0025_rejudging_whole_lanes"),
    ]

    operations = [
        migrations.AddField(
            model_name="delivery",
            name="is_fallback",
            field=models.BooleanField(
                db_default=False,
                default=False,
                help_text="Whether the runner got the job only because it serves the fallback of the job's pool.",
                verbose_name="by a fallback",
            ),
        ),
    ]
