"""The places, arrows and stars that the scoreboard's pages show, without a database."""

from dataclasses import replace
from datetime import UTC, datetime

import pytest

from contests.scoreboard.ranking import Ranking, View, entry_of
from contests.scoreboard.stored import StoredGrade, StoredTeam
from contests.scoreboard.submissions import StoredSubmission
from contests.standings.compute import MINUTE, Rules, Scoring, Team
from contests.standings.points import ACCEPTED, Problem

pytestmark = pytest.mark.quick

START = datetime(2030, 1, 1, tzinfo=UTC)
VIEW = View((Problem("A", 100, 100), Problem("B", 100, 100)), None, None, has_teams=True)
ICPC = Rules(duration=300 * MINUTE)
BEST = Rules(scoring=Scoring.BEST, first_by_points=True)


def sent(minute, problem="A", *, score=100):
    verdict = ACCEPTED if score == 100 else "Wrong answer"
    return StoredSubmission("", "", problem, START + minute * MINUTE, False, verdict, score, 100)


def grade(minute, points):
    return StoredGrade("A", points, 100, START + minute * MINUTE)


def team(name, *submissions, is_guest=False, groups=(), grades=()):
    own = [one._replace(id=f"{name}{no}", team=name) for no, one in enumerate(submissions)]
    member = Team(name, name, frozenset(groups), ranked=not is_guest)
    return StoredTeam(member, ("", name, name), "", own, grades)


def entries(*teams, view=VIEW, rules=ICPC):
    """The arrows look back to minute 60."""
    shown = filter(view.shows, teams)
    return {one.team.id: entry_of(one, view, rules, start=START, earlier=60 * MINUTE) for one in shown}


def ranking(*teams, **options):
    return Ranking().updated(entries(*teams, **options))


def places(rows):
    """Return each team with its place, and the places that it won lately."""
    found = rows.ranks_and_gains(range(len(rows)))
    return [(row.team.id, *place) for row, place in zip(rows, found, strict=True)]


@pytest.mark.parametrize(
    ("guests", "ranks"),
    [
        ("", [1, 2, 2, 4]),
        ("a", [None, 1, 1, 3]),
        ("b", [1, None, 2, 3]),
        ("d", [1, 2, 2, None]),
    ],
)
def test_tied_teams_share_a_place_and_guests_take_none_on_any_page(guests, ranks):
    minutes = {"a": 10, "b": 20, "c": 20, "d": 30}
    rows = ranking(*(team(name, sent(at), is_guest=name in guests) for name, at in minutes.items()))

    assert [row.rank for row in rows] == ranks
    assert rows.ranked == 4 - len(guests)
    for first in range(4):
        page = rows.ranks_and_gains(range(first, 4))
        assert [rank for rank, _ in page] == ranks[first:]


def test_a_group_has_its_own_places_and_its_guests_take_them_too():
    rows = ranking(
        team("a", sent(10)),
        team("b", sent(20), groups=["north"], is_guest=True),
        team("c", sent(30), groups=["north"]),
        view=replace(VIEW, group="north"),
    )

    assert places(rows) == [("b", 1, 0), ("c", 2, 0)]


def test_a_reader_who_may_not_see_the_scoreboard_gets_no_team():
    assert len(ranking(team("a", sent(10)), view=replace(VIEW, has_teams=False))) == 0


def test_an_arrow_counts_the_places_won_and_no_guest_that_was_passed():
    rows = ranking(
        team("a", sent(10)),
        team("b", sent(20), is_guest=True),
        team("c", sent(60)),
        team("d", sent(61), sent(62, "B")),
    )

    assert places(rows) == [("d", 1, 2), ("a", 2, 0), ("b", None, 0), ("c", 3, 0)]


def test_a_team_wins_a_place_when_one_above_it_falls():
    graded_down = team("a", sent(10), grades=[grade(70, 20)])

    rows = ranking(graded_down, team("b", sent(20, score=50)), rules=BEST)

    assert places(rows) == [("b", 1, 1), ("a", 2, 0)]


@pytest.mark.parametrize(
    ("minute", "teams"),
    [(49, {"a"}), (50, set()), (69, set()), (70, {"a"}), (80, {"a", "b"})],
)
def test_arrows_are_computed_again_when_their_moment_passes_a_try_or_a_grade(minute, teams):
    busy = team("a", sent(40), sent(50), sent(70), sent(90))

    rows = ranking(busy, team("b", grades=[grade(80, 50)]), rules=BEST)

    assert rows.with_another_past(minute * MINUTE) == teams


