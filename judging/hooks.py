"""What the queue adds to the operators' site."""

from config.shared.admin.side_bar import MENU, Group, MenuEntry
from judging.models import Delivery, Installation, Job, Lane, LedgerRecord

MENU.add(MenuEntry(Group.JUDGING, 30, "Jobs", "gavel", Job))
MENU.add(MenuEntry(Group.JUDGING, 40, "Leases", "timer", Delivery))
MENU.add(MenuEntry(Group.JUDGING, 50, "Reaper", "cleaning_services", Installation, route="reaper"))
MENU.add(MenuEntry(Group.JUDGING, 60, "Health", "monitoring", Job, route="health"))
MENU.add(MenuEntry(Group.ADVANCED, 10, "Queues", "alt_route", Lane))
MENU.add(MenuEntry(Group.ADVANCED, 30, "Audit log", "receipt_long", LedgerRecord))
MENU.add(MenuEntry(Group.ADVANCED, 200, "Maintenance", "build", Installation))
