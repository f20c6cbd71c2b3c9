"""Rename the model `Delivery` to `LeaseToken`. Its table keeps its name."""

from functools import partial

from django.apps import apps as installed_apps
from django.db import migrations


def rename_content_type(apps, schema_editor, *, old, new):
    """Rename the stored rows in place, so that roles, accounts and the admin's history keep them."""
    alias = schema_editor.connection.alias
    content_types = apps.get_model("contenttypes", "ContentType").objects
    permissions = apps.get_model("auth", "Permission").objects.using(alias)
    for action in ("add", "change", "delete", "view"):
        stored = permissions.filter(content_type__app_label="judging", codename=f"{action}_{old}")
        stored.update(codename=f"{action}_{new}")
    content_types.using(alias).filter(app_label="judging", model=old).update(model=new)
    content_types.clear_cache()


class Migration(migrations.Migration):
    dependencies = [
        ("judging", "0037_config_salt"),
        ("auth", "0012_alter_user_first_name_max_length"),
        ("contenttypes", "0002_remove_content_type_name"),
    ]
    # This is the last migration of `contests` that uses the old name. The queue also runs without that app.
    if installed_apps.is_installed("contests"):
        dependencies.append(("contests", "0025_operators_words"))

    operations = [
        migrations.SeparateDatabaseAndState(
            state_operations=[
                migrations.AlterModelTable("delivery", "judging_delivery"),
                migrations.RenameModel("Delivery", "LeaseToken"),
            ],
        ),
        migrations.RunPython(
            partial(rename_content_type, old="delivery", new="leasetoken"),
            partial(rename_content_type, old="leasetoken", new="delivery"),
        ),
    ]
