"""GET /v0/projects/{problem}/jobs/{job}, for operators."""

import pytest
from django.test import Client

from judging import queue
from judging.api.permissions import READ_REPORT
from judging.channel import messages
from judging.files import run_outputs
from judging.rules.run_output import Iteration
from runners.agent.running import RUN_TYPE
from tests import factories
from tests.factories import StaffFactory, UserFactory, logged_in
from tests.support.apis.tokens import program_of
from tests.support.jobs.channel import claimed_by, outcome_of, token_of
from tests.support.pages.reading import words

pytestmark = pytest.mark.quick

OUTPUT = messages.document([Iteration(0, "hello", "", {"out.txt": "1"})])


@pytest.fixture
def operator(transactional_db):
    return logged_in(StaffFactory(permissions=["judging.view_job", *READ_REPORT]))


@pytest.fixture
def work(transactional_db):
    return factories.work()


def read(client, work, job):
    return client.get(f"/v0/projects/{work.problem.id}/jobs/{job}")


def test_a_job_is_told_from_its_beginning_to_its_output(operator, work):
    job = factories.submission(work).job
    box = factories.box()
    seen = [read(operator, work, job).json()]
    row = claimed_by(box.id)
    seen.append(read(operator, work, job).json())
    queue.start(job, token=token_of(row))
    seen.append(read(operator, work, job).json())
    outcome = outcome_of(job, box.id, OUTPUT)
    seen.append(read(operator, work, job).json())
    queue.process(outcome)
    seen.append(read(operator, work, job).json())

    assert [one["status"] for one in seen] == ["pending", "claimed", "running", "completed", "failed"]
    last = seen[-1]
    assert (last["uuid"], last["project"], last["runner"]) == (str(job), str(work.problem.id), str(box.id))
    assert last["createdAt"] < last["claimedAt"] < last["startedAt"] < last["finishedAt"]
    assert last["output"] == {"results": [{"exit_code": 0, "stdout": "hello", "stderr": "", "output": {"out.txt": "1"}}]}
    assert last["reason"] == "the output makes no result: no JSON object with a verdict was found in the files or in stdout"
    assert "output" not in seen[2]


def test_a_judged_job_is_processed_and_a_cancelled_one_is_canceled(operator, work):
    job, other = factories.submission(work).job, factories.submission(work).job
    box = factories.box()
    row = claimed_by(box.id)
    output = messages.document([Iteration(0, '{"verdict": "Accepted"}')])
    queue.process(outcome_of(row.id, box.id, output))
    queue.cancel(other, by="user:1", reason="a wrong problem")

    assert read(operator, work, job).json()["status"] == "processed"
    assert read(operator, work, other).json()["status"] == "canceled"


@pytest.mark.gate
def test_the_page_and_a_token_read_the_output_of_a_mistaken_image(work):
    job = factories.submission(work).job
    box = factories.box()
    queue.start(job, token=token_of(claimed_by(box.id)))
    queue.process(outcome_of(job, box.id, messages.document([Iteration(127, stderr="<x>: not found")])))
    judge = StaffFactory(role="judge")
    script, observer = program_of(judge), StaffFactory(permissions=["judging.view_job"])

    for address in (f"/admin/judging/job/{job}/change/", f"/api/v1/jobs/{job}"):
        answer = logged_in(observer).get(address)
        assert (answer.status_code, b": not found" in answer.content) == (200, False)
    page = words(logged_in(judge).get(f"/admin/judging/job/{job}/change/"))

    assert "Exit code 127." in page
    assert "<x>: not found" in page
    for path in ("/api/v1", f"/v0/projects/{work.problem.id}", f"/v0/projects/{work.problem.slug}"):
        assert script.get(f"{path}/jobs/{job}").json()["output"] == {"results": [{"exit_code": 127, "stderr": "<x>: not found"}]}
    assert read(program_of(StaffFactory()), work, job).status_code == 403


@pytest.mark.gate
def test_no_operator_reads_what_a_teams_own_run_has_printed(operator):
    work = factories.work(problem_type=RUN_TYPE)
    job = factories.submission(work).job
    run_outputs.keep(work.problem.id, job, OUTPUT)

    answer = read(operator, work, job)

    assert answer.status_code == 200
    assert "output" not in answer.json()


def test_who_is_no_operator_sees_nothing(work):
    job = factories.submission(work).job
    anonymous, participant = Client(), Client()
    user = UserFactory(username="team")
    participant.force_login(user)

    assert read(anonymous, work, job).status_code == 401
    assert read(participant, work, job).status_code == 403


def test_what_is_not_there_is_not_found(operator, work):
    job = factories.submission(work).job
    other = factories.work()

    assert read(operator, other, job).status_code == 404
    assert read(operator, work, "nonsense").status_code == 404
    assert operator.post(f"/v0/projects/{work.problem.id}/jobs/{job}").status_code == 405
