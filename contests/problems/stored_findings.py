"""Keep an import's findings beside their sentences."""

from collections.abc import Iterable
from dataclasses import asdict, replace
from typing import Any

from contests.models import VersionOrigin
from judging.text import storable
from runners.agent.rules.findings import Finding, finding_of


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
    records = origin.findings
    findings = {}
    for note in origin.notes:
        found = Finding(**records[note]) if note in records else finding_of(note)
        findings[note] = replace(found, files=tuple(found.files))
    return findings
