"""Keep whether a runner lacks a sandbox where a claim can read it. Installing judging/sql/set_kind.sql fills the column."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("runners", "0013_no_generation")]

    operations = [
        migrations.AddField(
            model_name="runner",
            name="lacks_sandbox",
            field=models.BooleanField(
                db_default=False,
                default=False,
                editable=False,
                help_text="Its machine says so. Other makers' runners need not say anything. The trigger that sets `kind` keeps this too.",
            ),
        ),
    ]
