"""What the queue adds to the operators' site."""

from django.conf import settings

from config.shared.admin.side_bar import MENU, Group, MenuEntry
from config.shared.loop import Loop
from config.shared.registry import COMPANIONS, EXPLANATIONS
from judging.admin.dashboard import health_mark
from judging.alerts.watch import EVERY, Watcher, check_storage, show_life
from judging.files.presence import refusal_if_away
from judging.models import Installation, Job, Lane, LeaseToken, LedgerRecord

EXPLANATIONS.add(refusal_if_away)
COMPANIONS.add(Loop("storage", EVERY.seconds, check_storage, begins_at_once=True))
# The runners' own server leaves this to the site and to cron.
if not settings.FOR_RUNNERS:
    # At once, or this server's own pages would say that none answers.
    COMPANIONS.add(Loop("life", EVERY.seconds, show_life, begins_at_once=True))
    COMPANIONS.add(Loop("watch", EVERY.seconds, Watcher().look))

MENU.add(MenuEntry(Group.JUDGING, 30, "Jobs", "gavel", Job))
MENU.add(MenuEntry(Group.JUDGING, 35, "Health", "monitoring", Job, route="health", mark=health_mark))
MENU.add(MenuEntry(Group.JUDGING, 40, "Leases", "timer", LeaseToken))
MENU.add(MenuEntry(Group.JUDGING, 50, "Reaper", "cleaning_services", Installation, route="reaper"))
MENU.add(MenuEntry(Group.ADVANCED, 10, "Queues", "alt_route", Lane))
MENU.add(MenuEntry(Group.ADVANCED, 30, "Audit log", "receipt_long", LedgerRecord))
MENU.add(MenuEntry(Group.ADVANCED, 200, "Maintenance", "build", Installation))
