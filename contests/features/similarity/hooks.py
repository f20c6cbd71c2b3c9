"""What the feature adds to the site and to contests."""

from contests.registry import CONTEST_MENU, ContestPage
from contests.visibility.lookups import JURY

CONTEST_MENU.add(ContestPage(80, "Similar programs", "difference", "jury_similar", JURY, needs_teams=True))
