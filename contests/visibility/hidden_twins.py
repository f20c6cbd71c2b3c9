"""Hide a problem from the readers from whom another contest of the organizer keeps it secret.

What a reader could read before that secret began stays. The ledger tells what both contests showed at that moment,
so it does not matter what has changed since: a dialog, an import, a new team or the clock.
Joining a contest takes no problem from one in which the team had a place already.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from functools import cache, cached_property, lru_cache, partial
from itertools import dropwhile
from typing import Any, NamedTuple
from uuid import UUID

from django.db.models import OuterRef, Q, QuerySet, Subquery
from django.db.models.functions import Coalesce

from config.shared.database import prepared_cursor
from contests.models import Activity, Assignment, Participant, PracticeProblem, WindowLength
from contests.models.problems import InheritedHiding
from contests.standings.compute import MINUTE
from contests.standings.timetable import Part, Phase, Timetable, Window
from contests.visibility.access import is_exam, withheld_parts
from judging.models import Installation, LedgerRecord

JUST_BEFORE = timedelta(microseconds=1)
ALLOW = "contests.change_activity"
"""The permission with which an operator of the contest with a secret lets another contest show it."""
ALWAYS = datetime(1970, 1, 1, tzinfo=UTC)

_CONTENT = """
SELECT a.id, a.problem_id, v.created_at, f.sha256, nullif(o.digest, '') AS digest FROM {} a
    LEFT JOIN judging_problemversion v ON v.problem_id = a.problem_id
    LEFT JOIN judging_storedfile f ON f.id = v.package_id
    LEFT JOIN contests_versionorigin o ON o.version_id = v.id
"""


def twins_among(ours: str, theirs: str) -> str:
    """Return SQL that pairs the assignments of two relations where they are the same problem.

    They are if they share the library's problem, or have had the same package. A copy keeps all versions, with their dates.
    Each has been the other's twin `since` its first such version.
    """
    # A join for each column lets PostgreSQL use its index, instead of reading all of `theirs`.
    alike = " UNION ALL ".join(
        f"""SELECT mine.id AS own, mine.created_at AS own_at, other.id AS twin, other.created_at AS twin_at
            FROM mine JOIN ({_CONTENT.format(theirs)}) other USING ({column})"""
        for column in ("problem_id", "sha256", "digest")
    )
    return f"""
        WITH mine AS MATERIALIZED ({_CONTENT.format(ours)})
        SELECT own, min(own_at) AS own_since, twin, min(twin_at) AS twin_since FROM ({alike}) alike
        WHERE own <> twin AND EXISTS (SELECT FROM {ours}) AND EXISTS (SELECT FROM {theirs})
        GROUP BY own, twin
    """


OWN_PROBLEMS = """
SELECT a.id, a.problem_id FROM contests_round r JOIN contests_assignment a ON a.round_id = r.id
WHERE r.activity_id = (SELECT %(contest)s::uuid)
"""
# It holds for each part `r` of a contest `c` that keeps a secret, and for a few more: `_Past` decides.
_MAY_BE_SECRET = """
(greatest(c.opens_at, r.opens_at) > %(at)s
    OR r.id IN (SELECT round_id FROM contests_windowlength)
    OR c.id IN (SELECT activity_id FROM contests_contestoptions WHERE feedback = 'exam'))
AND coalesce(least(c.closes_at, r.closes_at), 'infinity') > %(at)s - interval '1 minute'
    * (SELECT coalesce(max(t.extra_minutes), 0) FROM contests_personaltime t WHERE t.activity_id = c.id)
