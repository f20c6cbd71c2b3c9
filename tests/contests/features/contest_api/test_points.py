"""Judgements, problems, scoreboard, awards, table and ceremony all follow the one rule for points."""

import csv
import io
import json
import zipfile

import pytest
from openpyxl import load_workbook

from contests.models import Assignment
from contests.problems import packages
from contests.problems.offered import ANSWERS
from contests.submissions import rulings
from contests.visibility.access import Role
from judging import queue
from judging.models import Lane, Problem
from runners.agent.packages import icpc
from tests import factories
from tests.support.apis.contest_api import Tool, changes
from tests.support.harness.holds import leave_out_trials
from tests.support.pages.reading import texts
from tests.support.problems.dropping import archive

DESK = "/admin/contest/cup/"


def give_package(*subtasks, unbounded=False):
    """Replace the package by one with subtasks of these points; without any, by a pass-fail one."""
    kind = "scoring" if subtasks or unbounded else "pass-fail"
    files = {
        "problem.yaml": f"problem_format_version: 2025-09\nname: Sum\ntype: {kind}\nlimits: {{time_limit: 1}}\n",
        "statement/problem.en.md": "Add.",
    }
    if kind == "scoring":
        files["data/secret/test_group.yaml"] = f"max_score: {'unbounded' if unbounded else sum(subtasks)}\n"
    for number, points in enumerate(subtasks):
        files[f"data/secret/g{number}/test_group.yaml"] = f"max_score: {points}\nscore_aggregation: pass-fail\n"
    for number, folder in enumerate([f"g{number}/" for number in range(len(subtasks))] or [""]):
        files |= {f"data/secret/{folder}1.in": f"{number}\n", f"data/secret/{folder}1.ans": "1\n"}
    if unbounded:
        files["output_validator/score.py"] = "print('It writes the score.')\n"
    use_package(files)


def use_package(files):
    content = io.BytesIO(archive(files))
    package, kept = packages.read(content, name="sum.zip"), packages.keep(content, name="sum.zip")
    # Only a package of the problem's own type can replace its present one.
    for model in (Problem, Lane):
        model.objects.update(problem_type=package.problem_type)
    packages.replace(Assignment.objects.get(), package, kept)
    leave_out_trials()


def judged(cup, team, verdict, *subtasks, most):
    """Send a program, and report these points of its subtasks."""
    cup.sent(team)
    box = factories.box(problem_types=[icpc.TYPE])
    job = factories.claimed(box).row
    report = queue.Report(verdict=verdict, score=sum(subtasks), max_score=most, props=json.dumps({"groupScores": subtasks}))
    queue.report(job.id, report, token=job.token, runner=box.id)


def told(tool):
    """Return the highest score, the current judgements' scores and the scoreboard's cells. Feed and lists must agree."""
    tool.follow()
    tool.assert_knows(tool.everything())
    scores = [judgement["score"] for judgement in tool.get("judgements") if judgement["current"]]
    cells = [row["problems"][0]["score"] for row in tool.get("scoreboard")["rows"]]
    return tool.get("problems")[0].get("max_score"), scores, cells


@pytest.fixture
def jury(cup):
    cup.activity.scoring = "subtasks"
    cup.at("running")
    return Tool.with_key(cup.activity)


def test_verdicts_of_runners_and_by_hand_follow_a_change_of_points(cup, jury):
    give_package()
    judged(cup, cup.otters, "Accepted", 1, most=1)
    rulings.set_verdict(cup.sent(cup.ravens).id, verdict="Partial", points=[50], max_score=100, by="user:1", reason="Appeal.")
    assert told(jury) == (100, [100, 50], [100, 50])

    Assignment.objects.update(points=10)

    assert changes(jury.follow()) == ["problems", "judgements", "judgements"]
    assert told(jury) == (10, [10, 5], [10, 5])


def test_scores_shrink_with_a_replaced_package(cup, jury):
    give_package(40, 60)
    assert told(jury) == (100, [], [0, 0])
    judged(cup, cup.otters, "Accepted", 40, 60, most=100)
    judged(cup, cup.ravens, "Wrong answer", 40, 0, most=100)
    assert told(jury) == (100, [100, 40], [100, 40])

    give_package(20, 30)

    assert told(jury) == (50, [50, 20], [50, 20])


