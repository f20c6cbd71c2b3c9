"""Let a new lane keep teams' jobs waiting. Stored lanes have no hold."""

from django.db import migrations, models

CAUSES = [
    ("trial", "until the jury's solutions were tried"),
    ("doubt", "until the jury has answered a doubt"),
]


class Migration(migrations.Migration):
    dependencies = [("judging", "0030_no_package_generations")]

    operations = [
        migrations.AddField(
            model_name="lane",
            name="hold",
            field=models.CharField(blank=True, choices=CAUSES, db_default="", default="", editable=False, max_length=8),
        ),
    ]
