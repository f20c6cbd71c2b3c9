"""Begin the third revision of the conversion, and have originals that were examined for the second examined again."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("contests", "0062_keep_shown_statements")]

    operations = [
        migrations.AlterField(
            model_name="versionorigin",
            name="revision",
            field=models.PositiveSmallIntegerField(db_default=1, default=3),
        ),
        migrations.RunSQL(
            # A later migration in the same transaction cannot alter a table whose checks are pending.
            "UPDATE contests_versionorigin SET mistakes = NULL WHERE refusal = '' AND mistakes IS NOT NULL; SET CONSTRAINTS ALL IMMEDIATE;",
            migrations.RunSQL.noop,
        ),
    ]
