"""Rank a contest with and without a change, by the code that computes the scoreboard, and say whose scores differ."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from config.shared.contests import contests
from contests.models import Activity, ManualGrade
from contests.scoreboard.board import board_of
from contests.scoreboard.changes import Changes
from contests.scoreboard.stored import StoredTeam, read_teams, rules_of
from contests.situations.scores import Score, score_of
from contests.situations.setup import Setup
from contests.situations.situation import Difference
from contests.standings.compute import EMPTY, POINTS, Row, Rules, counted, team_row
from contests.standings.points import DIGITS, Problem, format_points
from contests.visibility.access import EVERYTHING
from judging.models import Submission
from judging.text import many

Scores = dict[tuple[str, str], Score]
"""By team and lane."""


class CellChange(NamedTuple):
    letter: str
    before: Score
    after: Score

    @property
    def has_other_share(self) -> bool:
        """Return True if the points alone would mislead, because the possible ones change by another factor."""
        old, new = self.before, self.after
        if not (old.possible and new.possible) or old.possible == new.possible or old.counts_solved or new.counts_solved:
            return False
        return round(old.points / old.possible * new.possible, DIGITS) != new.points

    @property
    def is_loss(self) -> bool:
        """Points cannot be compared with a solved problem, so another way of deciding places is a loss only where nothing is left."""
        old, new = self.before, self.after
        if new.is_nothing:
            return old.points >= 0
        if old.counts_solved != new.counts_solved:
            return False
        if self.has_other_share and old.possible and new.possible:
            return new.points / new.possible < old.points / old.possible
        if old.points != new.points:
            return new.points < old.points
        return old.minutes is not None and new.minutes is not None and new.minutes > old.minutes


class TeamChange(NamedTuple):
    """A team whose cells change. `is_ranked` and `was_ranked` are False while it is disqualified."""

    id: str
    name: str
    cells: tuple[CellChange, ...]
    was_ranked: bool = True
    is_ranked: bool = True

    @property
    def loses(self) -> bool:
        return any(cell.is_loss for cell in self.cells)


@dataclass(frozen=True, slots=True)
class ChangedWork:
    """The submissions and rules after a change. They cannot be read once it is rolled back.

    `teams` has those whose own rows or submissions it wrote; None for one that has left the ranking.
    `rules` are None if the others' points cannot change.
    """

    teams: Mapping[str, StoredTeam | None]
    rules: Rules | None

    def __bool__(self) -> bool:
        return bool(self.teams) or self.rules is not None


@dataclass(slots=True)
class Rankings:
    """The scores that can differ. The two mappings of names have the teams that are ranked."""

    before: Scores = field(default_factory=dict)
    after: Scores = field(default_factory=dict)
    names_before: dict[str, str] = field(default_factory=dict)
    names_after: dict[str, str] = field(default_factory=dict)
    counting_late: dict[str, set[str]] = field(default_factory=dict)
    """By lane, the teams of which a submission begins to count that came after their end."""


def read_changed_work(before: Setup, after: Setup, written: Changes) -> ChangedWork:
    """Read no more than the change has touched, because its transaction still holds its locks."""
    lanes = before.problems.keys() & after.problems.keys()
    sent = Submission.objects.filter(lane__in=[UUID(lane) for lane in lanes], author__isnull=False)
    grades = ManualGrade.objects.filter(team__activity=after.contest.id)
    regrades = bool(written.clocks) or before.grading(lanes) != after.grading(lanes)
    rules = rules_of(after.contest, after.start) if regrades and (sent.exists() or grades.exists()) else None

    if not written.everything:
        sent = sent.filter(author__in=written.teams)
        grades = grades.filter(team__in=[UUID(team) for team in written.teams])
    with_work = sent.order_by().values_list("author", flat=True).union(grades.values_list("team", flat=True)).order_by()
    # A team whose only grade was taken back has no row left in either table.
    teams = sorted({*map(str, with_work), *written.graded})
    found = read_teams(after.contest, teams, after.reading) if teams else {}
    return ChangedWork({team: found.get(team) for team in teams}, rules)


def rankings(before: Setup, after: Setup, work: ChangedWork, *, now: datetime) -> Rankings:
    """Return the stored scores, and those after the change."""
    found = Rankings()
    if work.rules is None and not _has_other_work(before, work):
        return found
    board = board_of(before.contest, EVERYTHING, now=now)
    entries = board.rows.entries
    teams: dict[str, StoredTeam | None] = {team: entry.stored for team, entry in entries.items()}
    if after.reading != before.reading:
        teams |= read_teams(before.contest, list(teams), after.reading)
    teams |= work.teams

    problems = [after.versions[lane].problem(one) for lane, one in after.problems.items()]
    rules = work.rules or board.rules

    for team in teams if work.rules else work.teams:
        stored, old = teams[team], entries.get(team)
        old_scores, new_scores = {}, {}
        if old:
            found.names_before[team] = old.stored.team.name
            old_scores = _scores(old.row, board.problems.values(), board.rules)
        if stored:
            found.names_after[team] = stored.team.name
            tries = counted(rules, (sent.timed(rules, after.start) for sent in stored.submissions), {team}, None)
            row = team_row(rules, problems, stored.team, tries, None, grades=stored.timed_grades(after.start))
            new_scores = _scores(row, problems, rules)
        if old and stored and stored is not old.stored:
            earlier = {sent.id for sent in old.stored.submissions}
            for sent in stored.submissions:
                if sent.late and sent.id not in earlier:
                    found.counting_late.setdefault(sent.problem, set()).add(team)
        # Leaving out equal scores saves most of the comparing.
        found.before |= {(team, lane): score for lane, score in old_scores.items() - new_scores.items()}
        found.after |= {(team, lane): score for lane, score in new_scores.items() - old_scores.items()}
    return found


def _scores(row: Row, problems: Iterable[Problem], rules: Rules) -> dict[str, Score]:
    """Return by lane the scores that are not nothing, rounded as they are shown."""
    scores = {}
    for problem in problems:
        cell = row.cells.get(problem.id, EMPTY)
        if cell.score or cell.solved or cell.is_excused:
            score = score_of(cell, problem, rules)
            if rules.scoring in POINTS and not problem.has_facts:
                # The maximum that is shown decides nothing, so no team gains or loses by it.
                score = score._replace(possible=None)
            shown = round(score.points, rules.digits)
            scores[problem.id] = score if shown == score.points else score._replace(points=shown)
    return scores


def _has_other_work(before: Setup, work: ChangedWork) -> bool:
    """Return False if the change has only renamed teams, say."""
    if not work.teams:
        return False
    old = read_teams(before.contest, list(work.teams), before.reading)
    return any(work_of(old.get(team)) != work_of(new) for team, new in work.teams.items())


def work_of(team: StoredTeam | None) -> list[object]:
    """Return what a team's points follow from. It leaves out when a grade was given, which differs in each trial of a change."""
    if team is None:
        return []
    return [*team.submissions, *((one.problem, one.points, one.max_score, one.measure) for one in team.grades)]


