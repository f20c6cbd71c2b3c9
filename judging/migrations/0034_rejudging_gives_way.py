from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("judging", "0033_default_python")]

    operations = [
        migrations.AddField(
            model_name="rejudging",
            name="gives_way",
            field=models.BooleanField(db_default=False, default=False, editable=False),
        ),
    ]
