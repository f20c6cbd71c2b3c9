"""Render the parts of an open page, and reuse them for other readers."""

from collections.abc import Callable, Hashable
from dataclasses import dataclass
from typing import Any

from django.template.loader import render_to_string

from contests.site.live.memo import Memo
from contests.site.live.snapshot import Audience, Snapshot
from contests.site.live.subscription import Subscription
from contests.site.viewer import Viewer


@dataclass(frozen=True, slots=True)
class PartRenderer:
    """One reader of one page, with two ways to save work.

    Both reuse a value for every reader who gives the same key, and has the same audience and
    language. So a key must name everything else that its value depends on. If it lacks something
    about a team, that team's part reaches other teams.
    """

    wanted: Subscription
    snapshot: Snapshot
    audience: Audience
    """The readers who may see the same as this one. Its `viewer` knows of no particular team."""
    viewer: Viewer
    """The reader, with its own team if it has one."""
    memo: Memo
    """HTML that is kept from one poll to the next."""
    of_this_poll: dict[Hashable, Any]

    def part(self, template: str, key: Hashable, context: dict[str, Any]) -> str:
        """Return a template's HTML, which is rendered again only for a new key."""
        return self.remembered((template, key), lambda: self.render(template, context))

    def remembered(self, key: Hashable, render: Callable[[], str]) -> str:
        """Return a text that later polls can reuse."""
        return self.memo.get((self.audience.fingerprint, self.wanted.language, key), render)

    def once_a_poll[T](self, key: Hashable, compute: Callable[[], T]) -> T:
        """Return a value that only the readers of this snapshot reuse."""
        whole_key = key, self.audience, self.wanted.language
        if whole_key not in self.of_this_poll:
            self.of_this_poll[whole_key] = compute()
        return self.of_this_poll[whole_key]

    def render(self, template: str, context: dict[str, Any]) -> str:
        """Render a template in the active language, without any reuse."""
        of_page = {"viewer": self.viewer, "contest": self.snapshot.contest}
        return render_to_string(template, of_page | context)
