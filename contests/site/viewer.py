"""The reader of a contest's pages: role, team, access and time."""

import time
from collections.abc import Callable
from dataclasses import dataclass, field, replace
from datetime import datetime, timedelta
from functools import cached_property
from typing import Any, Self

from django.contrib.auth.models import User
from django.db.models import Exists, OuterRef, QuerySet
from django.http import Http404, HttpRequest

from config.shared.database import Clock, ClockReading, read_clock
from config.shared.limit import reaches
from config.shared.pages.blanks import Blank, is_for_newcomers
from config.shared.pages.refusals import LoginNeeded
from config.shared.prepared import Parameter, prepared
from contests.accounts.admission import guarded_parts
from contests.accounts.login_addresses import note_visit
from contests.models import Activity, Admission, Assignment, Interruption, Participant, countdown_pause_of, options_of
from contests.models.practice import is_only_practice
from contests.scoreboard.board import Board, board_of
from contests.site.confinement import require_in_room
from contests.site.parts import PartState, PartView, most_urgent, part_view
from contests.site.problem_set import ProblemSet, problem_set_of
from contests.standings.timetable import Timetable
from contests.visibility.access import Access, Phase, Role, Window, access_to, window_of
from contests.visibility.hidden_twins import secret_lanes_of
from contests.visibility.lookups import HELPER, JURY, known_contest, limit_of, may
from contests.visibility.secrecy import OwnSubmissions, Secrecy

DAY = 24 * 60 * 60
SOON = timedelta(days=1)
"""A paused start is stored as a distant one, so the many requests just before a start need not look for a pause."""


