"""Final results are for a finished contest, unless an operator says otherwise by name; and what was published can be withdrawn."""

import hashlib
import json
from datetime import timedelta

import pytest
from django.db import DatabaseError
from django.db.models.functions import Now

from contests import publishing
from contests.errors import ActivityOpen, PublicationWithdrawn, ResultsOpen
from contests.models import Activity, Publication, PublicationWithdrawal, Round
from contests.publishing import Override
from judging import queue
from judging.ledger.audit import audit
from judging.models import Job
from judging.queue import Report, exclude
from tests import factories
from tests.support.pages.reading import told, words
from tests.support.pages.site import files_apart
from tests.support.scenes.contests import participant, send
from tests.support.scenes.people import admin

__all__ = ["admin", "files_apart"]

pytestmark = pytest.mark.django_db(transaction=True)
HOUR = timedelta(hours=1)


@pytest.fixture
def judged(contest, student):
    """A submission with a verdict, in a contest that ends in an hour."""
    sent = send(student, contest)["id"]
    box = factories.box()
    job = factories.claimed(box).row
    queue.report(job.id, Report(verdict="Accepted", score=1.0), token=job.token, runner=box.id)
    Activity.objects.update(closes_at=Now() + HOUR)
    audit()
    return sent


def publish(contest, *despite):
    return publishing.publish(contest.activity.id, by="user:1", reason="over", despite=despite)


def page_of(contest):
    return f"/admin/contests/activity/{contest.activity.id}/publish/"


def listed(client, contest):
    return client.get(f"{contest.url}/publications").json()["publications"]


def test_nothing_is_published_while_a_contest_is_open_unless_that_is_said(contest, judged, clock):
    with pytest.raises(ActivityOpen):
        publish(contest, Override.UNJUDGED)

    early = publish(contest, Override.OPEN)
    clock.forward(hours=2)
    final = publish(contest, Override.OPEN)

    assert [json.loads(one.document)["despite"] for one in (early, final)] == [["open"], []]


@pytest.mark.parametrize(
    ("activity", "rounds", "is_open"),
    [
        (None, [], True),
        (-HOUR, [], False),
        (HOUR, [-HOUR], False),
        (None, [-HOUR, None], True),
        (-HOUR, [HOUR], False),
        (None, [-HOUR], False),
    ],
)
def test_a_contest_is_open_while_any_round_takes_submissions(contest, judged, activity, rounds, is_open):
    Activity.objects.update(closes_at=Now() + activity if activity else None)
    for place, closes in enumerate(rounds):
        moment = Now() + closes if closes else None
        Round.objects.update_or_create(activity=contest.activity, position=place + 1, defaults={"title": "R", "closes_at": moment})

    assert publishing.readiness(Activity.objects.get()).takes_submissions is is_open


def test_nothing_is_published_without_every_verdict_unless_that_is_said(contest, student, judged):
    Activity.objects.update(closes_at=None)
    send(student, contest)
    Activity.objects.update(closes_at=Now() - HOUR)
    queue.cancel(Job.objects.get(state="queued").id, by="user:1", reason="the machine is broken")
    audit()

    with pytest.raises(ResultsOpen, match="1 submission has no verdict"):
        publish(contest, Override.OPEN)

    assert json.loads(publish(contest, Override.UNJUDGED).document)["despite"] == ["unjudged"]


def test_an_excluded_submission_needs_no_verdict(contest, student, judged):
    sent = send(student, contest)["id"]
    queue.cancel(Job.objects.get(state="queued").id, by="user:1", reason="copied")
    exclude.exclude(sent, by="user:1", reason="copied")
    Activity.objects.update(closes_at=Now() - HOUR)
    audit()

    assert publish(contest).number == 1


def test_the_dialog_names_what_is_not_finished_and_takes_each_override(contest, admin, student, judged):
    send(student, contest)
    audit()
    asked = words(admin.get(page_of(contest)))
    refused = words(admin.post(page_of(contest), {"reason": "over", "despite_open": "on"}))
    assert "Publish although the contest still takes submissions" in asked
    assert "Publish although not every result is settled" in asked
    assert "Tick this, or publish later." in refused
    assert not Publication.objects.exists()

    admin.post(page_of(contest), {"reason": "half-time", "despite_open": "on", "despite_unjudged": "on"})

    made = Publication.objects.get()
    assert made.despite == ["open", "unjudged"]
    assert "while the contest still took submissions" in words(admin.get(f"/admin/contests/publication/{made.id}/change/"))
    assert listed(student, contest)[0]["despite"] == ["open", "unjudged"]


def test_a_finished_contest_is_asked_about_nothing(contest, admin, judged, clock):
    clock.forward(hours=2)

    assert "Publish although" not in words(admin.get(page_of(contest)))


@pytest.fixture
def published(contest, judged, clock):
    clock.forward(hours=2)
    return publish(contest)


def test_a_withdrawn_publication_stays_as_it_was_and_participants_no_longer_see_it(contest, admin, student, published):
    address = f"{contest.url}/publications/1"
    before = student.get(address).content

    admin.post(f"/admin/contests/publication/{published.id}/withdraw/", {"reason": "wrong tests in B"})

    assert told(admin) == ["Number 1 was withdrawn. Teams no longer see it."]
    assert (listed(student, contest), student.get(address).status_code) == ([], 404)
    assert [row["superseded"] for row in listed(admin, contest)] == ["withdrawn: wrong tests in B"]
    assert hashlib.sha256(admin.get(address).content).hexdigest() == published.sha256 == hashlib.sha256(before).hexdigest()
    assert "wrong tests in B" in words(admin.get(f"/admin/contests/publication/{published.id}/change/"))
    assert "withdrawn" in words(admin.get(f"/admin/contests/activity/{contest.activity.id}/change/"))


def test_a_withdrawal_is_made_once_and_never_changed(published):
    publishing.withdraw(published.id, by="user:1", reason="wrong tests")
    with pytest.raises(PublicationWithdrawn):
        publishing.withdraw(published.id, by="user:2", reason="me too")

    assert PublicationWithdrawal.objects.get().reason == "wrong tests"
    for act in (lambda: PublicationWithdrawal.objects.update(reason="x"), PublicationWithdrawal.objects.all().delete):
        with pytest.raises(DatabaseError, match="published results stay as they are"):
            act()


def test_the_publication_before_a_withdrawn_one_counts_again_where_it_still_is_right(contest, student, published):
    second = publish(contest)
    publishing.withdraw(second.id, by="user:1", reason="published twice")
    third = publish(contest)

    assert [(row["number"], row.get("superseded")) for row in listed(student, contest)] == [(3, None), (1, "superseded by number 3")]
    publishing.withdraw(third.id, by="user:1", reason="published again")
    assert [(row["number"], row.get("superseded")) for row in listed(student, contest)] == [(1, None)]


def test_another_participant_sees_no_more_than_the_first(contest, published):
    publishing.withdraw(published.id, by="user:1", reason="wrong tests")

    assert listed(participant(contest, "late"), contest) == []