def test_a_team_that_leaves_or_becomes_a_guest_gives_up_its_place_and_its_star():
    before = ranking(team("a", sent(10)), team("b", sent(20)), team("c", sent(30)))
    assert places(before) == [("a", 1, 0), ("b", 2, 0), ("c", 3, 0)]

    after = before.updated({"a": None} | entries(team("b", sent(20), is_guest=True)))

    assert places(after) == [("b", None, 0), ("c", 1, 0)]
    assert [after.position_of(name) for name in "abc"] == [None, 0, 1]
    assert after.first == {"A": "c"}
    assert (after.totals["solved", "A"], after.totals["solvers", "A"]) == (2, 1)
    assert (after.totals["tried", "A"], after.totals["tries", "A"]) == (2, 2)


@pytest.mark.parametrize(
    ("other", "first"),
    [
        pytest.param(team("b", sent(10)), {"A": "b"}, id="accepted"),
        pytest.param(team("b", sent(10, score=50)), {"A": "a"}, id="rejected"),
        pytest.param(team("b", sent(10).unjudged()), {}, id="not judged"),
        pytest.param(team("b", sent(-10).unjudged()), {"A": "a"}, id="before the start"),
        pytest.param(team("b", sent(10), is_guest=True), {"A": "a"}, id="a guest"),
        pytest.param(team("b", sent(10), grades=[grade(30, 100)]), {"A": "a"}, id="graded"),
    ],
)
def test_an_earlier_submission_takes_the_star_only_if_it_counts_as_a_solution(other, first):
    assert ranking(team("a", sent(20)), other, rules=BEST).first == first


@pytest.mark.parametrize(
    ("scoring", "scores", "grades", "is_solved"),
    [
        (Scoring.BEST, [100, 50], [], True),
        (Scoring.BEST, [50], [], False),
        (Scoring.LAST, [100, 50], [], False),
        (Scoring.LAST, [50, 100], [], True),
        (Scoring.BEST, [100], [grade(30, 80)], False),
        (Scoring.BEST, [50], [grade(30, 100)], True),
    ],
)
def test_a_cell_is_solved_while_it_has_all_points(scoring, scores, grades, is_solved):
    tries = [sent(minute, score=score) for minute, score in enumerate(scores)]

    [row] = ranking(team("a", *tries, grades=grades), rules=replace(BEST, scoring=scoring))

    assert row.cells["A"].solved is is_solved


@pytest.mark.parametrize(("rules", "score", "teams"), [(ICPC, 100, 1), (ICPC, 50, 0), (BEST, 50, 1)])
def test_a_team_has_scored_with_a_solution_or_with_any_points(rules, score, teams):
    rows = ranking(team("a", sent(10, score=score)), rules=rules)

    assert rows.totals["scored", ""] == teams


def test_a_frozen_try_changes_neither_points_nor_marks_nor_stars():
    tries = team("a", sent(10), sent(70, score=50), sent(80, "B"))
    frozen = replace(VIEW, hidden_from=70 * MINUTE)

    rows = ranking(tries, view=frozen, rules=replace(BEST, scoring=Scoring.LAST))

    assert [(cell.score, cell.solved) for cell in rows[0].cells.values()] == [(100, True), (0, False)]
    assert rows.first == {"A": "a"}


def test_an_exam_withholds_the_results_and_grades_of_its_own_problems():
    pupil = team("a", sent(10), sent(20, "B", score=30), grades=[grade(30, 80)])

    rows = ranking(pupil, view=replace(VIEW, withheld=frozenset("A")), rules=BEST)

    assert [(cell.score, cell.pending) for cell in rows[0].cells.values()] == [(0, 1), (30, 0)]
    assert rows.first == {}


def test_a_problem_that_is_not_shown_gives_no_points_and_no_star():
    only_a = replace(VIEW, problems=VIEW.problems[:1])

    rows = ranking(team("a", sent(10, "B"), sent(20, "B").unjudged()), view=only_a)

    assert (rows[0].solved, rows.first) == (0, {})


@pytest.mark.parametrize(("counts_again", "minutes"), [(False, 0), (True, 299)])
def test_a_late_submission_that_the_jury_counts_is_scored_in_the_last_minute(counts_again, minutes):
    [row] = ranking(team("a", sent(310)._replace(late=counts_again)))

    assert row.time == minutes * MINUTE
