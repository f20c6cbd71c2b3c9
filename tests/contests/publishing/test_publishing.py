"""Final results: what must be true before they are published, what is kept, and who reads it."""

import hashlib
import io
import json
from datetime import UTC, datetime, timedelta
from uuid import UUID

import pytest
from django.contrib.auth.models import User
from django.db import DatabaseError, connection

from config.shared.admin.confirmation import CHANGED
from contests import publishing
from contests.audited import audited_of
from contests.errors import ResultsMoved, ResultsOpen, ResultsUnproved
from contests.models import Activity, Assignment, Participant, Publication
from contests.publishing import Override
from judging import queue, rejudging
from judging.ledger.audit import Scope, audit
from judging.ledger.replay.export_file import Anchor, read_anchors
from judging.models import AuditScope, ProblemVersion, Submission, Thread, ThreadTail
from judging.queue import NewSubmission, Report, exclude
from judging.rejudging import Wanted
from tests import factories
from tests.factories import OperatorFactory, OrganizationFactory, UserFactory, logged_in
from tests.support.jobs.ledger import damage
from tests.support.pages.reading import words
from tests.support.pages.site import files_apart
from tests.support.scenes.contests import API, operator_with, send
from tests.support.scenes.people import admin

__all__ = ["admin", "files_apart"]

pytestmark = pytest.mark.django_db(transaction=True)
LONG_AGO, HOUR = datetime(2026, 1, 1, tzinfo=UTC), timedelta(hours=1)
RIGHT = Report(verdict="Accepted", score=1.0, max_score=1.0)


@pytest.fixture
def box(contest):
    return factories.box()


@pytest.fixture
def judged(contest, student, box):
    """A submission with a verdict; its id."""
    sent = send(student, contest)["id"]
    judge(box)
    return sent


def judge(box, report=RIGHT):
    held = factories.claimed(box)
    queue.report(held.row.id, report, token=held.row.token, runner=box.id)


def publish(contest):
    return publishing.publish(contest.activity.id, by="user:1", reason="over", despite=[Override.OPEN])


def post(client, contest):
    return client.post(f"/admin/contests/activity/{contest.activity.id}/publish/", {"reason": "over", "despite_open": "on"})


def published(contest):
    return publishing.newest(contest.activity)


def listed(client, contest):
    return client.get(f"{contest.url}/publications").json()["publications"]


@pytest.mark.quick
def test_nothing_is_published_while_anything_is_open(contest, student, judged):
    send(student, contest)
    audit()

    with pytest.raises(ResultsOpen, match="1 job of this contest is not over yet"):
        publish(contest)

    assert not Publication.objects.exists()


def test_nothing_is_published_before_an_audit_has_seen_the_last_judgement(contest, student, judged, box):
    with pytest.raises(
        ResultsUnproved, match=r"the audit log was not checked since the last verdict\. Run `manage.py audit --activity SPRING`"
    ):
        publish(contest)
    audit(Scope(AuditScope.LANES, lanes=tuple(audited_of(contest.activity.id))))
    first = publish(contest)
    send(student, contest)
    judge(box)
    with pytest.raises(ResultsUnproved):
        publish(contest)

    assert (first.number, Publication.objects.count()) == (1, 1)


def test_nothing_is_published_of_a_ledger_that_diverges(contest, judged):
    damage("UPDATE judging_result SET verdict = 'Wrong answer'")
    audit()

    with pytest.raises(ResultsUnproved, match="the newest audit diverged"):
        publish(contest)


def test_what_was_changed_past_the_ledger_since_the_audit_is_not_published(contest, judged):
    audit()
    damage("UPDATE judging_result SET verdict = 'Wrong answer'")

    with pytest.raises(ResultsUnproved, match=r"of student to Sum, sent at .* result\.verdict: logged Accepted, found Wrong answer"):
        publish(contest)
    assert not Publication.objects.exists()


