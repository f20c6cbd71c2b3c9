from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("contests", "0055_earlier_worth")]

    operations = [
        migrations.AddField("drop", "asks_again", models.BooleanField(db_default=False, default=False)),
        migrations.AddField("dropcandidate", "rows", models.JSONField(db_default=[], default=list)),
    ]
