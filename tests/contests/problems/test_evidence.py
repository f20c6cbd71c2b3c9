"""No ordinary next step undoes a hold or a doubt, and none of them stops honest work."""

from datetime import timedelta

import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext
from django.urls import reverse
from django.utils import timezone

from config.shared.registry import Every
from contests.importing.copying import copy_problems
from contests.models import Assignment, ContestOptions
from contests.pools.routing import retag_activity
from contests.problems import holds, trials
from contests.problems.contest_settings import set_time_limit
from contests.problems.doubts import ProblemState, review_of
from contests.situations.settled import Cause, settlement_of
from contests.submissions.erase import reset_rehearsal
from judging import queue
from judging.alerts.current import current_alerts
from judging.models import Job, Lane, Verification, present_version
from judging.periodic.run import run_periodic
from judging.queue import Report
from judging.rules.states import Priority
from judging.transactions import one_transaction
from tests import factories
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.machines import alerts, fall_silent, reference_runner
from tests.support.jobs.queue import report
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import words
from tests.support.problems.dropping import problem
from tests.support.problems.held_problems import (
    MISSPELT,
    SOLVED,
    added,
    box,
    claim,
    cup,
    is_of_team,
    jury,
    replace_zip,
    say_it_is_right,
    send,
    tried,
)
from tests.support.problems.tried_problems import Bench

__all__ = ["box", "cup", "jury"]
pytestmark = pytest.mark.django_db(transaction=True)
TWICE_SOLVED = SOLVED | {"submissions/accepted/b.cpp": "int main() { }"}
OTHER_ANSWER = {"data/secret/1.ans": "42\n"}
PROVED, BEING_TRIED, DOUBTFUL = ProblemState


def state_of(task):
    return review_of(task.id).state


def sweep_twice():
    """One sweep begins a trial, and the next sends its solutions in."""
    queue.sweep()
    queue.sweep()


def causes(contest):
    return [cause for cells in settlement_of(contest, now=timezone.now()).unsettled.values() for cause in cells.values()]


def copied(source, **fields):
    contest = factories.ActivityFactory(opens_at=source.opens_at, **fields)
    copy_problems(contest.id, source=source)
    return Assignment.objects.get(round__activity=contest)


def waive(jury, task):
    OpenForm(jury, reverse("admin:contests_assignment_judge_without_trial", args=[task.id])).save()


def test_trying_all_solutions_again_ends_no_doubt(jury, cup, box):
    task = added(jury, cup, TWICE_SOLVED)
    tried(box, "Accepted")
    tried(box, "Wrong answer")
    send(task)

    jury.post(reverse("jury_try", args=["cup"]))
    queue.sweep()
    failed_before = claim(box)  # It goes first, because the team waits for it.
    tried(box, "Accepted")

    assert (state_of(task), claim(box)) == (DOUBTFUL, None)
    report(failed_before, Report(verdict="Accepted"))
    queue.sweep()
    assert is_of_team(claim(box))


@pytest.mark.parametrize("verdict", ["Wrong answer", "Time limit exceeded"])
def test_a_retag_ends_no_doubt_and_has_the_problem_tried_in_the_new_pools(jury, cup, box, verdict):
    task = added(jury, cup, TWICE_SOLVED)
    send(task)
    tried(box, "Accepted")
    report(claim(box))
    tried(box, verdict)

    retag_activity(cup.id, pools=["lab"])
    sweep_twice()

    assert causes(cup) == [Cause.DOUBTFUL]
    assert Job.objects.filter(lane__verification__isnull=False, lane__pools=["lab"], state="queued").count() == 2


@pytest.mark.parametrize(
    ("verdict", "elsewhere"), [("Accepted", BEING_TRIED), ("Time limit exceeded", BEING_TRIED), ("Wrong answer", DOUBTFUL)]
)
def test_a_pass_or_a_timeout_counts_only_for_its_pools_and_another_failure_for_all(jury, cup, box, verdict, elsewhere):
    task = added(jury, cup, SOLVED)
    tried(box, verdict)

    assert state_of(copied(cup, pools=["lab"])) is elsewhere
    assert state_of(copied(cup)) is state_of(task)


@pytest.mark.parametrize("verdict", ["Time limit exceeded", "Wrong answer"])
def test_a_failure_stays_a_doubt_under_a_new_limit_until_the_solution_passes(jury, cup, box, verdict):
    task = added(jury, cup, SOLVED)
    tried(box, verdict)

    with one_transaction():
        set_time_limit(task, 5)
    sweep_twice()

    [doubt] = review_of(task.id).doubts
    assert "ends by itself if the solution passes now" in doubt.sentence
    tried(box, "Accepted")
    assert state_of(task) is PROVED


