"""A class, made of the contest `cup`."""

from contests.models import Activity
from contests.schedule.kinds import KINDS
from tests.support.pages.site import Cup


def as_class(cup: Cup) -> Cup:
    """Give the cup a new class's defaults, and no times."""
    kind = KINDS["class"]
    Activity.objects.filter(id=cup.activity.id).update(scoring=kind.scoring, scoreboard_hidden=kind.scoreboard_hidden, public=False)
    cup.activity.refresh_from_db()
    kind.create_options(cup.activity)
    return cup
