"""The pages tell who judged a submission with what, and the audit log finds what it shows."""

import json

import pytest

from judging import queue
from judging.models import LedgerRecord, Result, Submission
from runners.agent.running import RUN_TYPE
from runners.models import Runner
from tests import factories
from tests.support.jobs.queue import report
from tests.support.pages.reading import texts, words

pytestmark = pytest.mark.django_db(transaction=True)
LOG = "/admin/judging/ledgerrecord/"


@pytest.fixture
def operator():
    return factories.logged_in(factories.UserFactory(username="nora", superuser=True))


def declare(box, version):
    queue.describe_machine(box.id, machine=json.dumps({"versions": {"python3": version, "c17": "gcc 12.2.0"}}))


@pytest.mark.parametrize("language", ["python3", "Python"])
def test_a_verdict_keeps_its_compiler_after_an_upgrade(operator, language):
    box = factories.box()
    declare(box, "python3 3.11.2")
    job = factories.submission(props=json.dumps({"language": language})).job
    report(factories.claimed(box), queue.Report(verdict="Accepted", props='{"timeMs":980}', runner_version="0.11.0"))

    declare(box, "python3 3.13.1")

    assert Result.objects.get().compiler == "python3 3.11.2"
    assert "Compiler python3 3.11.2 Slowest test 980 ms" in words(operator.get(f"/admin/judging/job/{job}/change/"))
    document = operator.get(f"/api/v1/jobs/{job}").json()
    assert (document["runnerVersion"], document["compilerVersion"]) == ("0.11.0", "python3 3.11.2")


def test_a_job_s_page_and_its_row_say_that_its_runner_is_away(operator, clock):
    job = factories.submission().job
    queue.claim(factories.box(name="hall-1").id, lease_seconds=600)
    page = f"/admin/judging/job/{job}/change/"
    Runner.objects.update(last_seen_at=clock.now())
    assert "away" not in words(operator.get(page))

    clock.forward(seconds=500)

    assert "hall-1 holds this job, but is away." in words(operator.get(page))
    assert "hall-1 away" in words(operator.get("/admin/judging/job/"))


def test_the_audit_log_names_people_runners_and_submissions_and_finds_them(operator):
    first, _ = factories.submission(), factories.submission()
    factories.claimed(factories.box(name="hall-1"))
    operator.post(f"/admin/judging/job/{first.job}/give-back/")
    name = f"s{Submission.objects.get(jobs=first.job).number}"

    def found(term):
        page = operator.get(LOG, {"q": term})
        return list(zip(texts(page, "td.field-who"), texts(page, "td.field-about"), strict=True))

    for who in ("hall-1", "nora"):
        assert (who, name) in [(by, about.split()[0]) for by, about in found(who)]
        assert {by for by, _ in found(who)} == {who}
    assert len(found(name)) == LedgerRecord.objects.filter(job=first.job).count() > 2
    assert found("hall-2") == []


def test_the_audit_log_finds_a_run_and_a_deleted_user(operator):
    factories.submission()
    run = factories.submission(factories.work(slug="sum", problem_type=RUN_TYPE))
    queue.rejudge(factories.submission().submission, by="user:987654", reason="again")

    of_run = texts(operator.get(LOG, {"q": "run of sum"}), "td.field-about")
    assert of_run == ["run of sum"] * LedgerRecord.objects.filter(job=run.job).count() != []
    assert set(texts(operator.get(LOG, {"q": "user 987654"}), "td.field-who")) == {"user 987654"}
    assert texts(operator.get(LOG, {"q": "runner 0123456789ab (forgotten)"}), "td.field-who") == []