def test_another_contests_tighter_limit_raises_no_doubt(jury, cup, box):
    task = added(jury, cup, SOLVED)
    tried(box, "Accepted")
    experiment = copied(cup)
    with one_transaction():
        set_time_limit(experiment, 0.5)
    sweep_twice()
    tried(box, "Time limit exceeded")

    retag_activity(cup.id, pools=["lab"])

    assert (state_of(task), state_of(experiment)) == (BEING_TRIED, DOUBTFUL)


def test_a_pass_under_another_limit_does_not_stand_in_for_a_trial_that_was_given_up(jury, cup, box):
    task = added(jury, cup, SOLVED)
    tried(box, "Accepted")
    type(task.problem).objects.update(max_deliveries=1)
    with one_transaction():
        set_time_limit(task, 0.5)
    sweep_twice()

    report(claim(box), Report(infrastructure_failure=True, failure_reason="The runner broke."))
    queue.sweep()

    assert state_of(task) is DOUBTFUL


def test_a_failure_ends_with_its_solution(jury, cup, box):
    task = added(jury, cup, TWICE_SOLVED)
    tried(box, "Accepted")
    tried(box, "Wrong answer")

    replace_zip(jury, task, SOLVED)

    assert state_of(task) is PROVED


def test_an_answered_failure_needs_no_attention(jury, cup, box):
    task = added(jury, cup, SOLVED)
    tried(box, "Wrong answer")

    say_it_is_right(jury, task)

    assert state_of(task) is PROVED
    assert "another verdict than expected" not in words(jury.get("/admin/contest/cup/"))
    assert jury.get("/api/v1/activities/cup/problems/A").json()["state"] == "proved"


@pytest.mark.exhaustive
@pytest.mark.parametrize("is_from_earlier_release", [False, True])
def test_a_pass_in_pypy_proves_nothing_where_teams_get_python_3(jury, cup, is_from_earlier_release):
    bench = Bench(type("Site", (), {"activity": cup}), jury)
    slow_in_cpython = {("accepted/s.py", "python3"): 5}
    original = bench.add({"accepted/s.py": "print(3)"})
    bench.work(slow_in_cpython)
    if is_from_earlier_release:
        Verification.objects.update(pythons=None)
    lesson = factories.ActivityFactory(opens_at=cup.opens_at)
    ContestOptions.objects.update_or_create(activity=lesson, defaults={"languages": ["python3"]})
    copy_problems(lesson.id, source=cup)
    task = Assignment.objects.get(round__activity=lesson)

    receipt = send(task)
    bench.work(slow_in_cpython)

    assert (state_of(task), Job.objects.get(id=receipt.job).state) == (DOUBTFUL, "queued")
    assert state_of(original) is PROVED


def test_a_rehearsal_does_not_use_up_the_hold(jury, cup, box):
    type(cup).objects.update(demo=True)
    task = added(jury, cup, SOLVED)
    tried(box, "Accepted")
    send(task)
    report(claim(box))
    replace_zip(jury, task, SOLVED | OTHER_ANSWER)
    queue.sweep()
    while held := claim(box):
        report(held, Report(verdict="Wrong answer"))
    queue.sweep()

    reset_rehearsal(cup.id, by="user:1", reason="The rehearsal is over.")

    holds.review_coming()
    assert any("Problem A is doubtful" in alert for alert in alerts())
    send(task)
    assert claim(box) is None


def test_a_change_holds_a_submission_that_was_free_but_has_no_verdict_yet(jury, cup, box):
    task = added(jury, cup, SOLVED)
    tried(box, "Accepted")
    send(task)
    assert Lane.objects.get(id=task.lane_id).hold == ""

    with one_transaction():
        set_time_limit(task, 1)

    assert claim(box) is None


def test_a_trial_that_was_given_up_is_a_doubt_until_a_solution_is_accepted(jury, cup, box):
    task = added(jury, cup, SOLVED)
    type(task.problem).objects.update(max_deliveries=1)
    queue.cancel(Job.objects.get().id, by="user:1", reason="Once more, with a single lease.")
    send(task)
    sweep_twice()
    queue.sweep()
    report(claim(box), Report(infrastructure_failure=True, failure_reason="The runner broke."))
    queue.sweep()

    assert claim(box) is None
    assert [one.kind for one in review_of(task.id).doubts] == ["given up"]
    trials.begin(task, present_version(task), by="user:1")
    queue.sweep()
    tried(box, "Accepted")
    assert is_of_team(claim(box))


