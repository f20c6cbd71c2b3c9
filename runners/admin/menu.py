"""The side bar's entries for runners and pools."""

from django.http import HttpRequest

from config.shared.admin.side_bar import MENU, Group, Mark, MenuEntry
from judging.capacity.queries import pending_runners, silent_machines
from runners.models import Pool, Runner


def _mark(request: HttpRequest) -> Mark:
    """Return how many runners are silent, else how many wait for approval."""
    if silent := silent_machines():
        return Mark(f"{silent} away", "bad")
    new = pending_runners()
    return Mark(f"{new} new" if new else "", "warn")


MENU.add(MenuEntry(Group.JUDGING, 10, "Runners", "dns", Runner, mark=_mark))
MENU.add(MenuEntry(Group.JUDGING, 20, "Pools", "workspaces", Pool))
