"""A problem in the two contests that use it, and what its secret means for one reader."""

from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from contests.models import Assignment
from contests.standings.timetable import Part, Phase, Window
from contests.visibility.access import is_exam, withheld_parts
from contests.visibility.hidden_twins.past import JUST_BEFORE, Member, Past


class Use(NamedTuple):
    """A problem in a contest. It has had the package that it shares with its twin `since` then."""

    past: Past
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

    def coming_work(self, member: Member, now: datetime) -> Window | None:
        """Return the rest of the time in which a team's work on it counts; None if there is no such time."""
        window = self.past.timetable.counting_window(self.part, str(member.team))
        if self.part.is_cancelled or window.has_ended(now):
            return None
        return Window.shared_by(window, Window(now, None))

    def phase(self, member: Member, at: datetime) -> Phase | None:
        if at < max(self.since, member.joined_at):
            return None
        return self.past.phase(self.problem, member.team, at)

    def shows(self, member: Member, at: datetime) -> bool:
        return self.phase(member, at) in (Phase.OPEN, Phase.OVER)

    def last_without_secret(self, member: Member, *, now: datetime, oldest: datetime) -> datetime | None:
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
        # Go back in time, to the latest stretch of secrecy and then past its beginning.
        has_met_secret = False
        for at in moments:
            if is_secret(at):
                has_met_secret = True
            elif has_met_secret:
                return at
        return None


class SecretTwin(NamedTuple):
    """A problem `here` that is a secret `there` from one account, or from visitors.

    `ours` is the account's place here, and `theirs` is its place there.
    """

    here: Use
    there: Use
    ours: Member
    theirs: Member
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
