"""What a team learns of its own submissions. Its pages, streams and APIs get them from here, without what it must not see.

Code above this need not know of exams: if it forgets one, it shows a submission without a verdict.
"""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import datetime
from enum import Enum, auto
from functools import cached_property
from uuid import UUID

from django.db.models import Count, F, Func, OuterRef, QuerySet, Subquery, prefetch_related_objects

from config.shared.database import database_now
from config.shared.prepared import InArray, Parameter, prepared
from contests.models import AFTER_THE_END, Activity, Assignment, ContestSubmission, Participant, SubmissionKind, options_of
from contests.models.submissions import ContestSubmissionQuerySet
from contests.standings import Scoring
from contests.standings.timetable import Timetable
from contests.visibility.access import Access, Feedback, FeedbackAccess, Role, access_to, feedback_for, withheld_parts
from contests.visibility.lookups import attempts, listed, page_before
from judging.errors import NotFound
from judging.models import Job, Submission, SubmissionFile
from judging.rules.states import JobState
from runners.agent.rules.verdicts import Verdict

BEFORE_ANY_TEST = frozenset({Verdict.COMPILATION_ERROR, Verdict.POLICY_VIOLATION})
"""With these verdicts the program ran on no test, so they tell nothing about the secret ones."""
WITHOUT_VERDICT = (SubmissionKind.TOO_LATE, SubmissionKind.NOT_COUNTED)


class Sight(Enum):
    """How much a team learns of one submission."""

    ARRIVAL = auto()
    """Only that it came. It does not count, or its problem is hidden again, or it is practice that gets no verdict now."""
    SAMPLES = auto()
    """Whether it waits, whether it compiled, and the samples: an exam is not over for everybody."""
    RESULT = auto()
    """Its verdict, and what the contest's level of feedback allows."""


@dataclass(frozen=True)
class Secrecy:
    """What is hidden from one reader at one moment."""

    contest: Activity
    timetable: Timetable
    access: Access
    role: Role = Role.TEAM

    @cached_property
    def feedback(self) -> FeedbackAccess:
        """Return the details that the reader gets of a submission whose result it sees."""
        return feedback_for(self.contest.feedback_level, self.role)

    @property
    def is_examined(self) -> bool:
        """Return True for a team in an exam, also after its end."""
        return self.role is not Role.JURY and self.contest.feedback_level == Feedback.EXAM

    @cached_property
    def contested(self) -> frozenset[UUID]:
        """Return the lanes in which the verdicts of practice wait until every team has finished."""
        times = self.timetable
        # Most contests have no personal time, and need not read the clock.
        if self.role is Role.JURY or not (times.starts or times.extras):
            return frozenset()
        parts = contested_parts(times, at=database_now())
        problems = Assignment.objects.filter(round__in=[UUID(part) for part in parts]).only("round", "lane", "submission_limit").order_by()
        return frozenset(one.lane_id for one in problems if is_contested(self.contest, one, parts))

    @property
    def version(self) -> tuple[object, ...]:
        """Return values that change with what is hidden."""
        hidden = sorted(self.access.withheld), sorted(self.contested), sorted(self.access.hidden_lanes), self.access.is_closed
        return self.feedback, options_of(self.contest).simplified_verdicts, *hidden

    def sight(self, part: UUID | str, *, late_lane: UUID | None) -> Sight:
        """Return the sight of submissions in this part. `late_lane` is their lane if they came after the team's end."""
        if late_lane and self._hides_practice(late_lane):
            return Sight.ARRIVAL
        return Sight.RESULT if self.access.shows_results(part) else Sight.SAMPLES

    def was_withheld(self, part: UUID, *, at: datetime) -> bool:
        """Return True if an exam hid this part's results at an earlier moment."""
        return str(part) in withheld_parts(self.contest.feedback_level, self.timetable, at=at)

    def shows_one_test(self, sent: ContestSubmission) -> bool:
        """Return True while the team gets the data of only one secret test of this submission's problem.

        Otherwise it could collect them all, and a table of their answers would earn full points for it or for a classmate.
        """
        if self.role is Role.JURY or not self.feedback.failed_test_data or self.feedback.each_failed_test:
            return False
        # A contest can have the problem in several parts.
        uses = Assignment.objects.filter(round__activity=self.contest, problem__assignments__lane=sent.lane_id)
        parts = {str(part) for part in uses.values_list("round", flat=True)}
        now = database_now()
        return not all(self.timetable.is_over(part, at=now) for part in self.timetable.parts if part.id in parts)

    def _hides_practice(self, lane: UUID) -> bool:
        if self.role is Role.JURY:
            return False
        return self.access.is_closed or lane in self.access.hidden_lanes or lane in self.contested

    def sight_of(self, sent: ContestSubmission) -> Sight:
        if self.role is not Role.JURY and (sent.kind in WITHOUT_VERDICT or self.access.hides_part(sent.part_id)):
            return Sight.ARRIVAL
        return self.sight(sent.part_id, late_lane=sent.lane_id if sent.kind in AFTER_THE_END else None)

    def redact(self, sent: ContestSubmission, jobs: Sequence[Job] = ()) -> None:
        """Give a submission these attempts, and take from it all that the reader must not see."""
        sight = self.sight_of(sent)
        sent.attempts = list(jobs)
        sent.contested = sight is Sight.ARRIVAL
        sent.is_withheld = not self.access.shows_results(sent.part_id)
        if sight is Sight.RESULT:
            return
        if sent.kind in WITHOUT_VERDICT and not sent.is_withheld:
            keep_only_states(sent, jobs)
            return
        counting = next((job for job in jobs if job.id == sent.job_id and sight is Sight.SAMPLES), None)
        result = None if sent.voided else getattr(counting, "result", None)
        _remove_result(sent)
        # The runner's word, never one that the jury set by hand.
        if result and result.verdict in BEFORE_ANY_TEST:
            sent.verdict = result.verdict
        if sent.state == JobState.QUEUED:
            sent.place_in_line = counting
        elif sent.is_withheld and sent.state != JobState.RUNNING:
            # That judging failed would tell that the program reached a test with a broken checker.
            sent.state = JobState.COMPLETED.value


