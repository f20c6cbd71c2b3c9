"""A guessed statement that teams may be reading stays visible. The overview asks about it."""

from django.db import migrations
from django.db.models import Q
from django.db.models.functions import Now

GUESSED_STATEMENTS = {"namesake", "shared statement", "statement"}


def keep_shown_statements(apps, _editor):
    assignments = apps.get_model("contests", "Assignment").objects
    origins = apps.get_model("contests", "VersionOrigin").objects
    is_later = Q(round__activity__opens_at__gt=Now()) | Q(round__opens_at__gt=Now())
    shown = assignments.exclude(is_later).values("problem")
    for origin in origins.filter(version__problem__in=shown).only("findings").iterator():
        guesses = [record for record in origin.findings.values() if record["kind"] in GUESSED_STATEMENTS]
        for record in guesses:
            record["kind"] = "shown statement"
        if guesses:
            origin.save(update_fields=["findings"])


class Migration(migrations.Migration):
    dependencies = [("contests", "0061_ask_about_unit_tests_anew")]

    operations = [migrations.RunPython(keep_shown_statements, migrations.RunPython.noop)]
