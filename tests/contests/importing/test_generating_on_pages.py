"""A dropped standard package waits for a capable runner, whose result becomes its next version exactly once."""

import io
import zipfile
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import call_command
from django.urls import reverse
from django.utils import timezone

from contests.api.packages import versions_for
from contests.importing.copying import copy_problems
from contests.importing.generating.building import build_version
from contests.models import Activity, Assignment
from contests.pools import routing
from contests.problems import packages, removal
from judging import queue, rejudging
from judging.errors import LeaseStale
from judging.files import open_file
from judging.models import Attachment, Job, ProblemVersion, RejudgingItem, present_version
from judging.queue import Report
from runners.agent.packages.icpc.generating_plan import GENERATED as VERDICT
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE
from tests import factories
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.ledger import equal
from tests.support.jobs.queue import holder, report, token_of
from tests.support.pages.dialogs import filled
from tests.support.pages.reading import elements, words
from tests.support.problems.dropping import archive, drop, prepare_one, under
from tests.support.problems.standard_packages import GENERATED, full, standard

pytestmark = pytest.mark.django_db(transaction=True)
PAGE = "/admin/contest/cup/problems/"
FAILURE = Report(infrastructure_failure=True, unjudgeable=True, failure_reason="gen.py does not compile.\n<b>line 1</b>")


@pytest.fixture
def client():
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))


@pytest.fixture
def contest():
    return factories.ActivityFactory(slug="cup", opens_at=timezone.now() + timedelta(days=1))


@pytest.fixture
def problem(client, contest):
    drop(client, contest, sum=standard())
    queue.sweep()
    return Assignment.objects.get()


def capable(**declared):
    return factories.box(problem_types=(GENERATING_TYPE,), **declared)


def judge():
    """A runner of another maker, which declares no features and would take any package."""
    return factories.box(problem_types=("icpc@1",))


def attach(job, files=GENERATED):
    content = archive(files)
    for number, part in enumerate((content[:100], content[100:]), start=1):
        upload = factories.stored_file(part, uploaded_by=holder(job))
        queue.attach(job.row.id, token=token_of(job), runner=holder(job), file=upload.id, name=f"tests-{number}")


def finish(job, files=GENERATED):
    attach(job, files)
    report(job, Report(verdict=VERDICT))
    queue.sweep()


def generate():
    finish(factories.claimed(capable()))
    run_tasks()


def send(problem):
    return factories.submission(factories.Work(problem.problem, present_version(problem), problem.lane))


def last_answer(problem):
    problem.refresh_from_db()
    with open_file(present_version(problem).package) as content, zipfile.ZipFile(content) as package:
        return package.read("data/secret/3.ans").decode()


def shown(client):
    return words(client.get(PAGE))


@pytest.mark.exhaustive
def test_the_director_sees_each_step_and_the_tests_are_generated_once(client, contest, problem):
    assert not isinstance(queue.claim(judge().id), queue.ClaimedJob)
    assert "waits for a runner" in shown(client)
    assert "No approved runner can generate tests" in shown(client)

    job = factories.claimed(capable())
    queue.note_tests(job.row.id, token=token_of(job), runner=holder(job), done=1, tests=3)
    assert "generates test 2 of 3" in shown(client)

    finish(job)
    assert "being stored" in shown(client)
    run_tasks()
    assert not elements(client.get(PAGE), "[data-generating]")
    assert last_answer(problem) == "900\n"

    assert "Unchanged" in words(drop(client, contest, sum=standard()))
    queue.sweep()
    generating = Job.objects.filter(lane__problem_type=GENERATING_TYPE)
    assert (generating.count(), ProblemVersion.objects.count(), Attachment.objects.count()) == (1, 2, 0)
    assert "0 of 1 tried" in shown(client)
    equal()


@pytest.mark.exhaustive
def test_a_problem_is_not_ready_between_its_tests_and_their_trial(client, problem, monkeypatch):
    monkeypatch.setattr("contests.problems.trials.prove", lambda *_, **__: None)
    generate()
    assert "1, being tried" in shown(client)

    monkeypatch.setattr("contests.admin.problems.trial_progress.TRIAL_BEGINS_WITHIN", timedelta(0))
    assert "1, not tried" in shown(client)


@pytest.mark.exhaustive
def test_submissions_wait_for_the_tests_and_keep_their_order(contest, problem):
    Activity.objects.update(opens_at=timezone.now() - timedelta(hours=1))
    first, second, runner = send(problem), send(problem), judge()
    queue.sweep()
    assert not isinstance(queue.claim(runner.id), queue.ClaimedJob)
    assert versions_for(runner.runner) == []

    generate()

    jobs = [factories.claimed(runner).row for _ in range(2)]
    assert [job.submission for job in jobs] == [first.submission, second.submission]
    assert {(job.version, job.priority) for job in jobs} == {(present_version(problem).id, problem.lane.priority)}
    equal()


