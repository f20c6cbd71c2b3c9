from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("contests", "0057_drop_has_made_up_name")]

    operations = [
        migrations.AddField(
            model_name="checkedwarnings",
            name="is_python_left",
            field=models.BooleanField(db_default=False, default=False),
        ),
    ]
