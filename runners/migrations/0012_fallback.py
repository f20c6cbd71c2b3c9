import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("runners", "0011_loans"),
    ]

    operations = [
        migrations.AddField(
            model_name="pool",
            name="fallback",
            field=models.ForeignKey(
                editable=False,
                help_text="Its runners are also offered the jobs that have waited here for a minute.",
                null=True,
                on_delete=django.db.models.deletion.RESTRICT,
                related_name="helped_pools",
                to="runners.pool",
            ),
        ),
    ]
