"""Each change by which the checker calls published results outdated."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from contests.standings import since
from contests.standings.anchored import Published
from contests.standings.proved import Difference, TooNew
from tests.contests.standings.small_ledgers import (
    CONTEST,
    DOCUMENT,
    TICK,
    contest_log,
    proved_after,
)
from tests.judging.ledger.logs import SUBMISSION

pytestmark = pytest.mark.quick

SENT = str(SUBMISSION)
SINCE = "since these results were published"
SETTINGS = f"the contest's settings, problems or teams have changed {SINCE}"
JUDGED = "for 1 of the submissions another job counts since these results were published"
MOVED = "1 submission began or ceased to count since these results were published"
ROW = {"lane_id": "lane", "round_id": "round", "slug": "A"}


def proved(*attempts, **columns):
    """Return what a ledger proves of a team's submission; of none without attempts."""
    found = proved_after(attempts)
    if attempts:
        usual = {"author": "owls", "late": False, "excluded_at": None, "deleted_at": None}
        found.sent[SENT] = {**found.sent[SENT], **usual, **columns}
    return found


@pytest.fixture
def publication(monkeypatch):
    """Return a maker of ledgers that prove one thing at a publication and another later."""

    def make(before, after):
        def later(*_):
            if after is TooNew:
                raise TooNew
            return after

        monkeypatch.setattr(since, "_proved_at", later)
        records = contest_log(published_after=TICK).records
        ledger = SimpleNamespace(proved=lambda _: before, threads={CONTEST: records})
        return ledger, Published(CONTEST, records[-1], {})

    return make


@pytest.fixture
def notes(publication):
    return lambda *states: list(since.later_changes(*publication(*states), version=10))


@pytest.mark.parametrize(
    "table",
    [
        "activity",
        "round",
        "assignment",
        "participant",
        "disqualification",
        "interruption",
        "window_length",
        "personal_time",
        "late_period",
        "grade",
    ],
)
def test_a_change_of_one_ruling_table_outdates_the_results(notes, table):
    changed = proved()
    changed.rows[table]["row"] = ROW

    assert notes(proved(), changed) == [SETTINGS]
    assert notes(changed, proved()) == [SETTINGS]
    assert notes(changed, changed) == []


def test_a_worth_outdates_the_results_when_it_changes_and_not_when_it_is_recorded(notes):
    recorded, changed = proved(), proved()
    recorded.rows["earlier_worth"]["row"] = {"points": "100"}
    changed.rows["earlier_worth"]["row"] = {"points": "50"}

    assert notes(proved(), recorded) == []
    assert notes(recorded, recorded) == []
    assert notes(recorded, changed) == [SETTINGS]


@pytest.mark.parametrize(
    ("config", "expected"),
    [('{"scaleToPoints":true}', [SETTINGS]), ('{"scaleToPoints":false}', [])],
)
def test_only_a_configuration_that_scales_outdates_the_results(notes, config, expected):
    before, after = proved(), proved()
    before.rows["assignment"]["row"] = after.rows["assignment"]["row"] = ROW
    after.rows["configuration"]["lane"] = {"config": config}

    assert notes(before, after) == expected


def test_each_change_of_a_submission_has_its_own_note(notes):
    assert notes(proved("AC"), proved("AC", "waiting")) == []
    assert notes(proved("AC"), proved("AC", "AC")) == [JUDGED]
    assert notes(proved("AC"), proved("AC", excluded_at="then")) == [MOVED]
    assert notes(proved("AC"), proved()) == [MOVED]
    assert notes(proved(), proved("AC")) == [MOVED]


def test_a_new_verdict_by_hand_in_place_of_another_outdates_the_results(notes):
    before, after = proved("AC"), proved("AC")
    by_hand = {"verdict": "WA", "score": "0", "max_score": "1"}
    before.manual[SENT] = by_hand | {"id": "first"}
    after.manual[SENT] = by_hand | {"id": "second"}

    assert notes(before, after) == [JUDGED]


def test_later_records_of_an_unknown_kind_leave_a_doubt(notes):
    [note] = notes(proved(), TooNew)
    assert "may be outdated" in note


@pytest.mark.parametrize(
    ("before", "after", "despite", "is_current"),
    [
        ([[], {}], [["AC"], {}], "open", True),
        ([[], {}], [["AC"], {}], "unjudged", False),
        ([["AC"], {"late": True, "excluded_at": "then"}], [["AC"], {}], "open", False),
        ([["waiting"], {}], [["AC"], {}], "unjudged", True),
        ([["waiting"], {}], [["AC"], {}], "open", False),
        ([["waiting"], {}], [["AC"], {"excluded_at": "then"}], "unjudged", False),
        ([["waiting"], {}], [["AC"], {"deleted_at": "then"}], "unjudged", False),
        ([["AC"], {}], [["AC", "WA"], {}], "unjudged", False),
        ([["AC"], {}], [["AC"], {}], "", True),
    ],
)
def test_results_may_lack_only_what_they_admit(publication, before, after, despite, is_current):
    states = [proved(*attempts, **columns) for attempts, columns in (before, after)]
    with nullcontext() if is_current else pytest.raises(Difference, match="changed after"):
        since.require_current(DOCUMENT | {"despite": [despite]}, *publication(*states))
