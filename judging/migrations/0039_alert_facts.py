"""Store in columns what an alert is about. The stored keys are parsed here for the last time.

The keys stay as they are, so an upgrade during an outage sends no alert again.
"""

import re

import django.contrib.postgres.fields
from django.db import migrations, models

ID = "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
ABOUT_WORK = {"contest", "languages", "stuck", "slow", "no_limit", "no_tests", "external_off"}
EXTENTS = ("", "in part", "helped")


def known_pools_in(text, pools):
    """Split a list of pools, whose own names can contain commas. Return None if one is unknown."""
    if text in pools:
        return [text]
    for pool in sorted(pools):
        if text.startswith(f"{pool}, ") and (rest := known_pools_in(text[len(pool) + 2 :], pools)):
            return [pool, *rest]
    return None


def work_of(subject, pools):
    """Return the contest or the pools, and the extent. A pool's name can end like an extent."""
    readings = []
    for extent in EXTENTS:
        ending = f" {extent}".rstrip()
        if subject.endswith(ending):
            readings.append((subject.removesuffix(ending), extent))
    for text, extent in readings:
        if names := known_pools_in(text, pools):
            return {"pools": names, "extent": extent}
    text, extent = readings[-1]
    if re.fullmatch(ID, text):
        return {"contest": text, "extent": extent}
    return {"pools": text.split(", "), "extent": extent}


def facts_of(key, pools):
    kind, _, subject = key.partition(" ")
    if kind == "behind":
        return {"kind": kind, "pools": [subject]}
    if kind == "too_few":
        return {"kind": kind, "pools": known_pools_in(subject, pools) or subject.split(", ")}
    if kind in ABOUT_WORK:
        return {"kind": kind, **work_of(subject, pools)}
    if kind == "trouble" and (problem := re.match(f"(?:generating|doubt) ({ID})", subject)):
        return {"kind": kind, "subject": subject, "row": problem[1]}
    return {"kind": kind, "subject": subject}


def fill_facts(apps, schema_editor):
    def rows_of(model):
        return apps.get_model("judging", model).objects.using(schema_editor.connection.alias)

    pools_of_lanes = rows_of("Lane").order_by().values_list("pools", flat=True).distinct()
    pools = {pool for names in pools_of_lanes for pool in names}
    for key in rows_of("Incident").values_list("key", flat=True):
        rows_of("Incident").filter(key=key).update(**facts_of(key, pools))
    for receiver in rows_of("Receiver").all():
        receiver.facts = {key: facts_of(key, pools) for key in receiver.told | receiver.unsure}
        receiver.save(update_fields=["facts"])
    for audit in rows_of("Audit").filter(diverged__gt=0):
        if thread := re.search(f"thread ({ID}), record", audit.words):
            rows_of("Audit").filter(id=audit.id).update(thread=thread[1])


class Migration(migrations.Migration):
    dependencies = [("judging", "0038_lease_token")]

    operations = [
        migrations.AlterField(
            "incident",
            "key",
            models.TextField(
                help_text="The API shows it, but no code parses it.",
                primary_key=True,
                serialize=False,
            ),
        ),
        migrations.AddField("incident", "kind", models.TextField(db_default="", default="")),
        migrations.AddField(
            "incident",
            "subject",
            models.TextField(db_default="", default="", help_text="For example a runner's id."),
        ),
        migrations.AddField(
            "incident",
            "contest",
            models.UUIDField(help_text="The contest whose work waits.", null=True),
        ),
        migrations.AddField(
            "incident",
            "pools",
            django.contrib.postgres.fields.ArrayField(
                base_field=models.TextField(),
                db_default=[],
                default=list,
                help_text="The pools whose work waits, if the alert names no contest.",
                size=None,
            ),
        ),
        migrations.AddField(
            "incident",
            "extent",
            models.TextField(
                choices=[
                    ("", "all of the work"),
                    ("in part", "a part of the work"),
                    ("helped", "a part that only a fallback judges"),
                ],
                db_default="",
                default="",
            ),
        ),
        migrations.AddField(
            "incident",
            "row",
            models.TextField(db_default="", default="", help_text="The id that its link leads to."),
        ),
        migrations.AddField("alertperiod", "kind", models.TextField(db_default="", default="")),
        migrations.AddField(
            "receiver",
            "facts",
            models.JSONField(
                db_default={},
                default=dict,
                help_text="The `AlertFacts` of both, by the key.",
            ),
        ),
        migrations.AddField(
            "audit",
            "thread",
            models.UUIDField(help_text="That of the first divergence.", null=True),
        ),
        migrations.RunSQL(
            "UPDATE judging_alertperiod SET kind = split_part(key, ' ', 1)",
            migrations.RunSQL.noop,
        ),
        migrations.RunPython(fill_facts, migrations.RunPython.noop),
    ]
