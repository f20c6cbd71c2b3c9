"""A wait that does not end by itself: the team reads that its time counts, and the operator reads the cause and the remedy."""

from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from config.shared.database import database_now
from contests.models import Assignment
from judging import queue, rejudging
from judging.alerts.metrics import InstallationCollector
from judging.models import Job, Lane, present_version
from judging.queue import Report
from judging.rules.states import Priority
from runners.agent import PRODUCT, VERSION
from runners.agent.packages.features import FEATURES
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE
from runners.models import Runner
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.queue import OPERATOR, report
from tests.support.pages.reading import elements, links, texts, words
from tests.support.problems.dropping import archive, drop, problem
from tests.support.problems.standard_packages import full, standard
from tests.support.scenes.runs import ADD, connected

OVERVIEW, HEALTH, TEAM = "/admin/contest/school/", "/admin/health/", "/contests/school"
NOT_READY = "Queued: the problem is not ready yet"


@pytest.fixture
def teacher(lesson):
    Runner.objects.update(product=PRODUCT, version=VERSION, features=sorted(FEATURES))
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))


def send(lesson, task):
    work = factories.Work(task.problem, present_version(task), task.lane)
    source = factories.stored_file(ADD.encode())
    return factories.submission(work, source=source, author=lesson.ada.id, props='{"language":"python3"}').submission


def dropped(lesson, teacher, files):
    drop(teacher, lesson.contest, other=files)
    queue.sweep()
    return Assignment.objects.exclude(id=lesson.problem.id).get()


def fail_generating():
    job = factories.claimed(connected(types=(GENERATING_TYPE,)).box)
    report(job, Report(infrastructure_failure=True, unjudgeable=True, failure_reason="gen.py does not compile."))
    queue.sweep()


def failed_generating(lesson, teacher):
    task = dropped(lesson, teacher, standard())
    fail_generating()
    return task


def no_limit(lesson, teacher):
    return dropped(lesson, teacher, problem("Sum", settings=""))


def no_language(lesson, teacher):
    Runner.objects.update(languages=["c"], missing_languages=["python3"])
    return lesson.problem


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("prepare", "title", "waits_for", "cause", "metric"),
    [
        (failed_generating, NOT_READY, "problem", "The tests could not be generated. Try again", "no_tests"),
        (lambda *given: dropped(*given, standard()), NOT_READY, "problem", "No approved runner can generate tests.", "no_tests"),
        (no_limit, NOT_READY, "problem", "Set one in the contest's list of problems", "no_limit"),
        (no_language, "Queued: this language cannot be judged now", "language", "No runner has Python", "no_language"),
    ],
)
def test_both_sides_read_why_nobody_takes_a_submission(lesson, teacher, *, prepare, title, waits_for, cause, metric):
    sent = send(lesson, prepare(lesson, teacher))

    page = words(lesson.browser.get(TEAM))
    assert title in page
    assert "The jury knows. Do not send it again: your time counts" in page
    assert "in line" not in page
    told = lesson.browser.get(f"/api/v1/activities/school/submissions/{sent}").json()
    assert (told["waitsFor"], "queuePlace" in told) == (waits_for, False)
    for address in (OVERVIEW, HEALTH):
        page = words(teacher.get(address))
        assert cause in page
        assert "It is in line" not in page
    assert "No runner can judge it now." in words(teacher.get(reverse("jury_submission", args=["school", sent])))
    blocked = next(family for family in InstallationCollector().collect() if family.name == "assize_jobs_blocked")
    assert {sample.labels["cause"]: sample.value for sample in blocked.samples}[metric] == 1


@pytest.mark.exhaustive
def test_a_rejudging_that_waits_for_tests_that_failed_is_told(lesson, teacher):
    task = dropped(lesson, teacher, full())
    sent = send(lesson, task)
    report(factories.claimed(lesson.runner.box))
    replace_zip = reverse("admin:contests_assignment_replace", args=[task.id])
    teacher.post(replace_zip, {"package": SimpleUploadedFile("other.zip", archive(standard())), "reason": "new tests"})
    queue.sweep()
    batch = rejudging.begin([sent], by=OPERATOR, wanted=rejudging.Wanted(reason="new tests"))
    fail_generating()

    for address in (OVERVIEW, HEALTH):
        page = words(teacher.get(address))
        assert "B has no tests. The tests could not be generated." in page
        assert "A rejudging waits for them." in page
    assert "This rejudging is waiting. The problem's tests are not generated yet." in words(
        teacher.get(reverse("jury_rejudging", args=["school", batch]))
    )


@first_in_gate("end", ["cancelled", "failed"])
def test_runs_that_bring_no_result_are_counted_and_listed(lesson, teacher, clock, end):
    lesson.start()
    if end == "failed":
        report(factories.claimed(lesson.runner.box), Report(infrastructure_failure=True, unjudgeable=True, failure_reason="No samples."))
    clock.forward(minutes=3)
    queue.sweep()

    overview, health = teacher.get(OVERVIEW), teacher.get(HEALTH)

    assert f"1 run {end} in the last hour." in words(overview)
    assert "given up for problem" not in words(health)
    [alarm] = [one for one in elements(health, ".az-alert a") if f"1 run {end}" in one.text]
    for address in (alarm["href"], *links(overview, "Open jobs")):
        assert len(elements(teacher.get(address), "#result_list tbody tr")) == 1
    assert not elements(teacher.get(reverse("admin:judging_job_changelist")), "#result_list tbody tr")


def test_runs_that_no_runner_offers_are_told(lesson, teacher):
    assert "Nobody can run" not in words(teacher.get(OVERVIEW))

    Runner.objects.update(problem_types=["icpc@1"])

    for address in (OVERVIEW, HEALTH):
        assert "Nobody can run a program. No runner that answers can take runs." in words(teacher.get(address))


def test_a_running_contest_without_a_runner_says_so_before_anybody_submits(lesson, teacher):
    queue.revoke(lesson.runner.box.id, by=OPERATOR, reason="gone")
    factories.pending_box(name="judge-09", problem_types=("icpc@1",))

    page = teacher.get(OVERVIEW)

    assert "Programming 1 cannot be judged. The next submission will wait. No approved runner can judge" in words(page)
    assert "Approve judge-09" in texts(page, "a.az-button")


@pytest.mark.exhaustive
def test_a_runner_that_does_not_give_way_is_named(lesson, teacher, clock):
    jury = factories.work(problem_type="icpc@1")
    Lane.objects.filter(id=jury.lane.id).update(priority=Priority.JURY)
    factories.submission(jury)
    long = factories.claimed(lesson.runner.box).row
    for _ in range(2):
        send(lesson, lesson.problem)
    assert "one long job" not in words(teacher.get(OVERVIEW))
    clock.forward(minutes=2)
    Runner.objects.update(last_seen_at=database_now() - timedelta(seconds=1))

    assert "is busy with one long job, and submissions wait for it" in words(teacher.get(OVERVIEW))

    queue.give_way(long.id, token=long.token, runner=long.runner)
    assert Job.objects.filter(state="queued").count() == 1
    assert "one long job" not in words(teacher.get(OVERVIEW))
