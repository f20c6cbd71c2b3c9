"""Which attempts and points a rejudging shows as those before and after it."""

from uuid import UUID

import pytest

from contests.models import Activity
from contests.standings.compute import Cell, Row, Standings, Team
from contests.submissions import rejudging_effects as effects
from judging import queue, rejudging
from judging.models import Rejudging
from judging.rejudging.compare import Standing
from tests.support.pages.site import files_apart

__all__ = ["files_apart"]


def rejudged(cup, *scores, aside=False):
    """Judge the Ravens' program with no points, and then once more for each score."""
    Activity.objects.update(scoring="best")
    cup.activity.refresh_from_db()
    sent = cup.sent(cup.ravens)
    cup.judge("Wrong answer", score=0, most=1)
    wanted = rejudging.Wanted(reason="again", repeats=len(scores), aside=aside)
    rejudging.begin([sent.id], by="user:1", wanted=wanted)
    for score in scores:
        queue.work_off()
        cup.judge("Accepted" if score else "Wrong answer", score=score, most=1)
    queue.work_off()
    return sent, Rejudging.objects.get()


@pytest.mark.parametrize("aside", [False, True])
def test_several_runs_are_compared_with_the_original_verdict(cup, aside):
    sent, batch = rejudged(cup, 1, 1, aside=aside)
    jobs = dict(sent.jobs.values_list("attempt", "id"))

    attempts = effects.attempts_around(batch)

    assert attempts == ({sent.id: jobs[1]}, {sent.id: jobs[3]})
    rankings = effects.rankings_around(cup.activity, batch, attempts)
    assert [ranking.rows[0].score for ranking in rankings] == [0, 100]


def test_results_on_hold_change_nothing_where_a_later_verdict_counts(cup):
    sent, batch = rejudged(cup, 1, aside=True)
    queue.rejudge(sent.id, by="user:1", reason="once more")
    cup.judge("Wrong answer", score=0, most=1)

    assert effects.attempts_around(batch) == ({}, {})


def test_only_cells_of_both_rankings_with_other_points_have_changed():
    owls, bats, same, better, gone, new = (str(UUID(int=number)) for number in range(6))
    old_cells = {same: Cell(score=5), better: Cell(score=10), gone: Cell(score=1)}
    new_cells = {same: Cell(score=5), better: Cell(score=20), new: Cell(score=2)}
    before = Standings([Row(Team(owls), old_cells)])
    after = Standings([Row(Team(bats), new_cells), Row(Team(owls), new_cells)])

    changed = list(effects.changed_cells(before, after))

    assert changed == [Standing(UUID(owls), UUID(better), 10, 20)]
