"""All documents of a contest by their endpoints."""

from collections.abc import Callable, Iterable
from typing import Any
from uuid import UUID

from config.shared.database import database_now
from contests.features.contest_api.documents import contest, ranking, submissions, teams
from contests.features.contest_api.documents.clarifications import clarification_items
from contests.features.contest_api.formats import Document
from contests.features.contest_api.setup import read_setup
from contests.features.contest_api.view import JURY, Audience, Item, View, is_for
from contests.models import Activity

COLLECTIONS: dict[str, Callable[[View], list[Document]]] = {
    "judgement-types": contest.judgement_types,
    "languages": contest.languages,
    "problems": contest.problems,
    "groups": teams.groups,
    "organizations": teams.organizations,
    "awards": ranking.awards,
}
"""The collections that are the same for a whole audience."""
PERSONAL: dict[str, Callable[[View], Iterable[Item]]] = {"teams": teams.team_items, "clarifications": clarification_items}
"""Those in which a team can see more than the others, apart from submissions and their results."""


def documents_for(team: UUID | None, kind: str, items: Iterable[Item]) -> list[Document]:
    return [item.data for item in items if item.type == kind and is_for(team, owner=item.owner, is_private=item.is_private)]


def snapshot_of(activity: Activity, audience: Audience = JURY, *, team: UUID | None = None) -> dict[str, Any]:
    """Read everything afresh. `contest`, `state` and `scoreboard` are objects, the others lists."""
    view = View(read_setup(activity), database_now(), audience)
    numbers = list(submissions.submissions_in(view).values_list("number", flat=True))
    items = [item for _, found in submissions.submission_items(view, numbers) for item in found]
    return {
        "contest": contest.contest(view),
        **{kind: build(view) for kind, build in COLLECTIONS.items()},
        **{kind: documents_for(team, kind, build(view)) for kind, build in PERSONAL.items()},
        **{kind: documents_for(team, kind, items) for kind in submissions.TYPES},
        "state": contest.state(view),
        "scoreboard": ranking.scoreboard(view),
    }
