"""Say whether a team's result at a problem is settled. Files of grades, the API and publishing all ask here."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime
from enum import StrEnum
from uuid import UUID

from django.db.models import Q, QuerySet

from contests.models import Activity, ContestSubmission
from contests.problems.doubts import ProblemState, readable_reviews
from contests.problems.kept_verdicts import published_among
from contests.problems.outdated import unanswered_of
from contests.scoreboard.board import Board, assignments_of, board_of
from contests.scoreboard.submissions import StoredSubmission
from contests.scoreboard.unfitting import unfitting_in
from contests.situations.missed import missed_cells
from contests.standings.compute import POINTS, Scoring, Submission, counted, team_row
from contests.standings.points import ACCEPTED
from contests.visibility.access import EVERYTHING
from judging.models import ItemState, Job, RejudgingItem
from judging.models import Submission as Sent
from judging.models.counting import on_hold
from judging.rejudging.start import LIVE
from judging.rules.states import OPEN
from runners.agent.rules.language_versions import language_and_version


class Cause(StrEnum):
    """Why a result is not settled, in the words of a file's notes."""

    NO_VERDICT = "no verdict yet"
    """A submission waits, or was given up."""
    REJUDGED = "being rejudged"
    OUTDATED = "verdict from replaced tests"
    DOUBTFUL = "the problem is doubtful"
    POINTS = "its points do not fit together"
    HIDDEN = "the problem was hidden"


@dataclass(frozen=True, slots=True)
class Settlement:
    """The jury's board, and why its cells are not settled: by the team's id, and then by the lane's."""

    board: Board
    unsettled: Mapping[str, Mapping[str, Cause]]

    def of(self, team: UUID | str) -> Mapping[str, Cause]:
        return self.unsettled.get(str(team), {})


@dataclass(frozen=True, slots=True)
class _Doubts:
    """What speaks against the runners' verdicts: of single submissions, and of whole lanes."""

    of_submissions: Mapping[str, Cause]
    of_lanes: Mapping[str, Cause]
    published: frozenset[str]

    def about(self, sent: StoredSubmission) -> Cause | None:
        if sent.verdict is None:
            return Cause.NO_VERDICT
        if sent.by_hand:
            return None
        of_lane = None if sent.id in self.published else self.of_lanes.get(sent.problem)
        return self.of_submissions.get(sent.id, of_lane)


def settlement_of(
    contest: Activity,
    *,
    now: datetime,
    group: str | None = None,
    team: UUID | None = None,
) -> Settlement:
    """Return the results with what is not settled in them. With a `team`, only its cells are looked at."""
    # The board comes second. It then has no old verdict that was replaced before the doubts were read.
    doubts = _read_doubts(contest, team)
    board = board_of(contest, EVERYTHING, now=now, group=group)
    entries = board.rows.entries
    wanted = entries.keys() & {str(team)} if team else entries.keys()
    unsettled = {key: dict(_unsettled_cells(board, key, doubts)) for key in wanted}
    for key, lane in missed_cells(contest, now=now, team=team, board=board):
        unsettled[key].setdefault(lane, Cause.HIDDEN)
    return Settlement(board, {key: cells for key, cells in unsettled.items() if cells})


def _read_doubts(contest: Activity, team: UUID | None) -> _Doubts:
    assignments = list(assignments_of(contest).select_related("lane", "round__activity"))
    submissions = Sent.objects.filter(lane__in=[one.lane_id for one in assignments])
    if team:
        submissions = submissions.filter(author=team)

    published = frozenset(map(str, published_among(submissions)))
    rejudged = _being_rejudged(submissions) | (_put_in_doubt(submissions) - published)
    of_submissions = dict.fromkeys(rejudged, Cause.REJUDGED)
    of_submissions |= {str(sent.id): Cause.OUTDATED for sent in unanswered_of(submissions)}
    of_lanes = {one.assignment.lane_id: Cause.POINTS for one in unfitting_in(contest)}
    doubtful = [review for review in readable_reviews(assignments) if review.state is ProblemState.DOUBTFUL]
    for review in doubtful:
        if review.doubted_versions is None:
            of_lanes[review.task.lane_id] = Cause.DOUBTFUL
        else:
            judged = _judged_in(review.doubted_versions, submissions.filter(lane=review.task.lane_id))
            of_submissions = dict.fromkeys(judged - published, Cause.DOUBTFUL) | of_submissions
    return _Doubts(of_submissions, {str(lane): cause for lane, cause in of_lanes.items()}, published)


