"""The teacher's view: pupils against problems, with points, tries and last activity, and who is stuck on which test."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime
from itertools import chain
from typing import Any
from uuid import UUID

from django.core.paginator import Paginator
from django.http import HttpRequest, HttpResponse
from django.urls import reverse

from config.shared.database import database_now
from contests.admin.problems.fitting import unfitting_notices
from contests.admin.shared.export_notes import limited_cells, unsettled_notes
from contests.admin.shared.page import contest_page, shown
from contests.admin.submissions.manual_verdict import PARTIAL
from contests.models import Activity, ContestSubmission, Participant, SubmissionKind
from contests.models.options import is_class
from contests.models.teams import profile_of
from contests.problems.failed_tests import NamedTest, ReportedTest, name_tests
from contests.problems.outdated import outdated_among
from contests.problems.reported import failed_test_in
from contests.registry import GRADEBOOK
from contests.scoreboard.board import Balloon, Board, assignments_of, board_of
from contests.scoreboard.stored import folded
from contests.site.board_pages import group_of, query_for
from contests.site.viewer import Viewer
from contests.situations.scores import score_of
from contests.situations.settled import settlement_of
from contests.situations.terms import Terms, terms_of
from contests.standings.compute import EMPTY, Cell, Scoring
from contests.standings.late import Lateness
from contests.standings.points import ACCEPTED, format_points
from contests.submissions.evidence import names_of_tests
from contests.visibility.access import EVERYTHING
from judging.json_documents import read_object
from judging.models import Lane, ProblemVersion, Result, present_versions

PAGE_SIZE = 100
COLUMNS = ("team", "lane", "created_at", "kind", "verdict", "result", "by_hand", "version")
"""The view computes only the columns that a query names."""


@dataclass
class ProgressCell:
    """One pupil's work on one problem. `result` is the scoreboard's cell, and `sent` has the oldest submission first."""

    team: Participant
    balloon: Balloon
    board: Board
    result: Cell
    sent: Sequence[ContestSubmission]
    terms: Terms | None = None
    is_outdated: bool = False
    """A verdict that counts is from tests that have been replaced."""
    failed_test: NamedTest | None = None
    test_name: str = ""
    """The name of the failed test in its package."""
    dialog: str = ""
    """The address at which it is graded by hand, if it can be."""

    @property
    def latest(self) -> ContestSubmission:
        return self.sent[-1]

    @property
    def counting(self) -> list[ContestSubmission]:
        return [one for one in self.sent if one.kind == SubmissionKind.COUNTING]

    @property
    def tries(self) -> int:
        return len(self.counting)

    @property
    def not_counted(self) -> int:
        """Return the number of submissions that are practice, came too late or were left out."""
        return len(self.sent) - self.tries

    @property
    def lateness(self) -> Lateness | None:
        """Return how late the last try that counts was; None if it came in time."""
        counting = self.counting
        return counting[-1].lateness(self.board.rules, self.board.start) if counting else None

    @property
    def sent_since_grade(self) -> int:
        """Return the number of tries that came after the grade by hand. They change no points, so the teacher must see them."""
        if not self.result.is_graded:
            return 0
        grades = self.board.rows.entries[str(self.team.id)].stored.grades
        graded_at = next(grade.given_at for grade in grades if grade.problem == self.balloon.id)
        return sum(sent.created_at > graded_at for sent in self.counting)

    @property
    def headline(self) -> str:
        """Return the points, or a word where solved problems decide."""
        score = score_of(self.result, self.board.problems[self.balloon.id], self.board.rules)
        if score.is_excused:
            return "excused"
        if self.board.has_points:
            return format_points(score.points)
        return "solved" if self.result.solved else "open"

    @property
    def extended_until(self) -> datetime | None:
        """Return the end of a running extension, unless a grade by hand has settled the cell."""
        if self.terms is None or self.result.is_graded:
            return None
        return self.terms.extended_until

    @property
    def is_stuck(self) -> bool:
        """Return True if the latest program was rejected, and the pupil has no right one and no grade by hand."""
        if self.result.is_graded:
            return False
        if not self.sent or self.result.solved or self.latest.verdict in (None, ACCEPTED):
            return False
        if self.board.scoring is Scoring.LAST:
            return True
        # A right program can lack points because it came late. Its author needs no help.
        return all(one.verdict != ACCEPTED for one in self.sent)

    @property
    def tone(self) -> str:
        """Return the cell's colour."""
        if self.result.solved:
            return "good"
        if self.sent and self.latest.verdict is None and not self.result.is_graded:
            return "info"
        if self.result.score:
            return "warn"
        return "bad" if self.is_stuck else "off"


