"""A class's grades as a table for the school's own list: a row for each pupil, by last name."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from uuid import UUID

from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse

from config.shared.database import database_now
from contests.access import EVERYTHING, Role, access_to
from contests.admin.results.tables import as_number, table_file
from contests.admin.shared.csv_table import csv_table
from contests.admin.shared.page import contest_page
from contests.admin.teams.progress import pupils_of
from contests.models import Activity, Assignment, ManualGrade, Participant, Round
from contests.models.options import is_class
from contests.models.teams import profile_of
from contests.problems.same_judging import outdated_cells
from contests.scoreboard.board import Board, assignments_of, board_of
from contests.site.board_pages import group_of
from contests.site.viewer import Viewer
from contests.standings.compute import EMPTY, Cell, Row, Scoring, possible_points
from contests.standings.late import Lateness
from contests.standings.points import add_points, format_points
from contests.visibility import JURY
from judging.text import many

WHO = ("Student ID", "Email", "Last name", "First name", "Login", "Group")
"""The import of a list knows these headings."""


@contest_page(JURY)
def download(request: HttpRequest, viewer: Viewer, ending: str) -> HttpResponse:
    """Send the table with all that the teacher sees, also during an exam."""
    if not request.user.has_perm("contests.view_participant"):
        raise PermissionDenied
    group = group_of(request, viewer.contest)
    part = _part_of(request, viewer.contest)
    heading, rows = _table(viewer.contest, group, part, now=viewer.now)
    selection = f"{group or ''} {part.title}" if part else group
    return table_file(viewer.contest, heading, rows, title="Grades", group=selection, ending=ending)


def _part_of(request: HttpRequest, contest: Activity) -> Round | None:
    """Return the week that Progress shows, or None for all."""
    wanted = request.GET.get("part")
    if not wanted:
        return None
    for part in contest.rounds.all():
        if str(part.position) == wanted:
            return part
    raise Http404


def files_of(contest: Activity) -> dict[str, bytes]:
    """Return a class's table for Download everything. It alone has the data of the school's list."""
    if not is_class(contest):
        return {}
    return {"grades.csv": csv_table(*_table(contest, None, None, now=database_now())).encode("utf-8-sig")}


def _table(contest: Activity, group: str | None, part: Round | None, *, now: datetime) -> tuple[list[str], list[list[object]]]:
    board = board_of(contest, EVERYTHING, now=now)
    problems = assignments_of(contest).filter(lane__in=list(board.problems))
    if part:
        problems = problems.filter(round=part)
    titles = _titles(list(problems))
    # This role sees each week from its start, also one with personal windows.
    access = access_to(contest, Role.HELPER, at=now)
    opened = {str(one.lane_id) for one in problems if access.shows(one.round, at=now)}
    outdated = outdated_cells(contest.submissions.all())
    notes: dict[UUID, dict[str, str]] = defaultdict(dict)
    for team, lane, note in ManualGrade.objects.filter(team__activity=contest).values_list("team", "assignment__lane", "note"):
        notes[team][str(lane)] = note

    columns = [_with_worth(title, _worth(board, lane)) for lane, title in titles.items()]
    rows: list[list[object]] = []
    for pupil in pupils_of(contest, group):
        row = board.row_of(pupil.id)
        if row is None:
            rows.append([*_who(pupil), *[None] * len(columns), None, None, "disqualified"])
            continue
        counted = [lane for lane in titles if lane in opened or row.cells[lane] != EMPTY]
        points = dict.fromkeys(titles) | {lane: _points(board, row.cells[lane]) for lane in counted}
        remarks = list(_remarks(board, row, titles, notes=notes[pupil.id], outdated=outdated.get(row.team.id, set())))
        not_excused = [titles[lane] for lane in _beside_excuses(row, problems) if lane in counted]
        remarks += [f"{title}: not excused, and no submission counts" for title in not_excused]
        rows.append([*_who(pupil), *points.values(), *_totals(board, row, counted), "; ".join(remarks)])
    return [*WHO, *columns, "Total", "Possible", "Notes"], rows


def _titles(problems: Sequence[Assignment]) -> dict[str, str]:
    """Return each problem's title by its lane. One that comes twice gets its part and letter."""
    times = Counter(one.problem.title for one in problems)
    titles = {}
    for one in problems:
        title = one.problem.title
        titles[str(one.lane_id)] = title if times[title] == 1 else f"{one.round.title}, {one.slug}: {title}"
    return titles


