"""An olympiad has balloons only if its jury asks for them. One that has delivered any keeps them."""

from typing import Any

from django.db import migrations, models


def keep_delivered(apps: Any, _editor: Any) -> None:
    delivering = apps.get_model("contests", "DeliveredBalloon").objects.values("team__activity")
    apps.get_model("contests", "ContestOptions").objects.filter(activity__in=delivering).update(olympiad_balloons=True)


class Migration(migrations.Migration):
    dependencies = [("contests", "0044_end_operators_sessions")]

    operations = [
        migrations.AddField(
            model_name="contestoptions",
            name="olympiad_balloons",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.RunPython(keep_delivered, migrations.RunPython.noop),
    ]
