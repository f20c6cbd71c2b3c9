import django.db.models.deletion
from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0063_conversion_revision_3"),
    ]

    operations = [
        migrations.CreateModel(
            name="PyPyByDefault",
            fields=[
                (
                    "assignment",
                    models.OneToOneField(
                        on_delete=django.db.models.deletion.CASCADE,
                        primary_key=True,
                        related_name="pypy_by_default",
                        serialize=False,
                        to="contests.assignment",
                    ),
                ),
            ],
            options={
                "default_permissions": (),
            },
        ),
        migrations.RemoveField(
            model_name="checkedwarnings",
            name="is_python_left",
        ),
    ]
