from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("contests", "0019_conversion_revision")]

    operations = [
        migrations.AddField(
            model_name="clarification",
            name="before_start",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
    ]
