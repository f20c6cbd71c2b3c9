"""Keep the accounts that wait until the teacher lets them join."""

import django.db.models.deletion
from django.conf import settings
from django.db import migrations, models

CASCADE = django.db.models.deletion.CASCADE


class Migration(migrations.Migration):
    dependencies = [("contests", "0066_each_failed_test")]

    operations = [
        migrations.CreateModel(
            name="JoinRequest",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("name", models.CharField(max_length=200)),
                ("activity", models.ForeignKey(db_index=False, on_delete=CASCADE, related_name="join_requests", to="contests.activity")),
                ("user", models.ForeignKey(on_delete=CASCADE, related_name="join_requests", to=settings.AUTH_USER_MODEL)),
            ],
            options={
                "ordering": ["id"],
                "default_permissions": (),
                "constraints": [models.UniqueConstraint(fields=("activity", "user"), name="join_request_once")],
            },
        ),
    ]
