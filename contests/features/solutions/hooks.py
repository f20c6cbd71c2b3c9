"""What the feature adds to the site and to contests."""

from uuid import UUID

from config.shared.registry import PANELS, Panel
from contests.features.solutions.settings import SolutionOptions
from contests.features.solutions.views import panel_facts
from contests.models.problems import ReadSolution
from contests.registry import ERASING, SETTINGS, Erasing


def _forget_readings(contest: UUID) -> None:
    ReadSolution.objects.filter(assignment__round__activity=contest).delete()


PANELS.add(Panel("site/below limits", "solutions/link.html", panel_facts))
SETTINGS.add(SolutionOptions)
ERASING.add(Erasing(with_reset=_forget_readings))
