from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("judging", "0019_answers_and_deliveries")]

    operations = [
        migrations.AddField("result", "metrics", models.TextField(blank=True, db_default="", default="")),
    ]
