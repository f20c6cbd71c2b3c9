import django.contrib.postgres.fields
import django.core.validators
from django.db import migrations, models

import judging.models.problems


class Migration(migrations.Migration):
    dependencies = [
        ("judging", "0018_room"),
    ]

    operations = [
        migrations.AddField(
            model_name="keptanswer",
            name="contests",
            field=django.contrib.postgres.fields.ArrayField(
                base_field=models.UUIDField(), help_text="Those that it is about. Null if unknown.", null=True, size=None
            ),
        ),
        migrations.AlterField(
            model_name="problem",
            name="max_deliveries",
            field=models.PositiveSmallIntegerField(
                default=judging.models.problems.default_deliveries,
                validators=[django.core.validators.MinValueValidator(1)],
                verbose_name="leases, at most",
            ),
        ),
    ]