def test_an_installation_may_publish_without_an_audit(contest, judged, settings):
    settings.PUBLISH_PROVED = False

    assert "auditedAt" in json.loads(publish(contest).document)
    assert json.loads(published(contest).document)["auditedAt"] is None


def test_a_publication_holds_what_counts_and_where_the_ledger_stood(contest, judged):
    audit()
    thread, around = Thread.objects.get(), ThreadTail.objects.get()
    made = publish(contest)

    document = json.loads(made.document)
    [row] = document["results"]
    assert hashlib.sha256(made.document.encode()).hexdigest() == made.sha256
    assert (row["submission"], row["name"], row["problem"], row["verdict"], row["score"]) == (judged, "student", "A", "Accepted", "1.0")
    assert read_anchors(io.StringIO(made.anchor)) == {
        thread.id: Anchor(thread.n, bytes(thread.tail)),
        contest.activity.id: Anchor(around.n, bytes(around.tail)),
    }
    assert document["anchor"] == json.loads(made.anchor.splitlines()[-1])["sha256"]


def test_what_was_published_is_never_changed(contest, judged):
    audit()
    publish(contest)

    for act in (lambda: Publication.objects.update(reason="x"), lambda: Publication.objects.all()._raw_delete("default"), truncate):
        with pytest.raises(DatabaseError, match="published results stay as they are"):
            act()


def truncate():
    with connection.cursor() as cursor:
        cursor.execute("TRUNCATE contests_publication CASCADE")


def test_a_rejudge_supersedes_it_and_publishing_again_keeps_the_old(contest, student, judged, box):
    audit()
    old = publish(contest)
    assert publishing.superseded(old) == ""
    queue.rejudge(judged, by="user:1", reason="wrong tests")
    judge(box, Report(verdict="Wrong answer", score=0.0, max_score=1.0))

    after = listed(student, contest)
    audit()
    publish(contest)

    assert [row["superseded"] for row in after] == ["superseded by changes since"]
    assert [(row["number"], row.get("superseded")) for row in listed(student, contest)] == [(2, None), (1, "superseded by number 2")]
    assert '"Accepted"' in Publication.objects.get(number=1).document


def test_a_rejudging_kept_aside_supersedes_nothing_until_it_is_applied(contest, judged, box):
    audit()
    old = publish(contest)
    batch = rejudging.begin([UUID(judged)], by="user:1", wanted=Wanted(reason="new tests", aside=True))
    queue.work_off()
    judge(box, Report(verdict="Wrong answer", score=0.0, max_score=1.0))
    queue.work_off()
    before = publishing.superseded(old)

    rejudging.apply(batch, by="user:1")

    assert (before, publishing.superseded(old)) == ("", "superseded by changes since")


def test_an_exclusion_supersedes_it_until_it_counts_again(contest, judged):
    audit()
    made = publish(contest)
    exclude.exclude(judged, by="user:1", reason="copied")
    excluded = publishing.superseded(made)
    exclude.include(judged, by="user:1", reason="not copied")

    assert (excluded, publishing.superseded(made)) == ("superseded by changes since", "")


@pytest.mark.parametrize(
    "change",
    [
        lambda contest: Activity.objects.update(penalty_minutes=5),
        lambda contest: Participant.objects.update(penalty_minutes=20),
        lambda contest: Participant.objects.update(ranked=False),
        lambda contest: Assignment.objects.update(points=7),
        lambda contest: contest.activity.interruptions.create(starts_at=LONG_AGO, ends_at=LONG_AGO + HOUR, reason="power cut"),
    ],
    ids=["a rule", "a correction", "a guest", "the points", "an interruption"],
)
def test_whatever_its_standings_follow_from_supersedes_it(contest, judged, change):
    audit()
    made = publish(contest)
    seen = publishing.readiness(contest.activity).sum
    change(contest)

    assert publishing.superseded(Publication.objects.get(id=made.id)) == "superseded by changes since"
    audit()
    with pytest.raises(ResultsMoved):
        publishing.publish(contest.activity.id, by="user:1", reason="over", seen=seen, despite=[Override.OPEN])
    assert publishing.superseded(publish(contest)) == ""


