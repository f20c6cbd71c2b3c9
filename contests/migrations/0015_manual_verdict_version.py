import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0014_account_owners"),
        ("judging", "0009_version_facts"),
    ]

    operations = [
        migrations.AddField(
            model_name="manualverdict",
            name="version",
            field=models.ForeignKey(null=True, on_delete=django.db.models.deletion.PROTECT, related_name="+", to="judging.problemversion"),
        ),
        migrations.AlterField(model_name="manualverdict", name="max_score", field=models.FloatField(null=True)),
    ]
