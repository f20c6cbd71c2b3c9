from django.db import migrations, models

import runners.keys


class Migration(migrations.Migration):
    dependencies = [("contests", "0053_time_factors")]

    operations = [
        migrations.CreateModel(
            name="OwnJudge",
            fields=[
                ("id", models.UUIDField(default=runners.keys.new_id, editable=False, primary_key=True, serialize=False)),
                ("since", models.DateTimeField()),
                ("activity", models.ForeignKey("contests.activity", models.CASCADE, related_name="+")),
                ("lane", models.OneToOneField("judging.lane", models.CASCADE, related_name="own_judge")),
            ],
            options={"default_permissions": ()},
        ),
    ]
