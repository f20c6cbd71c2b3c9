"""Reading a document of unknown shape and naming everything that is wrong with it."""

from collections.abc import Mapping
from typing import Any

from runners.agent.rules.findings import Finding, warning
from runners.agent.rules.harmless_settings import HARMLESS_KEY

IGNORED = "type"
"""Says which format the document is in; an overlay cannot change that."""


def overlay(base: Mapping[str, Any], over: Mapping[str, Any]) -> dict[str, Any]:
    """`over` laid on `base`: objects merge, arrays of objects with a `group` merge by it, all else replaces."""
    return _merge_objects(base, {name: value for name, value in over.items() if name != IGNORED})


def _merge(base: Any, over: Any) -> Any:
    if isinstance(base, Mapping) and isinstance(over, Mapping):
        return _merge_objects(base, over)
    if _is_grouped(base) and _is_grouped(over):
        return _merge_groups(base, over)
    return over


def _merge_objects(base: Mapping[str, Any], over: Mapping[str, Any]) -> dict[str, Any]:
    return {**base, **{name: _merge(base[name], value) if name in base else value for name, value in over.items()}}


def _is_grouped(value: Any) -> bool:
    return isinstance(value, list) and bool(value) and all(isinstance(item, Mapping) and "group" in item for item in value)


def _merge_groups(base: list[Any], over: list[Any]) -> list[Any]:
    """Known groups keep their place; new ones follow, for validation to refuse if they have no tests."""
    merged = {str(item["group"]): item for item in base}
    for item in over:
        known = merged.get(str(item["group"]))
        merged[str(item["group"])] = _merge_objects(known, item) if known is not None else item
    return list(merged.values())


class Reading:
    """One walk over a document. Every method answers a usable value and notes a fault instead of raising."""

    def __init__(self) -> None:
        self.faults: list[str] = []
        self.notes: list[str] = []
        """Oddities that do not prevent judging."""

    def fault(self, where: str, sentence: str) -> None:
        self.faults.append(f"{where}: {sentence}")

    def note(self, where: str, sentence: str) -> None:
        self.notes.append(f"{where}: {sentence}")

    def warn(self, kind: str, where: str, sentence: str) -> None:
        self.notes.append(warning(kind, f"{{files}}: {sentence}", [where]))

    def note_key(self, where: str, key: object) -> None:
        """Note an unknown key. Its kind tells the list of problems whether it can matter."""
        name = str(key)[:100]
        kind = "harmless key" if HARMLESS_KEY.fullmatch(name) else "unknown key"
        text = "{files}: unknown key {detail}"
        self.notes.append(Finding(kind, text, (where,), repr(name), gravity="note").note)

    def unknown_key(self, where: str, key: object) -> None:
        """Note a key that means nothing here: a fault, since it is most often a misspelt one."""
        self.fault(where, f"unknown key {str(key)[:100]!r}")

    def members(self, value: Any, where: str, *, known: frozenset[str], required: frozenset[str] = frozenset()) -> dict[str, Any]:
        """The members of an object; unknown and missing ones are named one by one."""
        if not isinstance(value, Mapping):
            self.fault(where, "must be an object")
            return {}
        for name in value:
            if name not in known:
                self.unknown_key(where, name)
        for name in sorted(required - set(value)):
            self.fault(where, f"{name!r} is missing")
        return {name: item for name, item in value.items() if name in known}

    def items(self, value: Any, where: str) -> list[Any]:
        if isinstance(value, list):
            return value
        self.fault(where, "must be a list")
        return []

    def whole(self, value: Any, where: str, *, low: int, high: int) -> int:
        """A whole number in a range; the lowest when it is not one."""
        if isinstance(value, int) and not isinstance(value, bool) and low <= value <= high:
            return value
        self.fault(where, f"must be a whole number from {low} to {high}")
        return low

    def points(self, value: Any, where: str) -> float:
        if isinstance(value, int | float) and not isinstance(value, bool) and 0 <= value <= 1e9:
            return value
        self.fault(where, "must be a number from 0 to 1000000000")
        return 0

    def text(self, value: Any, where: str) -> str:
        if isinstance(value, str) and 0 < len(value) <= 300:
            return value
        self.fault(where, "must be a text of 1 to 300 characters")
        return ""

    def flag(self, value: Any, where: str) -> bool:
        if isinstance(value, bool):
            return value
        self.fault(where, "must be true or false")
        return False


class PackageReading(Reading):
    """One walk over a package. A member that judging does not need gives a note, not a fault: packages carry keys of many tools."""

    def unknown_key(self, where: str, key: object) -> None:
        """Note a key that means nothing here."""
        self.note_key(where, key)


def first_names(names: list[str], most: int = 20) -> str:
    """List the first names for a note, and count the others."""
    return ", ".join(names[:most]) + (f" and {len(names) - most} more" if len(names) > most else "")