def test_a_problem_without_a_highest_score_names_none_and_is_never_solved(cup, jury):
    give_package(unbounded=True)
    judged(cup, cup.otters, "Accepted", 1234567, most=None)

    assert told(jury) == (None, [1234567], [1234567, 0])
    assert jury.get("awards/first-to-solve-sum")["team_ids"] == []
    assert "1234567" in texts(cup.browser(Role.PUBLIC).get("/contests/cup/hall"), "tbody .cell")[0]


def test_under_points_and_time_the_contests_points_count(cup, jury):
    give_package(40, 60)
    cup.activity.scoring = "points and time"
    cup.activity.save()
    Assignment.objects.update(points=500)
    judged(cup, cup.otters, "Accepted", 40, 60, most=100)
    judged(cup, cup.ravens, "Wrong answer", 40, 0, most=100)

    assert told(jury) == (500, [500, 0], [500, 0])


def test_a_report_in_the_freeze_tells_the_public_no_highest_score(cup, jury, clock):
    """The cup's package has no facts, so only reports tell its highest score."""
    public, team = Tool(cup.activity), Tool.of_team(cup.ravens)
    clock.forward(hours=3.5)
    cup.sent(cup.ravens)
    public.follow()

    cup.judge("Partial", score=35, most=70)

    assert public.follow() == []
    assert (told(jury)[:2], told(team)[1]) == ((70, [35]), [35])


@pytest.mark.parametrize(("score", "written"), [(10**7 / 3, "3333333.33"), (1234567, "1234567"), (0.004, "0")])
def test_every_table_and_document_has_the_same_rounded_points(cup, jury, score, written):
    give_package(10**7)
    judged(cup, cup.otters, "Partial", score, most=10**7)
    browser = cup.browser(Role.JURY)

    table = list(csv.reader(io.StringIO(browser.get(f"{DESK}results.csv").text)))
    sheet = load_workbook(io.BytesIO(browser.get(f"{DESK}results.xlsx").content)).active
    script = json.loads(texts(browser.get(f"{DESK}ceremony/"), "#script")[0])

    assert table[1][5:7] == [written, written]
    assert [sheet["F2"].value, sheet["G2"].value] == [float(written)] * 2
    assert told(jury) == (10**7, [float(written)], [float(written), 0])
    assert (script["teams"][0]["total"], script["teams"][0]["cells"]["0"][1]) == (written, written)


def test_first_to_solve_is_who_first_had_all_points(cup, jury):
    give_package(20, 40)
    judged(cup, cup.otters, "Wrong answer", 20, 0, most=60)
    judged(cup, cup.otters, "Wrong answer", 0, 40, most=60)
    judged(cup, cup.ravens, "Accepted", 20, 40, most=60)

    [winner] = jury.get("awards/first-to-solve-sum")["team_ids"]
    script = json.loads(texts(cup.browser(Role.JURY).get(f"{DESK}ceremony/"), "#script")[0])

    assert jury.get(f"teams/{winner}")["name"] == "Otters"
    awards = [step["award"] for step in script["steps"] if "award" in step]
    assert [award["id"] for award in awards if "first-to-solve" in award["kinds"]] == [str(cup.otters.id)]


def test_a_problem_that_wants_answers_names_their_language_before_anybody_sends_some(cup):
    cup.at("running")
    description = "problem_format_version: 2025-09\nname: Sum\ntype: submit-answer\n"
    use_package({"problem.yaml": description, "statement/problem.en.md": "Add.", "data/secret/1.in": "1\n", "data/secret/1.ans": "1\n"})
    public = Tool(cup.activity)

    package = zipfile.ZipFile(io.BytesIO(cup.browser(Role.JURY).get(f"{DESK}package.zip").getvalue()))

    assert public.get(f"languages/{ANSWERS.id}")["extensions"] == [ANSWERS.id]
    assert public.get("problems/sum").items() >= {"time_limit": 0, "memory_limit": 0, "test_data_count": 1}.items()
    assert "time_limit" not in json.loads(package.read("problems.json"))[0]
