"""Store a contest's kind, and whether teams can run programs."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0025_operators_words"),
    ]

    operations = [
        migrations.AddField(
            model_name="contestoptions",
            name="kind",
            field=models.CharField(
                blank=True,
                choices=[("", "Contest"), ("icpc", "ICPC contest"), ("olympiad", "Olympiad"), ("class", "Class")],
                db_default="",
                default="",
                max_length=16,
            ),
        ),
        migrations.AddField(
            model_name="contestoptions",
            name="runs",
            field=models.BooleanField(db_default=False, default=False),
        ),
    ]
