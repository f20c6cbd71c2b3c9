"""Drop the runners' generation. Their product says whether they are ours, and their version how old they are."""

from django.db import migrations

# It names the column. `migrate` makes it again from judging/sql/set_kind.sql.
DROP_TRIGGER = "DROP TRIGGER IF EXISTS runners_have_kinds ON runners_runner"


class Migration(migrations.Migration):
    dependencies = [("runners", "0012_fallback")]

    operations = [
        migrations.RunSQL(DROP_TRIGGER, migrations.RunSQL.noop),
        migrations.RemoveField(model_name="runner", name="generation"),
    ]
