"""Compare ranks and awards. Ranking the primary's verdicts by our rules tells a difference in judging from one in scoring."""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, replace

from contests.features.contest_api.formats import digest
from contests.features.shadow.errors import Unusable
from contests.features.shadow.events import length_of, number_of, readable_moment, records_of
from contests.features.shadow.mirror import objects_of, singleton_of
from contests.features.shadow.setup import problems_of
from contests.features.shadow.verdicts import Comparison, Outcome, teams_of
from contests.importing.documents import Record, text_of
from contests.models import Shadow
from contests.models.external_ids import group_ids
from contests.publishing import medals_of
from contests.scoreboard.board import POINTS, Board
from contests.standings.awards import Award, awards
from contests.standings.compute import MINUTE, Scoring, Standings, Submission, standings
from contests.standings.points import ACCEPTED, DIGITS, Problem, format_points

NO_PENALTY = "No penalty"


@dataclass(frozen=True, slots=True)
class Place:
    """`score` is the number of solved problems if there are `minutes`, else the points."""

    rank: float
    score: float
    minutes: int | None

    def __str__(self) -> str:
        result = "points" if self.minutes is None else f"solved, {self.minutes} min"
        return f"Rank {self.rank:g}: {format_points(self.score)} {result}"


@dataclass(frozen=True, slots=True)
class Difference:
    """A team's place or an award's teams. It is `from_verdicts` if we would agree, given the primary's verdicts."""

    subject: str
    theirs: str
    ours: str
    from_verdicts: bool


def replayed(board: Board, comparisons: list[Comparison]) -> Standings:
    """Return the ranking that our rules give for the primary's verdicts."""
    sent = [
        Submission(str(one.team.id), str(one.task.lane_id), one.at - board.start, _verdict(one.theirs, board.scoring), one.theirs.score)
        for one in comparisons
    ]
    problems = [_as_the_primary_scores(problem, sent, board.scoring) for problem in board.problems.values()]
    return standings(replace(board.rules, free_verdicts=frozenset({NO_PENALTY})), problems, [row.team for row in board.table.rows], sent)


def _as_the_primary_scores(problem: Problem, sent: list[Submission], scoring: Scoring) -> Problem:
    """Return a problem that takes the primary's scores as they are. Cutting them to our worth would hide a difference."""
    if scoring not in POINTS or problem.worth is None:
        return problem
    highest = max([problem.worth, *(one.score or 0 for one in sent if one.problem == problem.id)])
    return Problem(problem.id, highest, highest)


def _verdict(outcome: Outcome, scoring: Scoring) -> str | None:
    if outcome.code in {"", "AC"}:
        return ACCEPTED if outcome.code else None
    return "Rejected" if outcome.has_penalty or (scoring is not Scoring.ICPC and outcome.code != "CE") else NO_PENALTY


def _judged_before_scoreboard(shadow: Shadow, comparisons: list[Comparison]) -> list[Comparison]:
    made = readable_moment(singleton_of(shadow, "scoreboard"), "time")
    return [one for one in comparisons if not (made and one.theirs.ended_at and one.theirs.ended_at > made)]


def rank_differences(shadow: Shadow, board: Board, comparisons: list[Comparison]) -> list[Difference]:
    """Return the teams whose rank, score or time differs.

    The primary's scoreboard is older than its feed. Where it agreed with the replay at its time, or is missing, the replay stands for it.
    """
    is_pass_fail = board.scoring is Scoring.ICPC
    tables = board.table, replayed(board, comparisons), replayed(board, _judged_before_scoreboard(shadow, comparisons))
    ours, expected, earlier = (_places(table, is_pass_fail=is_pass_fail) for table in tables)
    told = _their_places(shadow, is_pass_fail=is_pass_fail)
    theirs = {team: expected[team] if place == earlier.get(team) else place for team, place in told} or expected
    names = _names(shadow)
    return [
        Difference(names.get(team, team), str(theirs.get(team, "")), str(ours.get(team, "")), theirs.get(team) == expected.get(team))
        for team in theirs | ours
        if theirs.get(team) != ours.get(team)
    ]


def _places(table: Standings, *, is_pass_fail: bool) -> dict[str, Place]:
    return {
        row.team.id: Place(row.rank, row.solved, row.time // MINUTE) if is_pass_fail else Place(row.rank, row.score, None)
        for row in table.rows
        if row.rank
    }


def _their_places(shadow: Shadow, *, is_pass_fail: bool) -> Iterator[tuple[str, Place]]:
    ids = _our_ids(shadow)
    for row in records_of(singleton_of(shadow, "scoreboard"), "rows"):
        key, score = text_of(row, "team_id"), row["score"] if isinstance(row.get("score"), dict) else {}
        with suppress(Unusable):  # the team then shows without a place
            time = length_of(score, "total_time")
            minutes = (time // MINUTE if time else 0) if is_pass_fail else None
            reached = round(number_of(score, "num_solved" if is_pass_fail else "score") or 0, DIGITS)
            yield ids.get(key, key), Place(number_of(row, "rank") or 0, reached, minutes)


def award_differences(shadow: Shadow, board: Board, comparisons: list[Comparison]) -> list[Difference]:
    """Return the awards that go to other teams. For one that the primary does not tell, the replay stands in."""
    medals, names = medals_of(shadow.activity), _names(shadow)
    ours, expected = (
        {replace(award, teams=()): set(award.teams) for award in awards(table, medals, scoring=board.scoring)}
        for table in (board.table, replayed(board, comparisons))
    )
    theirs = expected | dict(_their_awards(shadow, expected | ours))
    letters = {balloon.id: balloon.letter for balloon in board.balloons}
    found = []
    for award in theirs | ours:
        there, here = theirs.get(award, set()), ours.get(award, set())
        if there != here:
            only = _listed(there - here, names), _listed(here - there, names)
            found.append(Difference(award.citation(letters.get(award.subject, "")), *only, there == expected.get(award, set())))
    return found


def _their_awards(shadow: Shadow, known: Iterable[Award]) -> Iterator[tuple[Award, set[str]]]:
    told, ids = objects_of(shadow, "awards"), _our_ids(shadow)
    subjects = group_ids(shadow.activity) | {str(task.lane_id): key for key, task in problems_of(shadow).items()}
    for award in known:
        subject = award.subject if award.kind == "rank" else subjects.get(award.subject, "")
        # Assize puts a digest in place of an id that is too long.
        record: Record = told.get(f"{award.kind}{subject and '-'}{subject}") or told.get(f"{award.kind}-{digest(subject)}", {})
        if isinstance(teams := record.get("team_ids"), list):
            yield award, {ids.get(key, key) for key in map(str, teams)}


def _our_ids(shadow: Shadow) -> dict[str, str]:
    return {key: str(team.id) for key, team in teams_of(shadow).items()}


def _names(shadow: Shadow) -> dict[str, str]:
    return {str(team.id): team.called for team in shadow.activity.participants.all()}


def _listed(teams: set[str], names: Mapping[str, str]) -> str:
    return ", ".join(sorted(names.get(team, team) for team in teams))
