"""The one rule of who sees what of a contest and when a team may work. Every page, document and feed asks it."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from enum import StrEnum
from typing import Protocol, Self
from uuid import UUID

from django.db.models import Q, TextChoices

from config.shared.database import Clock
from contests.standings.compute import MINUTE
from contests.standings.late import LatePenalty
from contests.standings.timetable import Part, Phase, Timetable, Window


class Role(StrEnum):
    """The role in which a reader looks at a contest."""

    PUBLIC = "public"
    """Anybody, without logging in; also an account that does not take part."""
    TEAM = "team"
    """A participant of this contest."""
    HELPER = "helper"
    """An operator who answers clarifications or brings balloons: sees what the teams see."""
    JURY = "jury"
    """An operator with the right to see this contest's submissions, who looks at the teams' and the public's pages."""


class Feedback(TextChoices):
    """The level of feedback that teams get on secret tests."""

    VERDICT = "verdict", "The verdict only"
    FIRST_FAILED = "first failed", "The verdict and the number of the first failed test"
    SUBTASKS = "subtasks", "The result of each subtask"
    EVERYTHING = "everything", "The result, time and memory of each test"
    FAILED_TEST = "failed test", "The result of each test, and the input and output of one failed test for each problem"
    EACH_FAILED_TEST = "each failed test", "The result of each test, and the input and output of each submission's first failed test"
    EXAM = "exam", "Exam: only the samples' results, until everybody has finished"


WITH_TEST_DATA = (Feedback.FAILED_TEST, Feedback.EACH_FAILED_TEST)


@dataclass(frozen=True, slots=True)
class FeedbackAccess:
    """The details of a judgement that a reader sees besides the verdict, the compiler's words and points that the ranking counts."""

    samples: bool = False
    first_failed: bool = False
    """Also the progress of judging, which stops at that test."""
    subtasks: bool = False
    """Also a score that the ranking does not count: it tells which subtasks passed."""
    tests: bool = False
    """The result, time and memory of each secret test."""
    failed_test_data: bool = False
    """The input and the outputs of the first failed test, even if it is secret."""
    each_failed_test: bool = False
    """Without this, a team gets the data of only one secret test of a problem while anybody's work on it can count."""


def feedback_for(level: str, role: Role) -> FeedbackAccess:
    """Return what this role learns, at a contest's level of feedback, of a judgement whose verdict it may see."""
    if role is Role.JURY or level in (Feedback.EVERYTHING, Feedback.EXAM, *WITH_TEST_DATA):
        return FeedbackAccess(
            samples=True,
            first_failed=True,
            subtasks=True,
            tests=True,
            failed_test_data=level in WITH_TEST_DATA,
            each_failed_test=level == Feedback.EACH_FAILED_TEST,
        )
    return FeedbackAccess(level != Feedback.VERDICT, first_failed=level == Feedback.FIRST_FAILED, subtasks=level == Feedback.SUBTASKS)


def level_for_newcomers(level: str) -> str:
    """Return the feedback of a contest's copy for practice. A secret test's data is only for the director's own teams."""
    if level in (Feedback.EXAM, *WITH_TEST_DATA):
        return Feedback.EVERYTHING
    return level


def withheld_parts(level: str, timetable: Timetable, *, at: datetime) -> frozenset[str]:
    """Return the parts whose verdicts and points only the jury's own pages show: in an exam, those in which any team can still work.

    A team that has finished waits too, because it could tell the others what is right.
    """
    if level != Feedback.EXAM:
        return frozenset()
    return frozenset(part.id for part in timetable.parts if not timetable.is_over(part, at=at))


class Scheduled(Protocol):
    """A contest or one of its rounds."""

    @property
    def id(self) -> UUID: ...
    @property
    def opens_at(self) -> datetime | None: ...
    @property
    def closes_at(self) -> datetime | None: ...


class ScheduledPart(Scheduled, Protocol):
    """A part of a contest."""

    @property
    def position(self) -> int: ...
    @property
    def title(self) -> str: ...


class ProblemInPart(Protocol):
    """A problem of a contest."""

    @property
    def lane_id(self) -> UUID: ...
    @property
    def round(self) -> Scheduled: ...


def window_of(*parts: Scheduled) -> Window:
    """Return when a team may work in a contest, or in a contest and one of its rounds: the time that all of them share."""
    return Window.shared_by(*(Window(part.opens_at, part.closes_at) for part in parts))


def part_of(contest: Scheduled, part: ScheduledPart, *, minutes: int | None, late: LatePenalty | None = None) -> Part:
    """Return a part as the timetable has it. `minutes` is the length of each team's window."""
    length = minutes * MINUTE if minutes else None
    return Part.within(
        window_of(contest), window_of(part), id_=str(part.id), position=part.position, title=part.title, length=length, late=late
    )


class Timed(Scheduled, Protocol):
    """The times of a contest, stored or planned."""

    @property
    def created_at(self) -> datetime: ...
    @property
    def freeze_at(self) -> datetime | None: ...
    @property
    def thaw_at(self) -> datetime | None: ...

    def timetable(self, team: UUID | None = None) -> Timetable:
        """Read when teams may work."""


