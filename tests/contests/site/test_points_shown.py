"""Every page of a submission shows the points that count, in one format."""

import json

import pytest

from contests.models import Assignment
from contests.standings import Scoring
from contests.visibility.access import Role
from judging import queue
from judging.models import ProblemVersion, Rejudging, VersionFacts
from judging.queue import Report
from tests import factories
from tests.support.pages.reading import texts, words

DESK = "/admin/contest/cup/"


@pytest.fixture
def team(cup):
    cup.activity.scoring = Scoring.SUBTASKS
    cup.at("running")
    return cup.browser(Role.TEAM)


@pytest.fixture
def jury(cup):
    return cup.browser(Role.JURY)


def gives(max_score, *points):
    """Store what the problem's newest version gives."""
    version = ProblemVersion.objects.order_by("number").last()
    subtasks = [{"id": f"{version.number}-{no}", "name": str(no), "points": each} for no, each in enumerate(points, 1)]
    VersionFacts.objects.create(version=version, tests=1, max_score=max_score, subtasks=subtasks)


def judged(cup, verdict, score, most, groups=()):
    """Judge a new submission of the Ravens. Each group is its name, its points and the most that it gives."""
    sent, box = cup.sent(cup.ravens), factories.box()
    job = factories.claimed(box).row
    details = {"score": score, "groups": [{"group": name, "status": verdict, "score": got, "maxScore": top} for name, got, top in groups]}
    kept = factories.stored_file(json.dumps(details).encode(), name="details", uploaded_by=box.id)
    props = json.dumps({"groupScores": [got for _, got, _ in groups]})
    report = Report(verdict=verdict, score=score, max_score=most, props=props, files=(("details", kept.id),))
    queue.report(job.id, report, token=job.token, runner=box.id)
    return sent


def set_verdict(jury, sent, verdict, points="", *, confirms=False):
    said = {"verdict": verdict, "points": points, "reason": "Appeal"}
    assert jury.post(f"/admin/judging/submission/{sent.id}/set-verdict/", said, confirms=confirms).status_code == 302


def own_page(team, sent):
    return team.get(f"/contests/cup/submissions/{sent.id}")


def subtask_points(team, sent):
    return texts(own_page(team, sent), "#subtasks td b")


def api_points(team, sent):
    told = team.get(f"/api/v1/activities/cup/submissions/{sent.id}").json()
    return told.get("points"), told.get("maxPoints")


def test_a_verdict_by_hand_follows_the_worth_of_its_problem(cup, team, jury):
    gives(1)
    solved, full, part = (judged(cup, verdict, score, 1) for verdict, score in (("Accepted", 1), ("Wrong answer", 0), ("Wrong answer", 0)))
    set_verdict(jury, full, "Accepted")
    set_verdict(jury, part, "Partial", "25")

    Assignment.objects.update(points=10)

    for sent, points in ((solved, 10), (full, 10), (part, 2.5)):
        assert f"{points} of 10 points" in words(own_page(team, sent))
        assert f"Points {points} of 10" in words(jury.get(f"{DESK}submissions/{sent.id}/"))
        assert api_points(team, sent) == (points, 10)
    assert "2.5 of 10, set by hand" in words(jury.get(f"{DESK}submissions/"))


@pytest.mark.parametrize(
    "case", [(1234567, 10_000_000, "1234567", "10000000"), (100 / 3, 100, "33.33", "100"), (sum([100 / 7] * 7), 100, "100", "100")]
)
def test_points_are_written_alike_on_every_page(cup, team, jury, case):
    score, most, written, out_of = case
    gives(most)
    sent = judged(cup, "Partial", score, most)

    assert f"{written} of {out_of} points" in words(own_page(team, sent))
    assert texts(team.get("/contests/cup"), ".problems .state b") == [f"{written} points"]
    assert f"A, {written} points" in words(team.get("/contests/cup/scoreboard"))
    assert f"Points {written} of {out_of}" in words(jury.get(f"{DESK}submissions/{sent.id}/"))


