"""Awards follow from the standings."""

import pytest

from contests.standings.awards import Medals, awards
from contests.standings.compute import MINUTE, Rules, Scoring, Submission, Team, standings
from contests.standings.points import ACCEPTED, Problem

pytestmark = pytest.mark.quick


def given(solved, medals, *, tied="", guests="", north="", scoring=Scoring.ICPC):
    """Teams a, b, c… solve so many problems, each a minute later than the one before. Return the teams of each award."""
    names = "abcdefghijklm"[: len(solved)]
    teams = [Team(name, name, frozenset(["North"] if name in north else []), name not in guests) for name in names]
    sent = [
        Submission(name, problem, (place - (name in tied)) * MINUTE, ACCEPTED, 100)
        for place, name in enumerate(names)
        for problem in "ABCDEF"[: solved[place]]
    ]
    table = standings(Rules(scoring=scoring), [Problem(letter) for letter in "ABCDEF"], teams, sent)
    return {one.citation(): "".join(one.teams) for one in awards(table, medals, scoring=scoring) if one.teams}


def test_medals_ranks_and_honors_are_those_of_the_world_finals():
    assert given([5, 5, 4, 4, 3, 3, 2, 1, 1, 1, 0, 0], Medals(1, 1, 1), north="eh") == {
        "Winner": "a",
        "Gold medal": "a",
        "Silver medal": "b",
        "Bronze medal": "c",
        "Rank 4": "d",
        "Rank 5": "ef",
        "Rank 7": "g",
        "Highest honors": "abcd",
        "High honors": "ef",
        "Honors": "g",
        "Honorable mention": "hijkl",
        "Winner of North": "e",
    } | {f"First to solve problem {letter}": "a" for letter in "ABCDE"}


def test_tied_teams_get_the_same_and_guests_nothing():
    found = given([1, 1, 1, 1, 1, 1], Medals(1, 1, 1, extra_bronze=1), guests="a", tied="c", north="abc")

    assert (found["Winner"], found["Gold medal"], found["Winner of North"], found["Bronze medal"]) == ("bc", "bc", "bc", "de")
    assert "Silver medal" not in found
    assert "a" not in "".join(found.values())


@pytest.mark.parametrize("solved", [[], [0, 0]])
def test_nothing_is_awarded_before_anything_is_solved(solved):
    assert given(solved, Medals(), north="a") == {}


def test_points_give_medals_to_those_who_scored_and_no_honors():
    assert given([1, 0], Medals(), scoring=Scoring.BEST) == {"Winner": "a", "Gold medal": "a", "First to solve problem A": "a"}


def test_of_an_even_number_of_teams_the_lower_middle_one_is_the_median():
    found = given([4, 3, 2, 1], Medals(1, 0, 0))

    assert (found["High honors"], found["Honors"], found["Honorable mention"]) == ("b", "c", "d")


def test_a_team_that_solved_nothing_gets_no_honors_even_as_the_median():
    found = given([1, 0, 0], Medals(1, 0, 0))

    assert found["Honorable mention"] == "bc"


def test_an_extra_bronze_medalist_is_the_last_medalist_for_the_honors():
    found = given([6, 5, 4, 2, 2, 0], Medals(1, 0, 0, extra_bronze=1))

    assert (found["Highest honors"], found["High honors"], found["Honors"]) == ("ab", "c", "de")


def test_a_contest_without_medals_has_no_honors():
    assert given([1, 0], Medals(0, 0, 0)) == {"Winner": "a", "First to solve problem A": "a"}
