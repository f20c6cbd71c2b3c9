"""Jobs that others wait for: lent priority, carrying over, and long work that gives way."""

from uuid import uuid4

import pytest

from judging import queue, rejudging
from judging.models import Job, Rejudging
from judging.models.counting import counting_attempt
from judging.queue import Nothing
from judging.rejudging import Wanted
from judging.rules.states import Priority
from tests.support.jobs.ledger import equal
from tests.support.jobs.queue import OPERATOR, WRONG, claimed, holder, report, stored
from tests.support.jobs.versions import generating, next_version, other_problem, our_runner, waiting_attempt


@pytest.fixture
def runner(one_problem):
    return our_runner(one_problem)


def begin(submission, **wanted):
    return rejudging.begin([submission], by=OPERATOR, wanted=Wanted(reason="new tests", **wanted))


def passing(held, **more):
    """Return the job to which a held one gives way, or None."""
    answer = queue.give_way(held.row.id, token=held.row.token, runner=holder(held), **more)
    return None if isinstance(answer, Nothing) else answer.row.id


def test_generating_goes_before_runs_while_a_submission_waits_for_it(one_problem, runner):
    runs = other_problem(one_problem, priority=Priority.PRACTICE)
    next_version(one_problem, tests=False)
    job = generating(one_problem)
    runs.submit()
    assert queue.lend_priority() == 0
    one_problem.submit()

    assert (queue.lend_priority(), queue.lend_priority()) == (1, 0)

    assert claimed(runner).row.id == job
    equal()


def test_a_lent_class_is_given_back_and_an_operators_stays(one_problem):
    next_version(one_problem, tests=False)
    job, sent = generating(one_problem), one_problem.submit()
    queue.prioritise(job, Priority.REJUDGE, by=OPERATOR, reason="soon")
    queue.lend_priority()
    assert stored(job).priority == Priority.CONTEST

    queue.cancel(sent.job, by=OPERATOR, reason="a test")
    queue.lend_priority()

    assert stored(job).priority == Priority.REJUDGE


@pytest.mark.parametrize(("wanted", "priority"), [({}, Priority.REJUDGE), ({"urgent": True}, Priority.URGENT)])
def test_a_rejudging_that_waits_for_tests_lends_its_class(one_problem, runner, wanted, priority):
    sent = one_problem.submit()
    report(claimed(runner))
    next_version(one_problem, tests=False)
    job = generating(one_problem)
    begin(sent.submission, **wanted)

    queue.sweep()

    assert stored(job).priority == priority


def test_a_rejudge_that_a_new_try_waits_behind_gets_its_class(one_problem, runner):
    runs = other_problem(one_problem, priority=Priority.PRACTICE)
    earlier = one_problem.submit(thread_key="ada")
    report(claimed(runner))
    again = one_problem.rejudge(earlier.submission)
    runs.submit()

    one_problem.submit(thread_key="ada")

    assert claimed(runner).row.id == again
    equal()


@pytest.mark.parametrize("lacking", [{"tests": False}, {"limit": False}])
def test_a_job_that_is_carried_over_keeps_its_place(one_problem, runner, lacking):
    next_version(one_problem, **lacking)
    first = one_problem.submit(thread_key="ada")
    version = next_version(one_problem)
    later = [one_problem.submit(thread_key="ada"), one_problem.submit(thread_key="bob")]

    assert queue.carry_over() == 1

    for sent in (first, *later):
        job = claimed(runner)
        assert (job.row.submission, job.row.version) == (sent.submission, version)
        report(job)
    equal()


def test_a_job_that_was_carried_over_still_lets_other_teams_pass(one_problem):
    ada, bob = uuid4(), uuid4()
    next_version(one_problem, tests=False)
    one_problem.submit(author=ada, rivals=5)
    next_version(one_problem)
    queue.carry_over()

    second, other = one_problem.submit(author=ada, rivals=5), one_problem.submit(author=bob, rivals=5)

    assert stored(other.job).place < stored(second.job).place


def test_cancelling_a_job_that_was_carried_over_twice_ends_it(one_problem):
    next_version(one_problem, tests=False)
    sent = one_problem.submit()
    for lacking in ({"limit": False}, {}):
        next_version(one_problem, **lacking)
        assert queue.carry_over() == 1

    assert queue.cancel(waiting_attempt(sent.submission).id, by=OPERATOR, reason="a test") is None
    assert not Job.objects.filter(state="queued").exists()


def test_cancelling_a_rejudge_that_was_carried_over_puts_back_what_it_had_replaced(one_problem):
    sent = one_problem.submit()
    next_version(one_problem, tests=False)
    one_problem.rejudge(sent.submission)
    next_version(one_problem)
    queue.carry_over()

    instead = queue.cancel(waiting_attempt(sent.submission).id, by=OPERATOR, reason="a test")

    assert stored(instead).priority == Priority.CONTEST


def test_a_rejudging_goes_on_at_the_version_that_brings_a_limit_and_stays_on_hold(one_problem, runner):
    sent = one_problem.submit()
    report(claimed(runner))
    next_version(one_problem, limit=False)
    batch = begin(sent.submission, aside=True)
    queue.sweep()
    assert queue.claim(runner) is Nothing.WANT_OF_WORK
    version = next_version(one_problem)

    queue.sweep()

    job = claimed(runner)
    report(job, WRONG)
    assert (job.row.version, Rejudging.objects.get(id=batch).items.get().job) == (version, job.row.id)
    assert counting_attempt(sent.submission).verdict == "Accepted"
    equal()


