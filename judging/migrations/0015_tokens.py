"""The tokens with which programs act for an account."""

import django.db.models.deletion
import runners.keys
from django.conf import settings
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("judging", "0014_column_help"),
        migrations.swappable_dependency(settings.AUTH_USER_MODEL),
    ]

    operations = [
        migrations.CreateModel(
            name="ApiToken",
            fields=[
                ("id", models.UUIDField(default=runners.keys.new_id, editable=False, primary_key=True, serialize=False)),
                ("name", models.CharField(max_length=60)),
                ("digest", models.BinaryField(help_text="SHA-256 of the secret.", unique=True)),
                (
                    "password_mark",
                    models.CharField(help_text="Of the account's password when it was made. Another password ends it.", max_length=64),
                ),
                ("has_second_factor", models.BooleanField(help_text="Whether its maker showed one.")),
                ("is_read_only", models.BooleanField()),
                (
                    "contest",
                    models.UUIDField(help_text="The only contest that it opens. It opens nothing once that is deleted.", null=True),
                ),
                ("created_at", models.DateTimeField()),
                ("expires_at", models.DateTimeField()),
                ("last_used_at", models.DateTimeField(help_text="Exact to a minute.", null=True)),
                ("revoked_at", models.DateTimeField(null=True)),
                (
                    "user",
                    models.ForeignKey(on_delete=django.db.models.deletion.CASCADE, related_name="api_tokens", to=settings.AUTH_USER_MODEL),
                ),
            ],
            options={
                "ordering": ("-id",),
                "default_permissions": (),
            },
        ),
    ]
