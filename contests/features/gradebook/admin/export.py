"""A class's grades as a table for the school's own list: a row for each pupil, by last name."""

from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Sequence
from datetime import datetime

from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse
from django.utils.formats import date_format
from django.utils.timezone import localtime

from config.shared.database import database_now
from contests.admin.results.tables import as_number, table_file
from contests.admin.shared.csv_table import csv_table
from contests.admin.shared.page import contest_page
from contests.admin.teams.progress import pupils_of
from contests.features.gradebook.admin import canvas
from contests.models import Activity, Assignment, ManualGrade, Participant, Round
from contests.models.options import is_class
from contests.models.teams import listed_login_of, profile_of
from contests.scoreboard.board import assignments_of
from contests.site.board_pages import group_of
from contests.site.viewer import Viewer
from contests.situations.scores import Score, possible_of, records_of
from contests.situations.settled import settlement_of
from contests.situations.terms import terms_of
from contests.standings.compute import EMPTY, Row
from contests.standings.points import add_points, format_points
from contests.visibility.access import Role, access_to
from contests.visibility.lookups import JURY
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
    layout = request.GET.get("layout")
    if layout == "canvas":
        heading, rows = _table_for_canvas(viewer.contest, group, part, now=viewer.now)
    elif layout == "moodle":
        heading, rows = _table(viewer.contest, group, part, now=viewer.now, is_for_moodle=True)
    elif layout is None:
        heading, rows = _table(viewer.contest, group, part, now=viewer.now)
    else:
        raise Http404
    selection = f"{group or ''} {part.title}" if part else group
    title = f"Grades-{layout}" if layout else "Grades"
    return table_file(viewer.contest, heading, rows, title=title, group=selection, ending=ending)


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


def _table(
    contest: Activity,
    group: str | None,
    part: Round | None,
    *,
    now: datetime,
    is_for_moodle: bool = False,
) -> tuple[list[str], list[list[object]]]:
    # Moodle gives up the whole import at a word in a column of points, or at a number outside its range.
    excused = None if is_for_moodle else "excused"
    table = _Table(contest, part, now, excused, limits_points=is_for_moodle)
    columns = [_with_worth(title, table.possible(lane)) for lane, title in table.titles.items()]
    rows = [[*_who(pupil), *table.results_of(pupil)] for pupil in pupils_of(contest, group)]
    return [*WHO, *columns, "Total", "Possible", "Notes"], rows


def _table_for_canvas(
    contest: Activity,
    group: str | None,
    part: Round | None,
    *,
    now: datetime,
) -> tuple[list[str], list[list[object]]]:
    """Canvas makes an assignment of every further column, so there are no totals and no notes."""
    table = _Table(contest, part, now, canvas.EXCUSED)
    worths = [table.possible(lane) for lane in table.titles]
    rows = [canvas.points_possible(worths)]
    names = Counter(canvas.name_of(pupil) for pupil in pupils_of(contest, None))
    for pupil in pupils_of(contest, group):
        who = canvas.who(pupil, has_namesake=names[canvas.name_of(pupil)] > 1)
        rows.append([*who, *table.results_of(pupil)[: len(worths)]])
    # Canvas finds an assignment by its title, so a problem must have the same one in each week's file.
    titles = _titles(list(assignments_of(contest)))
    headings = dict(zip(titles, canvas.heading(titles.values())[len(canvas.WHO) :], strict=True))
    return [*canvas.WHO, *(headings[lane] for lane in table.titles)], rows


