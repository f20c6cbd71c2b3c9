"""The present results as a table for spreadsheets: a row for each team, with its points for each problem."""

from collections import defaultdict
from collections.abc import Mapping, Sequence

from django.core.exceptions import PermissionDenied
from django.http import HttpRequest, HttpResponse
from django.utils.http import content_disposition_header
from django.utils.text import slugify

from contests.admin.shared.csv_table import csv_table
from contests.admin.shared.excel_table import XLSX, excel_table
from contests.admin.shared.page import contest_page
from contests.admin.teams.team_sheet import teams_of
from contests.models import Activity, Participant, disqualification_of
from contests.models.options import ContestKind, kind_of
from contests.models.teams import listed_login_of
from contests.registry import FINAL_RESULTS
from contests.scoreboard.board import Board, assignments_of
from contests.site.board_pages import group_of
from contests.site.cells import clock
from contests.site.viewer import Viewer
from contests.situations.settled import Cause, Settlement, settlement_of
from contests.standings.compute import MINUTE, Row, Scoring
from contests.standings.points import add_points, format_points

Column = tuple[str, list[str]]
"""A heading and the problems whose points it sums."""


@contest_page("judging.view_submission")
def download(request: HttpRequest, viewer: Viewer, ending: str) -> HttpResponse:
    """Send the table as the jury sees it, with the results of the freeze. A group has its own places."""
    if not request.user.has_perm("contests.view_participant"):
        raise PermissionDenied
    group = group_of(request, viewer.contest)
    return table_file(viewer.contest, *_table(viewer, group), title="Results", group=group, ending=ending)


def table_file(
    contest: Activity, heading: list[str], rows: list[list[object]], *, title: str, group: str | None, ending: str
) -> HttpResponse:
    """Return a table as a download, for Excel or as CSV."""
    name = f"{contest.slug}-{title.lower()}"
    if group:
        name = slugify(f"{name} {group}", allow_unicode=True)
    headers = {"Content-Disposition": content_disposition_header(as_attachment=True, filename=f"{name}.{ending}")}
    if ending == "xlsx":
        return HttpResponse(excel_table(heading, rows, title=title), content_type=XLSX, headers=headers)
    return HttpResponse(csv_table(heading, rows).encode("utf-8-sig"), content_type="text/csv; charset=utf-8", headers=headers)


def results_csv(viewer: Viewer, group: str | None = None) -> bytes:
    """Return the table with a byte order mark, without which Excel does not read UTF-8."""
    return csv_table(*_table(viewer, group)).encode("utf-8-sig")


def _table(viewer: Viewer, group: str | None) -> tuple[list[str], list[list[object]]]:
    settlement = settlement_of(viewer.contest, now=viewer.now, group=group)
    board = settlement.board
    columns = _columns(viewer.contest, board)
    marks = {
        **_by_cause(settlement),
        "verdict set by hand": _set_by_hand(viewer.contest),
        "late work": _late_work(viewer.contest, board),
    }
    totals = {Scoring.ICPC: ["solved", "minutes"], Scoring.POINTS_AND_TIME: ["points", "time"]}.get(board.scoring, ["points"])
    everybody = teams_of(viewer.contest).select_related("disqualification")
    teams = {str(team.id): team for team in everybody if group is None or group in team.groups}
    ranked = [row for row in board.table.rows if row.team.id in teams]
    disqualified = [key for key, team in teams.items() if disqualification_of(team)]
    rows: list[list[object]] = []
    for row in ranked:
        rank, numbers = row.rank, _numbers(row, board, columns)
        if unsettled := settlement.of(row.team.id).keys():
            # The place and the totals follow from every column.
            is_settled = [False] * len(totals) + [unsettled.isdisjoint(lanes) for _, lanes in columns]
            rank = None
            numbers = [number if is_kept else None for number, is_kept in zip(numbers, is_settled, strict=True)]
        rows.append([rank, *_who(teams[row.team.id]), *numbers, _notes(row, columns, marks, board)])
    blanks = [None] * (len(totals) + len(columns))
    rows += [[None, *_who(teams[key]), *blanks, "disqualified"] for key in disqualified]
    headings = ["place", "team", "login", "affiliation", "groups", *totals, *(heading for heading, _ in columns), "notes"]
    if medals := _medals(viewer.contest):
        in_order = [*(row.team.id for row in ranked), *disqualified]
        return [*headings, "medal"], [[*row, medals.get(key)] for row, key in zip(rows, in_order, strict=True)]
    return headings, rows


