"""A judge's words reach the job's log, and neither the ledger nor an observer."""

import json

import pytest

from judging import files, queue
from judging.channel.messages import document
from judging.models import Attachment, LedgerRecord
from judging.queue import Report
from judging.queue.public_reasons import IN_THE_LOG, TOO_MUCH_OUTPUT, public_reason
from judging.rules import failures
from judging.verification import checker_trial
from runners.agent import PRODUCT
from tests import factories
from tests.support.queue import claimed, report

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


@pytest.mark.parametrize(
    ("product", "reason"),
    [(PRODUCT, f"the judge a.py:judge raised ValueError: not\n{SECRET}"), ("a script", SECRET)],
)
def test_a_reported_error_goes_to_the_log(hall, product, reason):
    work = factories.work(problem_type="rides@1", cap=2)
    sent = factories.submission(work)
    box = hall.runner(problem_types=["rides@1"], product=product)
    own_log = factories.stored_file(b"begun", uploaded_by=box)

    for attached in ((), (("log", own_log.id),)):
        report(claimed(box), Report(infrastructure_failure=True, failure_reason=reason, files=attached))

    assert SECRET not in str(list(LedgerRecord.objects.values_list("data")))
    assert pages_with_secret("observer", work, sent) == []
    assert f"/api/v1/jobs/{sent.job}" in pages_with_secret("administrator", work, sent)
    script = factories.logged_in(factories.StaffFactory(role="administrator"))
    assert script.get(f"/api/v1/jobs/{sent.job}").json()["reason"] == f"Given up after 2 deliveries: infrastructure failure: {reason}"
    kept = Attachment.objects.exclude(file=own_log).order_by("created_at")
    assert [attachment.name for attachment in kept] == ["log", "error"]
    with files.open_file(kept[0].file) as log:
        assert log.read().decode() == reason


def test_an_error_on_the_channel_stays_in_the_output(hall):
    work = factories.work(problem_type="image@1")
    sent = factories.submission(work)
    box = hall.runner(problem_types=["image@1"], product="")
    token = queue.claim_on_channel(box).row.token

    queue.fail(sent.job, runner=box, token=token, output=document([], SECRET), error=SECRET)

    assert SECRET not in str(list(LedgerRecord.objects.values_list("data")))
    assert pages_with_secret("observer", work, sent) == []
    assert len(pages_with_secret("administrator", work, sent)) == 3


def test_a_checkers_words_are_cut_and_a_machines_fault_is_not(hall, box_1):
    job = hall.submit().job

    for ours, quoted in [
        ("the checker ended with 3, which is no judgement", "; 42"),
        ("the output validator v was stopped: cpu", "; 42; 43"),
        ("the output validator v left a score.txt that is no number", ": '42a'"),
        ("the grader gave no result: exited with 1", "; 42"),
        ("check.cpp does not compile", ": int answer = 42"),
        ("solution.py ended with the exit code 1", ".\nAssertionError: 42"),
        ("the judge's file", " '../42' has two dots"),
        ("the checker", " gave '42a' as a percentage"),
    ]:
        assert public_reason(ours + quoted, job=job, runner=box_1) == f"{ours}; {IN_THE_LOG}"
    assert public_reason("no room: disk", job=job, runner=box_1) == "no room: disk"


def test_the_expression_for_older_runners_does_not_grow():
    assert len(failures._BEFORE_A_QUOTE.pattern) == 320


def test_the_servers_own_reason_stays_public(hall):
    sent = factories.submission(factories.work(problem_type="image@1"))
    box = hall.runner(problem_types=["image@1"], product="")

    assert public_reason(TOO_MUCH_OUTPUT, job=sent.job, runner=box) == TOO_MUCH_OUTPUT


def test_an_observer_reads_no_reason_beside_a_verdict(hall, box_1):
    work = factories.work()
    sent = factories.submission(work)
    report(claimed(box_1), Report(verdict="Wrong answer", failure_reason=SECRET))

    assert pages_with_secret("observer", work, sent) == []
    assert f"/api/v1/jobs/{sent.job}" in pages_with_secret("judge", work, sent)


def test_the_note_on_a_checkers_trial_does_not_quote_it():
    findings = {"tests": 1, "failure": f"1: the checker was stopped: cpu; {SECRET}"}

    _, _, note = checker_trial.outcome("Accepted", json.dumps({"checkerTrial": findings}))

    assert "was stopped: cpu" in note
    assert SECRET not in note
