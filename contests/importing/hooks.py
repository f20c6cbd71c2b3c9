"""What the feature adds to the site and to contests."""

from collections.abc import Collection

from config.shared.registry import PANELS, Panel
from contests.importing.admin.conversions import conversion_notices
from contests.importing.admin.drop_notices import drop_notices, incoming
from contests.importing.admin.first_verdict import guide
from contests.importing.generating.status import generating_of
from contests.models import DropCandidate, Participant
from contests.registry import (
    ERASING,
    GENERATING,
    INCOMING,
    NOTICES,
    Erasing,
)


def _forget_effects(teams: Collection[Participant]) -> None:
    """What a drop would change can name the teams. Such a drop asks anew when it is confirmed."""
    asking = DropCandidate.objects.filter(drop__contest__in=[team.activity_id for team in teams]).exclude(effects=[])
    asking.update(effects=[], effects_mark="outdated")


PANELS.add(Panel("operators/head", "importing/assets.html"))
PANELS.add(Panel("operators/above health", "importing/first_verdict.html", guide))
PANELS.add(Panel("operators/setup buttons", "importing/package_button.html"))
PANELS.add(Panel("operators/add problems", "importing/drop_zone.html"))
PANELS.add(Panel("operators/add problems buttons", "importing/problem_buttons.html"))
PANELS.add(Panel("operators/above problems", "importing/drops.html"))
PANELS.add(Panel("operators/below problems", "importing/generating.html"))
PANELS.add(Panel("operators/problem", "importing/new_package.html"))
PANELS.add(Panel("operators/add teams", "importing/team_buttons.html"))
PANELS.add(Panel("operators/settings", "importing/copy_contest.html"))

INCOMING.add(incoming)
GENERATING.add(generating_of)
NOTICES.add(conversion_notices)
NOTICES.add(drop_notices)
ERASING.add(Erasing(with_teams=_forget_effects))
