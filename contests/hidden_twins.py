"""Hide a problem from the readers from whom another contest of the organizer keeps it secret.

What a reader could read before that secret began stays. The ledger tells what both contests showed at that moment,
so it does not matter what has changed since: a dialog, an import, a new team or the clock.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator
from dataclasses import replace
from datetime import datetime, timedelta
from functools import cache, lru_cache, partial
from itertools import dropwhile
from typing import Any, NamedTuple
from uuid import UUID

from django.db.migrations.recorder import MigrationRecorder
from django.db.models import OuterRef, QuerySet, Subquery
from django.db.models.functions import Coalesce

from config.shared.database import prepared_cursor
from contests.access import withheld_parts
from contests.models import Activity, Assignment, Participant, PracticeProblem, WindowLength
from contests.standings.compute import MINUTE
from contests.standings.timetable import Part, Phase, Window
from judging.models import LedgerRecord

JUST_BEFORE = timedelta(microseconds=1)
FIRST_MIGRATION = "0069_confinement_and_twins"
"""Earlier releases hid nothing, so no secret began before this was applied."""

CONTENT = """
SELECT v.problem_id, v.created_at, f.sha256, nullif(o.digest, '') AS digest FROM judging_problemversion v
    LEFT JOIN judging_storedfile f ON f.id = v.package_id LEFT JOIN contests_versionorigin o ON o.version_id = v.id
"""
"""Two problems are twins if they have had the same package. A copy keeps those of all versions, with their dates."""

# Every page asks this, and mostly `secret` is empty. It may find too much: `_Past` decides.
_SHARED = f"""
WITH content AS NOT MATERIALIZED ({CONTENT}), secret AS MATERIALIZED (
    SELECT a.id, a.problem_id FROM contests_activity here
        JOIN contests_activity c ON c.id <> here.id AND c.organization_id IS NOT DISTINCT FROM here.organization_id
        JOIN contests_round r ON r.activity_id = c.id
        JOIN contests_assignment a ON a.round_id = r.id
    WHERE here.id = (SELECT %(contest)s::uuid)
        AND (greatest(c.opens_at, r.opens_at) > %(at)s
            OR r.id IN (SELECT round_id FROM contests_windowlength)
            OR c.id IN (SELECT activity_id FROM contests_contestoptions WHERE feedback = 'exam'))
        AND coalesce(least(c.closes_at, r.closes_at), 'infinity') > %(at)s - interval '1 minute'
            * (SELECT coalesce(max(t.extra_minutes), 0) FROM contests_personaltime t WHERE t.activity_id = c.id)
        AND NOT EXISTS (SELECT FROM contests_allowedtwin t WHERE t.secret_id = a.id AND t.activity_id = here.id)
)
SELECT own.id, min(ours.created_at), secret.id, min(theirs.created_at) FROM secret
    JOIN content theirs USING (problem_id)
    JOIN contests_round r ON r.activity_id = (SELECT %(contest)s::uuid)
    JOIN contests_assignment own ON own.round_id = r.id
    JOIN content ours ON ours.problem_id = own.problem_id
WHERE ours.problem_id = theirs.problem_id OR ours.sha256 = theirs.sha256 OR ours.digest = theirs.digest
GROUP BY own.id, secret.id ORDER BY own.id, secret.id
"""

# A transaction that has written may see changes which the ledger does not have yet.
_LAST_CHANGE = """
SELECT hash FROM judging_ledgerrecord WHERE thread = %s AND pg_current_xact_id_if_assigned() IS NULL
ORDER BY n DESC LIMIT 1
"""


class SecretTwin(NamedTuple):
    """A `problem` that is another contest's `secret` from a `team`, or with None from visitors."""

    problem: Assignment
    secret: Assignment
    team: UUID | None
    is_hidden: bool
    """False if this reader could read it before it became a secret."""


class _Member(NamedTuple):
    """A team, or with None any team, and when it came."""

    team: UUID | None
    joined_at: datetime


