"""One attempt counts for a submission: the same one for its author, the operators' pages, a rejudging and a publication."""

import json
from uuid import UUID

import pytest
from django.urls import reverse

from contests import publishing
from contests.publishing import Override
from judging import queue, rejudging
from judging.ledger.audit import audit
from judging.models import Job, Problem, Rejudging
from judging.queue import Report
from judging.rejudging import Wanted
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import words
from tests.support.scenes.contests import send

pytestmark = pytest.mark.django_db(transaction=True)
BY = "user:1"
SUBMISSIONS = "/admin/judging/submission/"
REJUDGE_LISTED = f"{SUBMISSIONS}rejudge-listed/"


@pytest.fixture
def box(contest):
    """The only runner; one failure of its own ends a job."""
    Problem.objects.update(max_deliveries=1)
    return factories.box()


def judge(box, verdict, score=1.0):
    """Report this verdict on the next job; None: the checker crashed."""
    row = factories.claimed(box).row
    crashed = Report(infrastructure_failure=True, failure_reason="the checker crashed")
    said = Report(verdict=verdict, score=score, max_score=100.0) if verdict else crashed
    queue.report(row.id, said, token=row.token, runner=box.id)
    return row.id


def judged(student, contest, box, *verdicts):
    sent = [send(student, contest)["id"] for _ in verdicts]
    for verdict in verdicts:
        judge(box, verdict)
    return sent


def seen_by(student, contest, submission):
    """State and verdict, as its author reads them."""
    document = student.get(f"{contest.url}/submissions/{submission}").json()
    return document["state"], document.get("verdict")


def listed(admin, **filters):
    """The submissions that the operators' list shows."""
    return {str(row.id) for row in admin.get(SUBMISSIONS, filters).context["cl"].result_list}


def published(contest):
    """Return the verdict of each submission in final results."""
    audit()
    made = publishing.publish(contest.activity.id, by=BY, reason="over", despite=list(Override))
    return {row["submission"]: (row["state"], row.get("verdict")) for row in json.loads(made.document)["results"]}


def rejudge_listed(admin, **filters):
    """Rejudge what the list shows; the rejudging."""
    address = f"{REJUDGE_LISTED}?{'&'.join(f'{name}={value}' for name, value in filters.items())}"
    said = {"reason": "new tests", "mode": "ordinary", "repeats": "1", "counted": admin.get(address).context["seen"]}
    admin.post(address, said)
    queue.work_off()
    return Rejudging.objects.order_by("-id")[0]


def test_a_rejudge_that_a_crashed_checker_ended_takes_nobody_s_verdict(contest, student, admin, box):
    sent = judged(student, contest, box, "Accepted", "Accepted")
    batch = rejudge_listed(admin)
    for _ in sent:
        judge(box, None)
    queue.work_off()

    page = words(admin.get(reverse("admin:judging_rejudging_change", args=[batch.id]), follow=True))

    assert "No score changes so far" in page
    assert [seen_by(student, contest, each) for each in sent] == [("completed", "Accepted")] * 2
    assert listed(admin, verdict="Accepted") == set(sent)
    assert listed(admin, state="failed") == set()
    assert published(contest) == dict.fromkeys(sent, ("completed", "Accepted"))


def test_after_a_cancelled_rejudge_the_next_one_finds_the_submission_by_its_verdict(contest, student, admin, box):
    [sent] = judged(student, contest, box, "Accepted")
    first = rejudge_listed(admin, verdict="Accepted")
    rejudging.cancel(first.id, by=BY)

    assert listed(admin, verdict="Accepted") == listed(admin, state="completed") == {sent}
    second = rejudge_listed(admin, verdict="Accepted")
    while queue.work_off():
        pass
    assert list(second.items.values_list("submission", "state")) == [(UUID(sent), "opened")]


def test_a_verdict_counts_until_a_later_one_comes(contest, student, admin, box):
    [sent] = judged(student, contest, box, "Wrong answer")
    queue.rejudge(sent, by=BY, reason="new tests")
    before = seen_by(student, contest, sent), listed(admin, verdict="Wrong answer"), listed(admin, state="queued")
    judge(box, "Accepted")

    assert before == (("completed", "Wrong answer"), {sent}, set())
    assert seen_by(student, contest, sent) == ("completed", "Accepted")


# Each attempt by how it ended, the first one first, and what counts then.
HISTORIES = [
    (["Accepted"], ("completed", "Accepted")),
    (["Wrong answer", "Accepted"], ("completed", "Accepted")),
    (["Accepted", "failed", "cancelled"], ("completed", "Accepted")),
    (["Wrong answer", "Accepted", "voided"], ("completed", "Accepted")),
    (["Accepted", "on hold"], ("completed", "Accepted")),
    (["failed", "cancelled"], ("failed", None)),
    (["cancelled", "cancelled"], ("cancelled", None)),
    (["voided", "cancelled"], ("completed", None)),
    (["failed", "Accepted", "failed"], ("completed", "Accepted")),
]


@first_in_gate(("history", "counts"), HISTORIES, ids=lambda each: "-".join(map(str, each)))
def test_every_page_and_document_agrees_on_what_counts(contest, student, admin, box, clock, history, counts):  # noqa: PLR0917
    sent = send(student, contest)["id"]
    for place, ended in enumerate(history):
        attempt(sent, box, ended, first=place == 0)

    state, verdict = counts
    said = seen_by(student, contest, sent), published(contest)[sent]
    assert said == (counts, ("voided", None) if verdict is None and state == "completed" else counts)
    assert listed(admin, state=state) == {sent}
    assert verdict is None or listed(admin, verdict=verdict) == {sent}

    remove_jobs(contest, clock)
    assert (seen_by(student, contest, sent), published(contest)[sent]) == said
    assert verdict is None or listed(admin, verdict=verdict) == {sent}


def attempt(submission, box, ended, *, first):
    """One more attempt at a submission, which ends as its word says."""
    if ended == "on hold":
        rejudging.begin([UUID(submission)], by=BY, wanted=Wanted(reason="new tests", aside=True))
        queue.work_off()
    elif not first:
        queue.rejudge(submission, by=BY, reason="again")
    if ended == "cancelled":
        queue.cancel(Job.objects.get(submission=submission, state="queued").id, by=BY, reason="no")
        return
    job = judge(box, {"failed": None, "voided": "Run-time error", "on hold": "Wrong answer"}.get(ended, ended))
    if ended == "voided":
        queue.void(job, by=BY, reason="the machine was hot")


def remove_jobs(contest, clock):
    """Remove jobs as `prune` does a month after the end."""
    clock.forward(days=2)
    removed = queue.prune(before=clock.now(), lanes=[contest.assignment.lane_id])
    assert removed == Job.objects.count() + removed
