"""The clarifications of many teams, read together."""

from collections import defaultdict
from collections.abc import Collection
from uuid import UUID

from django.db.models import F, Q, QuerySet

from contests.clarifications import for_all
from contests.models import Activity, Clarification, Participant
from contests.site.live.snapshot import Audience
from runners.database import prepared_cursor
from runners.prepared import InArray, Parameter, prepared

_CHANGED = """
SELECT concat(count(*), '/', sum(hashtext(c.xmin::text))) FROM contests_clarification c WHERE c.activity_id = %s AND c.to_all
"""
_CHANGED_FOR_ONE = """
SELECT c.team_id::text, string_agg(c.xmin::text, ',' ORDER BY c.id) FROM contests_clarification c
WHERE c.activity_id = %s AND c.team_id IS NOT NULL GROUP BY c.team_id
"""
_READ = """
SELECT r.participant_id::text, r.clarification_id FROM contests_clarification_read_by r
WHERE r.participant_id = ANY (string_to_array(%s, ',')::uuid[])
"""


def news_versions(contest: Activity) -> dict[str, str]:
    """Return a text for each team that changes with its own clarifications, and under "" one for those to all teams."""
    with prepared_cursor() as cursor:
        cursor.execute(_CHANGED_FOR_ONE, [contest.id])
        versions: dict[str, str] = dict(cursor.fetchall())
        cursor.execute(_CHANGED, [contest.id])
        versions[""] = cursor.fetchone()[0]
    return versions


@prepared
def _to_all(contest: Parameter, *, shared: Q) -> QuerySet[Clarification]:
    return Clarification.objects.filter(shared, activity=contest).select_related("about")


@prepared
def _of_teams(contest: Parameter, teams: Parameter) -> QuerySet[Clarification]:
    return Clarification.objects.filter(InArray(F("team"), teams), activity=contest).select_related("about")


class News:
    """The rows of `contests.clarifications.seen_by` for each of some teams. `with_own` are the teams that have rows of their own."""

    def __init__(self, contest: Activity, teams: Collection[str], *, with_own: Collection[str]) -> None:
        self._contest = contest.id
        self._for_all: dict[Audience, list[Clarification]] = {}
        self._own: dict[str, list[Clarification]] = defaultdict(list)
        self._read: dict[str, set[UUID]] = defaultdict(set)
        if with_own:
            for row in _of_teams(contest.id, [UUID(team) for team in with_own]):
                self._own[str(row.team_id)].append(row)
        with prepared_cursor() as cursor:
            cursor.execute(_READ, [",".join(teams)])
            for team, clarification in cursor.fetchall():
                self._read[team].add(clarification)

    def seen_by(self, team: str, audience: Audience) -> list[Clarification]:
        """Return what a team may read, the latest first."""
        if audience not in self._for_all:
            viewer = audience.viewer
            assert isinstance(viewer.team, Participant)
            self._for_all[audience] = _to_all(self._contest, shared=for_all(viewer.timetable, viewer.team.id))
        # An answer to all can be to the team's own question.
        found = {row.id: row for row in (*self._for_all[audience], *self._own[team])}
        return sorted(found.values(), key=lambda row: row.asked_at, reverse=True)

    def unread(self, team: str, seen: list[Clarification]) -> list[Clarification]:
        """Return those answers that the team has not read."""
        return [row for row in seen if row.answered_at and row.id not in self._read[team]]
