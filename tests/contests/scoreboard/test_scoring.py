"""The scoreboard follows the rules that an operator chose."""

import re

import pytest

from config.shared.database import database_now
from contests.models import Activity, Assignment
from contests.scoreboard.board import board_of
from contests.scoreboard.submissions import points_of
from contests.standings.compute import Scoring
from contests.visibility.access import EVERYTHING, Role
from judging.queue import exclude
from tests.support.jobs.ledger import damage
from tests.support.pages.reading import elements, links, texts, words


@pytest.mark.parametrize(("scoring", "score"), [(Scoring.SUBTASKS, 100), (Scoring.BEST, 60), (Scoring.LAST, 60)])
def test_subtasks_count_with_their_best_result(cup, scoring, score):
    cup.at("running")
    cup.activity.scoring = scoring
    cup.activity.save()
    cup.judged(cup.otters, "Wrong answer", score=40, props={"groupScores": [40, 0]})
    cup.judged(cup.otters, "Wrong answer", score=60, props={"groupScores": [0, 60]})

    row = board_of(cup.activity, EVERYTHING, now=database_now()).row_of(cup.otters.id)

    assert row is not None
    assert row.score == score


@pytest.mark.quick
def test_late_submissions_that_count_again_keep_their_order(cup):
    cup.at("running")
    cup.judged(cup.ravens, "Wrong answer")
    cup.judged(cup.ravens, "Accepted")
    damage("UPDATE judging_submission SET late = true")

    row = board_of(cup.activity, EVERYTHING, now=database_now()).row_of(cup.ravens.id)

    assert row is not None
    assert [cell.judged for cell in row.cells.values()] == [2]


@pytest.mark.quick
def test_where_points_decide_a_team_reads_its_points_and_a_full_solution_counts_as_solved(cup):
    cup.at("running")
    Activity.objects.update(scoring=Scoring.BEST)
    for team, verdict, score in ((cup.ravens, "Partial", 21), (cup.otters, "Accepted", 30)):
        cup.sent(team)
        cup.judge(verdict, score=score, most=30)

    page = words(cup.browser(Role.TEAM).get("/contests/cup"))
    board = cup.browser(Role.PUBLIC).get("/contests/cup/scoreboard")

    assert page.count("21 points") == 2, "of the problem, and of all"
    assert "21 of 30 points" in page
    assert "1 of 2 solved it" in page
    assert [cell["class"][-1] for cell in elements(board, ".cell.points.p-A")] == ["t10", "t7"]


@pytest.mark.parametrize("scoring", [Scoring.BEST, Scoring.SUBTASKS, Scoring.LAST])
def test_a_pass_fail_problem_is_worth_the_points_of_its_dialog(cup, scoring):
    cup.at("running")
    Activity.objects.update(scoring=scoring)
    Assignment.objects.update(points=250)
    for team, verdict, score in ((cup.otters, "Wrong answer", 0), (cup.ravens, "Accepted", 1)):
        cup.sent(team)
        cup.judge(verdict, score=score, most=1, props={"groupScores": [0, score]})

    page = words(cup.browser(Role.TEAM).get("/contests/cup"))

    assert [row.score for row in board_of(Activity.objects.get(), EVERYTHING, now=database_now()).table.rows] == [250, 0]
    assert "250 of 250 points" in page
    assert "minute" not in page.replace("Send it again in a few minutes", ""), "time decides nothing here"
    assert "1 of 2 solved it" in page


ICPC_RULES = ["solved more problems", "then the earlier last solved problem"]


@pytest.mark.parametrize(
    ("chosen", "said", "not_said"),
    [
        ({}, [*ICPC_RULES, "Penalty: 20 minutes for each wrong try", "Compilation errors cost nothing"], ["points"]),
        (
            {"penalty_minutes": 1, "compile_errors_cost": True},
            ["Penalty: 1 minute for", "compilation error counts"],
            ["nothing"],
        ),
        ({"penalty_minutes": 0, "compile_errors_cost": True}, [*ICPC_RULES, "Wrong tries cost nothing"], ["Penalty:", "ompilation"]),
        ({"scoring": Scoring.POINTS_AND_TIME}, ["more points", "Penalty: 5 minutes for each"], ["20 minutes"]),
        ({"scoring": Scoring.BEST}, ["more points", "its best submission"], ["enalty", "ompilation"]),
        ({"scoring": Scoring.SUBTASKS}, ["Each subtask counts with its best result"], ["enalty"]),
        ({"scoring": Scoring.LAST}, ["its last submission, even if an earlier one was better"], ["enalty"]),
    ],
)
def test_the_scoreboard_tells_how_places_are_decided_and_the_teams_page_leads_there(cup, chosen, said, not_said):
    cup.at("running")
    Activity.objects.update(**chosen)

    board = cup.browser(Role.PUBLIC).get("/contests/cup/scoreboard")
    (rules,) = texts(board, "#rules")

    assert [text for text in said if text not in rules] == []
    assert [text for text in not_said if text in rules] == []
    assert "/contests/cup/scoreboard#rules" in links(cup.browser(Role.TEAM).get("/contests/cup"))


@pytest.mark.quick
def test_in_the_freeze_a_team_reads_its_own_results_everywhere_and_what_the_others_see(cup):
    cup.at("frozen")
    cup.judged(cup.ravens, "Accepted")
    team = cup.browser(Role.TEAM)

    mine, board = (words(team.get(f"/contests/cup{door}")) for door in ("", "/scoreboard"))
    row = re.search(r"You Ravens (\d+) (\d+) ", board)

    assert "1 solved, time 240" in mine
    assert "0 of 2 at the freeze" in mine
    assert row
    assert row.groups() == ("1", "240")
    assert "The others still see: 0 solved." in board
    assert "The others" not in words(cup.browser(Role.PUBLIC).get("/contests/cup/scoreboard"))


@pytest.mark.quick
@pytest.mark.parametrize("told", ["", "[]", "{}", '{"groupScores": "many"}', '{"groupScores": [1, true]}', '{"groupScores": [1e999]}'])
def test_what_a_runner_tells_in_another_form_gives_no_subtasks(told):
    assert points_of(told) == ()


@pytest.mark.parametrize("scoring", Scoring)
def test_the_jury_adds_minutes_only_where_time_decides(cup, scoring):
    Activity.objects.update(scoring=scoring)

    page = cup.browser(Role.JURY).get(f"/admin/contests/participant/{cup.ravens.id}/adjust/")

    assert elements(page, "[name=name]")
    assert bool(elements(page, "[name=penalty_minutes]")) == (scoring in {Scoring.ICPC, Scoring.POINTS_AND_TIME})


@pytest.mark.quick
def test_a_result_that_the_jury_excludes_leaves_the_board_at_once(cup):
    cup.at("running")
    sent = cup.judged(cup.otters, "Accepted")
    before = board_of(cup.activity, EVERYTHING, now=database_now()).row_of(cup.otters.id)
    exclude.exclude(sent.id, by="user:1", reason="copied")

    after = board_of(cup.activity, EVERYTHING, now=database_now()).row_of(cup.otters.id)

    assert before is not None
    assert after is not None
    assert (before.solved, after.solved) == (1, 0)
