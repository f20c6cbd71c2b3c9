"""Keep what waiting jobs need of a runner: a language, and a generation that can read their package."""

from django.db import migrations, models

from judging import sql


def fill_in(apps, schema_editor):
    """Note the needs of the jobs that wait already."""
    schema_editor.execute((sql.FOLDER / "needs.sql").read_text(), params=None)
    schema_editor.execute("UPDATE judging_thread SET head_needs = judge_needs(head) WHERE claimable")
    schema_editor.connection.check_constraints()


class Migration(migrations.Migration):

    dependencies = [
        ('judging', '0004_audit_after_restore'),
    ]

    operations = [
        migrations.CreateModel(
            name='PackageGeneration',
            fields=[
                ('id', models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name='ID')),
                ('version', models.UUIDField()),
                ('config_sha256', models.CharField(max_length=64)),
                ('generation', models.SmallIntegerField()),
            ],
            options={
                'default_permissions': (),
            },
        ),
        migrations.AddField(
            model_name='thread',
            name='head_needs',
            field=models.TextField(db_collation='C', db_default='', default='', editable=False),
        ),
        migrations.AddIndex(
            model_name='thread',
            index=models.Index(condition=models.Q(('claimable', True)), fields=['lane', 'head_needs', 'head_priority', 'head_place', 'head'], name='thread_needs_order'),
        ),
        migrations.AddConstraint(
            model_name='packagegeneration',
            constraint=models.UniqueConstraint(fields=('version', 'config_sha256'), name='package_generation_once'),
        ),
        migrations.RunPython(fill_in, migrations.RunPython.noop),
    ]
