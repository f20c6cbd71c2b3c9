"""The model of a contest: what was sent, judged and ruled. It shares no code with the product."""

from dataclasses import dataclass, field
from datetime import datetime, timedelta
from typing import NamedTuple

from tests.system.jury.packages import Package, Shape
from tests.system.jury.runner import Report
from tests.system.jury.timetable import Timetable

INSTANT = timedelta(microseconds=1)


class Version(NamedTuple):
    """A package of a problem. Two versions have the same one of `identities` where they have the same subtask.

    They have the same package and `corrections` if they judge alike.
    """

    package: Package
    identities: tuple[tuple[int, int], ...]
    corrections: tuple[str, ...]
    """The expected outputs that were typed in since the package came."""

    def judges_like(self, other: Version) -> bool:
        return (self.package, self.corrections) == (other.package, other.corrections)


@dataclass
class Problem:
    """`name` is the letter that it had first, and stays in its title."""

    id: str
    letter: str
    part: str
    name: str = ""
    hides_output: bool = False
    points: float = 100
    time_ms: int | None = None
    """The contest's own time limit."""
    versions: list[Version] = field(default_factory=list)

    @property
    def package(self) -> Package:
        return self.versions[-1].package

    @property
    def worth(self) -> float | None:
        return self.points if self.package.shape is Shape.PASS_FAIL else self.package.highest_score

    def replace(self, package: Package, corrections: tuple[str, ...] = ()) -> None:
        """A subtask stays the same one if it keeps its points and inputs, or if all names and points stay."""
        known = {}
        for version in self.versions:
            known |= dict(zip(version.package.contents, version.identities, strict=True))
        identities = [known.get(content) for content in package.contents]
        is_corrected = bool(self.versions) and package.outline == self.package.outline
        for position in (position for position, identity in enumerate(identities) if identity is None):
            before = self.versions[-1].identities[position] if is_corrected else None
            identities[position] = before if before and before not in identities else (len(self.versions), position)
        self.versions.append(Version(package, tuple(identities), corrections))


@dataclass(eq=False)
class Rejudging:
    id: str
    state: str
    """counts, on hold, applied or discarded"""


class Judging(NamedTuple):
    report: Report
    version: Version
    rejudging: Rejudging | None
    time_ms: int | None


class Ruling(NamedTuple):
    """A verdict by hand. `points` are one total or one for each subtask, given when the problem had this `worth` and `version`."""

    verdict: str
    points: tuple[float, ...]
    worth: float | None
    version: Version


class Grade(NamedTuple):
    """A grade by hand for a whole cell, given when the problem had this `worth`. Without `points` the team is excused."""

    points: float | None
    worth: float | None
    at: datetime


@dataclass(eq=False)
class Submission:
    """`edition` is the number of the problem's version at the time of sending, from 0."""

    id: str
    name: str
    team: str
    problem: Problem
    edition: int
    at: datetime
    is_late: bool
    is_left_out: bool
    is_left_out_as_late: bool
    judgings: list[Judging] = field(default_factory=list)
    ruling: Ruling | None = None

    def __str__(self) -> str:
        return f"{self.name} ({self.team}, {self.problem.letter})"

    @property
    def judging(self) -> Judging | None:
        """Return the newest judging that no rejudging holds back."""
        free = [one for one in self.judgings if one.rejudging is None or one.rejudging.state in {"counts", "applied"}]
        return free[-1] if free else None

    @property
    def verdict(self) -> str | None:
        if self.ruling:
            return self.ruling.verdict
        return self.judging.report.verdict if self.judging else None


@dataclass
class Contest:
    """`scoring` is icpc, subtasks, best or last. `teams` holds each team's id by its name."""

    scoring: str
    hides_scoreboard: bool
    times: Timetable
    teams: dict[str, str] = field(default_factory=dict)
    problems: list[Problem] = field(default_factory=list)
    submissions: list[Submission] = field(default_factory=list)
    rejudgings: list[Rejudging] = field(default_factory=list)
    is_class: bool = False
    is_exam: bool = False
    grades: dict[tuple[str, str], Grade] = field(default_factory=dict)
    """By the team's name and the problem's id."""
    shows_solutions: bool = False
    read_solutions: set[str] = field(default_factory=set)
    """The ids of the problems whose model solution a team has opened."""

    @property
    def disqualified(self) -> set[str]:
        return self.times.disqualified

    def letters_for(self, team: str | None, now: datetime) -> set[str]:
        """Return the problems that a team, or the public, may read."""
        return {problem.letter for problem in self.problems if self.times.shows(problem.part, team, now)}

    def solutions_for(self, team: str | None, now: datetime) -> set[str]:
        """Return the problems whose model solution a team, or the public, may read."""
        if team is None or not self.shows_solutions:
            return set()
        return {problem.letter for problem in self.problems if now >= self.times.last_end(problem.part)} & self.letters_for(team, now)

    def withheld(self, now: datetime) -> set[str]:
        """Return the problems of an exam that somebody can still work on."""
        if not self.is_exam:
            return set()
        running = {part for part in self.times.parts if now < self.times.last_end(part)}
        return {problem.letter for problem in self.problems if problem.part in running}

    def share_kept(self, submission: Submission) -> float:
        """Return the share of its points that a submission keeps as late work."""
        return 1 - self.times.deduction(submission.team, submission.problem.part, submission.at) / 100

    def sent_at(self, submission: Submission) -> datetime:
        """Return when a submission is taken as sent. A late one that the jury lets count came just before the end."""
        team, part = submission.team, submission.problem.part
        if not submission.is_late:
            return submission.at
        has_own_time = self.times.start_of(team, part) or self.times.extra_of(team, part)
        takes_late_work = len(self.times.late_days(team, part)) > 1
        end = self.times.closing(team, part) if has_own_time or takes_late_work else self.times.end
        return min(submission.at, end - INSTANT)

    def is_in_time(self, submission: Submission) -> bool:
        """Return True if a submission was sent within its team's time, as that is now."""
        team, part = submission.team, submission.problem.part
        start = self.times.start_of(team, part) if self.times.parts[part].window else self.times.opening(part)
        return start is not None and start <= submission.at < self.times.closing(team, part)

    def counts(self, submission: Submission) -> bool:
        team, part = submission.team, submission.problem.part
        start = max(self.times.start, self.times.start_of(team, part) or self.times.start)
        is_in_time = submission.is_late or submission.at < self.times.closing(team, part)
        return not submission.is_left_out and is_in_time and self.sent_at(submission) >= start

    def clock_of(self, submission: Submission) -> timedelta:
        """Return the time on the team's own clock."""
        start = self.times.start_of(submission.team, submission.problem.part) or self.times.start
        return self.times.played(self.sent_at(submission)) - self.times.played(start)