class Times(Timed, Protocol):
    """The facts of a contest that the rule needs; `contests.models.Activity` has it."""

    public: bool
    scoreboard_hidden: bool

    @property
    def feedback_level(self) -> str: ...
    @property
    def lets_anybody_practise(self) -> bool: ...
    @property
    def is_confined(self) -> bool: ...
    @property
    def original(self) -> Times | None: ...

    def parts_in_original(self) -> Mapping[UUID, Scheduled | None]:
        """Read where the original has each problem of its copy for practice."""


@dataclass(frozen=True, slots=True)
class Access:
    """The parts of a contest that one role sees at one moment.

    `frozen_since`: results of submissions sent from then on are not shown, however long ago they were judged. A team sees its
    own all the same.
    """

    contest: bool
    problems: bool
    scoreboard: bool
    frozen_since: datetime | None
    early: bool = False
    """True for the jury: statements can be read and printed before their round begins."""
    sealed: frozenset[str] = frozenset()
    """The rounds that have begun, but only for teams that started their windows. This reader learns nothing of them."""
    cancelled: frozenset[str] = frozenset()
    """The rounds that never open, because the contest ends first."""
    coming: frozenset[str] = frozenset()
    """The rounds that have not begun."""
    withheld: frozenset[str] = frozenset()
    """The rounds of an exam whose results are not shown yet, not even to the team that sent the submission."""
    hidden_lanes: frozenset[UUID] = frozenset()
    """The problems of a copy for practice that the public cannot read in its original."""
    is_closed: bool = False
    """True in a copy whose original is not open for practice now. It takes no program, and shows no verdict."""
    is_outside: bool = False
    """True for a visitor while teams can work in a confined contest. Any team could be that visitor, at home."""
    secret_lanes: frozenset[UUID] = frozenset()
    """The problems that another contest keeps secret from this reader. `contests.visibility.hidden_twins` finds them."""

    @property
    def statements(self) -> bool:
        """Return True when statements may be read."""
        return self.problems or self.early

    @property
    def ranking(self) -> bool:
        """Return True when no result is hidden: only then published results may be read."""
        return self.scoreboard and self.frozen_since is None and not self.sealed and not self.withheld

    def shows_results(self, part: UUID | str) -> bool:
        """Return True if a team may learn the verdicts and points of its own submissions in this part."""
        return str(part) not in self.withheld

    def shows(self, round_: Scheduled, *, at: datetime) -> bool:
        """Return True when the problems of this round may be read."""
        is_withheld = str(round_.id) in self.sealed or str(round_.id) in self.cancelled
        return self.early or (self.problems and has_started(round_, at=at) and not is_withheld)

    def hides_part(self, part: UUID | str) -> bool:
        """Return True if the problems of this round could not be read at the moment for which this access was found."""
        if self.early:
            return False
        return not self.problems or any(str(part) in hidden for hidden in (self.coming, self.sealed, self.cancelled))

    def shows_problem(self, problem: ProblemInPart, *, at: datetime) -> bool:
        """Return True when this problem may be read."""
        if problem.lane_id in self.hidden_lanes and not self.early:
            return False
        return self.shows(problem.round, at=at) and not self.shows_only_letter(problem)

    def shows_only_letter(self, problem: ProblemInPart) -> bool:
        """Return True for a problem that keeps its column on the scoreboard, although it may not be read."""
        return self.is_outside or problem.lane_id in self.secret_lanes

    def to_standings(self) -> Self:
        """Return the access that a scoreboard needs. It may hang on a wall, so the jury sees no problem early on it."""
        return replace(self, early=False)

    def to_own_results(self) -> Self:
        """Return the access that a team has to its own results: neither a freeze nor a hidden scoreboard hides them, only an exam."""
        return replace(self, scoreboard=True, frozen_since=None)


EVERYTHING = Access(contest=True, problems=True, scoreboard=True, frozen_since=None, early=True)
"""The jury's own pages show everything at any time."""


def access_to(
    contest: Times,
    role: Role,
    *,
    at: datetime,
    team: UUID | None = None,
    timetable: Timetable | None = None,
    secret_lanes: frozenset[UUID] = frozenset(),
) -> Access:
    """Return what this role sees of the contest's own site at this moment. Results are the same for the jury as for the public.

    Without `team`, a team is one that has started no window. A caller that has read the team's `timetable` passes it.
    A caller that shows problems to a reader passes that reader's `secret_lanes`. They hide nothing from operators.
    """
    times = timetable or contest.timetable(team)
    begun = [part for part in times.parts if part.period.phase(at) is not Phase.COMING and not part.is_cancelled]
    sealed = frozenset(part.id for part in begun if role is not Role.HELPER and times.is_sealed(part, str(team), at=at))
    seen = role is not Role.PUBLIC or contest.public
    is_let_in = seen and not 0 < len(sealed) == len(begun)
    access = Access(
        contest=seen,
        problems=is_let_in and has_started(contest, at=at),
        scoreboard=is_let_in and not contest.scoreboard_hidden,
        frozen_since=contest.freeze_at if is_frozen(contest, at=at, timetable=times) else None,
        early=role is Role.JURY,
        sealed=sealed,
        cancelled=frozenset(part.id for part in times.parts if part.is_cancelled),
        coming=frozenset(part.id for part in times.parts if part.period.phase(at) is Phase.COMING),
        withheld=withheld_parts(contest.feedback_level, times, at=at),
        is_outside=role is Role.PUBLIC and contest.is_confined and not times.is_over(at=at),
        secret_lanes=secret_lanes if role in (Role.PUBLIC, Role.TEAM) else frozenset(),
    )
    if original := contest.original:
        return _within_original(access, contest, original, at=at)
    return access


