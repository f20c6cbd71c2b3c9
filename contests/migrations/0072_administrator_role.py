"""Make the role `administrator` the same on a new site and on an upgraded one.

The first migration gives it every permission that exists by then. On a new site, that now includes
those of fleets' tokens, which nothing asks for.
"""

from django.db import migrations


def remove_unused(apps, schema_editor):
    grants = apps.get_model("auth", "Group").permissions.through.objects.using(schema_editor.connection.alias)
    grants.filter(group__name="administrator", permission__content_type__model="fleettoken").delete()


class Migration(migrations.Migration):
    dependencies = [("contests", "0071_events_take_turns")]

    operations = [migrations.RunPython(remove_unused, migrations.RunPython.noop)]
