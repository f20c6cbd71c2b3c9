from django.contrib.postgres.functions import RandomUUID
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("runners", "0009_runner_by_name")]

    operations = [
        migrations.RemoveIndex("runner", "runner_by_state"),
        migrations.AddField(
            model_name="runner",
            name="kind",
            field=models.UUIDField(
                db_default=RandomUUID(),
                editable=False,
                help_text="The same for runners that can judge the same work. The database sets it.",
            ),
        ),
        migrations.AddIndex("runner", models.Index(name="runner_by_kind", fields=["state", "kind", "room_mib"])),
    ]
