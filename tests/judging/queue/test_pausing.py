"""A runner whose failures others judge is paused by the sweep; one that is not to blame is not."""

import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

import pytest
from django.db import connections

from judging import queue
from judging.alerts.current import current_alerts
from judging.channel.messages import Iteration, document
from judging.models import Job, Problem
from judging.queue import ClaimedJob, Nothing, Report
from judging.queue.claim import waits_for
from judging.queue.runners.pools import pause_pool
from runners.authentication import Bearer, seen
from runners.models import Pool, Runner
from tests import factories
from tests.support.jobs.channel import outcome_of
from tests.support.jobs.queue import BROKEN, claimed, release, report
from tests.support.pages.dialogs import filled
from tests.support.pages.reading import attributes


@pytest.fixture
def boxes(one_problem):
    """Four connected runners."""
    made = [one_problem.runner(f"box {n}") for n in range(4)]
    greet(*made)
    return made


def greet(*boxes):
    for box in boxes:
        seen(Bearer(Runner(id=box), 0, None), address=None)


def fail(one_problem, broken, *others, judged_by=None):
    """One job that these runners fail at, one after the other, and another judges."""
    one_problem.submit(author=uuid4())
    for box in (broken, *others):
        report(claimed(box), BROKEN)
    if judged_by is not None:
        report(claimed(judged_by))


def paused():
    return list(Runner.objects.exclude(paused_at=None).values_list("name", flat=True))


def test_a_runner_is_paused_at_the_third_job_that_it_fails_and_another_judges(one_problem, boxes):
    for expected in ([], [], ["box 0"]):
        fail(one_problem, boxes[0], judged_by=boxes[1])
        queue.sweep()
        assert paused() == expected

    reason = Runner.objects.get(id=boxes[0]).paused_reason
    assert "3 jobs, and others do better. The last reason it gave: the checker crashed" in reason
    assert queue.claim(boxes[0]) is Nothing.PAUSED


@pytest.mark.parametrize(
    "reason",
    ["the judge a.py:judge crashed: killed", "this runner has no toolchain for 'java'"],
)
def test_what_teams_can_cause_on_one_runner_does_not_pause_it(one_problem, boxes, reason):
    for _ in range(3):
        one_problem.submit(author=uuid4())
        report(claimed(boxes[0]), Report(infrastructure_failure=True, failure_reason=reason))
        report(claimed(boxes[1]))

    assert queue.sweep().paused == 0


def fail_on_channel(box, *, output=None):
    """Return False if it gets no job."""
    job = queue.claim_on_channel(box)
    if isinstance(job, Nothing):
        return False
    if output:
        queue.process(outcome_of(job.row.id, box, output))
    else:
        queue.fail(job.row.id, runner=box, token=job.row.token, output=b"{}", error="no virtual machine")
    return True


def send(one_problem, count, team=None):
    for _ in range(count):
        one_problem.submit(author=team or uuid4())


@pytest.mark.exhaustive
@pytest.mark.parametrize("output", [None, b'{"results":[]}'])
def test_a_broken_channel_runner_fails_three_of_thirty_and_its_alert_rejudges_them(one_problem, boxes, clock, output):
    send(one_problem, 32)
    # Stray failures of sound runners, which neither hide the broken one nor are rejudged with its jobs.
    assert fail_on_channel(boxes[1])
    assert fail_on_channel(boxes[2])
    while Job.objects.filter(state="queued").exists():
        held = [claimed(box) for box in boxes[1:]]
        while fail_on_channel(boxes[0], output=output):
            pass
        clock.forward(seconds=5)
        for job in held:
            report(job)
        queue.sweep()

    assert Counter(Job.objects.values_list("state", flat=True)) == {"completed": 27, "failed": 3 + 2}
    assert paused() == ["box 0"]
    red = {alert.kind.name: alert for alert in current_alerts() if alert.red}
    assert red.keys() == {"paused", "given-up"}
    operator = factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))
    [button] = attributes(operator.get("/admin/live/"), ".az-alarm [hx-get]", "hx-get")
    assert operator.get(f"{button}x").status_code == 404
    operator.post(button, filled(operator.get(button)))
    queue.sweep()
    assert Job.objects.filter(state="queued").count() == 3