def team_changes(found: Iterable[Difference], ranking: Rankings, after: Setup) -> list[TeamChange]:
    """Return the differences of scores by team. Teams that lose come first."""
    cells: dict[str, dict[str, CellChange]] = defaultdict(dict)
    for one in found:
        if one.member == "score" and one.reader.team:
            cells[one.reader.team][one.lane] = CellChange(after.problems[one.lane].slug, one.before, one.after)
    names = ranking.names_before | ranking.names_after
    changes = []
    for team, by_lane in cells.items():
        in_order = tuple(by_lane[lane] for lane in after.problems if lane in by_lane)
        changes.append(TeamChange(team, names[team], in_order, team in ranking.names_before, team in ranking.names_after))
    return sorted(changes, key=lambda change: (not change.loses, change.name.casefold(), change.id))


def summary_of(teams: Sequence[TeamChange], contest: Activity) -> str:
    """Return a sentence that names no team."""
    has_points, losers = contest.scoring in POINTS, sum(team.loses for team in teams)
    all_of_them = many(len(teams), contests().worded("$team", contest))
    if has_points:
        loss = "loses points" if losers == 1 else "lose points"
    else:
        loss = "gets a worse result" if losers == 1 else "get worse results"
    if losers == len(teams):
        return f"{all_of_them} {loss}."
    changed = f"The {'points' if has_points else 'results'} of {all_of_them} change"
    return f"{changed}, and {losers} of them {loss}." if losers else f"{changed}."


def words_for(team: TeamChange, contest: Activity) -> str:
    """Return the sentence about one team."""
    how = ""
    if team.was_ranked != team.is_ranked:
        how = " returns to the scoreboard" if team.is_ranked else " leaves the scoreboard"
    nothing = "0 points" if contest.scoring in POINTS else "not solved"
    cells = []
    for cell in team.cells:
        old, new = (_words(score, nothing, with_possible=cell.has_other_share) for score in (cell.before, cell.after))
        cells.append(f"{cell.letter} from {old} to {new}")
    return f"{team.name}{how}: {'; '.join(cells)}."


def _words(score: Score, nothing: str, *, with_possible: bool) -> str:
    if score.is_excused:
        return "excused"
    if score.is_nothing:
        return nothing
    what = f"{format_points(score.points)} point{'s' * (score.points != 1)}"
    if score.counts_solved:
        what = "solved"
    elif with_possible and score.possible:
        what = f"{format_points(score.points)} of {format_points(score.possible)} points"
    return what if score.minutes is None else f"{what} in {many(score.minutes, 'minute')}"
