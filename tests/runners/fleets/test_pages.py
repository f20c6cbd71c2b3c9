"""Fleets on the operators' pages, and beside the other things that operators do with runners."""

import re

import pytest
from django.urls import reverse

from contests.models import Activity
from contests.pools import reservation, usage
from judging import queue
from judging.models import Job, LeaseToken, LedgerRecord
from runners.models import Pool, Runner
from tests import factories
from tests.support.jobs import ledger
from tests.support.jobs.channel import outcome_of
from tests.support.jobs.fleets import Fleet, demand
from tests.support.pages.reading import texts, words
from tests.support.scenes.operators import client

__all__ = ["client"]
pytestmark = pytest.mark.usefixtures("transactional_db")

LIST = "admin:runners_runner_changelist"


def read(client, route, *args, query=""):
    answer = client.get(reverse(route, args=args) + query, follow=True)
    assert answer.status_code == 200, route
    return words(answer)


def token_in(answer) -> str:
    return re.search(r"assize_fleet_\w+", words(answer))[0]


def test_an_operator_adds_a_fleet_and_sees_each_token_once(client, admin):
    added = client.post(reverse("admin:runners_runner_add_fleet"), {"name": "cloud", "max_members": "2", "more": "lab", "anyway": "on"})
    fleet = Fleet(Runner.objects.get().id, token_in(added))
    assert fleet.join().box.runner.tags == ["lab"]

    replaced = client.post(reverse("admin:runners_runner_fleet_token", args=[fleet.id]), {"at_once": "on"})

    assert fleet.try_joining().status_code == 403
    Fleet(fleet.id, token_in(replaced)).join()
    assert "assize_fleet_" not in read(client, "admin:runners_runner_history", fleet.id)
    assert set(LedgerRecord.objects.exclude(data__table="fleet_member").values_list("actor", flat=True)) == {f"user:{admin.pk}"}


def test_a_fleet_is_one_row_unless_a_member_needs_attention(client, fleet):
    first, _ = fleet.join(name="pod-one"), fleet.join(name="pod-two")

    listed = read(client, LIST)
    assert "2 members" in listed
    assert "pod-" not in listed
    assert "pod-two" in read(client, LIST, query="?members=cloud")
    assert "pod-two" in read(client, LIST, query="?q=pod")
    assert "pod-two" in read(client, "admin:runners_runner_change", fleet.id)

    queue.pause_runner(first.box.id, reason="odd")
    assert re.findall(r"pod-\w+", read(client, LIST))[-1:] == ["pod-one"]


def test_the_dialogs_say_what_revoking_a_member_or_a_fleet_does(client, fleet):
    factories.submission()
    factories.submission()
    member = fleet.join()
    fleet.join()
    member.claim()

    of_member = read(client, "admin:runners_runner_revoke", member.box.id)
    of_fleet = read(client, "admin:runners_runner_revoke", fleet.id)

    assert "keeps nobody out" in of_member
    assert "No runner would be left" not in of_member
    assert "Goes back to the queue" in of_fleet
    assert "No runner would be left" in of_fleet


@pytest.fixture
def school(lesson, fleet):
    """A running contest whose only runner is the fleet."""
    Runner.objects.filter(id=lesson.runner.box.id).delete()
    return lesson


@pytest.mark.exhaustive
def test_a_fleet_at_zero_raises_no_alarm_until_it_fails_to_start(client, school, fleet, clock):
    fleet.come_and_go()
    school.start()
    queue.sweep()
    overview = read(client, "jury_overview", "school")
    assert "cloud starting" in overview
    assert "cannot be judged" not in overview
    assert "no healthy runner has joined" not in read(client, "health")

    factories.submission()
    clock.forward(seconds=301)
    queue.sweep()

    assert "no healthy runner has joined" in read(client, "health")
    assert "no healthy runner has joined" in read(client, "admin:runners_runner_change", fleet.id)
    assert "no healthy runner has joined" in read(client, "jury_overview", "school")


def test_the_checklist_trusts_a_fleet_once_a_member_has_joined(client, school, fleet):
    Activity.objects.update(opens_at="2090-01-01T10:00Z", closes_at="2090-01-01T15:00Z")
    assert "No runner has joined the fleet yet" in read(client, "jury_overview", "school")

    fleet.come_and_go()
    assert "A fleet starts runners when there is work" in read(client, "jury_overview", "school")

    queue.pause_runner(fleet.id, reason="")
    assert "No runner that answers can judge" in read(client, "jury_overview", "school")


def test_pages_still_open_and_name_the_member_after_it_was_forgotten(client, fleet):
    sent = factories.submission()
    failing, member = fleet.join(name="pod-failing"), fleet.join(name="pod-one")
    failing.about(failing.claim(), "report", infrastructureFailure=True, failureReason="no disk")
    member.about(member.claim(), "report", verdict="Accepted")
    for each in (failing, member):
        each.post("runner/leave")

    assert "pod-one (was in cloud)" in read(client, "admin:judging_job_change", sent.job)
    for model in ("job", "leasetoken", "submission", "ledgerrecord"):
        read(client, f"admin:judging_{model}_changelist")
    for record in LedgerRecord.objects.all():
        read(client, "admin:judging_ledgerrecord_change", record.pk)
    read(client, "admin:judging_submission_change", sent.submission)
    read(client, "admin:judging_leasetoken_change", LeaseToken.objects.first().pk)
    read(client, "health")
    assert "at zero" in read(client, "admin:runners_pool_change", Pool.objects.get().pk)
    assert Job.objects.get().state == "completed"


@pytest.mark.exhaustive
def test_pages_open_while_the_report_of_a_member_that_has_left_is_unread(client, school, fleet):
    school.browser.post("/contests/school/submit", {"code": "print(1)", "problem": "A", "language": "python3", "key": "k"})
    job = Job.objects.get()
    member = fleet.join()
    queue.claim_on_channel(member.box.id)
    outcome_of(job.id, member.box.id, b"{}")
    member.post("runner/leave")
    assert (Job.objects.get().state, fleet.row.members.count()) == ("running", 0)

    assert "has left" in read(client, "admin:judging_submission_change", job.submission_id)
    read(client, "admin:judging_job_change", job.id)
    read(client, "admin:judging_job_changelist")
    read(client, "jury_overview", "school")
    read(client, "health")


def test_reserving_and_renaming_move_a_fleet_with_its_members(school, fleet):
    member = fleet.join()
    factories.submission()

    reservation.reserve(school.contest.id, runners=[fleet.id], pool="hall")
    usage.rename("hall", to="aula")
    assert {tuple(row.tags) for row in (fleet.row, fleet.join().box.runner, Runner.objects.get(id=member.box.id))} == {("aula",)}
    assert demand() == 0

    reservation.give_back(school.contest.id)
    assert member.claim()
    ledger.equal()


def test_the_audit_log_names_a_fleet_and_its_members_and_finds_them(client, fleet):
    fleet.join(name="pod-one").post("runner/leave")
    fleet.join(name="pod-two")

    def about(term):
        page = client.get(reverse("admin:judging_ledgerrecord_changelist"), {"q": term})
        return set(texts(page, "td.field-about"))

    members = {"pod-one (was in cloud)", "pod-two"}
    assert about("cloud") == {"cloud", *members}
    for member in members:
        assert about(member) == {member}