class _Table:
    """The results of a class in all weeks or in one. Problems are known by their lanes. `excused` stands in an excused cell."""

    def __init__(
        self,
        contest: Activity,
        part: Round | None,
        now: datetime,
        excused: str | None,
        *,
        limits_points: bool = False,
    ) -> None:
        self.contest, self.now, self.excused = contest, now, excused
        self.limits_points = limits_points
        self.settlement = settlement_of(contest, now=now)
        self.board = self.settlement.board
        self.timetable = contest.timetable(of_all=True)
        problems = assignments_of(contest).filter(lane__in=list(self.board.problems))  # type: ignore[misc]
        if part:
            problems = problems.filter(round=part)
        self.problems = {str(one.lane_id): one for one in problems}
        self.titles = _titles(list(problems))
        # This role sees each week from its start, also one with personal windows.
        access = access_to(contest, Role.HELPER, at=now)
        self.opened = {lane for lane, one in self.problems.items() if access.shows(one.round, at=now)}
        grades = ManualGrade.objects.filter(team__activity=contest).values_list("team", "assignment__lane", "note")
        self.notes = {(str(team), str(lane)): note for team, lane, note in grades}

    def possible(self, lane: str) -> float | None:
        return possible_of(self.board.problems[lane], self.board.scoring)

    def results_of(self, pupil: Participant) -> list[object]:
        """Return a pupil's points for each problem, the total, the possible points and the notes."""
        board, row = self.board, self.board.row_of(pupil.id)
        if row is None:
            return [*[None] * len(self.problems), None, None, "disqualified"]
        counted = [lane for lane in self.problems if lane in self.opened or row.cells[lane] != EMPTY]
        records = records_of(board, pupil.id)
        scores = {lane: records[lane].score for lane in counted}
        unsettled = self.settlement.of(pupil.id).keys() & scores.keys()
        remarks = []
        for lane in scores if self.limits_points else ():
            if scores[lane].is_out_of_range and lane not in unsettled:
                remarks.append(f"{self.titles[lane]}: limited from {format_points(scores[lane].points)}")
                scores[lane] = scores[lane].within_range()
        points = [None if lane in unsettled else _points(scores.get(lane), self.excused) for lane in self.problems]
        total, possible = _totals(scores.values())

        for lane, title in self.titles.items():
            remarks += [f"{title}: {remark}" for remark in self._remarks(row, lane)]
        for lane in _beside_excuses(row, self.problems.values()):
            if lane in scores:
                remarks.append(f"{self.titles[lane]}: not excused, and no submission counts")
        return [*points, None if unsettled else total, possible, "; ".join(remarks)]

    def _remarks(self, row: Row, lane: str) -> Iterator[str]:
        """Yield a grade by hand, why the points can still change, or what late work has cost."""
        team, cell = row.team.id, row.cells[lane]
        if cell.is_graded:
            kind = "excused" if cell.is_excused else "graded by hand"
            note = " ".join(self.notes.get((team, lane), "").split())
            yield f"{kind} ({note})" if note else kind
            return
        if cause := self.settlement.of(team).get(lane):
            yield cause
        elif cell.lateness and cell.lateness.percent:
            yield f"{cell.lateness.percent}% off for work that was {many(cell.lateness.days, 'day')} late"
        terms = terms_of(self.contest, self.problems[lane], self.timetable, team, at=self.now)
        if terms.extended_until:
            yield f"extension until {date_format(localtime(terms.extended_until), 'j M Y, H:i T')}"


def _titles(problems: Sequence[Assignment]) -> dict[str, str]:
    """Return each problem's title by its lane. One that comes twice gets its part and letter."""
    times = Counter(one.problem.title for one in problems)
    titles = {}
    for one in problems:
        title = one.problem.title
        titles[str(one.lane_id)] = title if times[title] == 1 else f"{one.round.title}, {one.slug}: {title}"
    return titles


def _with_worth(title: str, worth: float | None) -> str:
    return title if worth is None else f"{title} ({format_points(worth)})"


def _who(pupil: Participant) -> list[str]:
    """A pupil who came from no list has one name. It is not split by a guess."""
    profile = profile_of(pupil)
    names = [profile.last_name, profile.first_name]
    if not profile.last_name:
        names = [pupil.name, ""]
    return [profile.school_id, profile.email, *names, listed_login_of(pupil), ", ".join(pupil.groups)]


def _points(score: Score | None, excused: str | None) -> object:
    if score is None:
        return None
    return excused if score.is_excused else as_number(score.points)


def _totals(scores: Collection[Score]) -> list[float | None]:
    """Return the sum of the points, and the most that the pupil can have. That is None if a problem has no highest score."""
    total = as_number(add_points(score.points for score in scores))
    possible = [score.possible for score in scores if score.possible is not None]
    if len(possible) < len(scores):
        return [total, None]
    return [total, as_number(add_points(possible))]


def _beside_excuses(row: Row, problems: Iterable[Assignment]) -> list[str]:
    """Return the lanes of the empty cells in weeks with an excuse. Those problems may have come after it."""
    week_of = {str(one.lane_id): one.round_id for one in problems}
    weeks = {week for lane, week in week_of.items() if row.cells[lane].is_excused}
    return [lane for lane, week in week_of.items() if week in weeks and row.cells[lane] == EMPTY]