@pytest.mark.exhaustive
def test_a_broken_problem_pauses_no_runner_and_none_waits_for_another(one_problem, boxes):
    send(one_problem, 20)
    while [box for box in boxes if fail_on_channel(box)]:
        queue.sweep()

    assert (paused(), Job.objects.filter(state="failed").count()) == ([], 20)
    assert {alert.kind.name for alert in current_alerts()} == {"problem", "given-up"}


@pytest.mark.parametrize("fault", ["no verdict", "out of time", "the judge raises"])
def test_three_teams_programs_pause_no_sound_runner(one_problem, boxes, clock, fault):
    Problem.objects.update(max_deliveries=1, timeout_seconds=2)
    send(one_problem, 8)
    for _ in range(3):
        if fault == "no verdict":
            assert fail_on_channel(boxes[0], output=b'{"results":[{"exit_code":137}]}')
        elif fault == "out of time":
            row = queue.claim_on_channel(boxes[0]).row
            queue.start(row.id, token=row.token)
            clock.forward(seconds=3)
            queue.process(outcome_of(row.id, boxes[0], b'{"results":[]}'))
        else:
            report(claimed(boxes[0]), BROKEN)
    for _ in range(5):
        report(claimed(boxes[1]))

    assert (queue.sweep().paused, Job.objects.filter(state="failed").count()) == (0, 3)
    assert "given-up" in {alert.kind.name for alert in current_alerts()}


def test_one_teams_programs_neither_hold_back_nor_pause_a_runner(one_problem, boxes):
    send(one_problem, 4, team=uuid4())
    send(one_problem, 5)
    assert all(fail_on_channel(boxes[0]) for _ in range(4))
    for _ in range(5):
        report(claimed(boxes[1]))

    assert queue.sweep().paused == 0


def test_a_runner_is_held_back_for_five_minutes_from_that_problem_only(one_problem, boxes, clock):
    send(one_problem, 5)
    while fail_on_channel(boxes[0]):
        pass
    other_problem = factories.submission()
    assert claimed(boxes[0]).row.id == other_problem.job
    held, equal = (Runner.objects.get(id=box) for box in boxes[:2])
    assert waits_for(held, queue.claim(held.id)).abilities != waits_for(equal, Nothing.WANT_OF_WORK).abilities

    for seconds, gets_one in [(280, False), (20, True), (0, False)]:
        clock.forward(seconds=seconds)
        greet(*boxes)
        assert fail_on_channel(boxes[0]) is gets_one
    assert queue.sweep().paused == 0


def test_a_runner_that_is_held_back_is_named_and_its_waiting_claim_looks_again(one_problem, boxes):
    send(one_problem, 4)
    while fail_on_channel(boxes[0]):
        pass

    [note] = [alert for alert in current_alerts() if alert.kind.name == "failing"]
    assert note.headline.startswith("box 0 failed on three teams' jobs in a row")
    assert queue.claim(boxes[0]).ends_unannounced


def test_a_runner_that_is_broken_for_one_problem_is_paused(one_problem, boxes):
    send(one_problem, 8)
    while fail_on_channel(boxes[0]):
        pass
    factories.submission()
    report(claimed(boxes[0]))
    for _ in range(5):
        report(claimed(boxes[1]))

    assert queue.sweep().paused == 1


def test_failures_at_three_problems_with_verdicts_between_are_no_row(one_problem, boxes):
    for _ in range(3):
        one_problem.submit()
        report(claimed(boxes[0]))
        factories.submission(author=uuid4())
        assert fail_on_channel(boxes[0])

    assert queue.claim(boxes[0]) is Nothing.WANT_OF_WORK


def test_a_runner_that_fails_everything_without_witnesses_is_red_and_not_paused(one_problem, boxes):
    for _ in range(3):
        factories.submission(author=uuid4())
        assert fail_on_channel(boxes[0])

    assert queue.sweep().paused == 0
    [alert] = [alert for alert in current_alerts() if alert.kind.name == "failing"]
    assert (alert.red, alert.headline) == (True, "box 0 failed to deliver a verdict for 3 jobs, at several problems.")
    assert str(alert.dialog).endswith(f"/judge-given-up/?runner={boxes[0]}")


def test_leases_that_expire_together_are_no_row(one_problem, boxes, clock):
    send(one_problem, 4)
    for _ in range(3):
        claimed(boxes[0], lease_seconds=60)
    clock.forward(seconds=61)
    queue.sweep()
    for _ in range(3):
        report(claimed(boxes[1]))

    assert queue.sweep().paused == 0
    assert [alert.words for alert in current_alerts() if alert.red] == []
    assert isinstance(queue.claim(boxes[0]), ClaimedJob)


