"""Put on record which version of the document a release writes. Earlier publications keep an empty column."""

from django.db import migrations, models

import contests.models.publications


class Migration(migrations.Migration):
    dependencies = [("contests", "0020_announce_before_start")]

    operations = [
        migrations.AddField(
            model_name="publication",
            name="document_version",
            field=models.PositiveSmallIntegerField(editable=False, null=True),
        ),
        migrations.AlterField(
            model_name="publication",
            name="document_version",
            field=models.PositiveSmallIntegerField(default=contests.models.publications.present_version, editable=False, null=True),
        ),
    ]
