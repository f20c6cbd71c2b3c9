"""Balloons: the teams that get one, and those that have theirs already."""

from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from uuid import UUID

from contests.models import Activity, Assignment, DeliveredBalloon, Participant, options_of
from contests.models.letters import named
from contests.models.options import has_balloons
from contests.scoreboard.board import Balloon, Board, board_of
from contests.standings.points import ACCEPTED
from contests.visibility.access import access_of_the_hall, is_frozen
from judging.errors import NotFound
from judging.transactions import one_transaction


@dataclass(frozen=True, slots=True)
class Due:
    """A balloon of a team for a solved problem. `delivered` is None until it was brought."""

    team: Participant
    balloon: Balloon
    at: timedelta
    is_first: bool
    delivered: DeliveredBalloon | None
    by_hand: bool


def held_since(contest: Activity, *, now: datetime) -> datetime | None:
    """Return the start of the freeze while it holds balloons back: the whole hall sees them carried in."""
    return contest.freeze_at if is_frozen(contest, at=now) and not options_of(contest).balloons_in_freeze else None


def _board(contest: Activity, now: datetime) -> Board:
    """Return the results that win balloons. Where there are none, the board is without teams."""
    hall = access_of_the_hall(contest, at=now, frozen_since=held_since(contest, now=now))
    access = replace(hall, scoreboard=has_balloons(contest))
    return board_of(contest, access, now=now)


def balloons_of(contest: Activity, *, now: datetime) -> list[Due]:
    """Return a balloon for each solved problem of each team, in the order in which they were won."""
    board = _board(contest, now)
    first = board.table.first
    teams = {str(team.id): team for team in Participant.objects.filter(activity=contest)}
    brought = DeliveredBalloon.objects.filter(team__activity=contest).select_related("problem")
    delivered = {(str(one.team_id), str(one.problem.lane_id)): one for one in brought}
    manual = _accepted_by_hand(contest, now)
    found = [
        Due(
            teams[row.team.id],
            balloon,
            cell.at,
            first.get(balloon.id) == row.team.id,
            delivered.get((row.team.id, balloon.id)),
            (row.team.id, balloon.id) in manual,
        )
        for row in board.table.rows
        for balloon in board.balloons
        if row.team.id in teams and (cell := row.cells[balloon.id]).solved and cell.at is not None
    ]
    return sorted(found, key=lambda due: due.at)


def _accepted_by_hand(contest: Activity, now: datetime) -> set[tuple[str, str]]:
    """Return the teams and problems with a submission that the jury accepted by hand, unless the freeze hides it."""
    found = contest.submissions.counting().set_by_hand().filter(verdict=ACCEPTED)
    shown = found.filter(created_at__lt=held_since(contest, now=now) or now)
    return {(str(team), str(problem)) for team, problem in shown.values_list("team", "lane")}


def waiting(contest: Activity, *, now: datetime) -> list[timedelta]:
    """Return when each balloon was won that was not brought yet."""
    board = _board(contest, now)
    starts = {key: board.rules.played(own.start) for key, own in board.rules.personal.items()}
    cells = (((row.team.id, problem), cell) for row in board.table.rows for problem, cell in row.cells.items() if cell.solved)
    won = {key: starts.get(key, timedelta()) + cell.at for key, cell in cells if cell.at is not None}
    brought = DeliveredBalloon.objects.filter(team__activity=contest).values_list("team", "problem__lane")
    delivered = {(str(team), str(problem)) for team, problem in brought}
    return [at for balloon, at in won.items() if balloon not in delivered]


def count_waiting(contest: Activity, *, now: datetime) -> int:
    """Return how many balloons were not brought yet. Every page of an operator asks, so this walks through no ranking."""
    board = _board(contest, now)
    brought = DeliveredBalloon.objects.filter(team__activity=contest).values_list("team", "problem__lane")
    cells = (entry.row.cells.get(str(problem)) for team, problem in brought if (entry := board.rows.entries.get(str(team))))
    return sum(board.rows.totals["solved", balloon.id] for balloon in board.balloons) - sum(cell.solved for cell in cells if cell)


def deliver(contest: Activity, *, team: UUID, letter: str, by: str) -> None:
    """Note that a balloon was brought. Saying it again changes nothing. Raises NotFound."""
    with one_transaction():
        place, problem = _found(contest, team, letter)
        DeliveredBalloon.objects.get_or_create(team=place, problem=problem, defaults={"by": by})


def take_back(contest: Activity, *, team: UUID, letter: str) -> None:
    """Note that a balloon was not brought after all, or was taken away again. Raises NotFound."""
    with one_transaction():
        place, problem = _found(contest, team, letter)
        DeliveredBalloon.objects.filter(team=place, problem=problem).delete()


def _found(contest: Activity, team: UUID, letter: str) -> tuple[Participant, Assignment]:
    place = Participant.objects.filter(activity=contest, id=team).first()
    problem = Assignment.objects.filter(named(letter), round__activity=contest).first()
    if place is None or problem is None:
        raise NotFound
    return place, problem


def no_longer_solved(contest: Activity, due: list[Due], *, now: datetime) -> list[DeliveredBalloon]:
    """Return the balloons that were brought for problems that the teams have not solved after all. A try that waits may solve one."""
    right = [one.delivered.id for one in due if one.delivered]
    others = DeliveredBalloon.objects.filter(team__activity=contest).exclude(id__in=right).select_related("team", "problem")
    board = _board(contest, now)
    return [one for one in others if not ((row := board.row_of(one.team_id)) and row.cells[str(one.problem.lane_id)].pending)]
