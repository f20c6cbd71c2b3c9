from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0016_contest_submission"),
    ]

    operations = [
        migrations.AddField(
            model_name="contestoptions",
            name="medal_shares",
            field=models.CharField(blank=True, db_default="", default="", max_length=60),
        ),
    ]