def test_trials_in_different_pools_do_not_wait_for_each_other(jury, cup, box):
    retag_activity(cup.id, pools=["empty"])
    added(jury, cup, SOLVED)
    task = copied(cup)
    run_tasks()
    send(task)
    queue.sweep()

    tried(box, "Wrong answer")

    assert claim(box) is None
    assert Verification.objects.get(lane__pools=["empty"]).state == "working"


def test_a_retag_ends_the_trial_in_pools_that_no_contest_has(jury, cup, box):
    retag_activity(cup.id, pools=["empty"])
    added(jury, cup, SOLVED)

    retag_activity(cup.id, pools=["default"])
    sweep_twice()

    assert list(Job.objects.filter(state="queued").values_list("lane__pools", flat=True)) == [["default"]]


def test_a_runner_that_is_away_ends_no_hold_but_the_jury_can(jury, cup, clock):
    only_python = reference_runner("judge-1", languages=("python3",)).box
    fall_silent(reference_runner("judge-2", languages=("cpp",)))
    task = added(jury, cup, SOLVED)
    receipt = send(task)
    assert not [alert for alert in alerts() if "for its trial" in alert]
    assert claim(only_python) is None

    clock.forward(minutes=2)
    queue.sweep()
    [alert] = [alert for alert in current_alerts() if "for its trial" in alert.words]
    assert (alert.red, alert.button) == (True, "Judge without the trial")
    assert "The trial of accepted/a.cpp waits" in alert.remedy
    assert "Judge without the trial" in words(jury.get("/admin/contest/cup/"))

    waive(jury, task)
    assert claim(only_python).row.id == receipt.job


@pytest.mark.parametrize("has_runner", [False, True])
def test_the_dialog_says_if_judging_without_the_trial_would_not_help(jury, cup, has_runner):
    if has_runner:
        reference_runner("judge-1")
    task = added(jury, cup, SOLVED)
    send(task)

    dialog = jury.get(reverse("admin:contests_assignment_judge_without_trial", args=[task.id]))

    assert ("will not get them judged" in words(dialog)) is not has_runner


@pytest.mark.parametrize("later", ["another basis", "a doubt"])
def test_judging_without_the_trial_lifts_only_that_wait_on_that_basis(jury, cup, box, later):
    task = added(jury, cup, SOLVED)
    waive(jury, task)
    if later == "a doubt":
        tried(box, "Wrong answer")
    else:
        replace_zip(jury, task, SOLVED | OTHER_ANSWER)

    send(task)

    assert Lane.objects.get(id=task.lane_id).hold


def test_a_running_trial_gets_the_priority_of_the_team_that_waits_for_it(jury, cup, box):
    task = added(jury, cup, SOLVED)
    trial = claim(box)
    other = factories.ActivityFactory(slug="other", opens_at=cup.opens_at)

    send(task)
    send(added(jury, other, problem("Other")))

    assert Job.objects.get(id=trial.row.id).priority == Priority.CONTEST
    assert not isinstance(queue.give_way(trial.row.id, token=trial.row.token, runner=box.id), queue.ClaimedJob)


def test_all_solutions_that_are_timed_for_a_limit_get_the_priority_of_the_team(jury, cup, box):
    solutions = {name: text for name, text in TWICE_SOLVED.items() if name.startswith("submissions")}
    task = added(jury, cup, problem("Sum", "") | solutions)

    send(task)

    timed = Job.objects.filter(lane__verification__isnull=False)
    assert [job.priority <= Priority.CONTEST for job in timed] == [True, True]


def test_a_doubt_is_red_from_an_hour_before_teams_can_submit(jury, box, clock):
    coming = factories.ActivityFactory(slug="cup", opens_at=clock.now() + timedelta(minutes=70))
    added(jury, coming, MISSPELT)

    def is_red():
        run_periodic(Every.MINUTE, may_wait=True)
        return any("Problem A is doubtful" in alert for alert in alerts())

    assert not is_red()
    clock.forward(minutes=11)
    assert is_red()


def test_a_sweep_does_not_look_at_unanswered_doubts_again(jury, cup, box):
    send(added(jury, cup, MISSPELT))
    queue.sweep()

    with CaptureQueriesContext(connection) as statements:
        holds.review_holds()

    assert len([one for one in statements if one["sql"].startswith("SELECT")]) == 1
