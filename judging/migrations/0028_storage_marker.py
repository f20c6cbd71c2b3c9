from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("judging", "0027_alert_causes")]

    operations = [
        migrations.CreateModel(
            name="StorageMarker",
            fields=[
                ("id", models.SmallIntegerField(default=1, editable=False, primary_key=True, serialize=False)),
                ("text", models.TextField()),
            ],
            options={"default_permissions": ()},
        ),
    ]
