from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("judging", "0034_rejudging_gives_way")]

    operations = [
        migrations.AddField(
            model_name="delivery",
            name="missing_file",
            field=models.UUIDField(editable=False, help_text="The file of the job that a server could not read.", null=True),
        ),
        migrations.AddField(
            model_name="delivery",
            name="missed_by",
            field=models.TextField(editable=False, help_text="That server.", null=True),
        ),
        migrations.AddField(
            model_name="delivery",
            name="missed_at",
            field=models.DateTimeField(
                editable=False,
                help_text="When that server last tried in vain. While this is set, no runner gets the job.",
                null=True,
            ),
        ),
        migrations.AddIndex(
            model_name="delivery",
            index=models.Index(condition=models.Q(("missed_at__isnull", False)), fields=["job"], name="delivery_missed"),
        ),
    ]
