"""Read some teams' submissions for a ranking, each with the verdict that counts."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from sys import intern
from typing import Any, NamedTuple, Self
from uuid import UUID

from django.db.models import F

from config.shared.database import prepared_cursor
from contests.models import ContestSubmission
from contests.scoreboard.facts import PresentVersion, version_points
from contests.standings.compute import Rules, Scoring, Submission
from contests.standings.points import Judged, Measure, VersionPoints, as_configured, identify_subtasks
from contests.standings.published import subtasks_in
from judging.json_documents import read_object
from judging.models import Result

_SUBMISSIONS = """
SELECT * FROM contest_counting_submissions(
    string_to_array(%(teams)s, ',')::uuid[], string_to_array(%(lanes)s, ',')::uuid[], %(subtasks)s)
"""


class StoredSubmission(NamedTuple):
    """A submission and its verdict, whatever the contest's times are. It has `subtasks` only if they can combine with others."""

    id: str
    team: str
    problem: str
    created_at: datetime
    late: bool
    verdict: str | None = None
    score: float | None = None
    max_score: float | None = None
    subtasks: tuple[float, ...] = ()
    by_hand: bool = False
    subtask_ids: tuple[str, ...] = ()
    version: str = ""
    own_verdict: str | None = None
    measure: str = ""

    @property
    def result(self) -> Judged:
        """Return all that its points follow from."""
        return Judged(self.verdict, self.score, self.max_score, self.by_hand, self.version, self.own_verdict, self.measure)

    def unjudged(self) -> StoredSubmission:
        """Return it without its verdict and points."""
        return StoredSubmission(self.id, self.team, self.problem, self.created_at, self.late)

    def timed(self, rules: Rules, start: datetime) -> Submission:
        """Return it on the contest's clock."""
        at = self.created_at - start
        if self.late:
            at = rules.late_at(self.team, self.problem, at)
        points = self.score, self.subtasks, self.max_score, self.by_hand, self.subtask_ids, self.version
        return Submission(self.team, self.problem, at, self.verdict, *points, self.own_verdict, self.measure)

    def with_subtasks(self, scores: Sequence[float], *, version: str, facts: VersionPoints | None) -> Self:
        """Return it with the points of the subtasks of the version that judged it."""
        subtasks = identify_subtasks(scores, self.score, version=version, facts=facts)
        return self._replace(subtasks=tuple(subtasks.values()), subtask_ids=tuple(map(intern, subtasks)))


class Reading(NamedTuple):
    """What decides how a contest's submissions are read. `groups` are those that it configured, by lane."""

    lanes: tuple[str, ...] = ()
    groups: Mapping[str, object] = {}
    combines_subtasks: bool = False

    @classmethod
    def of(cls, versions: Mapping[str, PresentVersion], scoring: Scoring) -> Self:
        """Return the reading for a contest with these problems."""
        groups = {lane: version.config.get("groups") for lane, version in versions.items()}
        return cls(tuple(sorted(versions)), groups, scoring is Scoring.SUBTASKS)

    def identified(self, results: Sequence[ReportedSubtasks]) -> Iterator[StoredSubmission]:
        """Yield each submission with its subtasks."""
        facts = version_points(result.version for result in results if result.scores)
        for sent, scores, version in results:
            if not scores:
                yield sent
                continue
            points = facts.get(version)
            if points is not None:
                points = as_configured(points, {"groups": self.groups[sent.problem]}, version=version)
            yield sent.with_subtasks(scores, version=version, facts=points)


class ReportedSubtasks(NamedTuple):
    """A submission, the points of its subtasks as they were given, and the version that they are of."""

    submission: StoredSubmission
    scores: Sequence[float]
    version: str


def read_submissions(teams: list[str], reading: Reading) -> dict[str, list[StoredSubmission]]:
    """Return each team's submissions that count, the oldest first."""
    values: dict[str, str | bool] = {"teams": ",".join(teams), "lanes": ",".join(reading.lanes), "subtasks": reading.combines_subtasks}
    results = []
    with prepared_cursor() as cursor:
        cursor.execute(_SUBMISSIONS, values)
        for id_, team, lane, at, late, verdict, score, max_score, by_hand, subtasks, version, own, measure in cursor.fetchall():
            sent = StoredSubmission(
                id_,
                intern(team),
                intern(lane),
                at,
                late,
                verdict,
                score,
                max_score,
                by_hand=by_hand,
                version=intern(version),
                own_verdict=own,
                measure=intern(measure),
            )
            results.append(ReportedSubtasks(sent, subtasks or (), version))
    found = defaultdict(list)
    for sent in reading.identified(results):
        found[sent.team].append(sent)
    return found


def as_judged_by(submissions: Sequence[StoredSubmission], jobs: Mapping[str, UUID | None], reading: Reading) -> list[StoredSubmission]:
    """Return submissions as if other attempts counted: `jobs` has the job of each, or None for no verdict. A verdict by hand stays."""
    results = _results_of([job for job in jobs.values() if job])
    by_job = {result.job_id: result for result in results}
    replaced = []
    for sent in submissions:
        if sent.id not in jobs or sent.by_hand:
            continue
        unjudged = sent.unjudged()
        job = jobs[sent.id]
        result = by_job.get(job) if job else None
        if result is None:
            replaced.append(ReportedSubtasks(unjudged, (), ""))
            continue
        judged = unjudged._replace(**_judged(result)._asdict())
        replaced.append(ReportedSubtasks(judged, points_of(result.props), str(result.job_version)))
    by_id = {sent.id: sent for sent in reading.identified(replaced)}
    return [by_id.get(sent.id, sent) for sent in submissions]


def reported_for(submissions: Sequence[str]) -> dict[str, Judged]:
    """Return the runners' result for each of these submissions that has one, also below a verdict by hand."""
    if not submissions:
        return {}
    jobs = ContestSubmission.objects.filter(id__in=submissions, voided=False).values("job")
    return {str(result.submission_id): _judged(result) for result in _results_of(jobs) if result.verdict}


def _results_of(jobs: Iterable[Any]) -> Iterable[Any]:
    """Return the results of these jobs, each with what `_judged` needs."""
    results = Result.objects.filter(job__in=jobs).annotate(job_version=F("job__version"))
    return results.annotate(own_since=F("submission__lane__own_judge__since"), upgraded_at=F("submission__lane__earlier_worth__since"))


def _judged(result: Any) -> Judged:
    judged = Judged(result.verdict or None, result.score, result.max_score, version=str(result.job_version))
    if result.own_since and result.created_at >= result.own_since:
        judged = judged._replace(own_verdict=judged.verdict)
    if result.upgraded_at and result.created_at < result.upgraded_at:
        judged = judged._replace(measure=Measure.EARLIER)
    return judged


def points_of(props: str) -> tuple[float, ...]:
    """Return the points of each group in what a runner reported; empty when it told none, or nonsense."""
    return subtasks_in(read_object(props))