"""

# Every page asks this, and mostly `secret` is empty.
_SHARED = f"""
WITH own AS ({OWN_PROBLEMS}), secret AS MATERIALIZED (
    SELECT a.id, a.problem_id FROM contests_activity here
        JOIN contests_activity c ON c.id <> here.id AND c.organization_id IS NOT DISTINCT FROM here.organization_id
        JOIN contests_round r ON r.activity_id = c.id
        JOIN contests_assignment a ON a.round_id = r.id
    WHERE here.id = (SELECT %(contest)s::uuid) AND {_MAY_BE_SECRET}
        AND NOT EXISTS (SELECT FROM contests_allowedtwin t WHERE t.secret_id = a.id AND t.activity_id = here.id)
)
SELECT * FROM ({twins_among("own", "secret")}) twins
WHERE own_since IS NOT NULL AND twin_since IS NOT NULL ORDER BY own, twin
"""

# Only a problem that was open when a secret began needs this.
_EVER_SHARED = f"""
WITH own AS ({OWN_PROBLEMS}), twins AS MATERIALIZED ({twins_among("own", "contests_assignment")})
SELECT twins.*, t.allowed_at FROM twins
    JOIN contests_assignment a ON a.id = twins.twin
    JOIN contests_round r ON r.id = a.round_id
    JOIN contests_activity c ON c.id = r.activity_id
    JOIN contests_activity here ON here.id = (SELECT %(contest)s::uuid)
    LEFT JOIN contests_allowedtwin t ON t.secret_id = a.id AND t.activity_id = here.id
WHERE c.id <> here.id AND c.organization_id IS NOT DISTINCT FROM here.organization_id
    AND own_since IS NOT NULL AND twin_since IS NOT NULL
    AND (here.public OR EXISTS (SELECT FROM contests_participant theirs JOIN contests_participant ours USING (user_id)
        WHERE theirs.activity_id = c.id AND ours.activity_id = here.id))
"""

# Every look for alerts asks this. Only contests with a common account can take a problem from a team.
_SHARING = f"""
WITH secret AS MATERIALIZED (
    SELECT a.id, a.problem_id, c.id AS contest FROM contests_activity c
        JOIN contests_round r ON r.activity_id = c.id
        JOIN contests_assignment a ON a.round_id = r.id
    WHERE {_MAY_BE_SECRET}
), sharing AS MATERIALIZED (
    SELECT DISTINCT ours.activity_id AS here, theirs.activity_id AS there FROM contests_participant theirs
        JOIN contests_participant ours ON ours.user_id = theirs.user_id AND ours.activity_id <> theirs.activity_id
    WHERE theirs.activity_id IN (SELECT contest FROM secret)
), own AS MATERIALIZED (
    SELECT a.id, a.problem_id, r.activity_id AS contest FROM contests_round r JOIN contests_assignment a ON a.round_id = r.id
    WHERE r.activity_id IN (SELECT here FROM sharing)
)
SELECT DISTINCT own.contest FROM ({twins_among("own", "secret")}) twins
    JOIN own ON own.id = twins.own
    JOIN secret ON secret.id = twins.twin
    JOIN sharing ON sharing.here = own.contest AND sharing.there = secret.contest
WHERE NOT EXISTS (SELECT FROM contests_allowedtwin t WHERE t.secret_id = secret.id AND t.activity_id = own.contest)
"""

# A transaction that has written may see changes which the ledger does not have yet.
_LAST_CHANGE = """
SELECT hash FROM judging_ledgerrecord WHERE thread = %s AND pg_current_xact_id_if_assigned() IS NULL
ORDER BY n DESC LIMIT 1
"""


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
        self._extras = contest.personal_times.filter(extra_minutes__gt=0).in_bulk()
        tables = ("activity", "round", "window_length", "assignment")
        records = LedgerRecord.objects.filter(Q(data__table__in=tables) | Q(job__in=self._extras), thread=contest.id)
        for row, at, data in records.order_by("n").values_list("job", "at", "data"):
            self._changes[row].append((at, data["was"]))
            if data["table"] == "window_length":
                self._all_windows.add(row)
        self._part = lru_cache(maxsize=1000)(self._part_at)
        self._times = lru_cache(maxsize=100)(self._times_at)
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
        times = self._times(at)
        started_at = times.started_at(part, str(team))
        if started_at and started_at > at:
            times = replace(times, starts={})
        return times.phase(part, str(team), at=at)

    def deadline(self, problem: Assignment, team: UUID | None, at: datetime) -> datetime | None:
        """Return a team's deadline for a problem, as it stood at a moment."""
        part = self._part(problem, at)
        return self._times(at).window(part, str(team)).end if part else None

    def last_over(self, problem: Assignment, now: datetime) -> datetime | None:
        """Return the last moment at which a problem's deadline had passed for everybody; None if it never has."""
        before = [at - JUST_BEFORE for at in self.moments() if at <= now]
        for at in (now, *sorted(before, reverse=True)):
            part = self._part(problem, at)
            if part and self._times(at).is_over(part, at=at):
                return at
        return None

    def _times_at(self, at: datetime) -> Timetable:
        """Return the timetable with the extra time of a moment. Extra time that was taken back altogether is left out."""
        extras: dict[tuple[str | None, str | None], timedelta] = {}
        for row in self._extras.values():
            part = str(row.round_id) if row.round_id else None
            extras[str(row.team_id), part] = int(self._value(row.id, row, "extra_minutes", at) or 0) * MINUTE
        return replace(self.timetable, extras=extras)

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