class _Past:
    """One contest as it was at earlier moments."""

    def __init__(self, contest: Activity) -> None:
        self.contest = contest
        self.timetable = contest.timetable(of_all=True)
        self._rounds = contest.rounds.in_bulk()
        self._windows = WindowLength.objects.filter(activity=contest).in_bulk()
        self._changes: dict[UUID, list[tuple[datetime, Any]]] = defaultdict(list)
        self._all_windows = set(self._windows)
        tables = ("activity", "round", "window_length", "assignment")
        records = LedgerRecord.objects.filter(thread=contest.id, data__table__in=tables)
        for row, at, data in records.order_by("n").values_list("job", "at", "data"):
            self._changes[row].append((at, data["was"]))
            if data["table"] == "window_length":
                self._all_windows.add(row)
        self._part = lru_cache(maxsize=1000)(self._part_at)
        self._with_own_time = {team for team, _ in (*self.timetable.starts, *self.timetable.extras)}

    def stand_in(self, member: _Member) -> _Member:
        """Return an equal value for teams that came together and have the same times. A list can have thousands."""
        return member if str(member.team) in self._with_own_time else member._replace(team=None)

    def moments(self) -> set[datetime]:
        """Return when the contest was changed, and when its parts begin."""
        changed = {at for changes in self._changes.values() for at, _ in changes}
        return changed | {part.period.start for part in self.timetable.parts if part.period.start}

    def was_public(self, at: datetime) -> bool:
        return self._value(self.contest.id, self.contest, "public", at).lower() == "true"

    def phase(self, problem: Assignment, team: UUID | None, at: datetime) -> Phase | None:
        """Return where a team was at a problem; None if the contest did not have it, or had called its part off."""
        part = self._part(problem, at)
        if part is None or part.is_cancelled:
            return None
        times = self.timetable
        started_at = times.started_at(part, str(team))
        if started_at and started_at > at:
            times = replace(times, starts={})
        return times.phase(part, str(team), at=at)

    def _part_at(self, problem: Assignment, at: datetime) -> Part | None:
        part = self._value(problem.id, problem, "round_id", at)
        if not part:
            return None
        length = None
        for row in self._all_windows:
            if self._value(row, self._windows.get(row), "round_id", at) == part:
                length = int(self._value(row, self._windows.get(row), "minutes", at)) * MINUTE
        whole = self._period(self.contest.id, self.contest, at)
        own = self._period(UUID(part), self._rounds.get(UUID(part)), at)
        return Part.within(whole, own, id_=part, position=0, title="", length=length)

    def _period(self, row: UUID, present: object, at: datetime) -> Window:
        edges = (self._value(row, present, column, at) for column in ("opens_at", "closes_at"))
        return Window(*(datetime.fromisoformat(edge) if edge else None for edge in edges))

    def _value(self, row: UUID, present: object, column: str, at: datetime) -> str:
        """Return a column as text: what the first later change replaced. It is empty for null, and before the row existed."""
        for changed_at, was in self._changes.get(row, ()):
            if changed_at > at and (was is None or column in was):
                return str((was or {}).get(column) or "")
        return str(getattr(present, column, None) or "")


def _past_of(contest: Activity) -> _Past:
    """Return a contest's past. It is read again only when the contest's thread of the ledger has grown."""
    with prepared_cursor() as cursor:
        cursor.execute(_LAST_CHANGE, [contest.id])
        last = cursor.fetchone()
    return _kept_past(contest, bytes(last[0])) if last else _Past(contest)


@lru_cache(maxsize=32)
def _kept_past(contest: Activity, last_change: bytes) -> _Past:
    # The caller's row can be older than that change.
    return _Past(Activity.objects.filter(id=contest.id).first() or contest)


class _Use(NamedTuple):
    """A problem in a contest. It has had the package that it shares with its twin `since` then."""

    past: _Past
    problem: Assignment
    since: datetime

    def phase(self, member: _Member, at: datetime) -> Phase | None:
        if at < max(self.since, member.joined_at):
            return None
        return self.past.phase(self.problem, member.team, at)

    def shows(self, member: _Member, at: datetime) -> bool:
        return self.phase(member, at) in (Phase.OPEN, Phase.OVER)

    def last_without_secret(self, member: _Member, *, now: datetime, oldest: datetime) -> datetime | None:
        """Return the last moment before this problem became a secret from a team. None if it is not a secret now."""

        def is_secret(at: datetime) -> bool:
            return at > oldest and self.phase(member, at) is Phase.COMING

        times = self.past.timetable
        part = times.part(self.problem.round_id)
        # After its start, an exam still hides the verdicts, which the twin would tell.
        is_examined = part.id in withheld_parts(self.problem.round.activity.feedback_level, times, at=now)
        if not (is_examined or is_secret(now)):
            return None
        changes = {*self.past.moments(), self.since, member.joined_at, times.started_at(part, str(member.team))}
        before = [at - JUST_BEFORE for at in changes if at and oldest < at <= now]
        moments = [now, *sorted(before, reverse=True), oldest]
        from_last_secret = dropwhile(lambda at: not is_secret(at), moments)
        return next(dropwhile(is_secret, from_last_secret), None)


