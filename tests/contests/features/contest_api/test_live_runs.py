"""Runs reach the Contest API while their submission is judged."""

import pytest

from contests.models import ContestOptions
from judging import queue
from judging.models import Job
from judging.queue import Report
from tests import factories
from tests.support.apis.contest_api import DETAILS, Tool, changes
from tests.support.jobs.protocol import Api

PASSED = {"no": 1, "status": "Accepted", "timeMs": 57}


class Judging:
    """A runner that holds a submission."""

    def __init__(self, cup, phase="running"):
        cup.at(phase)
        cup.sent(cup.ravens)
        self.box = factories.box()
        self.api = Api(self.box)
        self.job = self.api.claim()

    def tell(self, *runs):
        return self.api.about(self.job, "progress", testsDone=1, tests=3, runs=list(runs)).status_code


def test_a_run_is_sent_before_the_verdict_and_only_once(cup):
    judging, tool = Judging(cup), Tool.with_key(cup.activity)
    tool.follow()
    judging.tell(PASSED)
    assert changes(tool.follow()) == ["runs"]
    assert [(run["ordinal"], run["judgement_type_id"], run["run_time"]) for run in tool.get("runs")] == [(1, "AC", 0.057)]
    judging.tell(PASSED, PASSED | {"no": 2, "status": "Wrong answer"})
    assert changes(tool.follow()) == ["runs"]

    held = Job.objects.get()
    details = factories.stored_file(DETAILS["details"], name="details", uploaded_by=judging.box.id)
    queue.report(held.id, Report(verdict="Wrong answer", files=(("details", details.id),)), token=held.token, runner=judging.box.id)

    assert changes(tool.follow()) == ["judgements"]
    tool.assert_knows(tool.everything())


def test_the_runs_of_a_lost_delivery_are_deleted(cup):
    judging, tool = Judging(cup), Tool.with_key(cup.activity)
    judging.tell(PASSED)
    tool.follow()
    judging.api.about(judging.job, "release")
    factories.claimed(factories.box())

    assert judging.tell(PASSED) == 403
    assert "-runs" in changes(tool.follow())
    assert tool.get("runs") == []


@pytest.mark.parametrize(("phase", "feedback"), [("frozen", {}), ("running", {"feedback": "verdict"})])
def test_the_freeze_and_the_level_of_feedback_hide_runs(cup, phase, feedback):
    ContestOptions.objects.create(activity=cup.activity, **feedback)
    Judging(cup, phase).tell(PASSED)

    assert Tool(cup.activity).get("runs") == []
    assert len(Tool.with_key(cup.activity).get("runs")) == 1


def test_runs_that_make_no_sense_are_left_out(cup):
    faults = [{"no": 0}, {"no": 2001}, {"no": "2"}, {"no": 2.5}, {"status": "\0"}, {"status": "x" * 65}, {"status": 1}, {"timeMs": -1}]

    assert Judging(cup).tell(None, [], "x", {}, *(PASSED | {"no": 2} | fault for fault in faults), PASSED) == 204
    assert [run["ordinal"] for run in Tool.with_key(cup.activity).get("runs")] == [1]
