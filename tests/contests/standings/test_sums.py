"""Every Python adds points in the same way, and older results keep the sum that they have."""

import math
from functools import partial
from unittest.mock import patch

import pytest

from contests.pools.routing import assign
from contests.publishing import new_publication, standings
from contests.publishing.published import superseded
from contests.standings import points
from contests.standings.compute import Cell, Rules, Scoring, Team, row_from_cells
from contests.standings.published import table_of
from contests.submissions.submit import submit
from judging import queue
from judging.rules.subtasks import Subtask, identify
from runners.agent.packages.icpc.grading import Grading
from runners.agent.rules import sums
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.scenes.checker import checked, publish

pytestmark = pytest.mark.quick

SCORES = (65.625, 40.9, 70.7)
"""With `sum`, they give 177.23 on Python 3.11 and 177.22 on later ones."""


def test_a_total_is_the_exact_sum():
    cells = {str(place): Cell(score=score) for place, score in enumerate(SCORES)}

    assert row_from_cells(Rules(scoring=Scoring.BEST), Team("otters"), cells).score == 177.22


def test_a_runner_adds_exactly_and_keeps_whole_numbers_whole():
    assert Grading().score_of([0.1] * 10) == 1
    assert repr(Grading().score_of([40, 60])) == "100"


@pytest.mark.parametrize("add", [points.add_points, sums.add_points], ids=["server", "runner"])
def test_a_sum_out_of_range_raises_nothing(add):
    assert add([1e308, 1e308]) == math.inf
    assert math.isnan(add([math.inf, -math.inf]))


@pytest.mark.parametrize("inputs", ["same", "corrected"])
def test_a_subtask_keeps_the_id_that_it_got_with_another_sum(inputs):
    stored = Subtask("kept", "small", points.add_in_order([0.1] * 10), inputs="same")

    [new] = identify([Subtask("", "small", 1.0, inputs=inputs)], [[stored]], package="new")

    assert new.id == "kept"


@pytest.fixture
def scored(transactional_db):
    """A contest whose one team has SCORES."""
    activity = factories.ActivityFactory(scoring=Scoring.BEST)
    part = factories.RoundFactory(activity=activity)
    team = factories.ParticipantFactory(activity=activity)
    box = factories.box()
    for letter, score in zip("ABC", SCORES, strict=True):
        version = factories.ProblemVersionFactory(problem__organization=activity.organization_id)
        problem = assign(part, version.problem, slug=letter)
        file = factories.stored_file(b"print(1)\n")
        source = queue.SourceFile("source", "a.py", file.id, file.sha256)
        submit(team, problem, files=(source,), props="", key=None)
        job = factories.claimed(box).row
        report = queue.Report(verdict="Partial", score=score, max_score=100)
        queue.report(job.id, report, token=job.token, runner=box.id)
    return activity


@pytest.mark.gate
@first_in_gate(
    ("version", "add", "total", "answer"),
    [
        (7, points.add_in_order, "177.23", "equal"),
        (7, points.add_points, "177.22", "equal"),
        (7, lambda _: 177.24, "177.24", "different"),
        (8, points.add_in_order, "177.23", "different"),
        (8, points.add_points, "177.22", "equal"),
    ],
)
def test_only_older_results_may_have_either_sum(scored, tmp_path, *, version, add, total, answer):
    with (
        patch.object(standings, "VERSION", version),
        patch.object(new_publication, "table_of", partial(table_of, add=add)),
    ):
        document = publish(scored)

    assert document["standings"][0]["score"] == total
    assert checked(document, tmp_path).startswith(answer)


@pytest.mark.gate
@pytest.mark.parametrize(
    ("add", "state"),
    [(points.add_in_order, "superseded by changes since"), (points.add_points, "")],
)
def test_older_results_count_only_while_the_scoreboard_has_their_totals(scored, add, state):
    with (
        patch.object(standings, "VERSION", 7),
        patch("contests.models.publications.VERSION", 7),
        patch.object(new_publication, "table_of", partial(table_of, add=add)),
    ):
        publish(scored)

    assert superseded(scored.publications.get()) == state
