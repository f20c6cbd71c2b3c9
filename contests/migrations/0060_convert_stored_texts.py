"""Convert three kinds of stored texts once, so that the product reads only their present form."""

from django.db import migrations, models

WARNING = "warning: "
KINDS = {
    "Programs must print exactly the digits of the answers.": "exact digits",
    "The solution printed nothing for": "empty answers",
}
"""By the words with which releases up to 0.5.0 began these warnings."""

ERASED_TEAM = "an erased team"

NUMBERED_TESTS = """
-- The releases that stored no findings are also those that numbered the tests.
UPDATE contests_versionorigin SET has_numbered_tests = true, findings = '{}' WHERE findings IS NULL;
-- A table cannot be altered while checks of its rows are pending.
SET CONSTRAINTS ALL IMMEDIATE;
"""

MOVED_EXPORT = """
UPDATE procrastinate_jobs
SET args = args || '{"members": "contests.contest_api.admin.package.members"}'
WHERE args ->> 'members' = 'contests.admin.results.package.members'
"""


def record_of(note):
    lead, colon, detail = note.removeprefix(WARNING).partition(": ")
    kinds = (kind for words, kind in KINDS.items() if lead.startswith(words))
    text = f"{lead}: {{detail}}" if colon else lead
    return {"kind": next(kinds, lead), "text": text, "detail": detail}


def record_warnings(apps, _editor):
    """Releases up to 0.5.0 stored a warning only as a sentence."""
    origins = apps.get_model("contests", "VersionOrigin").objects
    for origin in origins.only("notes", "findings").iterator():
        known = origin.findings
        warnings = [note for note in origin.notes if note.startswith(WARNING)]
        lacking = {note: record_of(note) for note in warnings if note not in known}
        if lacking:
            origins.filter(pk=origin.pk).update(findings=known | lacking)


def blank_erased_teams(apps, _editor):
    """Releases up to 0.3.1 left an erased team's name in the operators' history."""
    history = apps.get_model("admin", "LogEntry").objects.filter(content_type__model="participant")
    # Only the sentence tells an erased team from a deleted one.
    erasings = history.filter(change_message__contains=" was erased, with ")
    teams = erasings.exclude(object_repr=ERASED_TEAM).values("object_id")
    history.filter(object_id__in=teams).update(object_repr=ERASED_TEAM, change_message="Erased.")


class Migration(migrations.Migration):
    dependencies = [
        ("admin", "0003_logentry_add_action_flag_choices"),
        ("contenttypes", "0002_remove_content_type_name"),
        ("contests", "0059_personal_codes"),
    ]

    operations = [
        migrations.AddField(
            model_name="versionorigin",
            name="has_numbered_tests",
            field=models.BooleanField(db_default=False, default=False),
        ),
        migrations.RunSQL(NUMBERED_TESTS, migrations.RunSQL.noop),
        migrations.AlterField(
            model_name="versionorigin",
            name="findings",
            field=models.JSONField(default=dict),
        ),
        migrations.RunPython(record_warnings, migrations.RunPython.noop),
        migrations.RunPython(blank_erased_teams, migrations.RunPython.noop),
        migrations.RunSQL(MOVED_EXPORT, migrations.RunSQL.noop),
    ]
