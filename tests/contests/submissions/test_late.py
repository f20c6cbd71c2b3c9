"""When a submission was sent: the moment its request arrived, by the database's clock. What arrives after the end is kept as too late."""

import http.client
import signal
import time
from contextlib import closing
from datetime import datetime, timedelta

import pytest
from django.core.files.storage import default_storage
from django.db.models.functions import Now

from contests import publishing
from contests.models import Activity, Round
from contests.publishing import Override
from contests.submissions.submit import LONGEST_UPLOAD
from judging import queue
from judging.ledger.audit import audit
from judging.models import Job, Submission
from judging.queue import Report
from judging.rules.states import Priority
from tests import factories
from tests.factories import RoundFactory
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import told, words
from tests.support.scenes.contests import PASSWORD, program, send
from tests.support.servers.live_server import Server

pytestmark = pytest.mark.django_db(transaction=True)
SUBMISSIONS = "/admin/judging/submission/"


@pytest.fixture
def server(transactional_db, tmp_path):
    (tmp_path / "files").symlink_to(default_storage.location)
    running = Server(tmp_path)
    running.start()
    yield running
    running.end(signal.SIGTERM)
    running.http.close()


def judge(box, verdict="Accepted"):
    row = factories.claimed(box).row
    queue.report(row.id, Report(verdict=verdict, score=1.0), token=row.token, runner=box.id)


@pytest.mark.exhaustive
def test_an_upload_that_began_before_the_end_is_in_time(contest, student, server, clock):
    server.http.post(f"{server.url}identity/login", json={"email": "student", "password": PASSWORD}).raise_for_status()
    cookies = "; ".join(f"{cookie.name}={cookie.value}" for cookie in server.http.cookies.jar)
    said = program(b"x = 1\n" * 1000)
    headers = {"Content-Type": said["content_type"], "Content-Length": len(said["data"]), "Cookie": cookies}
    ends = clock.now() + timedelta(seconds=8)
    Activity.objects.update(closes_at=ends)
    with closing(http.client.HTTPConnection("127.0.0.1", server.port)) as call:
        call.putrequest("POST", contest.sending)
        for name, value in headers.items():
            call.putheader(name, str(value))
        call.endheaders(said["data"][:1000])
        while clock.now() <= ends:
            time.sleep(0.05)
        call.send(said["data"][1000:])
        answer = call.getresponse()

        assert answer.status == 201, answer.read()
    sent = Submission.objects.get()
    assert ends - LONGEST_UPLOAD < sent.created_at < ends
    assert (sent.late, sent.excluded_at) == (False, None)


def began(seconds):
    """The WSGI environment of a request that arrived so many seconds ago."""
    return {"asgi.scope": {"assize.arrived": time.monotonic() - seconds}}


@pytest.mark.parametrize(("took", "late"), [(20, False), (LONGEST_UPLOAD.total_seconds() + 600, True)])
def test_nobody_gains_more_than_half_a_minute_by_sending_slowly(contest, student, clock, took, late):
    Activity.objects.update(closes_at=clock.now() - timedelta(seconds=LONGEST_UPLOAD.total_seconds() + 5 if late else 5))

    assert student.post(contest.sending, **program(), **began(took)).json().get("late", False) is late


def test_the_database_s_clock_says_when_it_was_sent(contest, student, clock):
    clock.forward(days=3)
    before = clock.now()

    assert before <= datetime.fromisoformat(send(student, contest)["createdAt"]) <= clock.now()


@first_in_gate("model", [Activity, Round])
def test_what_arrives_after_the_end_is_kept_and_judged_but_does_not_count(contest, student, admin, clock, model):
    model.objects.update(closes_at=clock.now())
    box = factories.box()

    sent = send(student, contest)
    judge(box)

    seen = student.get(f"{contest.url}/submissions/{sent['id']}").json()
    assert (sent["late"], sent["excluded"], seen["state"], seen.get("verdict")) == (True, True, "completed", None)
    assert Job.objects.get().priority == Priority.JURY
    assert "too late" in words(admin.get(f"{SUBMISSIONS}?counts=late"))
    assert "too late" in words(admin.get(f"{SUBMISSIONS}{sent['id']}/change/", follow=True))


def test_the_jury_can_let_it_count(contest, student, admin, clock):
    Activity.objects.update(closes_at=clock.now())
    sent = send(student, contest)
    judge(factories.box())

    admin.post(f"{SUBMISSIONS}{sent['id']}/count-again/", {"reason": "the network was down"}, confirms=True)

    seen = student.get(f"{contest.url}/submissions/{sent['id']}").json()
    assert told(admin) == ["The submission counts again."]
    assert (seen["late"], seen.get("excluded"), seen["verdict"]) == (True, None, "Accepted")


def test_a_late_submission_goes_to_the_round_that_was_there_and_not_to_one_that_comes(contest, student, clock):
    Round.objects.update(closes_at=clock.now())
    from contests.pools.routing import assign

    coming = RoundFactory(activity=contest.activity, position=2, opens_at=Now() + timedelta(hours=1))
    assign(coming, contest.assignment.problem, slug="A")

    send(student, contest)

    assert Submission.objects.get().lane_id == contest.assignment.lane_id


def test_late_submissions_delay_no_final_results_and_change_none(contest, student, clock):
    box = factories.box()
    send(student, contest)
    judge(box)
    Activity.objects.update(closes_at=clock.now())
    clock.forward(minutes=2)
    audit()
    send(student, contest)
    made = publishing.publish(contest.activity.id, by="user:1", reason="over")
    judge(box, "Wrong answer")
    again = publishing.publish(contest.activity.id, by="user:1", reason="over")

    assert made.results_sha256 == again.results_sha256
    assert publishing.superseded(again) == ""


def test_a_contest_is_open_until_the_last_upload_can_have_come(contest, clock):
    Activity.objects.update(closes_at=clock.now())

    assert publishing.readiness(Activity.objects.get()).unfinished == [Override.OPEN]
    clock.forward(seconds=LONGEST_UPLOAD.total_seconds())
    assert publishing.readiness(Activity.objects.get()).unfinished == []


def test_the_form_says_what_no_start_and_no_end_mean(admin, contest):
    form = words(admin.get(f"/admin/contests/activity/{contest.activity.id}/change/"))

    assert "Empty: it runs from the moment you save." in form
    assert "Empty: it never ends." in form
