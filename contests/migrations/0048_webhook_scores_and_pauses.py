"""Webhooks tell scores, can be paused, and keep their previous secret for a day."""

from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('contests', '0047_drop_actor'),
    ]

    operations = [
        migrations.AddField(
            model_name='webhook',
            name='owes_scores',
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name='webhook',
            name='paused_because',
            field=models.CharField(choices=[('restored', 'The site was restored from a backup.'), ('gone', 'The receiver answered 410, which asks for no more messages.')], db_default='', default='', max_length=16),
        ),
        migrations.AddField(
            model_name='webhook',
            name='previous_salt',
            field=models.CharField(db_default='', default='', max_length=32),
        ),
        migrations.AddField(
            model_name='webhook',
            name='previous_until',
            field=models.DateTimeField(null=True),
        ),
        migrations.AddField(
            model_name='webhook',
            name='quiet_until',
            field=models.DateTimeField(null=True),
        ),
        migrations.AddField(
            model_name='webhook',
            name='tells_scores',
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.AddField(
            model_name='webhookmessage',
            name='lane',
            field=models.UUIDField(null=True),
        ),
        migrations.AlterField(
            model_name='webhookmessage',
            name='state',
            field=models.CharField(choices=[('waiting', 'waiting'), ('delivered', 'delivered'), ('failed', 'failed'), ('given_up', 'given up')], default='waiting', max_length=16),
        ),
        migrations.AlterField(
            model_name='webhookmessage',
            name='submission',
            field=models.UUIDField(null=True),
        ),
        migrations.AddConstraint(
            model_name='webhookmessage',
            constraint=models.UniqueConstraint(condition=models.Q(('is_latest', True), ('lane__isnull', False)), fields=('webhook', 'team', 'lane'), name='webhook_one_latest_score'),
        ),
    ]