@dataclass(frozen=True, slots=True)
class ProgressRow:
    """One pupil. `total` is over all problems, and empty for a pupil who is disqualified."""

    team: Participant
    total: str
    cells: Sequence[ProgressCell]
    last_sent_at: datetime | None


@dataclass(frozen=True, slots=True)
class Obstacle:
    """A test, or a verdict without a test, at which pupils are stuck."""

    balloon: Balloon
    test: NamedTest | None
    verdict: str
    cells: Sequence[ProgressCell]

    @property
    def label(self) -> str:
        """Return the place in words. Partial is a verdict of the whole program, so it does not say how a test failed."""
        if self.test is None:
            return self.verdict
        newest = max(self.cells, key=lambda cell: cell.latest.created_at)
        title = self.test.with_name(newest.test_name)
        if self.verdict == PARTIAL:
            return f"Test {title} fails"
        return f"{self.verdict} on test {title}"


@contest_page("judging.view_submission")
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Show the progress of a page of pupils. It fetches itself again."""
    return shown(request, "operators/teams/progress.html", viewer, "Progress", **facts(request, viewer))


def facts(request: HttpRequest, viewer: Viewer) -> dict[str, Any]:
    """Return what the address asks for: all pupils or a `group`, all problems or those of a `part`."""
    contest = viewer.contest
    settlement = settlement_of(contest, now=viewer.now)
    board = settlement.board
    group = group_of(request, contest)
    exported = pupils_of(contest, group)
    ids = [str(pupil.id) for pupil in exported]
    pupils = Paginator(exported, PAGE_SIZE).get_page(request.GET.get("page"))

    part_of_lane = {str(task.lane_id): task.round for task in assignments_of(contest)}
    parts = list(dict.fromkeys(part_of_lane.values()))
    part = next((one for one in parts if str(one.position) == request.GET.get("part")), None)
    balloons = [one for one in board.balloons if part in (None, part_of_lane.get(one.id))]

    rows = progress_rows(contest, board, list(pupils), balloons)
    return {
        "board": board,
        "balloons": balloons,
        "rows": rows,
        "obstacles": obstacles_of(rows),
        "unsettled": unsettled_notes(contest, settlement, balloons, ids),
        "limited": limited_cells(settlement, balloons, ids),
        "unfitting": list(unfitting_notices(contest)) if board.lacks_facts else [],
        "pupils": pupils,
        "parts": parts,
        "part": part,
        "group": group,
        "group_query": query_for(group),
        "gradebook": next(iter(GRADEBOOK), None) if is_class(contest) else None,
    }


def first_rows(viewer: Viewer, count: int) -> list[ProgressRow]:
    """Return the rows of the first pupils, for the overview."""
    board = board_of(viewer.contest, EVERYTHING, now=viewer.now)
    pupils = pupils_of(viewer.contest, None)[:count]
    return progress_rows(viewer.contest, board, pupils, board.balloons)


def pupils_of(contest: Activity, group: str | None) -> list[Participant]:
    """Return all pupils or those of a group, by last name. One without a last name stands by the whole name."""
    found = contest.participants.select_related("profile", "user")
    if group:
        found = found.filter(groups__contains=[group])
    return sorted(found, key=_alphabetical)


def _alphabetical(pupil: Participant) -> tuple[str, str, UUID]:
    profile = profile_of(pupil)
    return folded(profile.last_name or pupil.name), folded(profile.first_name), pupil.id


def progress_rows(contest: Activity, board: Board, teams: Sequence[Participant], balloons: Sequence[Balloon]) -> list[ProgressRow]:
    """Return a row for each of these pupils, with the same few queries for any number. All points are the board's."""
    sent_by_cell: dict[tuple[UUID | None, str], list[ContestSubmission]] = defaultdict(list)
    last_sent_at = {}
    submissions = list(contest.submissions.existing().filter(team__in=teams).only("contest", *COLUMNS).order_by("created_at", "id"))
    outdated = outdated_among(submissions)
    for sent in submissions:
        sent_by_cell[sent.team_id, str(sent.lane_id)].append(sent)
        last_sent_at[sent.team_id] = sent.created_at

    gradebook = next(iter(GRADEBOOK), None) if board.has_points else None
    problems = {str(one.lane_id): one for one in assignments_of(contest)}
    times, now = contest.timetable(), database_now()
    with_extra_time = {team for team, _ in times.extras}
    rows = []
    for team in teams:
        ranked = board.row_of(team.id)
        cells = []
        for balloon in balloons:
            result = ranked.cells[balloon.id] if ranked else EMPTY
            tries = sent_by_cell[team.id, balloon.id]
            cell = ProgressCell(team, balloon, board, result, tries)
            cell.is_outdated = not result.is_graded and any(one.id in outdated for one in tries)
            if ranked and ranked.team.id in with_extra_time and balloon.id in problems:
                cell.terms = terms_of(contest, problems[balloon.id], times, ranked.team.id, at=now)
            if gradebook and ranked:
                cell.dialog = reverse(gradebook.dialog, args=[contest.slug, team.id, balloon.id])
            cells.append(cell)
        total = ""
        if ranked:
            total = str(ranked.solved) if board.scoring is Scoring.ICPC else format_points(ranked.score)
        rows.append(ProgressRow(team, total, cells, last_sent_at.get(team.id)))
    present = present_versions(Lane.objects.filter(id__in=[balloon.id for balloon in balloons]))
    _add_failed_tests(_stuck_cells(rows), present)
    return rows


