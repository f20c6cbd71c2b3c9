"""The clarifications on the open pages of many teams, read together."""

from collections import defaultdict
from collections.abc import Collection, Hashable, Iterator, Mapping
from uuid import UUID

from django.db.models import F, Q, QuerySet

from config.shared.database import prepared_cursor
from config.shared.prepared import InArray, Parameter, prepared
from contests.features.clarifications.questions import for_all
from contests.models import Activity, Clarification, Participant
from contests.models.letters import is_named
from contests.registry import LivePart
from contests.site.contest import SHOWN
from contests.site.live.own_parts import TOKEN
from contests.site.live.subscription import PageKind, Subscription
from contests.site.viewer import Viewer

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


class TeamNews:
    """The rows of `questions.seen_by` for each of some teams. `versions` are those of `news_versions`."""

    def __init__(self, contest: Activity, teams: Collection[str], versions: Mapping[str, str]) -> None:
        with_own = [team for team in teams if team in versions]
        self._contest = contest.id
        self._versions = versions
        self._for_all: dict[UUID, list[Clarification]] = {}
        self._own: dict[str, list[Clarification]] = defaultdict(list)
        self._read: dict[str, set[UUID]] = defaultdict(set)
        if with_own:
            for row in _of_teams(contest.id, [UUID(team) for team in with_own]):
                self._own[str(row.team_id)].append(row)
        with prepared_cursor() as cursor:
            cursor.execute(_READ, [",".join(teams)])
            for team, clarification in cursor.fetchall():
                self._read[team].add(clarification)

    def __call__(self, page: Subscription, audience: Viewer, team: Participant) -> Iterator[LivePart]:
        """Yield the parts of one open page. `audience` is a reader who sees what this team sees."""
        seen = self._seen_by(str(team.id), audience)
        unread = [row for row in seen if row.answered_at and row.id not in self._read[str(team.id)]]
        yield LivePart("news", "clarifications/site/news.html", self._key(unread, team), {"unread": unread, "csrf_token": TOKEN})

        if page.kind is PageKind.CONTEST:
            listed = seen[:SHOWN]
        elif page.kind is PageKind.PROBLEM:
            listed = [row for row in seen if row.about and is_named(row.about, page.problem)][:SHOWN]
        elif page.route == "clarifications":
            listed = seen
        else:
            return
        yield LivePart("clarification-rows", "clarifications/site/rows.html", self._key(listed, team), {"clarifications": listed})

    def _seen_by(self, team: str, audience: Viewer) -> list[Clarification]:
        """Return what a team may read, the latest first."""
        assert audience.team is not None
        # Teams that see the same have one stand-in.
        stand_in = audience.team.id
        if stand_in not in self._for_all:
            shared = for_all(audience.timetable, stand_in, audience.access.secret_lanes)
            self._for_all[stand_in] = _to_all(self._contest, shared=shared)
        # An answer to all can be to the team's own question.
        found = {row.id: row for row in (*self._for_all[stand_in], *self._own[team])}
        return sorted(found.values(), key=lambda row: row.asked_at, reverse=True)

    def _key(self, rows: list[Clarification], team: Participant) -> Hashable:
        """A team reads the answer to its own question under another heading than the other teams."""
        identities = tuple((row.id, row.team_id == team.id) for row in rows)
        return self._versions[""], self._versions.get(str(team.id)), identities