def keep_only_states(sent: ContestSubmission, jobs: Sequence[Job]) -> None:
    """Take every result from a submission, and leave its attempts. A program can still wait until it is judged."""
    _remove_result(sent)
    for job in jobs:
        Job._meta.get_field("result").set_cached_value(job, None)
    sent.attempts = list(jobs)


def _remove_result(sent: ContestSubmission) -> None:
    sent.attempts = []
    sent.job = sent.result = sent.manual_verdict = None
    sent.attempt = sent.verdict = sent.score = sent.max_score = None
    sent.subtasks = []
    sent.measure = ""
    sent.by_hand = sent.by_own_judge = sent.voided = False


def contested_parts(times: Timetable, *, at: datetime) -> set[str]:
    """Return the parts in which one team's time can be over while that of another goes on."""
    if not (times.starts or times.extras):
        return set()
    ends = {part.id: times.whole(part).end for part in times.parts}
    return {part for part, end in ends.items() if end and end > at}


def is_contested(contest: Activity, problem: Assignment, parts: Collection[str]) -> bool:
    """Return True if a team gets no verdict for this problem after its own end. `parts` are the `contested_parts`.

    It could try programs for the others. That gains nothing where tries are free, so there practice goes on.
    """
    if str(problem.round_id) not in parts:
        return False
    tries_cost_time = contest.scoring in (Scoring.ICPC, Scoring.POINTS_AND_TIME)
    tries_are_free = problem.submission_limit is None and not tries_cost_time
    return not (tries_are_free and options_of(contest).practice_after_end)