def _worth(board: Board, lane: str) -> float | None:
    """By ICPC rules a solved problem is one point."""
    if board.scoring is Scoring.ICPC:
        return 1
    problem = board.problems[lane]
    return problem.worth if board.has_points else problem.points


def _with_worth(title: str, worth: float | None) -> str:
    return title if worth is None else f"{title} ({format_points(worth)})"


def _who(pupil: Participant) -> list[str]:
    """A pupil who came from no list has one name. It is not split by a guess."""
    profile = profile_of(pupil)
    names = [profile.last_name, profile.first_name]
    if not profile.last_name:
        names = [pupil.name, ""]
    return [profile.school_id, profile.email, *names, pupil.user.get_username(), ", ".join(pupil.groups)]


def _points(board: Board, cell: Cell) -> object:
    if cell.is_excused:
        return "excused"
    return int(cell.solved) if board.scoring is Scoring.ICPC else as_number(cell.score)


def _totals(board: Board, row: Row, lanes: Sequence[str]) -> list[float | None]:
    """Return the pupil's points for these problems, and the most that the pupil can have."""
    cells = [row.cells[lane] for lane in lanes]
    total = add_points(cell.solved if board.scoring is Scoring.ICPC else cell.score for cell in cells)
    if board.has_points:
        possible = possible_points([board.problems[lane] for lane in lanes], row)
    else:
        possible = add_points(_worth(board, lane) or 0 for lane in lanes)
    return [as_number(total), None if possible is None else as_number(possible)]


def _remarks(
    board: Board,
    row: Row,
    titles: Mapping[str, str],
    *,
    notes: Mapping[str, str],
    outdated: set[str],
) -> Iterator[str]:
    """Yield the grades by hand, the cells whose points can still change, and those with late work."""
    for lane, title in titles.items():
        cell = row.cells[lane]
        if cell.is_graded:
            kind = "excused" if cell.is_excused else "graded by hand"
            note = " ".join(notes.get(lane, "").split())
            yield f"{title}: {kind} ({note})" if note else f"{title}: {kind}"
        elif cell.pending:
            yield f"{title}: no verdict yet"
        elif lane in outdated:
            yield f"{title}: verdict from replaced tests"
        elif late := _lateness(board, row, lane):
            yield f"{title}: {late.percent}% off for work that was {many(late.days, 'day')} late"


def _beside_excuses(row: Row, problems: Iterable[Assignment]) -> list[str]:
    """Return the lanes of the empty cells in weeks with an excuse. Those problems may have come after it."""
    week_of = {str(one.lane_id): one.round_id for one in problems}
    weeks = {week for lane, week in week_of.items() if row.cells[lane].is_excused}
    return [lane for lane, week in week_of.items() if week in weeks and row.cells[lane] == EMPTY]


def _lateness(board: Board, row: Row, lane: str) -> Lateness | None:
    """Return the deduction of the submission that gave the cell's points, if it has one."""
    rules = board.rules
    stored = board.rows.entries[row.team.id].stored.submissions
    tries = [one for one in stored if one.problem == lane]
    reached_at = row.cells[lane].at
    for one in tries:
        sent = one.timed(rules, board.start)
        # A cell from which all points were deducted has no time.
        has_lost_all = reached_at is None and sent.score
        if has_lost_all or rules.played_by(sent) == reached_at:
            late = rules.lateness(sent.team, lane, sent.at)
            return late if late and late.percent else None
    return None
