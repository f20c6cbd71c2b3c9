"""Call runners and pools by these names."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("runners", "0003_features"),
    ]

    operations = [
        migrations.AlterModelOptions(
            name="pool",
            options={"ordering": ["name"], "verbose_name": "pool"},
        ),
        migrations.AlterModelOptions(
            name="runner",
            options={
                "ordering": ["-registered_at"],
                "permissions": [
                    ("approve_runner", "Can approve a runner"),
                    ("revoke_runner", "Can revoke a runner"),
                    ("pause_runner", "Can pause a runner and resume it"),
                    ("retag_runner", "Can retag a runner"),
                    ("key_runner", "Can give a runner a key for the channel"),
                ],
                "verbose_name": "runner",
            },
        ),
        migrations.AlterField(
            model_name="runner",
            name="state",
            field=models.CharField(
                choices=[("pendingApproval", "waiting for approval"), ("approved", "approved"), ("revoked", "revoked")],
                default="pendingApproval",
                editable=False,
                max_length=16,
            ),
        ),
    ]
