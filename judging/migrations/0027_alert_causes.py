from django.contrib.postgres.fields import ArrayField
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("judging", "0026_fallback")]

    operations = [
        migrations.AddField("alertperiod", "cause", models.TextField(db_default="", default="")),
        migrations.AddField(
            "alertperiod",
            "pools",
            ArrayField(models.TextField(), db_default=[], default=list, help_text="Those that its lanes had then."),
        ),
    ]