def _within_original(access: Access, copy: Times, original: Times, *, at: datetime) -> Access:
    """Take from the access to a copy for practice all that its original keeps from the public at this moment."""
    times = original.timetable()
    public = access_to(original, Role.PUBLIC, at=at, timetable=times)
    hidden = set()
    for lane, part in copy.parts_in_original().items():
        if part is None or public.is_outside or not public.shows(part, at=at):
            hidden.add(lane)
    return replace(
        access,
        problems=access.problems and public.problems,
        hidden_lanes=frozenset(hidden),
        is_closed=not is_open_for_practice(original, times, at=at),
    )


def is_open_for_practice(contest: Times, timetable: Timetable, *, at: datetime) -> bool:
    """Return True if any account can practise on its problems: everybody sees it, and no team has time left."""
    if not (contest.public and contest.lets_anybody_practise):
        return False
    return has_ended(contest, at=at) and timetable.is_over(at=at)


def access_of_the_hall(contest: Times, *, at: datetime, frozen_since: datetime | None) -> Access:
    """Return the results that may be shown in the hall, where every team sees them. An exam's are not among them."""
    if not is_exam(contest):
        return replace(EVERYTHING, frozen_since=frozen_since)
    withheld = withheld_parts(contest.feedback_level, contest.timetable(), at=at)
    return replace(EVERYTHING, frozen_since=frozen_since, withheld=withheld)


def is_exam(contest: Times) -> bool:
    return contest.feedback_level == Feedback.EXAM


def who_sees_the_scoreboard(contest: Times, *, at: datetime) -> str:
    """Return the beginning of a sentence about the scoreboard: who sees it, with the verb. It is to be `worded`."""
    if not contest.scoreboard_hidden and access_to(contest, Role.TEAM, at=at).sealed:
        return "Only the $jury and $teams that have started see"
    if access_to(contest, Role.PUBLIC, at=at).scoreboard:
        return "Everybody sees"
    return "Only $teams and $jury see" if access_to(contest, Role.TEAM, at=at).scoreboard else "Only the $jury sees"


def has_started(contest: Scheduled, *, at: datetime) -> bool:
    """Return True from the start on. What has no start time has always been open."""
    return window_of(contest).phase(at) is not Phase.COMING


def has_ended(contest: Scheduled, *, at: datetime) -> bool:
    """Return True from the end on. The end itself is too late."""
    return window_of(contest).has_ended(at)


def is_over(contest: Timed, *, at: datetime) -> bool:
    """Return True once no team can work any more. Extra time and late work can outlast the end."""
    return has_ended(contest, at=at) and contest.timetable().is_over(at=at)


def started_now(path: str = "") -> Q:
    """Return `has_started` as a query's condition. `path` leads to the contest or round, as in "round__"."""
    return Q(**{f"{path}opens_at": None}) | Q(**{f"{path}opens_at__lte": Clock()})


def in_exam_mode(path: str = "") -> Q:
    """Return the condition that the contest at this path is an exam."""
    return Q(**{f"{path}options__feedback": Feedback.EXAM})


def ended_now(path: str = "") -> Q:
    """Return `has_ended` as a query's condition."""
    return Q(**{f"{path}closes_at__isnull": False, f"{path}closes_at__lte": Clock()})


def clock_start(contest: Timed) -> datetime:
    """Return the moment from which contest time counts."""
    return window_of(contest).start or contest.created_at


def is_revealed_early(contest: Timed, *, at: datetime) -> bool:
    """Return True if the contest still runs, and its freeze is over."""
    return contest.thaw_at is not None and contest.thaw_at <= at and not has_ended(contest, at=at)


def is_frozen(contest: Timed, *, at: datetime, timetable: Timetable | None = None) -> bool:
    """Return True from the freeze on, until the results are shown. The end of the contest does not end the freeze.

    Results that are due after the end wait for the last team with extra time.
    """
    if contest.freeze_at is None or contest.freeze_at > at:
        return False
    if contest.thaw_at is None or contest.thaw_at > at:
        return True
    return has_ended(contest, at=contest.thaw_at) and (timetable or contest.timetable()).overtime_until(at) is not None
