"""A missing time limit is proposed from the jury's solutions."""

import json
from datetime import timedelta

import pytest
from django.urls import reverse
from django.utils import timezone

from contests.admin.problems.rows import rows_of
from contests.admin.problems.time_chart import MEASURED_LIMIT
from contests.models import Activity, Assignment
from contests.pools.routing import assign
from contests.problems import trials
from contests.problems.contest_settings import set_time_limit
from contests.scoreboard.board import assignments_of
from judging import queue, verification
from judging.models import Job, Verification
from judging.queue import Report
from runners.agent.rules.verdicts import Verdict
from runners.models import Runner
from tests import factories
from tests.support.pages.reading import elements, links, words
from tests.support.problems.dropping import drop, problem

pytestmark = pytest.mark.django_db
PAGE = "/admin/contest/cup/problems/"
OTHER_TEST = {"data/secret/2.in": "2 2\n", "data/secret/2.ans": "4\n"}
"""Has another answer, because a problem with equal answers gets a warning."""
SOLUTIONS = {f"submissions/{name}.py": "print(3)" for name in ("accepted/fast", "accepted/fair", "time_limit_exceeded/slow")}


@pytest.fixture
def judge(client):
    """Drop two problems without limits. `judge(name=milliseconds)` reports the waiting solutions and returns the list.

    A solution with None for its time is claimed and stays running.
    """
    contest = factories.ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    box = factories.box(problem_types=["icpc@1"])
    oak = problem("Oak", "") | OTHER_TEST
    elm = problem("Elm", "limits: {time_multiplier: 2}") | OTHER_TEST
    drop(client, contest, A=oak | SOLUTIONS, B=elm | SOLUTIONS)

    def report(**times):
        queue.sweep()
        while isinstance(job := queue.claim(box.id), queue.ClaimedJob):
            spent = times[job.files[0]["fileName"].removesuffix(".py")]
            if spent is None:
                continue
            verdict = "Accepted" if spent < 10_000 else "Time limit exceeded"
            queue.report(job.row.id, Report(verdict=verdict, props=json.dumps({"timeMs": spent})), token=job.row.token, runner=box.id)
        queue.sweep()
        return client.get(PAGE)

    return report


def fields(page):
    return {field["name"]: field["value"] for field in elements(page, ".az-limits input")}


def running_limits():
    return sorted(json.loads(one.lane.config)["limits"]["timeMs"] for one in Verification.objects.filter(state="working"))


@pytest.mark.exhaustive
def test_solutions_that_are_being_timed_are_not_called_untried(client, judge):
    page = judge(fast=20, fair=None, slow=None)

    assert words(page).count("3, being timed") == 2
    assert "not tried" not in words(page) + words(client.get("/admin/contest/cup/"))


@pytest.mark.exhaustive
def test_a_limit_beyond_doubt_is_set_and_tried_without_a_click(client, judge):
    page = judge(fast=20, fair=700, slow=10_000)

    assert "A Oak 4 s" in words(page)
    assert "B Elm 2 s" in words(page)
    assert "Missing time limits" not in words(page)
    assert running_limits() == [2000, 4000]
    assert [MEASURED_LIMIT in row.notes for row in rows_of(Activity.objects.get())] == [True, True]
    assert "The time limit follows from accepted/fair.py in Python 3." in rows_of(Activity.objects.get())[0].notes


@pytest.mark.exhaustive
@pytest.mark.parametrize(("timed", "is_set"), [("new.py", True), ("new.cpp", False)])
def test_a_solution_in_python_2_is_skipped_and_one_in_python_3_stands_in(client, timed, is_set):
    contest = factories.ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    box = factories.box(problem_types=["icpc@1"])
    solutions = {"submissions/accepted/old.py": "print 3", f"submissions/accepted/{timed}": "3"}
    drop(client, contest, A=problem("Oak", "") | OTHER_TEST | solutions)

    report_all(box, verdict="Accepted")

    assert rows_of(contest)[0].needs_limit is not is_set


@pytest.mark.exhaustive
def test_a_limit_that_was_typed_during_the_measurement_stays(client, judge):
    queue.sweep()
    set_time_limit(Assignment.objects.get(slug="A"), 3)

    page = judge(fast=20, fair=700, slow=10_000)

    assert "A Oak 3 s" in words(page)
    assert [MEASURED_LIMIT in row.notes for row in rows_of(Activity.objects.get())] == [False, True]


@pytest.mark.exhaustive
def test_a_measured_limit_gives_way_to_that_of_a_new_package_and_a_typed_one_stays(client, judge):
    assert "A Oak 4 s" in words(judge(fast=20, fair=700, slow=10_000))
    set_time_limit(Assignment.objects.get(slug="B"), 3)
    limit = "limits: {time_limit: 7}\nproblem_format_version: 2025-09"

    page = drop(client, Activity.objects.get(), A=problem("Oak", limit), B=problem("Elm", limit))

    assert "A Oak 7 s" in words(page)
    assert "B Elm 3 s" in words(page)


