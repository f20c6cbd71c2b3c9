from django.contrib.postgres.fields import ArrayField
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("judging", "0023_shows_messages")]

    operations = [
        migrations.CreateModel(
            name="AlertPeriod",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("key", models.TextField()),
                ("headline", models.TextField()),
                ("row", models.TextField(help_text="The id of the runner, job or problem that it led to.")),
                ("concerns", ArrayField(models.TextField(), help_text="Ids and pools. Empty for the whole site.")),
                ("began_at", models.DateTimeField()),
                ("ended_at", models.DateTimeField(db_index=True, null=True)),
            ],
            options={"default_permissions": ()},
        ),
        migrations.AddField("installation", "alerts_kept_since", models.DateTimeField(editable=False, null=True)),
        migrations.AddField(
            "delivery",
            "tested_at",
            models.DateTimeField(help_text="When the runner last told of a newly finished test.", null=True),
        ),
    ]
