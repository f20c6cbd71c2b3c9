"""A result's named numbers: who sees them, their bounds, and what the ledger proves of them."""

import json
from datetime import timedelta

import pytest
from django.conf import settings
from django.core.management import call_command
from django.urls import reverse
from django.utils import timezone

from contests.models import Activity, ContestOptions
from contests.visibility.access import Feedback
from judging import queue
from judging.channel import messages
from judging.models import Result, Submission
from judging.queue.channel.adapters import verdict_of
from judging.queue.exclude import exclude
from judging.queue.retention.erase import erase_content
from judging.rules.run_output import Iteration
from tests import factories
from tests.support.apis.tokens import program_of
from tests.support.jobs.channel import claimed_by, outcome_of
from tests.support.pages.reading import texts, words
from tests.support.problems.own_types import API, Course

METRICS = {"items": 93, "95": 0.25, "<b>%s": 1e300}
BOUNDS = {"items": {"max": 80}, "95": {"min": 0.5, "max": 1}, "<b>%s": {"min": 0}}
WRONG = ["[1]", '"fast"', '{"a":true}', '{"a":"1"}', '{"a":null}', '{"a":1e999}', '{"":1}', r'{"\u0000":1}']


@pytest.fixture
def course(transactional_db):
    made = Course()
    made.add(metricBounds=BOUNDS)
    return made


def judged(course, metrics):
    course.send(json.dumps(metrics).encode().hex()[:60])
    return course.judge(metrics=metrics)


def read_by_team(course, submission):
    page = course.team.get(reverse("submission_page", args=["course", submission]))
    document = program_of(course.member).get(f"{API}/submissions/{submission}")
    assert (page.status_code, document.status_code) == (200, 200)
    return texts(page, "#metrics tr"), document.json()


@pytest.mark.quick
def test_a_team_reads_the_metrics_beside_its_verdict(course):
    rows, document = read_by_team(course, judged(course, METRICS)["submissionId"])

    assert rows == ["items 93", "95 0.25", "<b>%s 1e+300"]
    assert document["metrics"] == document["attempts"][0]["metrics"] == METRICS


@pytest.mark.parametrize("cause", ["exam", "excluded", "voided"])
def test_metrics_are_hidden_with_their_verdict(course, cause):
    judged(course, METRICS)
    result = Result.objects.get()
    if cause == "exam":
        Activity.objects.update(closes_at=timezone.now() + timedelta(hours=1))
        ContestOptions.objects.update(feedback=Feedback.EXAM)
    elif cause == "excluded":
        exclude(result.submission_id, by="user:1", reason="Copied")
    else:
        queue.void(result.job_id, by="user:1", reason="A wrong judge")

    rows, document = read_by_team(course, result.submission_id)

    assert rows == []
    assert "verdict" not in document
    assert "metrics" not in json.dumps(document)


@pytest.mark.exhaustive
def test_the_jurys_list_marks_and_filters_what_counts_and_is_beyond_a_bound(course):
    for metrics in (METRICS, {"items": 80, "95": 0.5}, {"95": 1.0000001}, {"other": 999}, None, {"items": 81}):
        judged(course, metrics)
    queue.rejudge(Submission.objects.latest("number").id, by="user:1", reason="Again")
    course.judge(metrics={"items": 1})
    address = reverse("jury_submissions", args=["course"])

    whole, filtered = course.jury.get(address), course.jury.get(address, {"kind": "beyond"})

    for page, count in ((whole, 6), (filtered, 2)):
        assert texts(page, ".az-rows div > .az-warn") == ["95 above 1", "items above 80", "95 below 0.5"]
        assert len(page.context["rows"]) == count
    first = reverse("jury_submission", args=["course", Submission.objects.earliest("number").id])
    assert "Metrics items 93 95 0.25" in words(course.jury.get(first))
    course.script.patch(f"{API}/problems/A", {"config": {}}, content_type="application/json")
    assert course.jury.get(address, {"kind": "beyond"}).context["rows"] == []


def test_bounds_that_cannot_be_read_are_refused(course):
    for sides in (80, {}, {"most": 1}, {"max": "1"}, {"max": 10**400}, {"min": 2, "max": 1}):
        config = {"metricBounds": {"length": sides}}
        answer = course.script.patch(f"{API}/problems/A", {"config": config}, content_type="application/json")
        assert list(answer.json()["errors"]) == ["config"]
    address = reverse("admin:contests_activity_add_own_type", args=[course.contest.id])
    assert "metricBounds takes up to" in words(course.jury.post(address, {"config": json.dumps(config)}))


def test_a_report_with_other_metrics_counts_and_its_job_says_why_they_are_missing(course):
    job = course.script.get(f"/api/v1/jobs/{judged(course, {'cpu': 'fast'})['jobId']}").json()

    assert (job["verdict"], job.get("metrics")) == ("Accepted", None)
    assert job["reason"] == "The metrics were not kept: cpu is not a finite number."


@pytest.mark.parametrize("written", [*WRONG, json.dumps({"a" * 65: 1}), json.dumps(dict.fromkeys(range(33), 1))])
def test_the_adapter_keeps_the_verdict_beside_wrong_metrics(written):
    output = messages.document([Iteration(0, f'{{"verdict": "Accepted", "metrics": {written}}}')])

    found = verdict_of(output, adapter="json", limits=settings.LIMITS)

    assert (found.verdict, found.metrics) == ("Accepted", "")
    assert found.failure_reason.startswith("The metrics were not kept")


def test_metrics_from_the_channel_are_audited_and_erased(transactional_db):
    sent = factories.submission()
    box = factories.box()
    output = messages.document([Iteration(0, json.dumps({"verdict": "Accepted", "metrics": METRICS}))])
    queue.process(outcome_of(claimed_by(box.id).id, box.id, output))
    assert json.loads(Result.objects.get().metrics) == METRICS
    call_command("audit")

    queue.delete_submission(sent.submission, by="user:1", reason="Asked for")
    erase_content(Submission.objects.all(), by="user:1")

    assert Result.objects.get().metrics == ""
    call_command("audit")