@pytest.mark.exhaustive
def test_the_limit_of_a_problem_with_a_warning_is_only_proposed(client, judge):
    files = problem("Ash", "grading_mode: strict") | OTHER_TEST | SOLUTIONS
    drop(client, Activity.objects.get(), C=files)

    page = words(judge(fast=20, fair=700, slow=10_000))

    assert "C Ash. Proposed: 4 s" in page


@pytest.mark.exhaustive
def test_the_limit_of_a_problem_that_two_contests_share_is_only_proposed(client, judge):
    shared = Assignment.objects.get(slug="A").problem
    assign(factories.RoundFactory(), shared, slug="A")

    page = words(judge(fast=20, fair=700, slow=10_000))

    assert "A Oak. Proposed: 4 s" in page


@pytest.mark.exhaustive
def test_one_click_accepts_all_proposals_and_tries_the_solutions_with_them(client, judge):
    assert "0 of 3 done" in words(client.get(PAGE))
    page = judge(fast=20, fair=700, slow=1500)
    refused = factories.logged_in(factories.StaffFactory(role="judge")).post(f"{PAGE}accept-limits", fields(page))

    after = words(client.post(f"{PAGE}accept-limits", fields(page), follow=True))

    assert refused.status_code == 403
    assert words(page).count("may pass: time_limit_exceeded/slow.py") == 2
    assert [bar["width"] for bar in elements(page, "rect.slow")] == ["22%", "45%"]
    assert "A Oak 4 s" in after
    assert "B Elm 2 s" in after
    assert running_limits() == [2000, 4000]


@pytest.mark.exhaustive
def test_a_proposal_is_accepted_and_tried_while_a_slow_solution_is_still_measured(client, judge):
    page = judge(fast=20, fair=700, slow=None)

    client.post(f"{PAGE}accept-limits", fields(page))

    assert running_limits() == [2000, 4000]
    assert not Job.objects.filter(state="running").exists()
    assert "The time limit follows from accepted/fair.py in Python 3." in rows_of(Activity.objects.get())[0].notes


@pytest.mark.exhaustive
def test_a_typed_limit_is_tried_without_waiting_for_the_measurement(client, judge):
    queue.sweep()
    set_time_limit(Assignment.objects.get(slug="A"), 3)

    client.post(f"{PAGE}try")

    assert running_limits() == [3000, 10_000]
    assert Job.objects.filter(state="queued").count() == 3


@pytest.mark.exhaustive
def test_a_typed_limit_that_equals_the_measurement_s_gets_a_trial_of_its_own(client, judge):
    judge(fast=20, fair=700, slow=1500)
    task = Assignment.objects.get(slug="A")
    set_time_limit(task, trials.FIRST_SECONDS)

    trials.prove(Assignment.objects.get(id=task.id), by="system")

    assert running_limits() == [10_000]


@pytest.mark.exhaustive
def test_a_proposal_that_was_not_seen_is_not_accepted(client, judge):
    seen = fields(judge(fast=20, fair=700, slow=1500))
    client.post(f"{PAGE}measure")
    judge(fast=20, fair=2000, slow=3000)

    after = words(client.post(f"{PAGE}accept-limits", seen, follow=True, headers={"Accept": "text/html"}))

    assert after.count("needs a time limit") == after.count("has changed meanwhile") == 2


@pytest.mark.exhaustive
def test_a_correct_solution_that_ran_out_of_time_is_measured_with_more(client, judge):
    page = words(judge(fast=20, fair=10_000, slow=10_000))
    client.post(f"{PAGE}measure")

    assert "Proposed" not in page
    assert running_limits() == [60_000, 60_000]


@pytest.mark.exhaustive
def test_accepted_solutions_count_if_none_is_marked_as_correct(client, judge):
    files = {f"submissions/other/{name}.py": "print(3)" for name in ("fair", "slow")}
    drop(client, Activity.objects.get(), C=problem("Ash", "") | files)

    page = words(judge(fast=20, fair=700, slow=900))

    assert "0.9 s in Python 3, times 5, rounded up. No solution is marked as correct" in page


def test_a_trial_that_was_cancelled_before_any_verdict_changes_nothing(client):
    contest = factories.ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    drop(client, contest, A=problem("Oak") | SOLUTIONS)
    client.post(f"{PAGE}try")
    verification.cancel(Verification.objects.get().id, by="user:1")
    queue.sweep()

    page = words(client.get(PAGE))

    assert "3, not tried" in page
    assert "look at the jury solutions" not in page


def test_a_solution_that_cannot_be_judged_has_no_unexpected_verdict(client):
    contest = factories.ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    drop(client, contest, A=problem("Oak") | {"submissions/accepted/sum.cob": "DISPLAY 3."})
    client.post(f"{PAGE}try")
    queue.sweep()

    page = words(client.get("/admin/contest/cup/", follow=True))

    assert "1 of 1 jury solutions could not be judged" in page
    assert "another verdict" not in page


