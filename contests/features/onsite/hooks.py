"""What the feature adds to the site and to contests."""

from config.shared.registry import PANELS, Panel
from contests.features.onsite import waiting
from contests.features.onsite.settings import OnsiteOptions
from contests.models import Activity
from contests.models.options import has_balloons
from contests.models.practice import is_only_practice
from contests.registry import (
    CONTEST_MENU,
    ERASING,
    NOTICES,
    SETTINGS,
    ContestPage,
    Erasing,
)

DELIVER = "contests.deliver_balloon"


def _has_balloons(contest: Activity) -> bool:
    return has_balloons(contest) and not is_only_practice(contest)


def _only_prints(contest: Activity) -> bool:
    return not has_balloons(contest) and contest.printing


CONTEST_MENU.add(
    ContestPage(60, "Balloons and printing", "celebration", "jury_balloons", DELIVER, _has_balloons, waiting.mark, needs_teams=True)
)
CONTEST_MENU.add(ContestPage(60, "Printing", "print", "jury_balloons", DELIVER, _only_prints, waiting.mark, needs_teams=True))
PANELS.add(Panel("site/tabs", "onsite/tab.html"))
NOTICES.add(waiting.notices)
SETTINGS.add(OnsiteOptions)
ERASING.add(Erasing("printouts"))