def _medals(contest: Activity) -> dict[str, str]:
    """Return an olympiad's published medals by team. Their column comes last, so that a program finds the others where they were."""
    if kind_of(contest) != ContestKind.OLYMPIAD:
        return {}
    return {team: medal for results in FINAL_RESULTS for team, medal in results.medals(contest).items()}


def _columns(contest: Activity, board: Board) -> list[Column]:
    """Return a column for each problem. If there are several parts, the sum of each follows."""
    tasks = list(assignments_of(contest).filter(lane__in=[balloon.id for balloon in board.balloons]))  # type: ignore[misc]
    parts = dict.fromkeys(task.round for task in tasks)
    if len(parts) == 1:
        return [(task.slug, [str(task.lane_id)]) for task in tasks]
    sums = [(f"{part.title}: total", [str(task.lane_id) for task in tasks if task.round == part]) for part in parts]
    return [(f"{task.round.title}: {task.slug}", [str(task.lane_id)]) for task in tasks] + sums


def _by_cause(settlement: Settlement) -> dict[str, dict[str, set[str]]]:
    found: dict[str, dict[str, set[str]]] = {cause: defaultdict(set) for cause in Cause}
    for team, cells in settlement.unsettled.items():
        for lane, cause in cells.items():
            found[cause][team].add(lane)
    return found


def _set_by_hand(contest: Activity) -> dict[str, set[str]]:
    counting = contest.submissions.counting().filter(by_hand=True)
    found: dict[str, set[str]] = defaultdict(set)
    for team, problem in counting.values_list("team", "lane"):
        found[str(team)].add(str(problem))
    return found


def _late_work(contest: Activity, board: Board) -> dict[str, set[str]]:
    """Return the problems for which each team has sent late work."""
    found: dict[str, set[str]] = defaultdict(set)
    counting = contest.submissions.counting().filter(lane__in=list(board.rules.late_work))  # type: ignore[misc]
    for team, problem, sent_at in counting.values_list("team", "lane", "created_at"):
        if board.rules.lateness(str(team), str(problem), sent_at - board.start):
            found[str(team)].add(str(problem))
    return found


def _who(team: Participant) -> list[str]:
    return [team.name, listed_login_of(team), team.affiliation, ", ".join(team.groups)]


def _numbers(row: Row, board: Board, columns: Sequence[Column]) -> list[object]:
    """Return the totals and the columns. By ICPC rules a solved problem is one point."""
    if board.scoring is Scoring.ICPC:
        return [row.solved, row.time // MINUTE, *(sum(row.cells[one].solved for one in problems) for _, problems in columns)]
    points = [add_points(row.cells[one].score for one in problems) for _, problems in columns]
    return [as_number(row.score), *([] if board.has_points else [clock(row.time)]), *map(as_number, points)]


def as_number(points: float) -> float:
    """Return the number that pages write, so that a spreadsheet has the same."""
    text = format_points(points)
    return float(text) if "." in text else int(text)


def _notes(row: Row, columns: Sequence[Column], marks: Mapping[str, Mapping[str, set[str]]], board: Board) -> str:
    """`marks` has for each kind of note the problems to which it applies, by team."""
    notes = [] if row.team.ranked else ["guest"]
    if row.team.penalty and not board.has_points:
        notes.append(f"the jury added {row.team.penalty // MINUTE} min")
    of_problems = columns[: len(row.cells)]
    graded = {problem for problem, cell in row.cells.items() if cell.is_graded}
    excused = {problem for problem, cell in row.cells.items() if cell.is_excused}
    # A grade replaces the submissions, and with them what there is to say about those.
    marked_by_words = {words: by_team.get(row.team.id, set()) - graded for words, by_team in marks.items()}
    marked_by_words |= {"graded by hand": graded - excused, "excused": excused}
    for words, marked in marked_by_words.items():
        if headings := [heading for heading, problems in of_problems if problems[0] in marked]:
            notes.append(f"{words}: {', '.join(headings)}")
    return "; ".join(notes)
