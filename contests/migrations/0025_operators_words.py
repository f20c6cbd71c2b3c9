"""Call runners, pools, jobs and leases by these names, also in stored permissions."""

import django.contrib.postgres.fields
from django.db import migrations, models

RENAMED = {
    "contests": ("activity", "round"),
    "judging": ("delivery", "job"),
    "runners": ("pool", "runner"),
}


def rename_permissions(apps, schema_editor):
    """Django names a permission once, when it makes it. Codenames stay, and with them every role and grant."""
    Permission = apps.get_model("auth", "Permission")
    for app, model_names in RENAMED.items():
        for model_name in model_names:
            meta = apps.get_model(app, model_name)._meta
            names = {f"{action}_{model_name}": f"Can {action} {meta.verbose_name}" for action in meta.default_permissions}
            names.update(meta.permissions)
            for codename, name in names.items():
                Permission.objects.filter(content_type__app_label=app, codename=codename).update(name=name)


def list_default_pool(apps, schema_editor):
    """Give `default` its page. On a new site the first runner does that."""
    if apps.get_model("runners", "Runner").objects.exists():
        apps.get_model("runners", "Pool").objects.get_or_create(name="default")


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0024_generator_run"),
        ("judging", "0010_operators_words"),
        ("runners", "0004_operators_words"),
    ]

    operations = [
        migrations.AlterModelOptions(
            name="activity",
            options={
                "ordering": ["-created_at"],
                "permissions": [
                    ("retag_activity", "Can retag a contest"),
                    ("reserve_room", "Can reserve runners for a contest and give them back"),
                ],
                "verbose_name": "contest",
            },
        ),
        migrations.AlterModelOptions(
            name="round",
            options={"ordering": ["activity", "position"], "permissions": [("retag_round", "Can retag a part")], "verbose_name": "part"},
        ),
        migrations.AlterField(
            model_name="activity",
            name="demo",
            field=models.BooleanField(
                default=False,
                help_text="All submissions can be deleted at once, and runners without isolation may judge them.",
                verbose_name="trial run",
            ),
        ),
        migrations.AlterField(
            model_name="activity",
            name="grain",
            field=models.CharField(
                choices=[
                    ("submission", "each submission as soon as a runner is free"),
                    ("contestant", "a team's tries at a problem one after the other"),
                ],
                default="submission",
                max_length=10,
                verbose_name="order of judging",
            ),
        ),
        migrations.AlterField(
            model_name="activity",
            name="pools",
            field=django.contrib.postgres.fields.ArrayField(
                base_field=models.CharField(max_length=64),
                blank=True,
                default=list,
                help_text="Runners of these pools judge it. Empty: as the contest says, or `default`.",
                size=None,
                verbose_name="pools",
            ),
        ),
        migrations.AlterField(
            model_name="round",
            name="pools",
            field=django.contrib.postgres.fields.ArrayField(
                base_field=models.CharField(max_length=64),
                blank=True,
                default=list,
                help_text="Runners of these pools judge it. Empty: as the contest says, or `default`.",
                size=None,
                verbose_name="pools",
            ),
        ),
        migrations.RunPython(rename_permissions, migrations.RunPython.noop),
        migrations.RunPython(list_default_pool, migrations.RunPython.noop),
    ]
