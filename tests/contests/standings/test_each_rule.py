"""Each condition that decides points and places, at its boundary."""

from datetime import UTC, datetime, timedelta

import pytest

from contests.standings import comparisons, on_record, points, published_values
from contests.standings.compute import MINUTE, Rules, Scoring, Submission, Team, standings
from contests.standings.points import Judged, Problem, Subtask, VersionPoints

pytestmark = pytest.mark.quick

TICK = timedelta(microseconds=1)
THEN = datetime(2037, 3, 2, tzinfo=UTC)
PROBLEMS = [Problem("A", 100, 100), Problem("B", 100, 100)]
TEAMS = [Team("bats", "Bats"), Team("owls", "Owls")]


def solved(team, problem, minute):
    return Submission(team, problem, minute * MINUTE, "Accepted", 100, max_score=100)


def places(scoring, sent, teams=TEAMS, **view):
    table = standings(Rules(scoring=scoring), PROBLEMS, teams, sent, **view)
    return [(row.team.id, row.rank) for row in table.rows]


def test_the_last_solution_breaks_a_tie_only_under_icpc_rules():
    sent = [solved("bats", "A", 10), solved("bats", "B", 50)]
    sent += [solved("owls", "A", 20), solved("owls", "B", 40)]

    assert places(Scoring.ICPC, sent) == [("owls", 1), ("bats", 2)]
    assert places(Scoring.BEST, sent) == [("bats", 1), ("owls", 1)]


def test_seconds_decide_only_where_points_and_time_do():
    sent = [solved("bats", "A", 10.9), solved("owls", "A", 10.1)]

    assert places(Scoring.ICPC, sent) == [("bats", 1), ("owls", 1)]
    assert places(Scoring.POINTS_AND_TIME, sent) == [("owls", 1), ("bats", 2)]


@pytest.mark.parametrize(
    ("scoring", "minutes"),
    [(Scoring.ICPC, 37), (Scoring.POINTS_AND_TIME, 22), (Scoring.BEST, 0)],
)
def test_the_time_has_the_jurys_minutes_and_only_rejections_before_a_solution(scoring, minutes):
    wrong = [Submission("owls", *at, "Wrong answer") for at in (("A", MINUTE), ("B", MINUTE))]
    later = Submission("owls", "A", 20 * MINUTE, "Wrong answer")
    team = Team("owls", penalty=7 * MINUTE)
    sent = [*wrong, solved("owls", "A", 10), later]

    table = standings(Rules(scoring=scoring), PROBLEMS, [team], sent)

    assert table.rows[0].time == minutes * MINUTE


def test_a_guest_has_a_place_and_a_first_solution_only_in_its_group():
    teams = [Team("bats", groups=frozenset(["East"]), ranked=False), Team("owls")]
    sent = [solved("bats", "A", 1), solved("owls", "A", 2)]

    assert places(Scoring.ICPC, sent, teams) == [("bats", None), ("owls", 1)]
    assert places(Scoring.ICPC, sent, teams, group="East") == [("bats", 1)]
    assert standings(Rules(), PROBLEMS, teams, sent).first == {"A": "owls"}
    assert standings(Rules(), PROBLEMS, teams, sent, group="East").first == {"A": "bats"}


def test_equal_teams_stand_in_the_order_of_their_names_in_any_case():
    teams = [Team("1", "Owls"), Team("3", "bats"), Team("2", "Bats")]
    assert places(Scoring.ICPC, [], teams) == [("2", 1), ("3", 1), ("1", 1)]


@pytest.mark.parametrize(("delay", "first"), [(0 * TICK, {}), (TICK, {"A": "owls"})])
def test_the_freeze_hides_a_submission_of_its_own_instant(delay, first):
    sent = [solved("owls", "A", 10)]
    table = standings(Rules(), PROBLEMS, TEAMS, sent, hidden_from=10 * MINUTE + delay)
    assert table.first == first


