from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("judging", "0020_metrics")]

    operations = [
        migrations.CreateModel(
            name="ReaperStep",
            fields=[
                ("name", models.TextField(primary_key=True, serialize=False)),
                ("tried_at", models.DateTimeField()),
                ("succeeded_at", models.DateTimeField(null=True)),
                ("work", models.TextField()),
                ("worked_at", models.DateTimeField(null=True)),
                ("error", models.TextField()),
                ("failed_at", models.DateTimeField(null=True)),
                ("failing_since", models.DateTimeField(help_text="Its first failure since its last success.", null=True)),
            ],
            options={"default_permissions": ()},
        ),
    ]
