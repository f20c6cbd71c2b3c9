"""Add the levels of feedback for classes and exams."""

from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('contests', '0026_contest_kind'),
    ]

    operations = [
        migrations.AlterField(
            model_name='contestoptions',
            name='feedback',
            field=models.CharField(choices=[('verdict', 'The verdict only'), ('first failed', 'The verdict and the number of the first failed test'), ('subtasks', 'The result of each subtask'), ('everything', 'The result, time and memory of each test'), ('failed test', 'The result of each test, and the input and output of the first failed one'), ('exam', "Exam: only the samples' results, until everybody has finished")], default='everything', max_length=16),
        ),
    ]