def test_equal_points_later_keep_the_earlier_time():
    sent = [solved("owls", "A", 10), solved("owls", "A", 20)]
    table = standings(Rules(scoring=Scoring.BEST), PROBLEMS, TEAMS, sent)
    assert table.rows[0].cells["A"].at == 10 * MINUTE


@pytest.mark.parametrize(("delay", "own"), [(-TICK, None), (0 * TICK, "Accepted")])
def test_an_own_judge_counts_from_its_instant(delay, own):
    assert Problem("A", own_judge_since=THEN).own_verdict("Accepted", THEN + delay) == own


@pytest.mark.parametrize(
    ("max_score", "own_verdict", "expected"),
    [(60, "Accepted", 60), (None, "Accepted", 30), (60, "Wrong answer", None), (60, None, None)],
)
def test_only_an_own_judge_gives_a_scored_problems_points_without_a_score(max_score, own_verdict, expected):
    result = Judged("Accepted", None, None, own_verdict=own_verdict)
    assert Problem("A", 30, max_score).points_of(result) == expected


@pytest.mark.parametrize(
    ("verdict", "score", "max_score", "is_one_test"),
    [
        ("Wrong answer", 1, 1, True),
        ("Accepted", 1, 1, False),
        ("Wrong answer", 0.5, 1, False),
        ("Wrong answer", 1, 2, False),
    ],
)
def test_only_a_rejections_one_of_one_counts_a_test(verdict, score, max_score, is_one_test):
    result = Judged(verdict, score, max_score, own_verdict=verdict)
    assert Problem("A").is_one_test(result) is is_one_test


@pytest.mark.parametrize(("verdict", "is_solved"), [("Accepted", True), ("Wrong answer", False)])
def test_the_verdict_solves_a_problem_that_is_worth_nothing(verdict, is_solved):
    assert Problem("A", 0, 1).is_solved_by(Judged(verdict, 0, 1), 0) is is_solved


@pytest.mark.parametrize(("first", "fits"), [(40.004, True), (40.006, False)])
def test_a_subtask_may_exceed_its_bound_only_by_rounding(first, fits):
    facts = VersionPoints(100, (Subtask("a", 40), Subtask("b", 60)))
    found = points.identify_subtasks([first, 0], first, version="v", facts=facts)
    assert found == ({"a": first, "b": 0} if fits else {})


def test_each_lane_has_its_own_recorded_worth_and_own_judge():
    def row(lane, worth, year, scaling, accepted):
        marks = {"ignores_scaling": scaling, "is_for_accepted": accepted}
        since = THEN.replace(year=year).isoformat()
        return {"lane_id": lane, "since": since, "max_score": worth, "points": "30", **marks}

    both = {"1": row("a", None, 2036, "true", "false"), "2": row("b", "60", 2037, "false", "true")}
    rows = {"earlier_worth": both, "own_judge": both}

    members = [published_values.worth_member(on_record.recorded_worth(rows, lane)) for lane in "ab"]

    values = [list(member.values())[1:] for member in members]
    assert values == [[None, "30.0", True, False], ["60.0", "30.0", False, True]]
    assert on_record.own_judge_since(rows, "b") == THEN
    assert on_record.own_judge_since(rows, "c") is None
    assert on_record.recorded_worth(rows, "c") is None


@pytest.mark.parametrize(
    ("pinned", "published", "unproved"),
    [
        (None, "tenth", []),
        (None, "ninth", ["1/A"]),
        ("ninth", "ninth", []),
        ("ninth", "tenth", ["1/A"]),
    ],
)
def test_the_present_version_is_the_pinned_or_else_the_newest(pinned, published, unproved):
    assignment = {"round_id": "r", "slug": "A", "problem_id": "p", "version_id": pinned}
    rows = {"round": {"r": {"position": "1"}}, "assignment": {"a": assignment}}
    facts = {"p": {"tenth": {"number": "10"}, "ninth": {"number": "9"}}}
    document = {"problems": [{"id": "1/A", "version": published}]}

    assert list(comparisons.unproved_versions(document, rows, facts)) == unproved
