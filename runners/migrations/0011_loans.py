from django.db import migrations, models


class Migration(migrations.Migration):
    dependencies = [("runners", "0010_kinds")]

    operations = [
        migrations.CreateModel(
            name="Loan",
            fields=[
                ("id", models.BigAutoField(auto_created=True, primary_key=True, serialize=False, verbose_name="ID")),
                ("pool", models.CharField(max_length=64)),
                ("runner", models.ForeignKey(db_index=False, on_delete=models.CASCADE, related_name="loans", to="runners.runner")),
            ],
            options={
                "default_permissions": (),
                "constraints": [models.UniqueConstraint(fields=("runner", "pool"), name="loan_once")],
            },
        ),
    ]
