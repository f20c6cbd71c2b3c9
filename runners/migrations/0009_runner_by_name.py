from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("runners", "0008_room")]

    operations = [
        migrations.AddIndex(model_name="runner", index=models.Index(fields=["name"], name="runner_by_name")),
    ]
