"""The invariant of every change: each cell, deadline and newly visible secret that it alters was named by its dialog."""

import re
from copy import deepcopy
from dataclasses import dataclass, field
from datetime import datetime
from typing import NamedTuple

from tests.system.jury.dialogs import Outcome
from tests.system.jury.model import Contest, Problem
from tests.system.jury.scores import PENALTY_MINUTES, cell_of
from tests.system.jury.timetable import Timetable

ROUNDING = 0.0051
ABOUT_ALL_TIMES = r"[Cc]ontest (ends|starts|never|is over|has run)|runs from|until <|Late work|ends (later|sooner)"


class Seen(NamedTuple):
    """What the model says at one moment. Cells are keyed by team and problem. A secret is its kind, its reader and its problem."""

    cells: dict[tuple[str, str], float]
    times: Timetable
    secrets: dict[tuple[str, str | None, str], frozenset]
    graded: frozenset[tuple[str, str]]
    last_ends: dict[str, datetime]


def _grade(contest: Contest, team: str, problem: Problem) -> float:
    """Return the points, or by ICPC rules the minutes, and -1 without a solution."""
    cell = cell_of(contest, team, problem, None)
    if contest.scoring != "icpc":
        return cell.points
    return -1 if cell.minute is None else cell.minute + PENALTY_MINUTES * (cell.tries - 1)


def observe(contest: Contest, now) -> Seen:
    cells = {(team, problem.id): _grade(contest, team, problem) for team in contest.teams for problem in contest.problems}
    withheld, is_frozen = contest.withheld(now), contest.times.is_frozen(now)
    secrets = {}
    for reader in (None, *contest.teams):
        for problem in (one for one in contest.problems if one.letter in contest.letters_for(reader, now)):
            sent = [one for one in contest.submissions if one.problem is problem]
            own = frozenset(one for one in sent if one.team == reader)
            secrets["statement", reader, problem.id] = frozenset([problem.id])
            if problem.letter in contest.solutions_for(reader, now):
                secrets["model solution", reader, problem.id] = frozenset([problem.id])
            if not problem.hides_output:
                secrets["output", reader, problem.id] = own
            if problem.letter in withheld:
                continue
            grades = {(team, key): grade for (team, key), grade in contest.grades.items() if key == problem.id}
            secrets["results", reader, problem.id] = own | {cell for cell in grades if cell[0] == reader}
            if not contest.hides_scoreboard:
                moments = {one: one.at for one in sent} | {cell: grade.at for cell, grade in grades.items()}
                shown = (one for one, at in moments.items() if not is_frozen or at < contest.times.freeze)
                secrets["scoreboard", reader, problem.id] = frozenset(shown)
    last_ends = {problem.id: contest.times.last_end(problem.part) for problem in contest.problems}
    return Seen(cells, deepcopy(contest.times), secrets, frozenset(contest.grades), last_ends)


@dataclass
class Change:
    """The jury's dialogs since the model was last `before`."""

    before: Seen
    outcomes: list[Outcome] = field(default_factory=list)

    @property
    def asked(self) -> str:
        """Return what the dialogs said before anything was saved."""
        return " ".join(outcome.asked for outcome in self.outcomes)

    @property
    def effects(self) -> list[str]:
        return [effect for outcome in self.outcomes for effect in outcome.effects]

    def unsaid(self, contest: Contest, now) -> list[str]:
        """Return what has changed without a word, and what was announced and has not happened."""
        if not self.outcomes:
            return []
        after = observe(contest, now)
        return [
            *self._cells(contest, after),
            *self._deadlines(contest, after),
            *self._secrets(contest, after),
            *self._known_solutions(contest, after, now),
        ]

    def _cells(self, contest: Contest, after: Seen):
        if re.search(r"submissions? (is|are) deleted", self.asked):
            return
        for team in contest.teams:
            about_team = " ".join(effect for effect in self.effects if effect.startswith(team))
            about_team = about_team.replace(" to excused", " to 0 points")
            for problem in contest.problems:
                old, new = self.before.cells[team, problem.id], after.cells[team, problem.id]
                told = re.search(rf"\b{problem.letter} from .*? to (not solved|solved in [\d,]+|[\d.]+)", about_team)
                if abs(old - new) > 2 * ROUNDING and not told:
                    yield f"The cell of {team} in {problem.letter} went from {old} to {new}."
                if told and abs(_number(told[1]) - new) > 2 * ROUNDING:
                    yield f"The cell of {team} in {problem.letter} is {new}, and was to be {told[1]}."

    def _deadlines(self, contest: Contest, after: Seen):
        words = " ".join(outcome.words for outcome in self.outcomes)
        old, new = self.before.times, after.times
        for key, part in new.parts.items():
            for team in contest.teams if not new.is_called_off(key) else ():
                if key not in old.parts:
                    if new.extra_of(team, key) and team not in self.asked:
                        yield f"{team} have extra time in the new part {part.title}."
                    continue
                is_own = any(times.extra_of(team, key) or times.start_of(team, key) for times in (old, new))
                if is_own and old.end_of(team, key) != new.end_of(team, key):
                    is_named = team in words or "can start their windows again" in words
                else:
                    is_named = old.closing(team, key) == new.closing(team, key) or part.title in words or re.search(ABOUT_ALL_TIMES, words)
                if not is_named:
                    yield f"The time of {team} in {part.title} went from {old.closing(team, key)} to {new.closing(team, key)}."

    def _known_solutions(self, contest: Contest, after: Seen, now):
        for problem in (one for one in contest.problems if one.id in contest.read_solutions):
            old, new = self.before.last_ends[problem.id], after.last_ends[problem.id]
            is_warned = re.search(rf"may have read the model solution of problems? ([A-Z], )*{problem.letter}\b", self.asked)
            if new > max(old, now) and not is_warned and not after.times.is_called_off(problem.part):
                yield f"The model solution of {problem.letter} was read, and its last deadline went from {old} to {new}."

    def _secrets(self, contest: Contest, after: Seen):
        for (kind, reader, key), shown in after.secrets.items():
            [letter] = [problem.letter for problem in contest.problems if problem.id == key]
            problem = rf"[Pp]roblems? ([A-Z], )*{letter}\b"
            revealed = r"The freeze ends now|The freeze begins later|exam's results of .* are shown now"
            opened = rf"{problem}[A-Z, ]* opens? now|can then see {problem}"
            sentences = {
                "statement": opened,
                "model solution": rf"can then see the model solution of {problem}",
                "output": rf"{opened}|printed in {problem}",
                "results": rf"{revealed}|verdicts and points in {problem}",
                "scoreboard": rf"{revealed}|results in {problem}[A-Z, ]* on the scoreboard",
            }
            # A grade that this change gives was no secret.
            given = contest.grades.keys() - self.before.graded
            if shown - given - self.before.secrets.get((kind, reader, key), frozenset()) and not re.search(sentences[kind], self.asked):
                yield f"{reader or 'The public'} can now see the {kind} of {letter}."


def _number(grade: str) -> float:
    return -1 if grade == "not solved" else float(grade.removeprefix("solved in ").replace(",", ""))