def test_a_problem_without_a_highest_score_says_so(cup, team, jury):
    gives(None)
    sent = judged(cup, "Accepted", 257, None)

    assert "257 points no highest score" in words(own_page(team, sent))
    assert "A, 257 points" in words(team.get("/contests/cup/scoreboard"))
    assert "257 (no highest score)" in words(jury.get(f"{DESK}submissions/"))
    assert "Points no highest score" in words(jury.get(f"{DESK}problems/A/"))
    assert api_points(team, sent) == (257, None)


def test_subtasks_shrink_with_the_points_of_their_submission(cup, team, jury):
    gives(100, 40, 60)
    sent = judged(cup, "Partial", 70, 100, [("1", 40, 40), ("2", 30, 60)])
    assert subtask_points(team, sent) == ["40", "30"]

    cup.new_version()
    gives(50, 20, 30)

    assert "35 of 50 points" in words(own_page(team, sent))
    assert subtask_points(team, sent) == ["20", "15"]
    assert "35 of 50 subtasks: 20 + 15" in words(jury.get(f"{DESK}submissions/{sent.id}/"))


def test_subtasks_that_do_not_add_up_are_shown_without_points(cup, team):
    gives(100, 40, 60)
    sent = judged(cup, "Accepted", 100, 100, [("1", 40, 40), ("1/a", 40, 40), ("2", 60, 60)])

    assert "100 of 100 points" in words(own_page(team, sent))
    assert len(texts(own_page(team, sent), "#subtasks tbody tr")) == 3
    assert subtask_points(team, sent) == []


@pytest.mark.parametrize(("score", "shown"), [(110, ["10", "40", "60"]), (100, ["40", "60"])])
def test_samples_are_a_subtask_only_if_their_points_count(cup, team, score, shown):
    gives(score)
    sent = judged(cup, "Accepted", score, score, [("sample", 10, 10), ("secret/1", 40, 40), ("secret/2", 60, 60)])

    assert subtask_points(team, sent) == shown


def test_the_jurys_subtasks_replace_the_runners(cup, team, jury):
    gives(100, 40, 60)
    sent = judged(cup, "Partial", 40, 100, [("1", 40, 40), ("2", 0, 60)])

    set_verdict(jury, sent, "Partial", "40+30", confirms=True)
    assert subtask_points(team, sent) == ["40", "30"]

    set_verdict(jury, sent, "Partial", "55", confirms=True)
    assert "55 of 100 points" in words(own_page(team, sent))
    assert subtask_points(team, sent) == []


def test_the_submission_that_completes_a_problem_is_the_first_to_solve_it(cup, team):
    gives(60, 20, 40)
    first = judged(cup, "Partial", 20, 60, [("1", 20, 20), ("2", 0, 40)])
    second = judged(cup, "Partial", 40, 60, [("1", 0, 20), ("2", 40, 40)])
    whole = judged(cup, "Accepted", 60, 60, [("1", 20, 20), ("2", 40, 40)])

    assert ["first to solve" in words(own_page(team, sent)) for sent in (first, second, whole)] == [False, True, False]


@pytest.mark.parametrize("is_overruled", [False, True])
def test_a_rejudging_names_the_points_that_change_in_the_ranking(cup, team, jury, is_overruled):
    gives(1)
    sent = judged(cup, "Accepted", 1, 1)
    if is_overruled:
        set_verdict(jury, sent, "Accepted")
    jury.post(f"{DESK}rejudge/", {"reason": "New tests", "aside": "on"})
    queue.work_off()
    queue.work_off()
    cup.judge("Wrong answer", score=0, most=1)
    batch = Rejudging.objects.get()

    page = words(jury.get(f"{DESK}rejudgings/{batch.id}/"))
    asked = words(jury.get(f"/admin/judging/rejudging/{batch.id}/apply/"))

    assert "Accepted 100 Wrong answer 0" in page
    assert ("Ravens A (Spring cup: First) 100 0" in page) != is_overruled
    assert ("1 score changes." in asked) != is_overruled