def test_what_the_jury_sent_and_what_was_withdrawn_is_not_in_it(contest, student, judged):
    gone = send(student, contest)["id"]
    queue.delete_submission(UUID(gone), by="user:1", reason="mistake")
    jury = NewSubmission(lane=contest.assignment.lane_id, version=ProblemVersion.objects.get().id, files=())
    queue.cancel(queue.submit(jury, actor="user:1").job, by="user:1", reason="a trial")
    audit()

    assert [row["submission"] for row in json.loads(publish(contest).document)["results"]] == [judged]


def test_participants_read_it_byte_for_byte_and_nobody_else_does(contest, student, judged):
    audit()
    made = publish(contest)
    answer = student.get(f"{contest.url}/publications/1")
    stranger = logged_in(UserFactory())

    assert hashlib.sha256(answer.content).hexdigest() == made.sha256
    assert stranger.get(f"{contest.url}/publications/1").status_code == 404
    assert stranger.get(f"{contest.url}/publications").status_code == 404
    assert student.get(f"{contest.url}/publications/2").status_code == 404
    assert student.get(f"{API}/activities/nothing/publications").status_code == 404


def test_an_operator_publishes_in_the_admin_and_downloads_it(contest, admin, judged):
    dialog = words(admin.get(f"/admin/contests/activity/{contest.activity.id}/publish/"))
    post(admin, contest)

    made = published(contest)
    page = words(admin.get(f"/admin/contests/publication/{made.id}/change/"))
    assert "1 submission with a result, 0 without." in dialog
    assert "It is checked before anything is published." in dialog
    assert made.sha256 in page
    assert " by admin Reason" in page
    assert "counts" in page
    assert admin.get(f"/admin/contests/publication/{made.id}/results.json").content == made.document.encode()
    assert admin.get(f"/admin/contests/publication/{made.id}/results.anchor").content == made.anchor.encode()
    assert "number 1" in words(admin.get(f"/admin/contests/activity/{contest.activity.id}/change/"))


def test_an_operator_publishes_nothing_of_a_ledger_that_diverges(contest, admin, judged):
    damage("UPDATE judging_result SET verdict = 'Wrong answer'")

    assert "the newest audit diverged" in words(post(admin, contest))
    assert not Publication.objects.exists()


def test_results_that_changed_since_they_were_shown_are_not_published(contest, admin, judged):
    audit()
    dialog = f"/admin/contests/activity/{contest.activity.id}/publish/"
    seen = admin.get(dialog).context["form"]["seen"].value()
    exclude.exclude(Submission.objects.get().id, by="user:1", reason="copied")
    audit()

    refused = admin.post(dialog, {"reason": "over", "despite_open": "on", "seen": seen})
    assert CHANGED in words(refused)
    with pytest.raises(ResultsMoved):
        publishing.publish(contest.activity.id, by="user:1", reason="over", seen=seen, despite=[Override.OPEN])
    assert not Publication.objects.exists()

    admin.post(dialog, {"reason": "over", "despite_open": "on", "seen": refused.context["form"]["seen"].value()})
    assert published(contest).number == 1


def test_only_who_may_publish_publishes(contest, judged):
    audit()
    onlooker = operator_with("contests.view_activity", "contests.view_publication")

    assert post(onlooker, contest).status_code == 403
    assert not Publication.objects.exists()


def test_another_organization_s_publication_is_not_found(contest, judged):
    audit()
    made = publish(contest)
    Activity.objects.filter(id=contest.activity.id).update(organization=OrganizationFactory())
    steward = operator_with("contests.view_publication", "contests.view_activity")
    OperatorFactory(user=User.objects.get(username="steward"))

    assert steward.get(f"/admin/contests/publication/{made.id}/results.json").status_code == 404
    assert steward.get(f"{contest.url}/publications").status_code == 404
