from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("judging", "0041_events_take_turns")]

    operations = [
        migrations.AddField(
            model_name="result",
            name="compiler",
            field=models.TextField(blank=True, db_default="", default=""),
        ),
    ]
