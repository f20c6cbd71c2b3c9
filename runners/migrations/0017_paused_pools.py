from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("runners", "0016_reserved_loans")]

    operations = [
        migrations.AddField(
            model_name="pool",
            name="paused_at",
            field=models.DateTimeField(
                editable=False,
                help_text="While it is set, no runner gets a job by serving this pool.",
                null=True,
            ),
        ),
        migrations.AddField(
            model_name="pool",
            name="paused_reason",
            field=models.CharField(db_default="", default="", editable=False, max_length=500),
        ),
    ]
