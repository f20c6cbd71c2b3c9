"""Let lanes belong to events, which take turns. A migration of `contests` fills the columns."""

import uuid

from django.db import migrations, models

NO_EVENT = uuid.UUID(int=0)


class Migration(migrations.Migration):
    dependencies = [("judging", "0040_ledger_reasons")]

    operations = [
        migrations.AddField(
            model_name="lane",
            name="event",
            field=models.UUIDField(db_default=NO_EVENT, default=NO_EVENT, editable=False),
        ),
        migrations.AddField(
            model_name="thread",
            name="head_turn",
            field=models.UUIDField(db_default=NO_EVENT, default=NO_EVENT, editable=False),
        ),
        migrations.AddIndex(
            model_name="lane",
            index=models.Index(
                condition=models.Q(("active", True)),
                fields=["event"],
                name="lane_active_of_event",
            ),
        ),
        migrations.AddIndex(
            model_name="thread",
            index=models.Index(
                condition=models.Q(("claimable", True)),
                fields=["head_priority", "head_turn", "head_place", "head"],
                name="thread_turn_order",
            ),
        ),
    ]