def _judged_in(versions: set[tuple[str, str]], submissions: QuerySet[Sent]) -> set[str]:
    """Return those whose verdict that counts is from one of these versions of languages."""
    counting = ContestSubmission.objects.among(submissions.values("id")).counting()
    compilers = counting.exclude(result=None).values_list("id", "result__compiler")
    return {str(sent) for sent, compiler in compilers if language_and_version(compiler) in versions}


def _being_rejudged(submissions: QuerySet[Sent]) -> set[str]:
    """Return those that get another verdict, which will count at once."""
    items = RejudgingItem.objects.filter(rejudging__aside=False, rejudging__state__in=LIVE, state=ItemState.WAITING)
    jobs = Job.objects.filter(~on_hold(), Q(state__in=OPEN) | Q(waiting_outcome__isnull=False))
    return _named_by(items, submissions) | _named_by(jobs, submissions)


def _put_in_doubt(submissions: QuerySet[Sent]) -> set[str]:
    """Return those that Assize itself is rejudging. An operator's rejudging on hold may only be an experiment."""
    items = RejudgingItem.objects.filter(rejudging__by="system", rejudging__state__in=LIVE)
    return _named_by(items.exclude(state=ItemState.SKIPPED), submissions)


def _named_by(rows: QuerySet[Job] | QuerySet[RejudgingItem], among: QuerySet[Sent]) -> set[str]:
    return {str(sent) for sent in rows.filter(submission__in=among).values_list("submission", flat=True)}


def _unsettled_cells(board: Board, team: str, doubts: _Doubts) -> Iterator[tuple[str, Cause]]:
    entry = board.rows.entries[team]
    lanes = {sent.problem for sent in entry.stored.submissions if doubts.about(sent)}
    for lane in lanes & board.problems.keys():
        if entry.row.cells[lane].is_graded:
            continue
        certain, uncertain = [], {}
        for sent in entry.stored.submissions:
            if sent.problem != lane:
                continue
            timed = sent.timed(board.rules, board.start)
            if not board.rules.is_in_time(timed):
                continue
            if cause := doubts.about(sent):
                uncertain[timed] = cause
            else:
                certain.append(timed)
        causes = [cause for sent, cause in uncertain.items() if _could_change(board, sent, certain)]
        if causes:
            yield lane, min(causes, key=list(Cause).index)


def _could_change(board: Board, sent: Submission, certain: list[Submission]) -> bool:
    """Return True unless the team's `certain` submissions give its result, whatever becomes of this one."""
    rules, problem = board.rules, board.problems[sent.problem]
    if rules.scoring is Scoring.LAST:
        return not any(other.at > sent.at for other in certain)
    if rules.scoring not in POINTS:
        # Before the first accepted one, it can still change the time.
        return not any(other.verdict == ACCEPTED and other.at < sent.at for other in certain)
    if problem.worth is None:
        return True
    team = board.rows.entries[sent.team].stored.team
    secured = team_row(rules, [problem], team, counted(rules, certain, {team.id}, None), None).score
    # An own judge can give a bonus above the problem's worth.
    best = max(problem.worth, problem.points_of(sent.result) or 0)
    # Late work can add single subtasks to those that were solved in time.
    reachable = best if rules.scoring is Scoring.SUBTASKS else rules.after_deduction(sent, best)
    return secured < round(reachable, rules.digits)
