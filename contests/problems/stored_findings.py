"""Keep an import's findings beside their sentences, which earlier releases stored alone."""

from collections.abc import Iterable
from dataclasses import asdict, replace
from typing import Any

from contests.models import VersionOrigin
from judging.text import storable
from runners.agent.rules.findings import WARNING, Finding, finding_of

EARLIER_KINDS = {
    "Programs must print exactly the digits of the answers.": "exact digits",
    "The solution printed nothing for": "empty answers",
}
"""By the words with which releases up to 0.5.0 began them. Do not reword these."""


def records_of(notes: Iterable[str]) -> dict[str, Any]:
    """Return the value for `VersionOrigin.findings`."""
    records = {}
    for note in notes:
        found = finding_of(note)
        if found.kind:
            # A file's name can have characters that PostgreSQL refuses.
            texts = {name: storable(getattr(found, name)) for name in ("kind", "text", "detail")}
            files = list(map(storable, found.files))
            records[storable(note)] = asdict(found) | texts | {"files": files}
    return records


def stored_findings(origin: VersionOrigin) -> dict[str, Finding]:
    """Return the finding of each stored note."""
    records = origin.findings or {}
    findings = {}
    for note in origin.notes:
        found = Finding(**records[note]) if note in records else _without_record(note)
        findings[note] = replace(found, files=tuple(found.files))
    return findings


def _without_record(note: str) -> Finding:
    if not note.startswith(WARNING):
        return finding_of(note)
    lead, colon, detail = note.removeprefix(WARNING).partition(": ")
    kinds = (kind for words, kind in EARLIER_KINDS.items() if lead.startswith(words))
    return Finding(next(kinds, lead), f"{lead}: {{detail}}" if colon else lead, detail=detail)
