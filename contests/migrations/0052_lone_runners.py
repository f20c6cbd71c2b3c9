from django.contrib.postgres.fields import ArrayField
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("contests", "0051_own_types")]

    operations = [
        migrations.AddField(
            model_name="verdictcheck",
            name="distrusted",
            field=ArrayField(
                models.UUIDField(),
                default=list,
                db_default=[],
                help_text="The runners whose opinions do not count, because they were found at fault.",
            ),
        ),
        migrations.AddField(
            model_name="verdictcheck",
            name="is_open",
            field=models.BooleanField(default=False, db_default=False, help_text="It is unsteady, and more runs may tell why."),
        ),
    ]
