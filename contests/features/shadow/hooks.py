"""What the feature adds to the site and to contests."""

from collections.abc import Collection
from uuid import UUID

from django.db.models import Q

from config.shared.registry import PANELS, Panel
from contests.models import Participant, Shadow, ShadowObject
from contests.models.shadow import ERASED_TEAMS
from contests.registry import (
    CONTEST_MENU,
    ERASING,
    ContestPage,
    Erasing,
)
from contests.visibility.lookups import JURY
from judging.models import Submission


def _forget_teams(teams: Collection[Participant]) -> None:
    """Delete the copies of what the other system said about them, and remember not to take them in again."""
    sent = Submission.objects.filter(author__in=[team.id for team in teams])
    for team in ShadowObject.objects.filter(team__in=teams, type="teams"):
        is_own = Q(data__team_id=team.external_id) | Q(submission__in=sent)
        ShadowObject.objects.filter(is_own, shadow=team.shadow_id).delete()
        ShadowObject.objects.get_or_create(shadow_id=team.shadow_id, type=ERASED_TEAMS, external_id=team.external_id)


def _stop(contest: UUID, **_: str) -> None:
    Shadow.objects.filter(activity=contest).delete()


CONTEST_MENU.add(ContestPage(90, "Shadow", "compare", "jury_shadow", JURY, is_shown=lambda contest: hasattr(contest, "shadow")))
PANELS.add(Panel("contest_api/other systems", "shadow/button.html"))
ERASING.add(Erasing(with_teams=_forget_teams, before_reset=_stop))
