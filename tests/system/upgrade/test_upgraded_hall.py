"""The data of 0.10.0 goes on working: waiting jobs, verdicts, a personal code and an alert."""

import pytest
from django.contrib.auth.models import User
from django.urls import reverse

from config.shared.database import Clock
from contests.accounts import openid
from contests.admin.problems.rows import rows_of
from contests.models import Activity, ChangedLane, Participant
from contests.problems.outdated import outdated_of
from contests.submissions.rejudge_outdated import rejudge_outdated
from judging import queue
from judging.models import Incident, Job, RejudgingItem, Submission
from tests.factories import logged_in
from tests.support.jobs import queue as verbs
from tests.support.jobs.ledger import equal
from tests.support.jobs.machines import reference_runner
from tests.support.pages.reading import words
from tests.support.servers.releases import ELEVENTH, since

pytestmark = [
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("upgraded_site"),
    since(ELEVENTH),
]


def test_the_waiting_jobs_of_both_classes_are_judged_although_a_warning_is_open(release):
    [quiz] = rows_of(Activity.objects.get(slug="quiz"))
    runner = reference_runner("east-2", tags=["hall, east"]).box

    judged = []
    while isinstance(held := queue.claim(runner.id), queue.ClaimedJob):
        verbs.report(held)
        judged.append(str(held.row.submission))

    assert len(quiz.urgent_notes) == 1
    assert sorted(judged) == sorted(release.waiting_in_east)
    equal()


def test_a_verdict_is_still_outdated_and_one_by_hand_keeps_its_reason(release):
    outdated = outdated_of(Submission.objects.filter(lane__assignment__round__activity__slug="essays"))
    director = logged_in(User.objects.get(username="director"))

    page = director.get(reverse("jury_submission", args=["essays", release.by_hand]))

    assert [str(sent.id) for sent in outdated] == [release.outdated]
    assert "Udo showed it on paper." in words(page)


def test_the_outdated_verdict_is_rejudged_on_hold_by_itself(release):
    while ChangedLane.objects.filter(due_at__lte=Clock()).exists():
        rejudge_outdated()

    rejudged = RejudgingItem.objects.filter(rejudging__gives_way=True, aside=True)
    assert release.outdated in [str(item.submission_id) for item in rejudged]


def test_a_personal_code_still_moves_its_place(release, settings):
    settings.OPENID = {"name": "School"}
    account = openid.account_of({"iss": "https://login.example", "sub": "9", "preferred_username": "wanda"})

    logged_in(account).post("/join", {"code": release.personal_code})

    assert Participant.objects.get(name="Wanda").user == account


def test_a_fallbacks_lease_stays_returned_and_an_alert_keeps_its_pool(release):
    job = Job.objects.get(id=release.failed_by_fallback)

    assert (job.state, job.deliveries) == ("queued", 0)
    assert Incident.objects.filter(red=True, words__contains="1 of 1 runner in hall, east is away").exists()
