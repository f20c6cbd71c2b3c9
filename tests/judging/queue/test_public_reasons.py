"""A judge's words reach the job's log, and neither the ledger nor an observer."""

from judging import files, queue
from judging.channel.messages import document
from judging.models import Attachment, LedgerRecord
from judging.queue import Report
from judging.queue.public_reasons import TOO_MUCH_OUTPUT, public_reason
from tests import factories
from tests.support.jobs.queue import claimed, report

SECRET = "zebra4711"


def pages_with_secret(role, work, sent) -> list[str]:
    client = factories.logged_in(factories.StaffFactory(role=role))
    addresses = [
        f"/admin/judging/job/{sent.job}/change/",
        f"/api/v1/jobs/{sent.job}",
        f"/v0/projects/{work.problem.id}/jobs/{sent.job}",
        f"/admin/judging/submission/{sent.submission}/change/",
    ]
    answers = {address: client.get(address, follow=True) for address in addresses}
    assert {answer.status_code for answer in answers.values()} == {200}
    return [address for address, answer in answers.items() if SECRET in answer.content.decode()]


def test_a_reported_error_goes_to_the_log(one_problem):
    work = factories.work(problem_type="rides@1", cap=2)
    sent = factories.submission(work)
    box = one_problem.runner(problem_types=["rides@1"], product="a script")
    own_log = factories.stored_file(b"begun", uploaded_by=box)

    for attached in ((), (("log", own_log.id),)):
        report(claimed(box), Report(infrastructure_failure=True, failure_reason=SECRET, files=attached))

    assert SECRET not in str(list(LedgerRecord.objects.values_list("data")))
    assert pages_with_secret("observer", work, sent) == []
    assert f"/api/v1/jobs/{sent.job}" in pages_with_secret("administrator", work, sent)
    script = factories.logged_in(factories.StaffFactory(role="administrator"))
    assert script.get(f"/api/v1/jobs/{sent.job}").json()["reason"] == f"Given up after 2 deliveries: infrastructure failure: {SECRET}"
    kept = Attachment.objects.exclude(file=own_log).order_by("created_at")
    assert [attachment.name for attachment in kept] == ["log", "error"]
    with files.open_file(kept[0].file) as log:
        assert log.read().decode() == SECRET


def test_an_error_on_the_channel_stays_in_the_output(one_problem):
    work = factories.work(problem_type="image@1")
    sent = factories.submission(work)
    box = one_problem.runner(problem_types=["image@1"], product="")
    token = queue.claim_on_channel(box).row.token

    queue.fail(sent.job, runner=box, token=token, output=document([], SECRET), error=SECRET)

    assert SECRET not in str(list(LedgerRecord.objects.values_list("data")))
    assert pages_with_secret("observer", work, sent) == []
    assert len(pages_with_secret("administrator", work, sent)) == 3


def test_the_servers_own_reason_stays_public(one_problem):
    sent = factories.submission(factories.work(problem_type="image@1"))
    box = one_problem.runner(problem_types=["image@1"], product="")

    assert public_reason(TOO_MUCH_OUTPUT, job=sent.job, runner=box) == TOO_MUCH_OUTPUT


def test_an_observer_reads_no_reason_beside_a_verdict(one_problem, box_1):
    work = factories.work()
    sent = factories.submission(work)
    report(claimed(box_1), Report(verdict="Wrong answer", failure_reason=SECRET))

    assert pages_with_secret("observer", work, sent) == []
    assert f"/api/v1/jobs/{sent.job}" in pages_with_secret("judge", work, sent)
