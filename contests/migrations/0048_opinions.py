"""Add second opinions, and what they show of each verdict."""

import django.contrib.postgres.fields
import django.db.models.deletion
import runners.keys
from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('contests', '0047_drop_actor'),
    ]

    operations = [
        migrations.CreateModel(
            name='Opinion',
            fields=[
                ('id', models.UUIDField(default=runners.keys.new_id, editable=False, primary_key=True, serialize=False)),
                ('runner_id', models.UUIDField(help_text='The runner may be forgotten by now.')),
                ('solution_id', models.UUIDField(help_text="The submission of a jury's solution, if it judged that to break a tie.", null=True)),
                ('verdict', models.CharField(help_text='Empty if the runner could not judge it.', max_length=64)),
                ('score', models.FloatField(null=True)),
                ('max_score', models.FloatField(null=True)),
                ('is_near_limit', models.BooleanField(default=False, help_text='This run ended near a limit. If it disagrees, that can also have been the first run.')),
                ('created_at', models.DateTimeField()),
                ('result', models.ForeignKey(on_delete=django.db.models.deletion.DO_NOTHING, related_name='opinions', to='judging.result')),
            ],
            options={
                'default_permissions': (),
            },
        ),
        migrations.CreateModel(
            name='VerdictCheck',
            fields=[
                ('result', models.OneToOneField(on_delete=django.db.models.deletion.DO_NOTHING, primary_key=True, related_name='verdict_check', serialize=False, to='judging.result')),
                ('asked_at', models.DateTimeField(help_text='When a runner was last asked for an opinion.')),
                ('finding', models.CharField(choices=[('asked', 'Asked'), ('confirmed', 'Confirmed'), ('doubted', 'Doubted'), ('unsteady', 'Unsteady'), ('tied', 'Tied'), ('decided', 'Decided')], default='asked', max_length=9)),
                ('found_at', models.DateTimeField(help_text='When the finding last changed.')),
                ('suspects', django.contrib.postgres.fields.ArrayField(base_field=models.UUIDField(), default=list, help_text='The runners that are wrong, or in a tie those of both sides.', size=None)),
                ('finished', django.contrib.postgres.fields.ArrayField(base_field=models.UUIDField(), default=list, help_text='The runners that have nothing more to add.', size=None)),
            ],
            options={
                'default_permissions': (),
                'indexes': [models.Index(fields=['finding', 'found_at'], name='verdict_check_by_finding')],
            },
        ),
    ]
