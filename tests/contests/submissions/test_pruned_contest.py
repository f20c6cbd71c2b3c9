"""A finished contest reads the same after `prune`, and one that an earlier release pruned gets its verdicts back."""

import io
import json
import zipfile
from datetime import timedelta
from uuid import UUID

import pytest
from django.core.management import CommandError, call_command

from contests.models import Activity, Participant
from contests.submissions.retention import restore_pruned
from judging import queue
from judging.files import run_outputs
from judging.models import Attachment, Job, LeaseToken, Outcome, StoredFile, Submission
from tests import factories
from tests.support.jobs.ledger import damage, diverged, equal, rewrite
from tests.support.jobs.queue import ACCEPTED, BROKEN, report
from tests.support.pages.reading import words
from tests.support.scenes.contests import send

OPERATOR = {"by": "user:1", "reason": "new tests"}
DETAILS = json.dumps({"tests": [{"no": 1, "status": "OK", "timeMs": 417, "group": "sample"}]}).encode()


@pytest.fixture
def finished(contest, student, clock):
    """A contest that has just ended, with a failed delivery, a rejudge, a removed verdict and a cancelled job."""
    box = factories.box()
    first = UUID(send(student, contest)["id"])
    report(factories.claimed(box), BROKEN)
    report(factories.claimed(box), queue.Report(verdict="Wrong answer"))
    queue.rejudge(first, **OPERATOR)
    job = factories.claimed(box)
    details = factories.stored_file(DETAILS, uploaded_by=box.id)
    queue.attach(job.row.id, token=job.row.token, runner=box.id, file=details.id, name="details")
    report(job, ACCEPTED)
    second = UUID(send(student, contest)["id"])
    report(job := factories.claimed(box), ACCEPTED)
    queue.void(job.row.id, **OPERATOR)
    queue.cancel(queue.rejudge(second, **OPERATOR), **OPERATOR)
    Activity.objects.update(closes_at=clock.now())
    return contest


def everything(contest, student, admin):
    """Return the text of the pages, API answers and exports that show submissions."""
    site, jury = f"/contests/{contest.activity.slug}", f"/admin/contest/{contest.activity.slug}"
    lists = ["submissions", *(f"submissions/{one.id}" for one in Submission.objects.all())]
    asked = [(student, f"{site}/{path}") for path in [*lists, "scoreboard", "problems"]]
    asked += [(student, f"{contest.url}/{path}") for path in lists]
    asked += [(admin, f"{jury}/{path}/") for path in [*lists, "scoreboard", "problems/A", f"teams/{Participant.objects.get().id}"]]
    answers = {url: client.get(url) for client, url in asked}
    assert {answer.status_code for answer in answers.values()} == {200}
    with zipfile.ZipFile(io.BytesIO(admin.get(f"{jury}/everything.zip").getvalue())) as archive:
        exports = {name: archive.read(name) for name in archive.namelist() if name.endswith(".csv")}
    assert b"Accepted" in b"".join(exports.values())
    return {url: words(answer) for url, answer in answers.items()} | exports


def job_rows():
    """A lease's configuration is in no record of the ledger. Its result keeps a copy."""
    return [row | {"record_number": None} for row in Job.objects.values()], [row | {"config": None} for row in LeaseToken.objects.values()]


def prune_as_released(contest, clock):
    assert queue.prune(before=clock.now() + timedelta(seconds=1), lanes=[contest.assignment.lane_id]) == 4


@pytest.mark.exhaustive
def test_the_nightly_prune_changes_nothing_of_a_finished_contest(finished, student, admin, clock):
    clock.forward(days=31)
    before = everything(finished, student, admin), job_rows()

    call_command("prune")
    call_command("prune", "--keep-days", "2")
    clock.forward(minutes=2)

    assert (everything(finished, student, admin), job_rows()) == before
    assert Attachment.objects.count() == 1


@pytest.mark.exhaustive
def test_a_pruned_contest_reads_as_before_once_it_is_migrated(finished, student, admin, clock, monkeypatch):
    monkeypatch.setattr("judging.sql.functions.install", lambda *_, **__: None)  # It would replace the movable clock.
    clock.forward(days=31)
    Attachment.objects.all().delete()
    before = everything(finished, student, admin)
    prune_as_released(finished, clock)

    call_command("migrate", verbosity=0)

    assert everything(finished, student, admin) == before


def test_restored_jobs_are_the_removed_ones_and_can_be_changed_again(finished, clock, capsys):
    before = job_rows()
    prune_as_released(finished, clock)

    call_command("prune")

    assert "4 pruned jobs restored" in capsys.readouterr().out
    assert job_rows() == before
    assert restore_pruned() == 0
    queue.void(Job.objects.get(result__verdict="Wrong answer").id, **OPERATOR)
    equal()


def test_a_rejudge_that_waits_in_a_pruned_contest_is_still_judged(finished, clock):
    prune_as_released(finished, clock)
    waiting = queue.rejudge(Submission.objects.earliest("number").id, **OPERATOR)

    assert restore_pruned() == 4
    assert factories.claimed(factories.box()).row.id == waiting
    equal()


def test_nothing_is_restored_from_a_damaged_ledger(finished, clock):
    prune_as_released(finished, clock)
    damage("UPDATE judging_ledgerrecord SET actor = 'user:2' WHERE type = 'reported'")

    assert restore_pruned() == 0


@pytest.mark.parametrize(
    ("kind", "forged", "words"),
    [("reclaimed", {"type": "restored"}, "not reclaimed"), ("restored", {"data": {"place": -1}}, "another place")],
)
def test_the_audit_accepts_only_the_row_that_was_removed(finished, clock, kind, forged, words):
    prune_as_released(finished, clock)
    restore_pruned()
    rewrite(Job.objects.first().thread_id, lambda record: record._replace(**forged) if record.type == kind else record)

    assert words in diverged().words


def test_evidence_is_deleted_when_an_operator_asks_and_its_time_is_over(finished, clock, capsys):
    details, before = Attachment.objects.get(), job_rows()
    run = {"problem": finished.assignment.problem_id, "job": details.delivery.job_id}
    Outcome.objects.create(**run, token=details.delivery_id, runner=details.delivery.runner_id, kind="completed", created_at=clock.now())
    run_outputs.keep(**run, document=b"{}")
    clock.forward(hours=24)
    call_command("prune", "--delete-evidence", "--keep-days", "0")
    clock.forward(days=28)
    call_command("prune", "--delete-evidence")
    assert Attachment.objects.exists()

    call_command("prune", "--delete-evidence", "--keep-days", "28")

    assert "2 files of evidence deleted" in capsys.readouterr().out
    assert not StoredFile.objects.filter(id=details.file_id).exists()
    assert run_outputs.read(**run) is None
    assert job_rows() == before
    equal()


def test_a_contest_without_an_end_keeps_its_evidence(finished, clock):
    Activity.objects.update(closes_at=None)
    clock.forward(days=4000)

    call_command("prune", "--delete-evidence")

    assert Attachment.objects.exists()


@pytest.mark.parametrize("days", ["nan", "inf", "1e12"])
def test_an_impossible_number_of_days_is_refused(days):
    with pytest.raises(CommandError, match="--keep-days must be"):
        call_command("prune", "--keep-days", days)
