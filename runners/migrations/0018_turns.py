"""Let each runner remember which events it served last."""

from django.db import migrations, models

HELP = "The turn that it took last in each circle of events. A claim goes on from there."


class Migration(migrations.Migration):
    dependencies = [("runners", "0017_paused_pools")]

    operations = [
        migrations.AddField(
            model_name="runner",
            name="turns",
            field=models.JSONField(db_default={}, default=dict, editable=False, help_text=HELP),
        ),
    ]
