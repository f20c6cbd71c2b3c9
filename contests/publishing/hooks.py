"""What the feature adds to the site and to contests."""

from config.shared.admin.side_bar import MENU, Group, MenuEntry
from config.shared.registry import PANELS, Panel
from contests.models import Publication
from contests.publishing.admin.checks import final_checks
from contests.publishing.admin.corrections import points_notices
from contests.publishing.admin.exports import published_files
from contests.publishing.admin.settings import MedalOptions
from contests.publishing.published import confirmed, published_medals
from contests.publishing.site.results import winners
from contests.registry import EXPORTED, FINAL_CHECKS, FINAL_RESULTS, NOTICES, SETTINGS, FinalResults

MENU.add(MenuEntry(Group.ADVANCED, 70, "Final results", "verified", Publication))
PANELS.add(Panel("site/final results", "publishing/site/confirmed.html"))
PANELS.add(Panel("operators/scoreboard links", "publishing/operators/ceremony_link.html"))
PANELS.add(Panel("operators/settings form", "publishing/operators/cut_offs.html"))

FINAL_RESULTS.add(FinalResults(lambda contest, facts: confirmed(contest, facts=facts), winners, published_medals))
FINAL_CHECKS.add(final_checks)
NOTICES.add(points_notices)
SETTINGS.add(MedalOptions)
EXPORTED.add(published_files)
