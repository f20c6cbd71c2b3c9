"""Drop the cache of what the oldest runners could read. They get no jobs any more."""

from django.db import migrations


class Migration(migrations.Migration):
    dependencies = [("judging", "0029_fallback_fleet")]

    operations = [migrations.DeleteModel(name="PackageGeneration")]
