"""Erasing a participant, or a whole rehearsal: nothing that is accepted meanwhile survives it."""

import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from django.db import connections

from contests.errors import NotEnrolled
from contests.models import Activity, Clarification, Participant
from contests.submissions.erase import erase_participant, reset_rehearsal
from contests.submissions.locks import hold_place
from contests.submissions.submit import submit
from judging import queue
from judging.errors import LeaseStale, NotFound
from judging.ledger.audit import audit
from judging.models import AuditResult, Lane, Submission
from judging.queue import Report, SourceFile, delete
from judging.senders import after_senders
from judging.transactions import joint_transaction
from runners.keys import new_id
from tests import factories
from tests.support.jobs.locks import in_own_session, no_deadlock, until_waiting
from tests.support.pages.reading import told, words
from tests.support.scenes.contests import program, send

pytestmark = pytest.mark.django_db(transaction=True)
BY = "user:1"


def live():
    return Submission.objects.filter(deleted_at=None).count()


def place_of(student, contest):
    return Participant.objects.get(activity=contest.activity, name="student")


def send_again_and_again(contest, person, accepted, over):
    """Send as fast as it goes, past every gate but the last, until told so or refused."""
    stored = factories.stored_file()
    files = (SourceFile("source", "main.py", stored.id, stored.sha256),)
    try:
        while not over.is_set():
            accepted.append(submit(person, contest.assignment, files=files, props="", key=None))
    except NotEnrolled:
        pass
    finally:
        connections.close_all()


@pytest.mark.exhaustive
def test_nothing_that_a_participant_sends_meanwhile_survives_the_erasure(contest, student):
    person, accepted, over = place_of(student, contest), [], threading.Event()
    senders = [threading.Thread(target=send_again_and_again, args=(contest, person, accepted, over)) for _ in range(3)]
    for sender in senders:
        sender.start()
    while len(accepted) < 20:
        pass

    withdrawn = erase_participant(person.id, by=BY, reason="a test team")

    for sender in senders:
        sender.join(60)
    over.set()
    assert (live(), withdrawn) == (0, len(accepted))
    assert not Participant.objects.exists()
    assert audit().result == AuditResult.EQUAL


@pytest.mark.parametrize("erases_team", [True, False], ids=["team", "rehearsal"])
def test_a_new_submission_cannot_overtake_a_waiting_erasure(contest, student, erases_team):
    Activity.objects.update(demo=True)
    person, stored = place_of(student, contest), factories.stored_file()
    files = (SourceFile("source", "main.py", stored.id, stored.sha256),)
    erasure = (erase_participant, person.id) if erases_team else (reset_rehearsal, person.activity_id)

    with ThreadPoolExecutor() as pool, joint_transaction():
        hold_place(person)
        erasing = pool.submit(in_own_session, *erasure, by=BY, reason="a test")
        until_waiting(1)
        sending = pool.submit(in_own_session, submit, person, contest.assignment, files=files, props="", key=None)
        until_waiting(2)

    assert erasing.result() == 0
    assert isinstance(sending.exception(), NotEnrolled) == erases_team
    assert live() == (0 if erases_team else 1)


def test_a_sender_that_waits_for_its_contest_does_not_hold_its_lane_yet(contest, student):
    """Otherwise a change that has locked the contest, and then waits for the senders, would deadlock."""
    person, stored = place_of(student, contest), factories.stored_file()
    files = (SourceFile("source", "main.py", stored.id, stored.sha256),)

    with ThreadPoolExecutor() as pool, no_deadlock(), joint_transaction():
        Activity.objects.select_for_update().get(id=person.activity_id)
        sending = pool.submit(in_own_session, submit, person, contest.assignment, files=files, props="", key=None)
        until_waiting(1)
        after_senders(Lane.objects.all())

    assert not sending.result().existing


@pytest.mark.exhaustive
def test_what_arrives_while_a_rehearsal_is_reset_is_withdrawn_too(contest, student, monkeypatch):
    Activity.objects.update(demo=True)
    for _ in range(3):
        send(student, contest)
    real = delete.in_batches

    def delete_while_one_more_comes(*arguments):
        yield from real(*arguments)
        send(student, contest)

    monkeypatch.setattr(delete, "in_batches", delete_while_one_more_comes)

    assert reset_rehearsal(contest.activity.id, by=BY, reason="over again") == 4
    assert live() == 0
    assert send(student, contest)["state"] == "queued"


def test_a_runner_that_judges_what_was_erased_is_told_so(contest, student):
    send(student, contest)
    box = factories.box()
    job = factories.claimed(box).row

    erase_participant(place_of(student, contest).id, by=BY, reason="a test team")

    with pytest.raises(LeaseStale):
        queue.report(job.id, Report(verdict="Accepted"), token=job.token, runner=box.id)
    assert student.post(contest.sending, **program()).json()["code"] == "activity.notEnrolled"


def test_others_keep_what_they_sent(contest, student, rival):
    send(student, contest)
    kept = send(rival, contest)["id"]

    erase_participant(place_of(student, contest).id, by=BY, reason="a test team")

    assert [str(row.id) for row in Submission.objects.filter(deleted_at=None)] == [kept]


def test_an_answer_to_all_outlives_the_team_that_asked(contest, student):
    person = place_of(student, contest)
    for to_all in (True, False):
        Clarification.objects.create(activity=contest.activity, team=person, question="n?", answer="At most 9.", to_all=to_all)

    erase_participant(person.id, by=BY, reason="a test team")

    left = Clarification.objects.get()
    assert (left.team, left.to_all) == (None, True)


def test_nobody_is_erased_twice(contest, student):
    person = place_of(student, contest).id
    erase_participant(person, by=BY, reason="a test team")

    for unknown in (person, new_id()):
        with pytest.raises(NotFound):
            erase_participant(unknown, by=BY, reason="again")


def test_an_operator_erases_a_participant_after_reading_the_counts(contest, admin, student):
    send(student, contest)
    send(student, contest)
    box = factories.box()
    job = factories.claimed(box).row
    queue.report(job.id, Report(verdict="Accepted"), token=job.token, runner=box.id)
    page = f"/admin/contests/participant/{place_of(student, contest).id}/erase/"

    asked = words(admin.get(page))
    refused = words(admin.post(page, {"reason": "a test team", "password": "wrong"}))
    assert "2 submissions are deleted, 1 of them with a verdict." in asked
    assert "This is not your password" in refused
    assert live() == 2

    admin.post(page, {"reason": "a test team", "password": "a-long-password"})
    assert told(admin) == ["student was erased, with 2 submissions."]
    assert "an erased team" in words(admin.get("/admin/judging/submission/"))


def test_an_operator_resets_a_rehearsal_and_nothing_else(contest, admin, student):
    send(student, contest)
    page = f"/admin/contests/activity/{contest.activity.id}/"
    assert "Delete all submissions" not in words(admin.get(f"{page}change/"))
    Activity.objects.update(demo=True)
    assert "Delete all submissions" in words(admin.get(f"{page}change/"))

    assert "1 submission is deleted, 0 of them with a verdict." in words(admin.get(f"{page}reset/"))
    admin.post(f"{page}reset/", {"reason": "tomorrow is the real thing", "password": "a-long-password"})

    assert told(admin) == ["1 submission of Spring was deleted."]
    assert (live(), Participant.objects.count()) == (0, 1)
