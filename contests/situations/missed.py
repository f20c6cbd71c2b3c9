"""Find the results that are not settled because the problem was hidden from the team while its work counted.

The ledger tells what was hidden at an earlier moment, but only while the contest with the secret stays as it is.
So a periodic step also stores what it finds.
"""

from collections.abc import Collection, Iterator
from datetime import datetime, timedelta
from typing import NamedTuple
from uuid import UUID

from config.shared.database import database_now
from contests.models import Activity, Assignment, MissedProblem
from contests.pools.expected import may_count_within
from contests.problems.kept_verdicts import FINAL
from contests.problems.review import has_guessed_statement, without_statement
from contests.problems.twins import read_twins
from contests.scoreboard.board import Board, board_of
from contests.standings.compute import POINTS
from contests.standings.timetable import Window
from contests.visibility.access import EVERYTHING
from contests.visibility.hidden_twins import JUST_BEFORE, secret_twins, sharing_secrets, upgraded_at
from judging.transactions import joint_transaction

NOTED_WITHIN = timedelta(days=1)
"""For so long after a deadline, the periodic step looks for statements that were hidden until then."""

Key = tuple[UUID, UUID]
"""A team and an assignment."""


class _Sighting(NamedTuple):
    """A problem was hidden from a team `at` a moment, when its deadline was `due_at`. `window` is the team's present time."""

    team: UUID
    problem: Assignment
    at: datetime
    due_at: datetime
    window: Window

    def replaces(self, row: MissedProblem) -> bool:
        """Return True if the team has lost more time than the row knows: all of an extension, or some of a new start."""
        start, end = self.window.start, self.window.end
        has_lost_the_end = end is not None and self.at == end - JUST_BEFORE and row.due_at < end
        return has_lost_the_end or (start is not None and row.due_at <= start)


def missed_cells(contest: Activity, *, now: datetime, team: UUID | None = None, board: Board | None = None) -> set[tuple[str, str]]:
    """Return the ids of the teams and lanes whose cells wait for more time, an excuse or the jury's answer.

    A caller that has read the jury's `board` passes it.
    """
    sightings = list(_sightings(contest, now, team))
    stored = _stored(contest, team)
    rows = [row for row in (stored | _news(stored, sightings)).values() if not row.is_answered]
    if rows and (final := FINAL.filter(activity=contest).order_by("at").last()):
        # A contest can go on after its results were published.
        rows = [row for row in rows if row.due_at > final.at]
    if not rows:
        return set()
    board = board or board_of(contest, EVERYTHING, now=now)
    still_hidden = {(one.team, one.problem.id) for one in sightings if one.at == now}
    times = contest.timetable(team, of_all=team is None)
    cells = set()
    for row in rows:
        deadline = times.window(times.part(row.assignment.round_id), str(row.team_id)).end
        has_more_time = deadline is None or deadline > row.due_at
        cell = str(row.team_id), str(row.assignment.lane_id)
        if _could_be_better(board, *cell) and (not has_more_time or (row.team_id, row.assignment_id) in still_hidden):
            cells.add(cell)
    return cells


def _could_be_better(board: Board, team: str, lane: str) -> bool:
    entry = board.rows.entries.get(team)
    if entry is None or lane not in board.problems:
        return False
    cell, worth = entry.row.cells[lane], board.problems[lane].worth
    if cell.is_graded:
        return False
    if board.rules.scoring not in POINTS:
        return not cell.solved
    return worth is None or round(cell.score, board.rules.digits) < round(worth, board.rules.digits)


def note(contest: Activity, now: datetime) -> bool:
    """Store what a contest's teams have missed until now, and return True if any of that is new."""
    sightings = list(_sightings(contest, now, None))
    if not sightings or not _news(_stored(contest, None), sightings):
        return False
    with joint_transaction():
        # The lock keeps this from overwriting an answer that the jury gives meanwhile.
        Activity.objects.select_for_update(no_key=True).filter(id=contest.id).first()
        rows = _news(_stored(contest, None), sightings).values()
        MissedProblem.objects.bulk_create(
            rows,
            update_conflicts=True,
            unique_fields=["team", "assignment"],
            update_fields=["due_at", "is_answered"],
        )
    return True


