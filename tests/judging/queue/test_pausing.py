"""A runner whose failures others judge is paused by the sweep; one that is not to blame is not."""

import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import pytest
from django.db import connections

from judging import queue
from judging.models import Job
from judging.queue import ClaimedJob, Nothing, Report
from runners.authentication import Bearer, seen
from runners.models import Runner
from tests.support.queue import BROKEN, claimed, release, report

pytestmark = pytest.mark.slow


@pytest.fixture
def boxes(hall):
    """Four connected runners."""
    made = [hall.runner(f"box {n}") for n in range(4)]
    greet(*made)
    return made


def greet(*boxes):
    for box in boxes:
        seen(Bearer(Runner(id=box), 0, None), address=None)


def fail(hall, broken, *others, judged_by=None):
    """One job that these runners fail at, one after the other, and another judges."""
    hall.submit()
    for box in (broken, *others):
        report(claimed(box), BROKEN)
    if judged_by is not None:
        report(claimed(judged_by))


def paused():
    return list(Runner.objects.exclude(paused_at=None).values_list("name", flat=True))


def test_a_runner_is_paused_at_the_third_job_that_it_fails_and_another_judges(hall, boxes):
    for expected in ([], [], ["box 0"]):
        fail(hall, boxes[0], judged_by=boxes[1])
        queue.sweep()
        assert paused() == expected

    reason = Runner.objects.get(id=boxes[0]).paused_reason
    assert "3 jobs that other runners then judged. The last reason it gave: the checker crashed" in reason
    assert queue.claim(boxes[0]) is Nothing.PAUSED


def test_it_is_paused_while_it_still_fails_more_than_the_others_can_judge(hall, boxes):
    for _ in range(15):
        hall.submit()
    for _ in range(15):
        report(claimed(boxes[0]), BROKEN)
    for _ in range(3):
        report(claimed(boxes[1]))

    assert queue.sweep().paused == 1


@pytest.mark.parametrize("case", ["nobody judged them", "others failed too", "it judges most", "long ago", "released"])
def test_a_runner_that_is_not_to_blame_goes_on(hall, boxes, clock, case):
    for _ in range(4):
        if case == "nobody judged them":
            fail(hall, boxes[0])
        elif case == "others failed too":
            fail(hall, *boxes[:2], judged_by=boxes[2])
        elif case == "released":
            hall.submit()
            release(claimed(boxes[0]))
            report(claimed(boxes[1]))
        else:
            fail(hall, boxes[0], judged_by=boxes[1])
    for _ in range(4 if case == "it judges most" else 0):
        hall.submit()
        report(claimed(boxes[0]))
    if case == "long ago":
        clock.forward(hours=2)
        greet(*boxes)

    queue.sweep()

    assert paused() == []


def test_half_of_the_connected_runners_always_go_on(hall, boxes):
    """A fault that most runners show is not the fault of one machine."""
    for broken in boxes[:3]:
        for _ in range(3):
            fail(hall, broken, judged_by=boxes[3])

    queue.sweep()

    assert len(paused()) == 2


def test_a_resumed_runner_begins_anew(hall, boxes):
    for _ in range(3):
        fail(hall, boxes[0], judged_by=boxes[1])
    queue.sweep()
    queue.resume_runner(boxes[0])
    fail(hall, boxes[0], judged_by=boxes[1])

    assert queue.sweep().paused == 0
    assert paused() == []
    for _ in range(2):
        fail(hall, boxes[0], judged_by=boxes[1])
    assert queue.sweep().paused == 1


def test_one_broken_runner_of_four_fails_no_submission_and_is_paused(hall, boxes, clock):
    """The broken one is the fastest: it fails at once what takes the others a moment."""
    for _ in range(200):
        hall.submit()

    def judge(box):
        try:
            while Job.objects.filter(state__in=["queued", "running"]).exists():
                job = queue.claim(box)
                if job is Nothing.PAUSED:
                    return
                if isinstance(job, ClaimedJob) and box != boxes[0]:
                    time.sleep(0.02)
                if isinstance(job, ClaimedJob):
                    report(job, *([BROKEN] if box == boxes[0] else []))
        finally:
            connections.close_all()

    with ThreadPoolExecutor(len(boxes)) as pool:
        working = [pool.submit(judge, box) for box in boxes]
        while not all(each.done() for each in working):
            queue.sweep()
            time.sleep(0.2)
        for each in working:
            each.result()

    assert Counter(Job.objects.values_list("state", flat=True)) == {"completed": 200}
    assert paused() == ["box 0"]


def test_a_runner_of_another_version_is_asked_before_a_job_is_given_up_as_unjudgeable(hall, boxes):
    """An old runner does not know a language that newer ones know."""
    unknown = Report(infrastructure_failure=True, unjudgeable=True, failure_reason="This runner knows no Zig.")
    Runner.objects.filter(id=boxes[3]).update(version="2.0")
    known, nowhere = hall.submit().job, hall.submit().job

    assert report(claimed(boxes[0]), unknown).state == "queued"
    assert report(claimed(boxes[0]), unknown).state == "queued"
    report(claimed(boxes[3]))
    given_up = report(claimed(boxes[3]), unknown)

    assert (given_up.state, Job.objects.get(id=known).state) == ("failed", "completed")
    assert Job.objects.get(id=nowhere).reason == "Cannot be judged: This runner knows no Zig."