def test_the_only_runner_of_a_pool_is_named_and_not_paused(one_problem, boxes):
    one_problem.other_lane(pools=["finals"])
    queue.retag(boxes[0], tags=["default", "finals"])
    for _ in range(3):
        fail(one_problem, boxes[0], judged_by=boxes[1])

    assert queue.sweep().paused == 0
    assert [alert.kind.name for alert in current_alerts()] == ["failing"]


@pytest.mark.parametrize("case", ["nobody judged them", "others failed too", "it judges most", "long ago", "released"])
def test_a_runner_that_is_not_to_blame_goes_on(one_problem, boxes, clock, case):
    for _ in range(3):
        if case == "nobody judged them":
            fail(one_problem, boxes[0])
        elif case == "others failed too":
            fail(one_problem, *boxes[:2], judged_by=boxes[2])
        elif case == "released":
            one_problem.submit(author=uuid4())
            release(claimed(boxes[0]))
            report(claimed(boxes[1]))
        else:
            fail(one_problem, boxes[0], judged_by=boxes[1])
        if case == "it judges most":
            one_problem.submit()
            report(claimed(boxes[0]))
    if case == "long ago":
        clock.forward(hours=2)
        greet(*boxes)

    queue.sweep()

    assert paused() == []


def test_half_of_the_connected_runners_always_go_on(one_problem, boxes):
    """A fault that most runners show is not the fault of one machine."""
    for broken in boxes[:3]:
        for _ in range(3):
            fail(one_problem, broken, judged_by=boxes[3])

    queue.sweep()

    assert len(paused()) == 2


def test_a_resumed_runner_begins_anew(one_problem, boxes):
    for _ in range(3):
        fail(one_problem, boxes[0], judged_by=boxes[1])
    queue.sweep()
    queue.resume_runner(boxes[0])
    fail(one_problem, boxes[0], judged_by=boxes[1])

    assert queue.sweep().paused == 0
    assert paused() == []
    for _ in range(2):
        fail(one_problem, boxes[0], judged_by=boxes[1])
    assert queue.sweep().paused == 1


@pytest.mark.exhaustive
def test_one_broken_runner_of_four_fails_no_submission_and_is_paused(one_problem, boxes, clock):
    """The broken one is the fastest: it fails at once what takes the others a moment."""
    for _ in range(200):
        one_problem.submit(author=uuid4())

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


def test_a_runner_of_another_version_is_asked_before_a_job_is_given_up_as_unjudgeable(one_problem, boxes):
    """An old runner does not know a language that newer ones know."""
    unknown = Report(infrastructure_failure=True, unjudgeable=True, failure_reason="This runner knows no Zig.")
    Runner.objects.filter(id=boxes[3]).update(version="2.0")
    known, nowhere = one_problem.submit().job, one_problem.submit().job

    assert report(claimed(boxes[0]), unknown).state == "queued"
    assert report(claimed(boxes[0]), unknown).state == "queued"
    report(claimed(boxes[3]))
    given_up = report(claimed(boxes[3]), unknown)

    assert (given_up.state, Job.objects.get(id=known).state) == ("failed", "completed")
    assert Job.objects.get(id=nowhere).reason == "Cannot be judged: This runner knows no Zig."


def test_a_paused_pool_keeps_no_broken_runner_at_work(one_problem, boxes):
    one_problem.other_lane(pools=["lab"])
    for box in boxes[:2]:
        queue.retag(box, tags=["default", "lab"])
    pause_pool(Pool.objects.get(name="lab"), reason="")
    for _ in range(3):
        fail(one_problem, boxes[0], judged_by=boxes[1])

    queue.sweep()

    assert paused() == ["box 0"]


def test_the_stored_output_of_a_forgotten_runner_gives_its_verdict(one_problem, boxes):
    one_problem.submit(author=uuid4())
    job = queue.claim_on_channel(boxes[0]).row.id
    outcome = outcome_of(job, boxes[0], document([Iteration(0, '{"verdict": "Accepted"}')]))
    queue.revoke(boxes[0], by="user:1", reason="")
    queue.forget(boxes[0])

    queue.process(outcome)

    assert Job.objects.get(id=job).state == "completed"