@dataclass(frozen=True)
class OwnSubmissions:
    """A team's submissions as it may read them, the newest first."""

    team: Participant
    secrecy: Secrecy

    @classmethod
    def of(cls, team: Participant) -> OwnSubmissions:
        """Return them as they are now. A page has them in `viewer.submissions`."""
        contest = team.activity
        timetable = contest.timetable(team.id)
        access = access_to(contest, Role.TEAM, at=database_now(), team=team.id, timetable=timetable)
        return cls(team, Secrecy(contest, timetable, access))

    def one(self, submission: UUID) -> ContestSubmission:
        """Raises NotFound: foreign, unknown and deleted are one answer."""
        rows = _one(self.secrecy.contest.id, self.team.id, submission)
        if not rows:
            raise NotFound
        rows[0].contest = self.secrecy.contest
        prefetch_related_objects(rows, "submission__files__file")
        (found,) = self._redacted(rows, is_brief=False)
        return found

    def some(self, submissions: Collection[UUID]) -> list[ContestSubmission]:
        """Return those of these that are the team's."""
        return self._redacted(list(self._whole_rows().filter(id__in=submissions)), is_brief=False)

    def page(self, before: UUID | None) -> list[ContestSubmission]:
        """Return the next page, older than the one named. Raises NotFound."""
        rows = page_before(self._whole_rows(), before, among=self.team.submissions.all())
        return self._redacted(rows, is_brief=False)

    def latest(self, count: int, *, lane: UUID | None = None) -> list[ContestSubmission]:
        """Return the newest few, or those to one problem, with only the columns that a list on a page needs."""
        rows = _latest(self.team.activity_id, self.team.id, lane, count=count, in_one_lane=lane is not None)
        return self._redacted(rows, is_brief=True)

    def count(self) -> int:
        return sum(count for (count,) in _counted(self.team.activity_id, self.team.id))

    def solved_in_practice(self) -> set[str]:
        """Return the lanes in which practice got all points, as far as the team may know."""
        sent = self.secrecy.contest.submissions.filter(
            team=self.team.id,
            kind=SubmissionKind.PRACTICE,
        )
        solved = sent.with_all_points().values_list("part", "lane")
        return {str(lane) for part, lane in solved if self.secrecy.sight(part, late_lane=lane) is Sight.RESULT}

    def _whole_rows(self) -> ContestSubmissionQuerySet:
        found = _listed(self.secrecy.contest.submissions.filter(team=self.team.id))
        return found.select_related("assignment", "lane").prefetch_related("submission__files__file")

    def _redacted(self, rows: list[ContestSubmission], *, is_brief: bool) -> list[ContestSubmission]:
        jobs = _attempts_of([sent.id for sent in rows], is_brief=is_brief) if rows else []
        for sent in rows:
            self.secrecy.redact(sent, [job for job in jobs if job.submission_id == sent.id])
        return rows


def _listed(found: ContestSubmissionQuerySet) -> ContestSubmissionQuerySet:
    """Each gets the `file_name` of its first file."""
    files = SubmissionFile.objects.filter(submission=OuterRef("id")).order_by("position")
    return listed(found).annotate(file_name=Subquery(files.values("file_name")[:1]))  # type: ignore[no-redef]


@prepared
def _one(contest: Parameter, team: Parameter, submission: Parameter) -> ContestSubmissionQuerySet:
    found = ContestSubmission.objects.filter(contest=contest, team=team, id=submission)
    return _listed(found).select_related("assignment", "lane")


@prepared
def _latest(contest: Parameter, team: Parameter, lane: Parameter, *, count: int, in_one_lane: bool) -> ContestSubmissionQuerySet:
    # The queue's rows choose the ids, because each use of the view takes long to plan.
    lanes = Assignment.objects.filter(round__activity=contest).values("lane")
    sent = Submission.objects.filter(author=team, lane__in=lanes, deleted_at=None)
    if in_one_lane:
        sent = sent.filter(lane=lane)
    found = ContestSubmission.objects.among(sent.order_by("-created_at", "-id").values("id")[:count])
    # A list shows little of the queue's row, and reading columns is most of this query's cost.
    own = [field.name for field in ContestSubmission._meta.concrete_fields if field.name != "subtasks"]
    return _listed(found).only(*own, "submission__excluded_at", "submission__excluded_reason")


@prepared
def _attempts_of(submissions: Parameter, *, is_brief: bool) -> QuerySet[Job]:
    """A team never sees an attempt whose result is on hold."""
    # PostgreSQL would plan each call anew if it could see how few they are.
    unseen = Func(submissions, template="(SELECT %(expressions)s)::uuid[]")
    found = attempts().filter(InArray(F("submission"), unseen), aside=False)  # type: ignore[misc]
    if not is_brief:
        return found
    of_job = ["submission", "lane", "attempt", "priority", "place", "state", "token"]
    of_result = ["job", "verdict", "props", "infrastructure_failure", "failure_reason"]
    return found.only(*of_job, *(f"result__{name}" for name in of_result))


@prepared
def _counted(contest: Parameter, team: Parameter) -> QuerySet[ContestSubmission, tuple[int]]:
    found = ContestSubmission.objects.filter(contest=contest, team=team).existing()
    return found.values("team").annotate(count=Count("id")).values_list("count")
