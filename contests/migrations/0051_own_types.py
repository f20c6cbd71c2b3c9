from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("contests", "0050_findings")]

    operations = [
        migrations.AddField("drop", name, models.TextField(db_default="", default=""))
        for name in ("problem_type", "title", "config")
    ]
