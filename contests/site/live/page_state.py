"""The state of an open page, and the difference between two states."""

from collections.abc import Hashable
from dataclasses import dataclass, field
from typing import Any


@dataclass(frozen=True, slots=True)
class PageState:
    """`parts` has the HTML of elements by their ids, and `facts` has values for the page's script.

    The `clock` differs every second, but ticks by itself in the browser. It is sent again only when `clock_key` changes.
    """

    parts: dict[str, str]
    facts: dict[str, Any]
    clock_key: Hashable
    clock: str = field(compare=False)

    @property
    def fingerprints(self) -> dict[str, str]:
        """Return those of a team's page. Other readers' pages have none."""
        found: dict[str, str] = self.facts.get("fingerprints", {})
        return found

    def whole(self) -> dict[str, Any]:
        return {**self.facts, "parts": self.parts, "clock": self.clock}

    def changes_since(self, earlier: PageState) -> dict[str, Any]:
        """Return what differs."""
        changes = {name: value for name, value in self.facts.items() if value != earlier.facts.get(name)}
        parts = {name: html for name, html in self.parts.items() if html != earlier.parts.get(name)}
        if parts:
            changes["parts"] = parts
        if self.clock_key != earlier.clock_key:
            changes["clock"] = self.clock
        return changes