def past_of(contest: Activity) -> _Past:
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

    @property
    def part(self) -> Part:
        return self.past.timetable.part(self.problem.round_id)

    @property
    def waiting(self) -> Window:
        """Return the time in which a team may not have read it yet. Its own window can begin at the last moment."""
        part = self.part
        return Window(None, self.past.timetable.whole(part).end if part.length else part.period.start)

    @property
    def secrecy(self) -> Window:
        """Return the time in which it can be a secret. After its start, an exam still hides the verdicts."""
        if is_exam(self.problem.round.activity):
            return Window(None, self.past.timetable.whole(self.part).end)
        return self.waiting

    def coming_work(self, member: _Member, now: datetime) -> Window | None:
        """Return the rest of the time in which a team's work on it counts; None if there is no such time."""
        window = self.past.timetable.counting_window(self.part, str(member.team))
        if self.part.is_cancelled or window.has_ended(now):
            return None
        return Window.shared_by(window, Window(now, None))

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

        times, part = self.past.timetable, self.part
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


class SecretTwin(NamedTuple):
    """A problem `here` that is a secret `there` from one account, or from visitors. `ours` and `theirs` are its two places."""

    here: _Use
    there: _Use
    ours: _Member
    theirs: _Member
    is_hidden: bool
    """False if this reader could read it before it became a secret, or `has_joined_later`."""
    has_joined_later: bool
    """True if it became a secret only by the team's joining there, and the team had its place and this problem here before."""
    inherited_at: datetime | None
    """The moment before it became a secret, if only an earlier secret kept this reader from it then."""

    @property
    def problem(self) -> Assignment:
        return self.here.problem

    @property
    def secret(self) -> Assignment:
        return self.there.problem

    @property
    def team(self) -> UUID | None:
        """Return None for visitors."""
        return self.ours.team

    def stops_from(self, now: datetime) -> datetime | None:
        """Return from when the team lacks the problem while its work on it counts; None if it never will."""
        window = self.here.coming_work(self.ours, now)
        if not (self.is_hidden and self.team and window and window.start):
            return None
        return None if self.there.secrecy.has_ended(window.start) else window.start

    def is_seen_early(self, now: datetime) -> bool:
        """Return True if a team that has joined there later can read the problem here before it begins there."""
        part = self.here.part
        if not self.has_joined_later or part.is_cancelled or self.there.phase(self.theirs, now) is not Phase.COMING:
            return False
        return not self.there.waiting.has_ended(part.period.start or now)

    def stops_at(self, at: datetime) -> bool:
        """Return True if the team lacks the problem while its work counts, at the moment for which this was found."""
        return bool(self.is_hidden and self.team) and self.here.phase(self.ours, at) is Phase.OPEN

    def deadline(self, at: datetime) -> datetime | None:
        """Return the team's deadline for the problem, as it stood at a moment."""
        return self.here.past.deadline(self.problem, self.team, at)


def upgraded_at() -> datetime:
    """Return when the site got the first release that keeps secrets between its contests."""
    return Installation.read().keeps_secrets_since or ALWAYS


def sharing_secrets(now: datetime) -> list[Activity]:
    """Return the contests whose teams may have one of their problems as a secret in another contest."""
    with prepared_cursor() as cursor:
        cursor.execute(_SHARING, {"at": now})
        ids = [contest for (contest,) in cursor.fetchall()]
    # No work counts in practice, and a copy for practice hides only what its original hides from visitors.
    return list(Activity.objects.filter(id__in=ids, practice_for=None, copy_for_practice=None).order_by("id"))


class _Pair(NamedTuple):
    """A row of `twins_among`."""

    own: UUID
    own_since: datetime
    twin: UUID
    twin_since: datetime


