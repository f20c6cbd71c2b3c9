# 0.8.0 asked about unit tests with one numbered candidate for each possible answer.
# One candidate remains of each exercise. Its import then asks what each file is.

from typing import Any

from django.db import migrations

DOUBT = "Assize was updated, and has a new question about these unit tests. Tick this to see it."


def ask_anew(apps: Any, _schema_editor: Any) -> None:
    candidates = apps.get_model("contests", "DropCandidate").objects
    asked = candidates.filter(rows=[], doubt__contains="Tick this", format="Unit tests", drop__ended_at=None)
    for other in asked.filter(key__regex=r" \(\d+\)$"):
        first_key = other.key.rpartition(" (")[0]
        # A folder can have such a name by itself.
        if first_key not in other.excludes:
            continue
        if other.state == "waiting":
            candidates.filter(drop=other.drop_id, key=first_key).update(state="waiting")
        if other.state in ("waiting", "unconfirmed"):
            other.delete()
    asked.filter(state__in=["waiting", "unconfirmed"]).update(doubt=DOUBT, is_ticked=True)


class Migration(migrations.Migration):
    dependencies = [("contests", "0060_convert_stored_texts")]

    operations = [migrations.RunPython(ask_anew, migrations.RunPython.noop)]