@pytest.mark.exhaustive
def test_a_rejudging_waits_for_the_tests_so_that_its_results_stay_on_hold(client, contest):
    drop(client, contest, sum=full() | {"tests/03.a": "901\n"})
    problem, runner = Assignment.objects.get(), judge()
    sent = send(problem)
    report(factories.claimed(runner))
    drop(client, contest, sum=standard())
    batch = rejudging.begin([sent.submission], by="user:1", wanted=rejudging.Wanted("new tests", aside=True))
    queue.sweep()

    generate()
    queue.sweep()

    job = factories.claimed(runner).row
    assert (job.id, job.version) == (RejudgingItem.objects.get(rejudging=batch).job, present_version(problem).id)


@pytest.mark.exhaustive
def test_a_failure_shows_its_message_and_can_be_tried_again(client, problem):
    failed = factories.claimed(capable())
    report(failed, FAILURE)
    queue.sweep()
    queue.sweep()

    assert "failed to generate" in shown(client)
    assert elements(client.get(PAGE), "[data-generating] pre")[0].text == FAILURE.failure_reason
    for path in (f"job/{failed.row.id}", f"submission/{failed.row.submission}"):
        assert client.get(f"/admin/judging/{path}/change/", follow=True).status_code == 200
    for _ in range(2):
        client.post(reverse("admin:contests_assignment_generate_again", args=[problem.id]))
    assert Job.objects.count() == 2
    generate()
    assert last_answer(problem) == "900\n"


@pytest.mark.exhaustive
def test_rejudging_the_failed_job_tries_again_too(problem):
    failed = factories.claimed(capable())
    report(failed, FAILURE)
    queue.sweep()

    queue.rejudge(failed.row.submission, by="user:1", reason="the compiler is there now")
    queue.sweep()
    generate()

    assert last_answer(problem) == "900\n"


@pytest.mark.exhaustive
def test_a_stale_or_repeated_report_makes_no_second_or_wrong_version(problem):
    stale = factories.claimed(capable())
    attach(stale, GENERATED | {"3.ans": "stale\n"})
    queue.release(stale.row.id, token=token_of(stale), runner=holder(stale))
    job = factories.claimed(capable())
    with pytest.raises(LeaseStale):
        report(stale, Report(verdict=VERDICT))

    finish(job)
    report(job, Report(verdict=VERDICT))
    queue.sweep()
    run_tasks()
    build_version(version=str(job.row.version), job=str(job.row.id))

    assert (last_answer(problem), ProblemVersion.objects.count()) == ("900\n", 2)


def test_a_result_with_other_files_is_a_failure(client, problem):
    finish(factories.claimed(capable()), GENERATED | {"output_validator/check.py": "exit(0)"})
    run_tasks()

    assert "other files than the tests" in shown(client)
    assert ProblemVersion.objects.count() == 1


@pytest.mark.exhaustive
def test_a_package_that_came_meanwhile_stays_and_judges_what_waited(client, contest, problem):
    sent = send(problem)
    finish(factories.claimed(capable()))
    newer = ProblemVersion.objects.count() + 1
    packages.replace(problem, *prepare_one(io.BytesIO(archive(full() | {"tests/03.a": "901\n"})), name="sum.zip"))

    run_tasks()

    assert (last_answer(problem), present_version(problem).number) == ("901\n", newer)
    assert factories.claimed(judge()).row.submission == sent.submission


@pytest.mark.exhaustive
def test_the_job_of_a_removed_problem_is_cancelled_and_sent_again_if_it_returns(problem):
    job = factories.claimed(capable())

    removal.remove(problem)
    queue.sweep()
    assert Job.objects.get(id=job.row.id).state == "cancelled"

    again = routing.assign(problem.round, problem.problem, slug="A")
    queue.sweep()
    generate()
    assert last_answer(again) == "900\n"


@pytest.mark.exhaustive
def test_the_job_follows_a_retag_and_serves_a_copy_of_the_pinned_problem(contest, problem):
    routing.pin(problem.id, present_version(problem))
    routing.retag_activity(contest.id, pools=["hall"])
    queue.pause(problem.lane_id, reason="new tests")
    queue.sweep()
    assert not isinstance(queue.claim(capable().id), queue.ClaimedJob)

    copy_problems(factories.ActivityFactory(pools=["attic"]).id, source=contest)
    queue.sweep()
    finish(factories.claimed(capable(tags=("attic",))))
    run_tasks()

    assert [last_answer(one) for one in Assignment.objects.all()] == ["900\n"] * 2
    assert Job.objects.count() == 1


@pytest.mark.exhaustive
def test_a_contest_package_brings_a_standard_package_and_pruning_spares_its_result(client, contest):
    address = reverse("admin:contests_activity_import_package", args=[contest.id])
    files = {"contest.yaml": "name: Cup\nduration: 5:00:00\n", "problems.yaml": "- {id: sum, label: A}\n"} | under("sum", standard())
    preview = client.post(address, {"file": SimpleUploadedFile("cup.zip", archive(files))})
    client.post(address, filled(preview))
    run_tasks()
    queue.sweep()

    finish(factories.claimed(capable()))
    call_command("prune")
    run_tasks()

    assert last_answer(Assignment.objects.get()) == "900\n"
