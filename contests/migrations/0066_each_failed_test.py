"""Add the level of feedback that shows each failed test. Contests at the level `failed test` now show one for each problem."""

from django.db import migrations, models

LEVELS = [
    ("verdict", "The verdict only"),
    ("first failed", "The verdict and the number of the first failed test"),
    ("subtasks", "The result of each subtask"),
    ("everything", "The result, time and memory of each test"),
    ("failed test", "The result of each test, and the input and output of one failed test for each problem"),
    ("each failed test", "The result of each test, and the input and output of each submission's first failed test"),
    ("exam", "Exam: only the samples' results, until everybody has finished"),
]


class Migration(migrations.Migration):
    dependencies = [("contests", "0065_settled_results")]

    operations = [
        migrations.AlterField(
            model_name="contestoptions",
            name="feedback",
            field=models.CharField(choices=LEVELS, default="everything", max_length=16),
        ),
    ]
