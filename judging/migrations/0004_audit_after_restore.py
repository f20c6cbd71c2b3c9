"""Let an audit tell restored rows from those that were written on its own cluster."""

from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("judging", "0003_record_configurations")]

    operations = [
        migrations.AddField(model_name="audit", name="restored_through", field=models.BigIntegerField(db_default=0, default=0)),
        migrations.AddField(model_name="audit", name="xid", field=models.BigIntegerField(null=True)),
    ]