def _by_account(teams: QuerySet[Participant]) -> dict[int | None, _Member]:
    """An account that took its place with a personal code came only then."""
    moves = LedgerRecord.objects.filter(job=OuterRef("id"), data__was__has_key="user_id")
    moved_at = Subquery(moves.order_by("-n").values("at")[:1])
    rows = teams.values_list("user", "id", Coalesce(moved_at, "joined_at"))
    return {account: _Member(team, joined_at) for account, team, joined_at in rows}


def upgraded_at() -> datetime:
    """Return when the site got the first release that keeps secrets between its contests."""
    return MigrationRecorder.Migration.objects.get(app="contests", name=FIRST_MIGRATION).applied


def secret_twins(contest: Activity, *, at: datetime, teams: Collection[UUID] | None = None) -> Iterator[SecretTwin]:
    """Yield what other contests keep secret from this one's visitors and from these teams, by default all."""
    with prepared_cursor() as cursor:
        cursor.execute(_SHARED, {"contest": contest.id, "at": at})
        rows = cursor.fetchall()
    if not rows:
        return
    oldest = upgraded_at()
    ids = [row[0] for row in rows] + [row[2] for row in rows]
    problems = Assignment.objects.select_related("round__activity__options").in_bulk(ids)
    own_teams = contest.participants.all() if teams is None else contest.participants.filter(id__in=teams)
    members = _by_account(own_teams)
    past_of = cache(_past_of)

    @cache
    def members_of(other: Activity) -> dict[int | None, _Member]:
        """Return the teams by their accounts. Any visitor can be the first of them."""
        found = Participant.objects.filter(activity=other).order_by("joined_at")
        both = found.filter(user__in=own_teams.values("user"))
        first = found.first() if contest.public else None
        visitors: dict[int | None, _Member] = {None: _Member(None, first.joined_at)} if first else {}
        return visitors | _by_account(both)

    for own, own_since, secret, secret_since in rows:
        # One of them may have been deleted meanwhile.
        if own not in problems or secret not in problems:
            continue
        other = problems[secret].round.activity
        if not members_of(other):
            continue
        here = _Use(past_of(contest), problems[own], own_since)
        there = _Use(past_of(other), problems[secret], secret_since)
        last_without_secret = cache(partial(there.last_without_secret, now=at, oldest=oldest))
        shows = cache(here.shows)
        is_public = False
        for account, theirs in members_of(other).items():
            moment = last_without_secret(there.past.stand_in(theirs))
            if moment is None:
                continue
            ours = members.get(account, _Member(None, oldest))
            was_shown = shows(here.past.stand_in(ours), moment)
            if account is None:
                # Visitors come first, and every team can read what they can.
                is_public = was_shown = was_shown and here.past.was_public(moment)
            yield SecretTwin(here.problem, there.problem, ours.team, is_hidden=not (was_shown or is_public))


def secret_lanes(
    contest: Activity,
    *,
    at: datetime,
    teams: Collection[UUID] | None = None,
) -> defaultdict[UUID | None, frozenset[UUID]]:
    """Return the problems to hide from each of these teams, and under None those to hide from visitors."""
    if original := contest.original:
        # A copy for practice shows what its original shows to visitors.
        hidden = secret_lanes(original, at=at, teams=())[None]
        copies = PracticeProblem.objects.filter(original__lane__in=hidden)
        lanes = frozenset(copies.values_list("copy__lane", flat=True))
        return defaultdict(lambda: lanes)
    found: defaultdict[UUID | None, frozenset[UUID]] = defaultdict(frozenset)
    for twin in secret_twins(contest, at=at, teams=teams):
        if twin.is_hidden:
            found[twin.team] |= {twin.problem.lane_id}
    return found


def secret_lanes_of(contest: Activity, team: UUID | None, *, at: datetime) -> frozenset[UUID]:
    """Return the problems to hide from one team, or with None from a visitor."""
    return secret_lanes(contest, at=at, teams=[team] if team else [])[team]
