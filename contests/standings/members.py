"""The members that each version of a document has. A member that no check reads could tell a reader anything. Standard library only."""

from collections.abc import Collection

from contests.standings.compute import Scoring
from contests.standings.proved import Difference
from contests.standings.published import Document

FORMAT = "assize-results"
OF_FIRST_RELEASE = ("format", "version", "activity", "title", "number", "at", "anchor", "auditedAt", "results")
_OF_VERDICT = ("job", "verdict", "score", "maxScore")
_OF_SENDING = ("submission", "participant", "name", "round", "problem", "sentAt", "counts", "late", "state", "attempt")
ADDED: dict[str, dict[int, tuple[str, ...]]] = {
    "the results": {
        1: (*OF_FIRST_RELEASE, "despite", "rules", "problems", "teams", "subtasks", "standings"),
        2: ("medals", "awards"),
        5: ("salts",),
    },
    "the rules": {1: ("scoring", "startsAt", "endsAt", "penaltyMinutes", "compileErrorsCost", "removed"), 2: ("personal",), 4: ("late",)},
    "a problem": {1: ("id", "title", "points"), 3: ("version", "versions"), 9: ("scaled",), 10: ("earlierWorth",)},
    "a team": {1: ("id", "name", "groups", "ranked", "penaltyMinutes"), 2: ("affiliation", "disqualified"), 7: ("grades",)},
    "a result": {1: (*_OF_SENDING, *_OF_VERDICT), 2: ("byHand", "subtasks"), 3: ("version",), 9: ("ownJudge",), 10: ("measure",)},
    "the medals": {2: ("gold", "silver", "bronze", "extraBronze")},
}
"""By object, the members that each version added."""


def require_members(document: Document) -> None:
    """Raise Difference for a member that the document's version does not have."""
    require_format(document)
    objects = {
        "the results": [document],
        "the rules": [document["rules"]],
        "a problem": document["problems"],
        "a team": document["teams"],
        "a result": document["results"],
        "the medals": [document.get("medals", {})],
    }
    for kind, found in objects.items():
        known = {name for version, names in ADDED[kind].items() if version <= document["version"] for name in names}
        for each in found:
            require_only(known, each, kind=kind)
    judged = {result["job"] for result in document["results"] if "job" in result}
    with_subtasks = judged if document["rules"]["scoring"] == Scoring.SUBTASKS else set()
    if stray := document["subtasks"].keys() ^ with_subtasks:
        raise Difference(f"the points of subtasks are missing or too many: job {min(stray)}")


def require_format(document: Document) -> None:
    """Raise Difference unless the document calls itself results."""
    if document["format"] != FORMAT:
        raise Difference(f"the format is published as {document['format']}; results have {FORMAT}")


def require_only(known: Collection[str], found: Document, *, kind: str) -> None:
    """Raise Difference if an object has a member that is not known."""
    if unknown := found.keys() - set(known):
        raise Difference(f"this version of results has no member {min(unknown)} in {kind}")
