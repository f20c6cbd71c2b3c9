"""Resolving a frozen scoreboard ends at the true standings, and never takes back a place."""

from dataclasses import replace
from random import Random

import pytest

from contests.standings.compute import MINUTE, Rules, Scoring, Submission, Team, merit, standings
from contests.standings.points import Problem
from contests.standings.resolver import resolve

pytestmark = pytest.mark.quick

PROBLEMS = [Problem(letter, 100) for letter in "ABC"]
FREEZE = 60 * MINUTE


def random_submission(random, team):
    verdict = random.choice(["Accepted", "Accepted", "Wrong answer", "Wrong answer", "Compilation error", None])
    parts = (50, 50) if verdict == "Accepted" else random.choice([(0, 0), (50, 0), (0, 50)])
    sent = Submission(team.id, random.choice("ABC"), random.randrange(0, 150, 30) * MINUTE)
    by_hand = random.random() < 0.2
    return replace(sent, verdict=verdict, score=sum(parts), subtasks=() if by_hand else parts, by_hand=by_hand) if verdict else sent


def random_contest(random, rules):
    """Return frozen and final rows. Some teams are disqualified between the two."""
    teams = [
        Team(str(number), random.choice("xyZ"), ranked=random.random() < 0.8, penalty=random.choice([0, 0, 20]) * MINUTE)
        for number in range(random.randrange(14))
    ]
    sent = [random_submission(random, team) for team in teams for _ in range(random.randrange(9))]
    qualified = [team for team in teams if random.random() < 0.9]
    return standings(rules, PROBLEMS, teams, sent, hidden_from=FREEZE).rows, standings(rules, PROBLEMS, qualified, sent).rows


@pytest.mark.parametrize("scoring", Scoring)
def test_one_result_at_a_time_leads_from_the_frozen_to_the_true_standings(scoring):
    rules = Rules(120 * MINUTE, scoring)
    for seed in range(100):
        frozen, final = random_contest(Random(seed), rules)
        way = resolve(rules, frozen=frozen, final=final)
        rows, placed = list(way.start), []
        assert rows == [replace(row, rank=None) for row in frozen if row.team in {one.team for one in final}], seed
        for step in way.steps:
            before = rows.pop(step.position)
            rows.insert(step.target, step.row)
            assert before.team == step.row.team, seed
            assert {key for key in "ABC" if before.cells[key] != step.row.cells[key]} == {step.problem} - {None}, seed
            assert rows == sorted(rows, key=lambda row: merit(rules, row)), seed
            assert step.position == len(rows) - 1 or scoring is Scoring.LAST, seed
            if step.is_final:
                placed.insert(0, rows.pop())
        assert (rows, placed) == ([], list(final)), seed


def test_the_last_place_waits_for_a_leader_whose_last_submission_loses_points():
    rules, teams = Rules(scoring=Scoring.LAST), [Team("otters"), Team("ravens")]
    tries = [("otters", MINUTE, 90), ("ravens", MINUTE, 50), ("otters", FREEZE, 10)]
    sent = [Submission(team, "A", at, "Partial", score) for team, at, score in tries]
    frozen, final = (standings(rules, PROBLEMS, teams, sent, hidden_from=since).rows for since in (FREEZE, None))

    steps = resolve(rules, frozen=frozen, final=final).steps

    assert [(one.row.team.id, one.problem, one.row.rank) for one in steps] == [
        ("otters", None, None),
        ("otters", "A", 2),
        ("ravens", None, 1),
    ]