class _Search:
    """What other contests keep secret from one contest's visitors and teams, at any moment."""

    def __init__(self, contest: Activity, teams: QuerySet[Participant]) -> None:
        self._contest = contest
        self._teams = teams
        self._members = _by_account(teams)
        self._oldest = upgraded_at()
        self._problems: dict[UUID, Assignment] = {}
        self._past = cache(past_of)
        self._members_of = cache(self._read_members)
        self._hidden_from = cache(self._find_hidden)

    def twins(self, pairs: Collection[_Pair], at: datetime) -> Iterator[SecretTwin]:
        unread = {one for pair in pairs for one in (pair.own, pair.twin)} - self._problems.keys()
        self._problems |= Assignment.objects.select_related("round__activity__options").in_bulk(unread)
        for pair in pairs:
            own, secret = self._problems.get(pair.own), self._problems.get(pair.twin)
            # One of them may have been deleted meanwhile.
            if own and secret and self._members_of(secret.round.activity):
                here = _Use(self._past(self._contest), own, pair.own_since)
                there = _Use(self._past(secret.round.activity), secret, pair.twin_since)
                yield from self._for_each_reader(here, there, at)

    def _for_each_reader(self, here: _Use, there: _Use, at: datetime) -> Iterator[SecretTwin]:
        last_without_secret = cache(partial(there.last_without_secret, now=at, oldest=self._oldest))
        shows = cache(here.shows)
        is_public = False
        for account, theirs in self._members_of(there.problem.round.activity).items():
            moment = last_without_secret(there.past.stand_in(theirs))
            if moment is None:
                continue
            ours = self._members.get(account, _Member(None, self._oldest))
            began_with_joining = ours.team is not None and moment == theirs.joined_at - JUST_BEFORE
            has_joined_later = began_with_joining and not is_public and here.phase(ours, moment) is not None
            stays = is_public or has_joined_later
            is_inherited = False
            if not stays and shows(here.past.stand_in(ours), moment):
                is_inherited = ours.team in self._hidden_from(here.problem.id, moment)
                stays = not is_inherited
            if account is None:
                # Visitors come first, and every team can read what they can.
                is_public = stays = stays and here.past.was_public(moment)
            yield SecretTwin(here, there, ours, theirs, not stays, has_joined_later, moment if is_inherited else None)

    def _read_members(self, other: Activity) -> dict[int | None, _Member]:
        """Return another contest's teams by their accounts. Any visitor can be the first of them."""
        found = Participant.objects.filter(activity=other).order_by("joined_at")
        both = found.filter(user__in=self._teams.values("user"))
        first = found.first() if self._contest.public else None
        visitors: dict[int | None, _Member] = {None: _Member(None, first.joined_at)} if first else {}
        return visitors | _by_account(both)

    def _find_hidden(self, problem: UUID, at: datetime) -> set[UUID | None]:
        """Return the readers from whom an earlier secret hid a problem at a moment. That secret can be over by now."""
        pairs = [pair for pair, allowed_at in self._all_pairs if pair.own == problem and (allowed_at is None or allowed_at > at)]
        kept = {team for *when, team in self._inherited if when == [problem, at]}
        return kept | {twin.team for twin in self.twins(pairs, at) if twin.is_hidden}

    @cached_property
    def _inherited(self) -> list[tuple[UUID, datetime, UUID | None]]:
        own = InheritedHiding.objects.filter(problem__round__activity=self._contest)
        return list(own.values_list("problem", "moment", "team"))

    @cached_property
    def _all_pairs(self) -> list[tuple[_Pair, datetime | None]]:
        with prepared_cursor() as cursor:
            cursor.execute(_EVER_SHARED, {"contest": self._contest.id})
            return [(_Pair(*pair), allowed_at) for *pair, allowed_at in cursor.fetchall()]


def secret_twins(contest: Activity, *, at: datetime, teams: Collection[UUID] | None = None) -> Iterator[SecretTwin]:
    """Yield what other contests keep secret from this one's visitors and from these teams, by default all."""
    with prepared_cursor() as cursor:
        cursor.execute(_SHARED, {"contest": contest.id, "at": at})
        pairs = [_Pair(*row) for row in cursor.fetchall()]
    if pairs:
        own_teams = contest.participants.all() if teams is None else contest.participants.filter(id__in=teams)
        yield from _Search(contest, own_teams).twins(pairs, at)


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
