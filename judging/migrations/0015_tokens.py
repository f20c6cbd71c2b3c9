"""The tokens with which programs act for an account."""

import django.db.models.deletion
import runners.keys
from django.conf import settings
from django.db import migrations, models

# Triggers, so that it holds for every page, command and script. Undoing the change brings no token back.
REVOKING = """
CREATE FUNCTION token_revoke_all() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    account integer;
BEGIN
    IF TG_TABLE_NAME = 'auth_user' THEN
        account := NEW.id;
    ELSIF TG_OP = 'INSERT' THEN
        account := NEW.user_id;
    ELSE
        account := OLD.user_id;
    END IF;
    UPDATE judging_apitoken SET revoked_at = now() WHERE user_id = account AND revoked_at IS NULL;
    RETURN NULL;
END
$$;
CREATE TRIGGER token_ends_with_account AFTER UPDATE OF is_active ON auth_user
    FOR EACH ROW WHEN (OLD.is_active AND NOT NEW.is_active) EXECUTE FUNCTION token_revoke_all();
CREATE TRIGGER token_ends_with_second_factor AFTER INSERT OR DELETE ON otp_totp_totpdevice
    FOR EACH ROW EXECUTE FUNCTION token_revoke_all();
"""


class Migration(migrations.Migration):
    dependencies = [
        ("judging", "0014_column_help"),
        ("auth", "0012_alter_user_first_name_max_length"),
        ("otp_totp", "0001_initial"),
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
        migrations.RunSQL([REVOKING], "DROP FUNCTION token_revoke_all CASCADE"),
    ]
