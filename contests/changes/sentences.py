"""The effects of a change in words, for dialogs and commands. They are plain text, and can hold what users typed."""

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime

from django.utils import timezone

from config.shared.contests import contests
from contests.changes.deadlines import DeadlineChange, ReachedByExtraTime, Reopening
from contests.changes.effects import MOST_NAMED, Effects
from contests.changes.points import NO_GRADE, CellChange, Grade, TeamChange
from contests.changes.secrets import PUBLIC, Disclosure, Reader, Secret
from contests.models import Activity
from contests.standings.compute import MINUTE, POINTS
from contests.standings.points import format_points
from judging.text import many

DISCLOSED = {
    Secret.STATEMENT: "{problems}",
    Secret.MODEL_SOLUTION: "the model solution of {problems}",
    Secret.OWN_RESULTS: "their verdicts and points in {problems}",
    Secret.SCOREBOARD: "results in {problems} on the scoreboard that were hidden",
    Secret.BALLOONS: "balloons for {problems} that the freeze held back",
    Secret.FIRST_FAILED_TEST: "the number of the first failed test in {problems}",
    Secret.SUBTASKS: "the result of each subtask in {problems}",
    Secret.TESTS: "the result of each secret test in {problems}",
    Secret.FAILED_TEST_DATA: "the input and expected output of a failed secret test in {problems}",
    Secret.EXACT_VERDICTS: "the exact verdicts in {problems}",
    Secret.OUTPUT: "what their programs printed in {problems}",
}


def sentences_of(effects: Effects, *, with_points: bool = True) -> Iterator[str]:
    """Yield the secrets, the deadlines and then the points. Without `with_points`, no team's result is told."""
    contest = effects.contest
    for disclosure in effects.disclosures:
        yield _disclosure(disclosure, contest)
    for letter, tests in effects.new_samples:
        yield f"{_teams(contest).capitalize()} can then read {many(tests, 'secret test')} of problem {letter} among its samples."
    if letters := effects.reopened_solutions:
        known = f"{_teams(contest).capitalize()} may have read the model solution of {_problems(letters)} already."
        yield f"{known} It is hidden until the new time is over for everybody."
    for letter in effects.typed_work:
        yield f"Problem {letter} was written or edited on this site. Its text and tests are replaced."

    ids = {one.team for one in effects.deadlines if one.team}
    ids |= {one.team for one in effects.extra_time}
    ids |= {one.team for one in effects.reopenings}
    names = {str(team): name for team, name in contest.participants.filter(id__in=ids).values_list("id", "name")}
    yield from (_deadline(one, names) for one in effects.deadlines)
    yield from (_extra_time(one, names) for one in effects.extra_time)
    yield from (_reopening(one, names) for one in effects.reopenings)

    if effects.teams:
        yield _summary(effects.teams, contest)
    if with_points:
        for name, part, letter in effects.not_excused:
            yield f"{name} has an excuse in {part}, which does not cover problem {letter}. Excuse that too under Progress, if it should."
        yield from (_team(one, contest) for one in effects.teams[:MOST_NAMED])
        if others := len(effects.teams[MOST_NAMED:]):
            yield f"And {others} more."
    elif effects.not_excused:
        yield "An excuse that was given earlier does not cover this problem."


def _team_word(contest: Activity) -> str:
    return contests().worded("$team", contest)


def _teams(contest: Activity) -> str:
    return f"{_team_word(contest)}s"


def _problems(letters: Sequence[str]) -> str:
    return f"problem{'s' * (len(letters) > 1)} {', '.join(letters)}"


def _disclosure(disclosure: Disclosure, contest: Activity) -> str:
    what = DISCLOSED[disclosure.secret].format(problems=_problems(disclosure.letters))
    return f"{_reader(disclosure.reader, contest)} can then see {what}."


def _reader(reader: Reader, contest: Activity) -> str:
    if reader == PUBLIC:
        return "Everybody"
    teams = _teams(contest).capitalize()
    return f"{teams} that have started their windows" if reader.started_part else teams


def _deadline(change: DeadlineChange, names: Mapping[str, str]) -> str:
    whose = f"The time of {names.get(change.team, 'a new team')} in {change.part.title}" if change.team else change.part.title
    deadline = change.after
    end = f"ends at {_moment(deadline.at)}" if deadline.at else "has no end"
    window = f", with a window of {many(deadline.window // MINUTE, 'minute')}" if deadline.window else ""
    late = f" Late work counts until {_moment(deadline.late_until)}." if deadline.late_until else ""
    return f"{whose} then {end}{window}.{late}"


def _moment(at: datetime) -> str:
    return f"{timezone.localtime(at):%Y-%m-%d %H:%M %Z}"


def _extra_time(reached: ReachedByExtraTime, names: Mapping[str, str]) -> str:
    name, minutes = names.get(reached.team, "A new team"), many(reached.extra // MINUTE, "extra minute")
    if reached.letter:
        return f"{name} has {minutes} in {reached.part.title}, and then has them for problem {reached.letter} too."
    return f"{name} has {minutes} in each part, and then has them in {reached.part.title} too."


def _reopening(reopening: Reopening, names: Mapping[str, str]) -> str:
    until = f" until {_moment(reopening.until)}" if reopening.until else ""
    return (
        f"{names.get(reopening.team, 'The team')} has extra time, and can then work in {reopening.part.title} again{until}. "
        "Results that wait for the last one are hidden again, but they may have been read already."
    )


def _summary(teams: Sequence[TeamChange], contest: Activity) -> str:
    has_points, losers = contest.scoring in POINTS, sum(team.loses for team in teams)
    all_of_them = many(len(teams), _team_word(contest))
    if has_points:
        loss = "loses points" if losers == 1 else "lose points"
    else:
        loss = "gets a worse result" if losers == 1 else "get worse results"
    if losers == len(teams):
        return f"{all_of_them} {loss}."
    changed = f"The {'points' if has_points else 'results'} of {all_of_them} change"
    return f"{changed}, and {losers} of them {loss}." if losers else f"{changed}."


def _team(team: TeamChange, contest: Activity) -> str:
    how = ""
    if team.was_ranked != team.is_ranked:
        how = " returns to the scoreboard" if team.is_ranked else " leaves the scoreboard"
    nothing = "0 points" if contest.scoring in POINTS else "not solved"
    return f"{team.name}{how}: {'; '.join(_cell(cell, nothing) for cell in team.cells)}."


def _cell(cell: CellChange, nothing: str) -> str:
    before, after = (nothing if grade == NO_GRADE else _grade(grade) for grade in (cell.before, cell.after))
    if cell.was_excused:
        before = "excused"
    if cell.is_excused:
        after = "excused"
    return f"{cell.letter} from {before} to {after}"


def _grade(grade: Grade) -> str:
    what = "solved" if grade.points is None else f"{format_points(grade.points)} point{'s' * (grade.points != 1)}"
    return what if grade.minutes is None else f"{what} in {many(grade.minutes, 'minute')}"