def note_all() -> bool:
    """Store what teams are missing anywhere on the site, and return True if any of that is new."""
    now = database_now()
    guessed = Assignment.objects.filter(has_guessed_statement(), may_count_within(timedelta(), until=NOTED_WITHIN))
    contests = {*sharing_secrets(now), *Activity.objects.filter(id__in=guessed.values("round__activity"))}
    noted = [contest for contest in contests if note(contest, now)]
    return bool(noted)


def let_points_stand(problem: Assignment, teams: Collection[str]) -> None:
    """Store the jury's answer that these teams' results at a problem are settled, in the caller's transaction."""
    note(problem.round.activity, database_now())
    MissedProblem.objects.filter(assignment=problem, team__in=[UUID(team) for team in teams]).update(is_answered=True)


def _stored(contest: Activity, team: UUID | None) -> dict[Key, MissedProblem]:
    rows = MissedProblem.objects.filter(assignment__round__activity=contest).select_related("assignment")
    if team:
        rows = rows.filter(team=team)
    return {(row.team_id, row.assignment_id): row for row in rows}


def _news(stored: dict[Key, MissedProblem], sightings: list[_Sighting]) -> dict[Key, MissedProblem]:
    """Return the rows that these sightings add or replace."""
    news: dict[Key, MissedProblem] = {}
    for one in sightings:
        key = one.team, one.problem.id
        row = news.get(key) or stored.get(key)
        if row is None or (one.replaces(row) and one.due_at > row.due_at):
            news[key] = MissedProblem(team_id=one.team, assignment=one.problem, due_at=one.due_at)
    return news


def _sightings(contest: Activity, now: datetime, team: UUID | None) -> Iterator[_Sighting]:
    yield from _hidden_twins(contest, now, team)
    yield from _hidden_statements(contest, now, team)


def _hidden_twins(contest: Activity, now: datetime, team: UUID | None) -> Iterator[_Sighting]:
    """Look at the first and the last moment of each part that shares a problem, and at the present one. The earliest comes first."""
    lanes = {UUID(twin.own_lane) for twin in read_twins(contest.id) if twin.shares_teams and twin.contest != contest.id}
    if not lanes:
        return
    times = contest.timetable(team, of_all=team is None)
    with_extra_time = {None, *(one for one, _ in times.extras)}
    moments = {now}
    for part in map(times.part, set(Assignment.objects.filter(lane__in=lanes).values_list("round", flat=True))):
        ends = filter(None, (times.window(part, one).end for one in with_extra_time))
        moments |= {part.period.start or now, *(end - JUST_BEFORE for end in ends)}
    for at in sorted(moment for moment in moments if moment <= now):
        for twin in secret_twins(contest, at=at, teams=[team] if team else None):
            if twin.team and twin.stops_at(at):
                window = times.window(times.part(twin.problem.round_id), str(twin.team))
                is_last = window.end == at + JUST_BEFORE
                due_at = window.end if is_last else twin.deadline(at)
                yield _Sighting(twin.team, twin.problem, at, due_at or at, window)


def _hidden_statements(contest: Activity, now: datetime, team: UUID | None) -> Iterator[_Sighting]:
    """Yield those that stayed hidden until a team's deadline. The jury usually confirms a statement minutes after adding it."""
    hidden = without_statement(list(Assignment.objects.filter(has_guessed_statement(), round__activity=contest)))
    if not hidden:
        return
    times = contest.timetable(team, of_all=team is None)
    teams = contest.participants.filter(id=team) if team else contest.participants.all()
    # Earlier releases showed such a statement.
    oldest = upgraded_at()
    for member, joined_at in teams.values_list("id", "joined_at"):
        for problem, version in hidden.items():
            part = times.part(problem.round_id)
            if part.is_cancelled or (part.length and not times.started_at(part, str(member))):
                continue
            window = times.window(part, str(member))
            if window.end and max(joined_at, version.created_at, oldest) < window.end <= now:
                yield _Sighting(member, problem, window.end - JUST_BEFORE, window.end, window)