def _stuck_cells(rows: Sequence[ProgressRow]) -> list[ProgressCell]:
    cells = chain.from_iterable(row.cells for row in rows)
    return [cell for cell in cells if cell.is_stuck]


def _add_failed_tests(cells: Sequence[ProgressCell], present: Mapping[UUID, ProblemVersion]) -> None:
    """Read the first failed test from the runners' reports. A verdict by hand has no report."""
    results = Result.objects.filter(id__in=[cell.latest.result_id for cell in cells if cell.latest.result_id])
    reports: dict[UUID | None, Result] = {one.id: one for one in results.only("props", "token")}
    failed, deliveries = [], {}
    for cell in cells:
        report = reports.get(cell.latest.result_id)
        number = failed_test_in(read_object(report.props)) if report else None
        if report and isinstance(number, int):
            test = ReportedTest(cell.latest.lane_id, cell.latest.version_id, number)
            failed.append((cell, test))
            deliveries[report.token] = test
    names = name_tests(deliveries.values(), present)
    own_names = names_of_tests(deliveries)
    for cell, test in failed:
        cell.failed_test = names[test]
        cell.test_name = own_names.get(test, "")


def obstacles_of(rows: Sequence[ProgressRow]) -> list[Obstacle]:
    """Return where pupils are stuck, the commonest place first."""
    by_place: dict[tuple[Balloon, NamedTest | None, str], list[ProgressCell]] = defaultdict(list)
    for cell in _stuck_cells(rows):
        by_place[cell.balloon, cell.failed_test, cell.latest.verdict or ""].append(cell)
    obstacles = [Obstacle(*place, cells) for place, cells in by_place.items()]
    return sorted(obstacles, key=lambda one: (-len(one.cells), one.balloon.letter, one.test.number if one.test else 0))