@pytest.mark.exhaustive
def test_the_overview_of_a_running_contest_names_a_missing_limit_until_it_is_set(client):
    contest = factories.ActivityFactory(slug="cup", opens_at=timezone.now() - timedelta(hours=1), enrolment_open=True)
    drop(client, contest, A=problem("Oak"), B=problem("Elm", ""))

    page, health = client.get("/admin/contest/cup/"), client.get(reverse("live"))
    set_time_limit(assignments_of(contest).get(slug="B"), 2)

    assert f"No time limit for B of {contest.title}." in words(page)
    assert links(page, "Open problems") == links(health, "Open problems") == [PAGE]
    assert "No time limit" not in words(client.get("/admin/contest/cup/"))


def report_all(box, **report):
    queue.sweep()
    while isinstance(job := queue.claim(box.id), queue.ClaimedJob):
        queue.report(job.row.id, Report(props=json.dumps({"timeMs": 700}), **report), token=job.row.token, runner=box.id)
    queue.sweep()


@pytest.mark.exhaustive
@pytest.mark.parametrize("runner_comes_first", [True, False])
def test_a_language_that_no_runner_has_is_skipped_in_either_order(client, runner_comes_first):
    contest = factories.ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    box = factories.box(problem_types=["icpc@1"])
    Runner.objects.update(
        languages=["python3"], missing_languages=["kotlin"], last_seen_at=timezone.now(), tags=[] if runner_comes_first else ["other"]
    )
    solutions = {"submissions/accepted/a.py": "print(3)", "submissions/accepted/b.kt": "fun main() = println(3)"}
    drop(client, contest, A=problem("Oak", "") | solutions)
    queue.sweep()

    Runner.objects.update(tags=[])
    # It is timed first, and then tried with the limit that this has set.
    for _ in range(2):
        report_all(box, verdict="Accepted")

    [row] = rows_of(contest)
    assert not row.needs_limit
    assert "no runner has kotlin" in [item.note for item in row.items]
    assert not Job.objects.filter(state="queued").exists()


@pytest.mark.exhaustive
@pytest.mark.parametrize(("flag", "is_expected"), [("always_accept", True), ("accept_if_any_accepted", False)])
def test_a_grader_that_always_accepts_lets_a_correct_solution_lose_points(client, flag, is_expected):
    contest = factories.ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    box = factories.box(problem_types=["icpc@1"])
    grading = {"data/secret/testdata.yaml": f"on_reject: continue\ngrader_flags: {flag}\nrange: 0 100"}
    drop(client, contest, A=problem("Oak", "type: scoring") | grading | {"submissions/accepted/a.py": "print(3)"})

    # It is timed first, and then tried with the limit that this has set.
    for _ in range(2):
        report_all(box, verdict=Verdict.PARTIAL, score=70, max_score=100)
        page = words(client.get(PAGE))

    assert ("Oak 4 s" in page) is is_expected
    assert ("accepted/a.py: the grader accepts it with only 70 of 100 points" in page) is is_expected


@pytest.mark.exhaustive
@pytest.mark.parametrize(("other", "warnings"), [(Verdict.ACCEPTED, 0), (Verdict.PARTIAL, 2)])
def test_lost_points_are_a_warning_only_if_no_solution_gets_all(client, other, warnings):
    contest = factories.ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    box = factories.box(problem_types=["icpc@1"])
    grading = "on_reject: continue\ngrader_flags: always_accept\nrange: 0 100"
    files = {"data/secret/testdata.yaml": grading}
    files |= {f"submissions/accepted/{name}.py": "print(3)" for name in "ab"}
    drop(client, contest, A=problem("Oak", "type: scoring") | OTHER_TEST | files)
    queue.sweep()
    job = queue.claim(box.id)
    report = Report(verdict=Verdict.PARTIAL, score=70, max_score=100)
    queue.report(job.row.id, report, token=job.row.token, runner=box.id)

    report_all(box, verdict=other, score=100 if other == Verdict.ACCEPTED else 70, max_score=100)

    (row,) = rows_of(contest)
    assert "with only 70 of 100 points" in str(row.notes)
    assert len(row.urgent_notes) == warnings


def test_a_problem_without_solutions_is_proposed_a_usual_limit_and_waits_for_the_click(client):
    contest = factories.ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))
    page = drop(client, contest, A=problem("Oak", ""))
    assert "needs a time limit" in words(page)
    assert "no jury solution to time. Proposed: 2 s" in words(page)

    after = words(client.post(f"{PAGE}accept-limits", fields(page), follow=True))

    assert "A Oak 2 s" in after
    assert "no submissions of its own" not in after


@pytest.mark.exhaustive
def test_a_limit_that_is_being_measured_is_no_error_before_the_start(client, judge):
    checks = words(client.get("/admin/contest/cup/"))

    assert "Measuring the time limit of A" in checks
    assert "Problem A needs a time limit" not in checks
