"""The incidents that the watch remembers, and what each receiver of alerts was told."""

from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('judging', '0012_one_point'),
    ]

    operations = [
        migrations.CreateModel(
            name='Incident',
            fields=[
                ('key', models.TextField(primary_key=True, serialize=False)),
                ('words', models.TextField()),
                ('remedy', models.TextField()),
                ('red', models.BooleanField()),
                ('began_at', models.DateTimeField()),
            ],
            options={
                'ordering': ['began_at', 'key'],
                'default_permissions': (),
            },
        ),
        migrations.CreateModel(
            name='Receiver',
            fields=[
                ('digest', models.CharField(max_length=64, primary_key=True, serialize=False)),
                ('told', models.JSONField(default=dict, help_text='The words of each incident whose beginning it has heard, by the key.')),
                ('busy_until', models.DateTimeField(help_text='No other server sends to it before then.', null=True)),
                ('tried_at', models.DateTimeField(null=True)),
                ('failing_since', models.DateTimeField(null=True)),
            ],
            options={
                'default_permissions': (),
            },
        ),
        migrations.AddField(
            model_name='installation',
            name='last_watch_at',
            field=models.DateTimeField(editable=False, null=True),
        ),
    ]
