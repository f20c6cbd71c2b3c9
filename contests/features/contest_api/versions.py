"""PURE: the versions of the standard that a reader can ask for.

Documents are built and stored in the forms of 2026-01, and translated as they are sent.
Readers skip members that they do not know, so newer members stay.
"""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field

from contests.features.contest_api.formats import API_INFORMATION, Document


@dataclass(frozen=True, slots=True, eq=False)
class Version:
    """A version, with a translation for each type of document that differs from 2026-01."""

    name: str
    translations: Mapping[str, Callable[[Document], Document]] = field(default_factory=dict)
    added: Mapping[str, str] = field(default_factory=dict)
    removed: Mapping[str, str] = field(default_factory=dict)
    """By type, a member that the translation adds or removes."""
    is_read_only: bool = False

    @property
    def information(self) -> Document:
        url = f"https://ccs-specs.icpc.io/{self.name}/contest_api"
        return API_INFORMATION | {"version": self.name, "version_url": url}

    def members(self, kind: str, current: Iterable[str]) -> list[str]:
        """Return the members that this version has in place of the `current` ones."""
        names = [name for name in current if name != self.removed.get(kind)]
        if kind in self.added and self.added[kind] not in names:
            names.append(self.added[kind])
        return names

    def translated(self, kind: str, data: Document) -> Document:
        translate = self.translations.get(kind)
        return translate(data) if translate else data


def _minutes(length: str) -> int:
    """Return the whole minutes of a length such as 4:30:59.000."""
    hours, minutes, _ = length.removeprefix("-").split(":")
    total = 60 * int(hours) + int(minutes)
    return -total if length.startswith("-") else total


def _contest(contest: Document) -> Document:
    # The standard has no penalty where points decide, but DOMjudge loads no contest without one.
    length = contest.get("penalty_time")
    return contest | {"penalty_time": _minutes(length) if length else 0}


def _judgement_type(judgement_type: Document) -> Document:
    # DOMjudge and ICPC Live require the member where points decide, too.
    return judgement_type | {"penalty": judgement_type.get("penalty", False)}


def _clarification(clarification: Document) -> Document:
    # Without this member, an older tool takes a private answer for one to all teams.
    older = dict(clarification)
    if receivers := older.pop("to_team_ids", None):
        older["to_team_id"] = receivers[0]
    return older


def _scoreboard(scoreboard: Document) -> Document:
    rows = []
    for row in scoreboard["rows"]:
        cells = [_in_minutes(cell) for cell in row["problems"]]
        rows.append(row | {"score": _in_minutes(row["score"]), "problems": cells})
    return scoreboard | {"rows": rows}


def _in_minutes(result: Document) -> Document:
    older = dict(result)
    for name in ("time", "total_time"):
        if length := older.pop(name, None):
            older[name] = _minutes(length)
    return older


CURRENT = Version("2026-01")
OLDER = Version(
    "2023-06",
    translations={
        "contest": _contest,
        "judgement-types": _judgement_type,
        "clarifications": _clarification,
        "scoreboard": _scoreboard,
    },
    added={"contest": "penalty_time", "judgement-types": "penalty", "clarifications": "to_team_id"},
    removed={"clarifications": "to_team_ids"},
    is_read_only=True,
)