@pytest.mark.parametrize("lack", ["tests", "limit"])
def test_a_rejudging_on_hold_ends_although_an_urgent_attempt_passed_the_first(one_problem, runner, lack):
    other = one_problem.submit()
    report(claimed(runner))
    sent = one_problem.submit()
    unheard = claimed(runner)
    next_version(one_problem, **{lack: False})
    queue.rejudge(sent.submission, by=OPERATOR, reason="A doubt", urgent=True)
    begin(other.submission, aside=True, urgent=True)
    queue.undo_delivery(unheard.row.id, token=unheard.row.token)
    queue.sweep()
    version = next_version(one_problem)

    queue.sweep()

    jobs = [claimed(runner), claimed(runner)]
    for job in jobs:
        report(job, WRONG)
    assert {job.row.version for job in jobs} == {version}
    assert queue.claim(runner) is Nothing.WANT_OF_WORK
    assert [counting_attempt(one.submission).verdict for one in (other, sent)] == ["Accepted", "Wrong answer"]
    equal()


def test_the_lowest_class_gives_way_to_every_other_and_keeps_its_lease(one_problem, runner):
    jury = other_problem(one_problem, priority=Priority.JURY)
    for _ in range(2):
        jury.submit()
    long = claimed(runner)
    assert passing(long) is None
    run, sent = other_problem(one_problem, priority=Priority.PRACTICE).submit(), one_problem.submit()

    assert [passing(long), passing(long, paused_seconds=999), passing(long)] == [sent.job, run.job, None]

    assert report(long).state == "completed"
    equal()


def test_only_the_holder_of_long_work_can_give_way(one_problem, runner):
    one_problem.submit()
    other_problem(one_problem, priority=Priority.JURY).submit()
    ordinary, long = claimed(runner), claimed(runner)
    one_problem.submit(urgent=True)

    assert passing(ordinary) is None
    for token, caller in ((uuid4(), runner), (None, runner), (long.row.token, our_runner(one_problem))):
        assert queue.give_way(long.row.id, token=token, runner=caller) is Nothing.WANT_OF_WORK


def test_generating_for_a_submission_takes_turns_with_other_submissions_and_not_with_runs(one_problem, runner):
    ready, second = other_problem(one_problem), other_problem(one_problem)
    for each in (one_problem, second):
        next_version(each, tests=False)
        generating(each)
        each.submit()
    queue.lend_priority()
    long = claimed(runner)
    other_problem(one_problem, priority=Priority.PRACTICE).submit()
    sent = ready.submit()

    assert [passing(long, paused_seconds=60), passing(long), passing(long)] == [None, sent.job, None]


def test_on_the_channel_a_job_stops_giving_way_before_its_hard_limit(one_problem, runner, clock):
    other_problem(one_problem, priority=Priority.JURY).submit()
    long = queue.claim_on_channel(runner)
    first, _ = one_problem.submit(), one_problem.submit()
    assert passing(long) == first.job

    clock.forward(seconds=long.row.timeout // 2)

    assert passing(long) is None


def test_generating_for_urgent_work_still_takes_turns_with_a_contest(one_problem, runner):
    next_version(one_problem, tests=False)
    generating(one_problem)
    one_problem.submit(urgent=True)
    queue.lend_priority()
    long = claimed(runner)
    sent = other_problem(one_problem).submit()

    assert [passing(long, paused_seconds=60), passing(long)] == [None, sent.job]


def test_carrying_a_rejudge_over_does_not_replace_the_first_judging_that_waits_again(one_problem, runner):
    sent = one_problem.submit()
    first = claimed(runner)
    next_version(one_problem, limit=False)
    queue.rejudge(sent.submission, by=OPERATOR, reason="new tests")
    queue.release(first.row.id, token=first.row.token, runner=runner)
    version = next_version(one_problem)

    assert queue.carry_over() == 0

    assert claimed(runner).row.id == sent.job
    assert queue.carry_over() == 1
    assert waiting_attempt(sent.submission).version_id == version
    equal()


@pytest.mark.parametrize("paused", ["generating", "jury"])
def test_generating_never_runs_inside_another_long_job(one_problem, runner, paused):
    first = other_problem(one_problem, priority=Priority.JURY)
    if paused == "generating":
        next_version(first, tests=False)
        generating(first)
    else:
        first.submit()
    long = claimed(runner)
    next_version(one_problem, tests=False)
    generating(one_problem)
    one_problem.submit()
    queue.lend_priority()

    assert passing(long) is None
    assert claimed(our_runner(one_problem)).row.priority == Priority.CONTEST


@pytest.mark.exhaustive
@pytest.mark.parametrize("gives_way", [True, False])
def test_on_the_channel_pauses_return_a_job_to_the_queue_and_do_not_cancel_it(one_problem, runner, clock, gives_way):
    def run_out(held):
        queue.start(held.id, token=held.token)
        while queue.beat(held.id, token=held.token) is queue.Answer.ACK:
            clock.forward(seconds=80)
        return Job.objects.get(id=held.id).state

    other_problem(one_problem, priority=Priority.JURY).submit()
    long = queue.claim_on_channel(runner)
    if gives_way:
        one_problem.submit()
        report(queue.give_way(long.row.id, token=long.row.token, runner=runner))

    assert run_out(long.row) == ("queued" if gives_way else "cancelled")
    if gives_way:
        again = queue.claim_on_channel(runner)
        one_problem.submit()
        assert passing(again) is None
        assert run_out(again.row) == "cancelled"
    equal()
