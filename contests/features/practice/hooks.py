"""What the feature adds to the site and to contests."""

from config.shared.registry import PANELS, Panel
from contests.features.practice import views
from contests.features.practice.admin import final_checks
from contests.features.practice.copies import enter
from contests.features.practice.offer import open_contests
from contests.features.practice.settings import PracticeOptions
from contests.registry import FINAL_CHECKS, LATE_JOINING, SETTINGS, LateJoining

PANELS.add(Panel("site/below limits", "practice/button.html", views.button_facts))
PANELS.add(Panel("site/news", "practice/note.html", views.copy_facts))
PANELS.add(Panel("site/contests", "practice/link.html", views.front_page_facts))
PANELS.add(Panel("operators/above settings", "practice/on_settings.html", views.copy_facts))
PANELS.add(Panel("operators/above contest", "practice/newcomers.html", views.newcomer_facts))
PANELS.add(Panel("operators/above contest", "practice/in_copy.html", views.copy_facts))
LATE_JOINING.add(LateJoining(open_contests, enter))
FINAL_CHECKS.add(final_checks)
SETTINGS.add(PracticeOptions)
