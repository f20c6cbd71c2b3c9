"""Explain the columns of jobs and leases. No table changes."""

import django.db.models.deletion
import judging.rules.states
import runners.keys
from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('judging', '0013_alerts'),
        ('runners', '0005_fleets'),
    ]

    operations = [
        migrations.AlterField(
            model_name='delivery',
            name='claimed_at',
            field=models.DateTimeField(help_text='When the lease began.'),
        ),
        migrations.AlterField(
            model_name='delivery',
            name='ended_at',
            field=models.DateTimeField(help_text='When it ended. Empty while the runner holds it.', null=True),
        ),
        migrations.AlterField(
            model_name='delivery',
            name='ending',
            field=models.CharField(blank=True, default='', help_text="The type of the audit log's record that ended it.", max_length=16),
        ),
        migrations.AlterField(
            model_name='delivery',
            name='failure',
            field=models.TextField(blank=True, db_default='', default='', help_text='Why it brought no verdict. The job then goes to other runners first.'),
        ),
        migrations.AlterField(
            model_name='delivery',
            name='fence',
            field=models.IntegerField(help_text="1 for the job's first lease, and one more for each further one."),
        ),
        migrations.AlterField(
            model_name='delivery',
            name='job',
            field=models.ForeignKey(db_constraint=False, db_index=False, help_text='The job that was claimed.', on_delete=django.db.models.deletion.CASCADE, related_name='delivery_set', to='judging.job'),
        ),
        migrations.AlterField(
            model_name='delivery',
            name='runner',
            field=models.ForeignKey(db_constraint=False, db_index=False, help_text='The runner that claimed it.', null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='delivery_set', to='runners.runner'),
        ),
        migrations.AlterField(
            model_name='delivery',
            name='runs',
            field=models.JSONField(help_text='Results of tests that came before the report. Only pages use them.', null=True),
        ),
        migrations.AlterField(
            model_name='delivery',
            name='tests',
            field=models.IntegerField(help_text='How many tests the runner has said there are.', null=True),
        ),
        migrations.AlterField(
            model_name='delivery',
            name='tests_done',
            field=models.IntegerField(help_text='How many tests the runner has said to be done. Only pages use it.', null=True),
        ),
        migrations.AlterField(
            model_name='delivery',
            name='token',
            field=models.UUIDField(editable=False, help_text='The runner shows this in every call about the job.', primary_key=True, serialize=False),
        ),
        migrations.AlterField(
            model_name='job',
            name='admitted',
            field=models.BooleanField(default=False, help_text='Whether an outside judge has taken the job, or a verdict has come.'),
        ),
        migrations.AlterField(
            model_name='job',
            name='attempt',
            field=models.IntegerField(help_text="1 for the submission's first job. Each rejudge adds one."),
        ),
        migrations.AlterField(
            model_name='job',
            name='cap',
            field=models.SmallIntegerField(help_text='How many leases may count before the job is given up.'),
        ),
        migrations.AlterField(
            model_name='job',
            name='channel',
            field=models.BooleanField(default=False, help_text='Whether the current lease was claimed over the WebSocket.'),
        ),
        migrations.AlterField(
            model_name='job',
            name='claimed_at',
            field=models.DateTimeField(help_text='When the current lease began.', null=True),
        ),
        migrations.AlterField(
            model_name='job',
            name='closed_at_seq',
            field=models.BigIntegerField(help_text="The number of the thread's record that ended it.", null=True),
        ),
        migrations.AlterField(
            model_name='job',
            name='created_at',
            field=models.DateTimeField(help_text='When it was opened.'),
        ),
        migrations.AlterField(
            model_name='job',
            name='deliveries',
            field=models.SmallIntegerField(default=0, help_text='How many of its leases count towards the cap.', verbose_name='counted leases'),
        ),
        migrations.AlterField(
            model_name='job',
            name='fence',
            field=models.IntegerField(default=0, help_text='How many leases it has ever had. It never decreases.'),
        ),
        migrations.AlterField(
            model_name='job',
            name='finished_at',
            field=models.DateTimeField(help_text='When it ended.', null=True),
        ),
        migrations.AlterField(
            model_name='job',
            name='granted',
            field=models.IntegerField(help_text='The length of the current lease, in seconds.', null=True),
        ),
        migrations.AlterField(
            model_name='job',
            name='heard',
            field=models.BooleanField(default=False, help_text='Whether the runner has answered under the current lease. From then on, the lease counts.'),
        ),
        migrations.AlterField(
            model_name='job',
            name='id',
            field=models.UUIDField(default=runners.keys.new_id, editable=False, help_text="Names the job in the runners' calls.", primary_key=True, serialize=False),
        ),
        migrations.AlterField(
            model_name='job',
            name='lane',
            field=models.ForeignKey(db_index=False, help_text='The queue that it waits in. That decides the problem type and the pools.', on_delete=django.db.models.deletion.PROTECT, related_name='jobs', to='judging.lane'),
        ),
        migrations.AlterField(
            model_name='job',
            name='lease_until',
            field=models.DateTimeField(help_text='When the current lease expires, and the reaper may take the job back.', null=True),
        ),
        migrations.AlterField(
            model_name='job',
            name='lost',
            field=models.UUIDField(help_text='The last lease of a job that failed because contact was lost. Its output may still come.', null=True),
        ),
        migrations.AlterField(
            model_name='job',
            name='marked',
            field=models.BooleanField(default=False, help_text='Whether it was cancelled because its submission was deleted.'),
        ),
        migrations.AlterField(
            model_name='job',
            name='n',
            field=models.BigIntegerField(editable=False, help_text="The number of the thread's record that wrote this row."),
        ),
        migrations.AlterField(
            model_name='job',
            name='outcome',
            field=models.UUIDField(help_text='Output that came over the channel, and waits to become a result.', null=True),
        ),
        migrations.AlterField(
            model_name='job',
            name='outside_id',
            field=models.CharField(help_text="The outside judge's id for it. The next runner resumes that, and does not submit again.", max_length=200, null=True),
        ),
        migrations.AlterField(
            model_name='job',
            name='place',
            field=models.BigIntegerField(help_text='Its number in the queue. Within a class, the lowest goes first.'),
        ),
        migrations.AlterField(
            model_name='job',
            name='priority',
            field=models.SmallIntegerField(choices=[(0, 'urgent'), (1, 'contest'), (2, 'practice'), (3, 'rejudge'), (4, 'jury')], help_text='The class that orders jobs of different threads. The lowest goes first.'),
        ),
        migrations.AlterField(
            model_name='job',
            name='reason',
            field=models.TextField(help_text='Why it came back to the queue, or ended without a verdict.', null=True),
        ),
        migrations.AlterField(
            model_name='job',
            name='refunds',
            field=models.SmallIntegerField(default=0, help_text='How many leases did not count, because their runner never answered.'),
        ),
        migrations.AlterField(
            model_name='job',
            name='releases',
            field=models.IntegerField(default=0, help_text='How often a runner gave it back. The first few times do not count.'),
        ),
        migrations.AlterField(
            model_name='job',
            name='replaced_by',
            field=models.UUIDField(help_text='The newer job that superseded it.', null=True),
        ),
        migrations.AlterField(
            model_name='job',
            name='runner',
            field=models.ForeignKey(db_constraint=False, db_index=False, help_text='The runner that holds it now.', null=True, on_delete=django.db.models.deletion.DO_NOTHING, related_name='held_jobs', to='runners.runner'),
        ),
        migrations.AlterField(
            model_name='job',
            name='started_at',
            field=models.DateTimeField(help_text='When the runner said on the channel that it had begun.', null=True),
        ),
        migrations.AlterField(
            model_name='job',
            name='state',
            field=models.CharField(choices=[('queued', 'queued'), ('running', 'running'), ('completed', 'completed'), ('failed', 'failed'), ('cancelled', 'cancelled'), ('superseded', 'superseded')], default=judging.rules.states.JobState['QUEUED'], help_text='Only a queued job can be claimed, and only a running one has a lease.', max_length=10),
        ),
        migrations.AlterField(
            model_name='job',
            name='submission',
            field=models.ForeignKey(db_index=False, help_text='What is judged.', on_delete=django.db.models.deletion.PROTECT, related_name='jobs', to='judging.submission'),
        ),
        migrations.AlterField(
            model_name='job',
            name='thread',
            field=models.ForeignKey(help_text='Its jobs run one at a time, and share a chain of records in the audit log.', on_delete=django.db.models.deletion.PROTECT, related_name='jobs', to='judging.thread'),
        ),
        migrations.AlterField(
            model_name='job',
            name='timeout',
            field=models.IntegerField(default=3600, help_text='The longest that one run on the channel may take, in seconds.'),
        ),
        migrations.AlterField(
            model_name='job',
            name='token',
            field=models.UUIDField(help_text='The current lease token. Only a call with it can renew or finish the job.', null=True),
        ),
        migrations.AlterField(
            model_name='job',
            name='urgent',
            field=models.BooleanField(default=False, help_text='Whether it goes before the other waiting jobs of its thread.'),
        ),
        migrations.AlterField(
            model_name='job',
            name='version',
            field=models.ForeignKey(db_index=False, help_text='The version of the problem that judges it.', on_delete=django.db.models.deletion.PROTECT, related_name='+', to='judging.problemversion'),
        ),
        migrations.AlterField(
            model_name='job',
            name='voided_at',
            field=models.DateTimeField(help_text='When an operator removed its verdict.', null=True),
        ),
    ]
