"""Give a hold to the problems that teams cannot see yet. An upgrade stops no other problem."""

from django.db import migrations
from django.db.models import Q
from django.db.models.functions import Now

GUESSED_STATEMENTS = {"namesake", "shared statement", "statement"}


def hold_coming_problems(apps, _editor):
    assignments = apps.get_model("contests", "Assignment").objects
    lanes = apps.get_model("judging", "Lane").objects
    submissions = apps.get_model("judging", "Submission").objects
    is_later = Q(round__activity__opens_at__gt=Now()) | Q(round__opens_at__gt=Now())
    of_teams = submissions.exclude(author=None).values("lane")
    coming = assignments.filter(is_later).exclude(lane__in=of_teams)
    lanes.filter(id__in=coming.values("lane")).update(hold="trial")

    # Teams may be reading these statements, so they stay visible, and the overview asks.
    shown = assignments.exclude(id__in=coming).values("problem")
    origins = apps.get_model("contests", "VersionOrigin").objects
    for origin in origins.filter(version__problem__in=shown).only("findings").iterator():
        guesses = [record for record in origin.findings.values() if record["kind"] in GUESSED_STATEMENTS]
        for record in guesses:
            record["kind"] = "shown statement"
        if guesses:
            origin.save(update_fields=["findings"])


class Migration(migrations.Migration):
    dependencies = [
        ("contests", "0061_ask_about_unit_tests_anew"),
        ("judging", "0031_lane_hold"),
    ]

    operations = [migrations.RunPython(hold_coming_problems)]
