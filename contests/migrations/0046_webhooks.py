"""Add webhooks, and let administrators manage them."""

import django.db.models.deletion
import runners.keys
from django.db import migrations, models


def grant_to_administrators(apps, schema_editor):
    """Django itself would make the permissions only after the last migration."""
    from django.contrib.auth.management import create_permissions

    config = apps.get_app_config("contests")
    # The apps of a migration have no module of models, and without one no permission is made.
    config.models_module = True
    create_permissions(config, apps=apps, verbosity=0)
    config.models_module = None
    permissions = apps.get_model("auth", "Permission").objects.filter(
        content_type__app_label="contests",
        content_type__model__in=["webhook", "webhookmessage"],
    )
    for role in apps.get_model("auth", "Group").objects.filter(name="administrator"):
        role.permissions.add(*permissions)


class Migration(migrations.Migration):

    dependencies = [
        ('contests', '0045_olympiad_balloons'),
    ]

    operations = [
        migrations.CreateModel(
            name='Webhook',
            fields=[
                ('id', models.UUIDField(default=runners.keys.new_id, editable=False, primary_key=True, serialize=False)),
                ('url', models.CharField(max_length=500)),
                ('created_at', models.DateTimeField()),
                ('salt', models.CharField(max_length=32)),
                ('secret_sha256', models.CharField(max_length=64)),
                ('position', models.JSONField()),
                ('followed_at', models.DateTimeField()),
                ('sender', models.UUIDField(null=True)),
                ('held_until', models.DateTimeField()),
                ('failing_since', models.DateTimeField(null=True)),
                ('last_failure', models.TextField(default='')),
                ('activity', models.ForeignKey(null=True, on_delete=django.db.models.deletion.CASCADE, related_name='+', to='contests.activity')),
            ],
            options={
                'ordering': ['-created_at'],
            },
        ),
        migrations.CreateModel(
            name='WebhookMessage',
            fields=[
                ('id', models.UUIDField(default=runners.keys.new_id, editable=False, primary_key=True, serialize=False)),
                ('submission', models.UUIDField()),
                ('is_latest', models.BooleanField(default=True)),
                ('created_at', models.DateTimeField()),
                ('type', models.CharField(max_length=32)),
                ('data', models.JSONField()),
                ('state', models.CharField(choices=[('waiting', 'waiting'), ('delivered', 'delivered'), ('failed', 'failed')], default='waiting', max_length=16)),
                ('due_at', models.DateTimeField()),
                ('failing_since', models.DateTimeField(null=True)),
                ('attempts', models.JSONField(default=list)),
                ('team', models.ForeignKey(db_constraint=False, on_delete=django.db.models.deletion.CASCADE, related_name='+', to='contests.participant')),
                ('webhook', models.ForeignKey(db_index=False, on_delete=django.db.models.deletion.CASCADE, related_name='messages', to='contests.webhook')),
            ],
            options={
                'verbose_name': 'webhook message',
                'default_permissions': ('view',),
                'indexes': [models.Index(fields=['webhook', 'id'], name='webhook_messages'), models.Index(condition=models.Q(('state', 'delivered'), _negated=True), fields=['webhook', 'state', 'due_at'], name='webhook_undelivered')],
                'constraints': [models.UniqueConstraint(condition=models.Q(('is_latest', True)), fields=('webhook', 'submission'), name='webhook_one_latest')],
            },
        ),
        migrations.RunPython(grant_to_administrators, migrations.RunPython.noop),
    ]
