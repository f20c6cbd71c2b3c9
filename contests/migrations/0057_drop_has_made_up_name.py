from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("contests", "0056_drop_rows")]

    operations = [
        migrations.AddField(
            model_name="drop",
            name="has_made_up_name",
            field=models.BooleanField(db_default=False, default=False),
        ),
    ]
