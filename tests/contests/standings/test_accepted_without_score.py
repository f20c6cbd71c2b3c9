"""Another maker's runner may report Accepted without a score. That earns a pass-fail problem's points."""

from unittest.mock import patch

import pytest

from config.shared.database import database_now
from contests.publishing import standings
from contests.publishing.published import superseded
from contests.scoreboard.board import board_of
from contests.standings.compute import MINUTE, POINTS, Rules, Scoring, Submission, Team, team_row
from contests.standings.points import Problem
from contests.visibility.access import EVERYTHING
from judging.models import ProblemVersion, VersionFacts
from tests.support.scenes.checker import checked, publish


@pytest.mark.quick
@pytest.mark.parametrize("scoring", sorted(POINTS))
@pytest.mark.parametrize(
    ("verdict", "max_score", "points"),
    [("Accepted", None, 30), ("Accepted", 1, 30), ("Wrong answer", None, 0)],
)
def test_the_verdict_alone_decides_a_pass_fail_problem(scoring, verdict, max_score, points):
    sent = Submission("owls", "A", MINUTE, verdict, max_score=max_score)

    assert team_row(Rules(scoring=scoring), [Problem("A", 30, 1)], Team("owls"), [sent], None).score == points


@pytest.fixture
def lesson(cup):
    """A class with a pass-fail problem."""
    cup.activity.scoring = Scoring.BEST
    cup.at("running")
    VersionFacts.objects.create(version=ProblemVersion.objects.get(), tests=1, max_score=1, subtasks=[])
    return cup


def publish_as_version_10(contest):
    with patch.object(standings, "VERSION", 10):
        return publish(contest)


def totals(document):
    return [float(row["score"]) for row in document["standings"]]


def test_older_results_keep_their_points_and_new_ones_have_the_scoreboards(lesson, tmp_path):
    lesson.judged(lesson.otters, "Accepted")
    older = publish_as_version_10(lesson.activity)

    assert board_of(lesson.activity, EVERYTHING, now=database_now()).row_of(lesson.otters.id).score == 100
    assert totals(older) == [0, 0]
    assert checked(older, tmp_path).startswith("equal")
    assert superseded(lesson.activity.publications.get()) == "superseded by changes since"

    newer = publish(lesson.activity)

    assert totals(newer) == [100, 0]
    assert checked(newer, tmp_path).startswith("equal")


def test_older_results_with_scores_still_count(lesson):
    lesson.sent(lesson.otters)
    lesson.judge("Accepted", score=1, most=1)

    assert totals(publish_as_version_10(lesson.activity)) == [100, 0]
    assert superseded(lesson.activity.publications.get()) == ""