@dataclass(frozen=True)
class Viewer:
    """One reader of one contest at one moment of the database's clock. `stopped`: the interruption that lasts now."""

    contest: Activity
    role: Role
    team: Participant | None
    access: Access
    now: datetime
    stopped: Interruption | None = None
    timetable: Timetable = field(default_factory=Timetable)
    part_id: str = ""
    """The part that the page is about, if any."""
    reading: ClockReading | None = None
    """When `now` was read, if that was for this reader."""

    def looking_at(self, part_id: str) -> Self:
        """Return the same reader with the clock of this part."""
        if not any(one.part.id == part_id for one in self.parts):
            return self
        read = {name: value for name, value in vars(self).items() if name in ("problem_set", "interruptions")}
        return replace(self, part_id=part_id).having(**read)

    def having(self, **read: object) -> Self:
        """Return this reader with cached properties that the caller has read already, so that they cost no second query."""
        vars(self).update(read)
        return self

    def once[T](self, read: Callable[[Self], T]) -> T:
        """Return what a function reads for this reader. Several panels of a page can ask, and it runs for the first."""
        kept: dict[object, Any] = vars(self).setdefault("_read", {})
        if read not in kept:
            kept[read] = read(self)
        found: T = kept[read]
        return found

    @property
    def page_facts(self) -> dict[str, Any]:
        """Return the variables that the frame of every page needs."""
        return {"viewer": self, "contest": self.contest}

    @cached_property
    def secrecy(self) -> Secrecy:
        return Secrecy(self.contest, self.timetable, self.access)

    @property
    def submissions(self) -> OwnSubmissions:
        """Return the team's submissions, without what it must not see."""
        assert self.team is not None
        return OwnSubmissions(self.team, self.secrecy)

    @cached_property
    def whole_board(self) -> Board:
        """Return the scoreboard without a freeze. It has every team's results, so pages take `own_board`."""
        return board_of(self.contest, self.access.to_own_results(), now=self.now)

    @cached_property
    def problem_set(self) -> ProblemSet:
        """Return all problems of the contest, also those that this reader may not see."""
        return problem_set_of(self.contest)

    @cached_property
    def assignments(self) -> list[Assignment]:
        """Return the problems that this reader may read. Requests share these models, as `ProblemSet` says."""
        return [one for one in self.problem_set.assignments if self.access.shows_problem(one, at=self.now)]

    @property
    def hidden_problems(self) -> list[Assignment]:
        """Return the problems that this reader could read now, if another contest did not keep them secret."""
        secret = self.access.secret_lanes
        if not secret:
            return []
        return [one for one in self.problem_set.assignments if one.lane_id in secret and self.access.shows(one.round, at=self.now)]

    @property
    def unconfirmed_statements(self) -> set[str]:
        """Return the lanes whose statements wait for the jury."""
        problems = self.problem_set
        return {str(one.lane_id) for one in problems.assignments if one.id in problems.hidden_statements}

    @cached_property
    def admission(self) -> Admission:
        """Return whether the team has been let in, where that can still stop it."""
        unlisted = getattr(self.team, "unlisted", None)
        if unlisted is None or unlisted.admission == Admission.ADMITTED:
            return Admission.ADMITTED
        return Admission(unlisted.admission) if guarded_parts(self.contest, self.now) else Admission.ADMITTED

    @cached_property
    def interruptions(self) -> list[Interruption]:
        """Return all stretches that are taken out of the contest's clock."""
        return interruptions_of(self.contest.id)

    @cached_property
    def parts(self) -> list[PartView]:
        """Return the parts with this reader's times; none if there is only one and it has the contest's times."""
        team = str(self.team.id) if self.team else None
        found = [part_view(self.timetable, part, team, at=self.now) for part in self.timetable.parts if not part.is_cancelled]
        return found if len(found) > 1 or any(one.minutes or one.window != window_of(self.contest) for one in found) else []

    @cached_property
    def part(self) -> PartView | None:
        """Return the part that the clock shows while the contest runs."""
        shown = [one for one in self.parts if self.part_id in ("", one.part.id)]
        return most_urgent(shown, at=self.now) if shown and self.phase == "running" else None

    @cached_property
    def window(self) -> Window:
        """Return when the contest runs for this reader. Extra time makes it end later, and a personal window sooner."""
        whole = window_of(self.contest)
        ends = [one.window.end for one in self.parts] + ([] if any(one.minutes for one in self.parts) else [whole.end])
        return Window(whole.start, max(filter(None, ends)) if all(ends) else None)

    @property
    def is_late(self) -> bool:
        """Return True if nothing that the team sends from this page counts."""
        return self.part.state is not PartState.OPEN if self.part else self.phase == "ended"

    @property
    def may_practise(self) -> bool:
        """Return True for a team whose late submissions get verdicts."""
        if self.team is None or self.access.is_closed:
            return False
        return options_of(self.contest).practice_after_end

    @cached_property
    def solved_in_practice(self) -> set[str]:
        """Return the lanes of those problems. Before the first deadline, this costs no query."""
        is_any_over = self.phase == "ended" or any(one.state is PartState.OVER for one in self.parts)
        return self.submissions.solved_in_practice() if is_any_over and self.may_practise else set()

    @cached_property
    def is_only_practice(self) -> bool:
        return is_only_practice(self.contest)

    @cached_property
    def phase(self) -> str:
        """Return before, running or ended."""
        return {Phase.COMING: "before", Phase.OPEN: "running", Phase.OVER: "ended"}[self.window.phase(self.now)]

    @cached_property
    def is_postponed(self) -> bool:
        """Return True while a tool has paused the countdown. The stored times then mean nothing, nor does the end of the practice."""
        row = self.contest
        start = row.closes_at if row.practice_for_id else row.opens_at
        return start is not None and start > self.now + SOON and countdown_pause_of(row.practice_for or row) is not None

    @property
    def stage(self) -> str:
        """Return a text that changes when an open page must be loaded again."""
        if self.phase == "before" and self.window.start:
            return f"before {int(self.window.start.timestamp())}"
        # The rule for late work reads differently on each day.
        states = [f"{one.state}{one.lateness.days}" if one.lateness else one.state for one in self.parts]
        hidden = ["hidden" for _ in self.hidden_problems]
        return " ".join([self.phase, *(states if self.part else []), *hidden])

    @cached_property
    def seconds_left(self) -> int | None:
        """Return the seconds until the start or, once it runs, that teams still have; None when there is neither."""
        if self.is_postponed:
            return None
        goal = self.window.start if self.phase == "before" else self.window.end
        if self.part:
            goal = self.part.deadline
        return None if goal is None or goal <= self.now else max(0, int((goal - self.now).total_seconds()) - self.still)

    @property
    def still(self) -> int:
        """Return for how many seconds the contest's clock stands still from now on."""
        return int((self.stopped.ends_at - self.now).total_seconds()) if self.stopped else 0

    @property
    def clock(self) -> str:
        """Return the time left as 2:21:48, or from two days on as 6 d 2:21:48. The page's script lets it tick."""
        left = self.seconds_left or 0
        days = left // DAY if left >= 2 * DAY else 0
        return f"{f'{days} d ' if days else ''}{left // 3600 - 24 * days}:{left // 60 % 60:02}:{left % 60:02}"


