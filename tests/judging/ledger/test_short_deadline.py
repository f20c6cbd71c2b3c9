"""Data of release db2938c, which stored 210 seconds for a lease of 600 until the runner responded.

That release's code wrote the rows, and the file never changes. It has four jobs: one expired after 211 seconds and was then heard,
one was renewed, one was requeued on the channel past its hard limit, and one is still held and unheard.
"""

import json
from pathlib import Path

import pytest
from django.core import serializers

from judging import queue
from judging.files.blobs import readable_by
from judging.models import Job, LedgerRecord, ProblemVersion, Result
from tests import factories
from tests.support.jobs.ledger import equal, past_the_triggers
from tests.support.jobs.queue import ACCEPTED, claimed

pytestmark = pytest.mark.quick

ROWS = Path(__file__).parent / "versions" / "short-deadline.rows.jsonl"


def stored_rows():
    """Yield the rows. That release named each field of a job after its column."""
    names = {field.column: field.name for field in Job._meta.concrete_fields}
    for row in map(json.loads, ROWS.read_text().splitlines()):
        if row["model"] == "judging.job":
            row["fields"] = {names.get(name, name): value for name, value in row["fields"].items()}
        yield row


@pytest.fixture
def held(clock) -> Job:
    """Load the rows and return the held job, ten seconds before the deadline that the ledger has recorded."""
    with past_the_triggers():
        for row in serializers.deserialize("python", stored_rows()):
            if isinstance(row.object, LedgerRecord):
                row.object.id = None  # The sequence must number them, or a later record could get the same id.
            if isinstance(row.object, Result):
                row.object.version = ProblemVersion.objects.get()  # as a migration does
            row.save()
    job = Job.objects.get(state="running")
    clock.forward(seconds=(job.claimed_at - clock.now()).total_seconds() + 200)
    return job


def test_records_with_a_short_deadline_audit_as_equal(held):
    assert LedgerRecord.objects.filter(data__first=210, data__granted=600).count() == 5
    assert (held.lease_until - held.claimed_at).total_seconds() == 210

    equal()


def test_a_job_held_during_the_upgrade_stays_with_its_runner(held):
    assert queue.sweep().expired == 0
    assert queue.claim(factories.box().id) is queue.Nothing.WANT_OF_WORK
    assert readable_by(held.runner_id, held.submission.files.get().file_id) is not None
    assert queue.report(held.id, ACCEPTED, token=held.token, runner=held.runner_id).state == "completed"
    equal()


def test_a_job_held_during_the_upgrade_can_be_renewed(held, clock):
    queue.renew(held.id, token=held.token, runner=held.runner_id)
    clock.forward(seconds=590)

    assert queue.sweep().expired == 0
    equal()


@pytest.mark.gate
@pytest.mark.parametrize("finder", ["sweep", "claim"])
def test_a_job_held_during_the_upgrade_is_refunded_at_the_recorded_deadline(held, clock, finder):
    clock.forward(seconds=10)
    assert readable_by(held.runner_id, held.submission.files.get().file_id) is None
    if finder == "sweep":
        assert queue.sweep().returned == 1

    row = claimed(factories.box().id).row

    assert (row.id, row.deliveries, row.refunds) == (held.id, 1, 1)
    equal()
