from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("runners", "0014_lacks_sandbox"),
    ]

    operations = [
        migrations.CreateModel(
            name="ServerCertificate",
            fields=[
                ("id", models.SmallIntegerField(default=1, editable=False, primary_key=True, serialize=False)),
                ("pem", models.TextField(editable=False)),
            ],
            options={
                "default_permissions": (),
            },
        ),
    ]
