"""Read from the ledger what a contest showed at an earlier moment."""

from collections import defaultdict
from dataclasses import replace
from datetime import datetime, timedelta
from functools import lru_cache
from typing import Any, NamedTuple
from uuid import UUID

from django.db.models import Q

from config.shared.database import prepared_cursor
from contests.models import Activity, Assignment, WindowLength
from contests.standings.compute import MINUTE
from contests.standings.timetable import Part, Phase, Timetable, Window
from judging.models import LedgerRecord

JUST_BEFORE = timedelta(microseconds=1)

# A transaction that has written may see changes which the ledger does not have yet.
_LAST_CHANGE = """
SELECT hash FROM judging_ledgerrecord WHERE thread = %s AND pg_current_xact_id_if_assigned() IS NULL
ORDER BY n DESC LIMIT 1
"""


class Member(NamedTuple):
    """A team, and when it came. None stands for a reader without own times, such as a visitor."""

    team: UUID | None
    joined_at: datetime


class Past:
    """One contest as it was at earlier moments."""

    def __init__(self, contest: Activity) -> None:
        self.contest = contest
        self.timetable = contest.timetable(of_all=True)
        self._rounds = contest.rounds.in_bulk()
        self._windows = WindowLength.objects.filter(activity=contest).in_bulk()
        self._changes: dict[UUID, list[tuple[datetime, Any]]] = defaultdict(list)
        """For each row, when it changed and the old values. They are None if the row was new."""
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

    def stand_in(self, member: Member) -> Member:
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


def past_of(contest: Activity) -> Past:
    """Return a contest's past. It is read again only when the contest's thread of the ledger has grown."""
    with prepared_cursor() as cursor:
        cursor.execute(_LAST_CHANGE, [contest.id])
        last = cursor.fetchone()
    return _kept_past(contest, bytes(last[0])) if last else Past(contest)


@lru_cache(maxsize=32)
def _kept_past(contest: Activity, last_change: bytes) -> Past:
    # The caller's row can be older than that change.
    return Past(Activity.objects.filter(id=contest.id).first() or contest)
