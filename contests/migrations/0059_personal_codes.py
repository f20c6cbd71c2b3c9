from django.db import migrations, models


class Migration(migrations.Migration):

    dependencies = [
        ('contests', '0058_python_left'),
    ]

    operations = [
        migrations.AddField(
            model_name='teamprofile',
            name='code_digest',
            field=models.CharField(blank=True, db_default='', db_index=True, default='', max_length=64),
        ),
        migrations.AddField(
            model_name='teamprofile',
            name='code_state',
            field=models.CharField(blank=True, choices=[('', 'has no code'), ('awaited', 'code not entered yet'), ('used', 'code entered')], db_default='', default='', max_length=8),
        ),
        migrations.AddField(
            model_name='teamprofile',
            name='listed_login',
            field=models.CharField(blank=True, db_default='', default='', max_length=150),
        ),
    ]
