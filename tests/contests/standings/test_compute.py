"""Standings of worked contests, and of a real final with its published result."""

import json
from datetime import timedelta
from pathlib import Path

import pytest

from contests.standings import Problem, Rules, Scoring, Submission, Team, standings
from contests.standings.compute import LAST_MOMENT, MINUTE, NO_TIME, TeamClock
from contests.standings.points import ACCEPTED

pytestmark = pytest.mark.quick

CASES = [
    case
    for file in ("scoring.json", "standings-swerc-2022.json")
    for case in json.loads((Path(__file__).parent / "cases" / file).read_text())["cases"]
]
VERDICTS = {"AC": "Accepted", "CE": "Compilation error"}


def moment(text):
    """A contest time such as -0:07:00 or 4:59:59.999."""
    hours, minutes, seconds = text.lstrip("-").split(":")
    length = timedelta(hours=int(hours), minutes=int(minutes), seconds=float(seconds))
    return -length if text.startswith("-") else length


def rules_of(case):
    contest = case["contest"]
    kind = {"icpc": Scoring.ICPC, "atcoder": Scoring.POINTS_AND_TIME}.get(case["rule"]) or Scoring(contest["mode"])
    given = {"digits": contest["precision"]} if "precision" in contest else {}
    if contest.get("ce_penalty"):
        given["free_verdicts"] = frozenset()
    return Rules(
        duration=moment(contest["duration"]),
        scoring=kind,
        penalty=timedelta(minutes=contest.get("penalty", 20)),
        removed=tuple((moment(start), moment(end)) for start, end in contest.get("removed_intervals", [])),
        **given,
    )


def teams_of(case):
    teams = case["teams"] if isinstance(case["teams"], dict) else {name: {} for name in case["teams"]}
    return [
        Team(id_, id_, frozenset(team.get("groups", [])), not team.get("unranked"), timedelta(minutes=team.get("penalty", 0)))
        for id_, team in teams.items()
    ]


def submission(_, team, problem, at, said, more=None):
    more = more or {}
    score = said if isinstance(said, int | float) else None
    verdict = VERDICTS.get(said, said) if isinstance(said, str) else None
    return None if more.get("excluded") else Submission(team, problem, moment(at), verdict, score, tuple(more.get("subtasks", ())))


def minutes(span):
    return None if span is None else int(span / timedelta(minutes=1))


def told(row, wanted):
    """Return this row in the form of the worked examples."""
    found = {
        "team": row.team.id,
        "rank": row.rank,
        "solved": row.solved,
        "time": minutes(row.time),
        "last": minutes(row.last),
        "score": row.score,
        "seconds": row.time.total_seconds(),
    }
    if "problems" in wanted:
        cells = {problem: row.cells[problem] for problem in wanted["problems"]}
        points = "score" in wanted
        found["problems"] = {
            name: [cell.judged, cell.pending, *([cell.score] if points else []), minutes(cell.at)] for name, cell in cells.items()
        }
    return {name: found[name] for name in wanted}


VIEWS = [pytest.param(case, view, id=f"{case['id']} {place}") for case in CASES for place, view in enumerate(case["views"])]


@pytest.mark.parametrize(("case", "view"), VIEWS)
def test_a_worked_contest_has_the_published_table(case, view):
    problems = case["problems"]
    points = problems if isinstance(problems, dict) else dict.fromkeys(problems, 0)
    freeze = case["contest"].get("freeze_at")
    hidden = freeze and view["who"] == "public" and not view.get("thawed")

    table = standings(
        rules_of(case),
        [Problem(name, worth) for name, worth in points.items()],
        teams_of(case),
        [sent for given in case["submissions"] if (sent := submission(*given))],
        until=moment(view["at"]),
        hidden_from=moment(freeze) if hidden else None,
        group=view.get("group"),
    )

    placed = [row for row in table.rows if row.rank is not None]
    assert [told(row, wanted) for row, wanted in zip(placed, view["rows"], strict=True)] == view["rows"]
    if "first" in view:
        assert table.first == view["first"]


def test_each_subtask_counts_with_its_best_result():
    sent = [Submission("a", "A", timedelta(minutes=at), "Partial", sum(parts), parts) for at, parts in ((10, (40, 0)), (20, (0, 60)))]

    table = standings(Rules(scoring=Scoring.SUBTASKS), [Problem("A")], [Team("a")], sent)

    assert (table.rows[0].score, table.rows[0].last) == (100, timedelta(minutes=20))


OWN_HOUR = {("late", "A"): TeamClock(60 * MINUTE, 120 * MINUTE)}


@pytest.mark.parametrize(
    ("at", "counts"),
    [
        (60 * MINUTE - LAST_MOMENT, False),
        (60 * MINUTE, True),
        (120 * MINUTE - LAST_MOMENT, True),
        (120 * MINUTE, False),
    ],
)
def test_a_team_with_its_own_clock_scores_from_its_start_until_before_its_end(at, counts):
    rules = Rules(duration=90 * MINUTE, personal=OWN_HOUR)

    assert rules.is_in_time(Submission("late", "A", at)) is counts


def test_time_and_the_first_solution_count_from_each_teams_own_start():
    rules = Rules(personal=OWN_HOUR, removed=((30 * MINUTE, 40 * MINUTE),))
    sent = [
        Submission("early", "A", 20 * MINUTE, ACCEPTED),
        Submission("late", "A", 65 * MINUTE, ACCEPTED),
    ]

    table = standings(rules, [Problem("A")], [Team("early"), Team("late")], sent)

    assert [(row.team.id, minutes(row.time)) for row in table.rows] == [("late", 5), ("early", 20)]
    assert table.first == {"A": "late"}


def test_an_earlier_table_has_what_was_sent_up_to_its_moment():
    sent = [
        Submission("a", "A", NO_TIME, ACCEPTED),
        Submission("a", "B", MINUTE, ACCEPTED),
        Submission("a", "C", MINUTE + LAST_MOMENT, ACCEPTED),
    ]

    table = standings(Rules(), [Problem(name) for name in "ABC"], [Team("a")], sent, until=MINUTE)

    assert table.first == {"A": "a", "B": "a"}


@pytest.mark.parametrize("scoring", [Scoring.ICPC, Scoring.POINTS_AND_TIME])
def test_where_time_decides_the_first_accepted_submission_is_the_first_solution(scoring):
    rules = Rules(scoring=scoring, first_by_points=True)
    sent = [Submission("a", "A", MINUTE, ACCEPTED)]

    table = standings(rules, [Problem("A", 100)], [Team("a"), Team("idle")], sent)

    assert table.first == {"A": "a"}
    assert (table.rows[1].rank, table.rows[1].time) == (2, NO_TIME)


def test_all_points_at_one_problem_solve_no_other():
    rules = Rules(scoring=Scoring.BEST, first_by_points=True)
    sent = [
        Submission("a", "A", MINUTE, ACCEPTED, 100, max_score=100),
        Submission("a", "B", 2 * MINUTE, "Compilation error"),
    ]

    table = standings(rules, [Problem(name, 100, 100) for name in "AB"], [Team("a")], sent)

    assert (table.rows[0].score, table.first) == (100, {"A": "a"})