def own_board(viewer: Viewer, shown: Board) -> Board:
    """Return the scoreboard with the team's own results. `shown` is the one that the team may see of all teams."""
    if viewer.access.ranking:
        return shown
    whole = viewer.whole_board
    # That board knows every team's results, and its maxima would tell of them.
    entry = whole.rows.entries.get(str(viewer.team.id)) if viewer.team else None
    own = list(entry.stored.results()) if entry else []
    problems = dict(shown.problems)
    for balloon in shown.balloons:
        if not balloon.is_withheld:
            problems[balloon.id] = problems[balloon.id].seeing(result for lane, _, result in own if lane == balloon.id)
    return replace(whole, problems=problems, balloons=shown.balloons)


def viewer_of(request: HttpRequest, slug: str) -> Viewer:
    """Return who asks for this contest. One that they may not know of is answered like an unknown one.

    Raises LoginNeeded without a login, else Http404. Raises Confined for a team outside its room.
    """
    if is_for_newcomers(request):
        return _newcomer(request, Activity.objects.select_related("options").get(slug=slug))
    viewer = viewer_from_afar(request.user, slug)
    if viewer.team:
        note_visit(request, request.user, slug)
        # After the access was read, or the start could fall between the two.
        require_in_room(request, viewer.team, request.user)
    return viewer


def viewer_from_afar(user: Any, slug: str) -> Viewer:
    """Return the same reader for a page that shows only the contest's times. That is no visit, and needs no room."""
    # A team always knows its contest.
    if user.is_authenticated and (teams := _teams(slug, user.pk)):
        (team,) = teams
        reading = ClockReading(team.now, time.monotonic())
        return _viewer(team.activity, Role.TEAM, team, reading, may_be_interrupted=team.is_interrupted)
    contest = known_contest(user, slug)
    if contest is None:
        raise Http404 if user.is_authenticated else LoginNeeded
    return _viewer(contest, _role_of(user, contest), None)


def viewer_as(team: Participant) -> Viewer:
    """Return the reader that this team is on its own pages."""
    return _viewer(team.activity, Role.TEAM, team)


@prepared
def _teams(slug: Parameter, account: Parameter) -> QuerySet[Any]:
    """Return an account's team with its contest. `now` is the clock, and `is_interrupted` says if the contest has any interruption."""
    teams = Participant.objects.filter(activity__slug=slug, user=account).order_by()
    interruptions = Interruption.objects.filter(activity=OuterRef("activity"))
    teams = teams.select_related("disqualification", "unlisted", "activity__options")
    return teams.annotate(now=Clock(), is_interrupted=Exists(interruptions))


@prepared
def interruptions_of(contest: Parameter) -> QuerySet[Interruption]:
    """Return the interruptions of a contest in their order."""
    return Interruption.objects.filter(activity=contest).order_by("starts_at")


def _viewer(
    contest: Activity,
    role: Role,
    team: Participant | None,
    reading: ClockReading | None = None,
    *,
    may_be_interrupted: bool = True,
) -> Viewer:
    own = team.id if team else None
    times = contest.timetable(own)
    reading = reading or read_clock()
    now = reading.now
    secret = secret_lanes_of(contest, own, at=now)
    access = access_to(contest, role, at=now, team=own, timetable=times, secret_lanes=secret)
    interruptions = interruptions_of(contest.id) if may_be_interrupted else []
    stopped = contest.interruption_at(now) if interruptions else None
    return Viewer(contest, role, team, access, now, stopped, times, reading=reading).having(interruptions=interruptions)


def _newcomer(request: HttpRequest, contest: Activity) -> Viewer:
    """Return a team that is in no table, so that nothing of any team can be found for it."""
    request.user = User(username=Blank.NAME.mark)
    team = Participant(activity=contest, user=request.user, name=Blank.NAME.mark)
    return _viewer(contest, Role.TEAM, team).having(admission=Admission.ADMITTED)


def _role_of(user: Any, contest: Activity) -> Role:
    """Return the role of a reader who takes no part."""
    if not reaches(limit_of(user), contest):
        return Role.PUBLIC
    if may(user, JURY):
        return Role.JURY
    return Role.HELPER if any(may(user, permission) for permission in HELPER) else Role.PUBLIC
