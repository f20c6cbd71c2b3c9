"""The operators' side bar. An account sees only the entries that it may open."""

from collections.abc import Callable
from dataclasses import dataclass
from enum import Enum, auto
from typing import Any, NamedTuple

from django.contrib import admin
from django.db.models import Model
from django.http import HttpRequest
from django.urls import reverse

from config.shared.contests import MenuGroup, contests
from config.shared.hooks import Hook
from config.shared.limit import is_for_single_contests


class Group(Enum):
    """The parts of the side bar that are about no one contest."""

    JUDGING = auto()
    OUTSIDE = auto()
    ADVANCED = auto()


class Mark(NamedTuple):
    """A badge beside an entry. Without a text there is none."""

    text: str
    tone: str


@dataclass(frozen=True, slots=True)
class MenuEntry:
    """The list of a `model`, for accounts that may see it. With a `route`, that page instead. Entries stand by their `order`."""

    group: Group
    order: int
    title: str
    icon: str
    model: type[Model]
    route: str = ""
    mark: Callable[[HttpRequest], Mark] | None = None

    def is_open_to(self, request: HttpRequest) -> bool:
        """Return whether the account has the right, and whether the page is for accounts like this one."""
        pages: Any = admin.site.get_model_admin(self.model)
        meta = self.model._meta
        return request.user.has_perm(f"{meta.app_label}.view_{meta.model_name}") and bool(pages.is_open_to(request))


MENU = Hook[MenuEntry]()


def navigation(request: HttpRequest) -> list[MenuGroup]:
    """Return the side bar in Unfold's terms."""
    judging = {"title": "Judging", "items": _items(request, Group.JUDGING)}
    outside = {"title": "Contests and users", "items": _items(request, Group.OUTSIDE)}
    advanced = {"title": "Advanced", "collapsible": True, "items": _items(request, Group.ADVANCED)}
    groups = contests().side_bar(request, judging, outside)
    site: Any = admin.site
    if not is_for_single_contests(site.limit(request)):
        groups.append(advanced)
    return [group for group in groups if group["items"]]


def item(title: str, icon: str, link: str, *, is_active: bool, name: str = "", mark: Mark | None = None) -> dict[str, Any]:
    """Return one link. An open page keeps the mark of one with a `name` fresh."""
    text, tone = mark or ("", "")
    return {"title": title, "icon": icon, "link": link, "active": is_active, "route": name, "mark": text, "tone": tone}


def _items(request: HttpRequest, group: Group) -> list[dict[str, Any]]:
    entries = [entry for entry in MENU if entry.group is group and entry.is_open_to(request)]
    items = []
    for entry in sorted(entries, key=lambda entry: entry.order):
        name = entry.route or f"{entry.model._meta.app_label}_{entry.model._meta.model_name}"
        link = reverse(entry.route or f"admin:{name}_changelist")
        mark = entry.mark(request) if entry.mark else None
        items.append(item(entry.title, entry.icon, link, is_active=request.path.startswith(link), name=name, mark=mark))
    return items
