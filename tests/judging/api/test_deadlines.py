"""A runner keeps its job and the job's files until the `leaseExpiresAt` that it was told."""

from datetime import datetime

import pytest

from judging import queue
from judging.models import Job
from tests import factories
from tests.support.jobs.protocol import refused


def go_to(clock, told: dict, *, seconds: int) -> None:
    """Move the clock to so many seconds after the deadline in this answer."""
    clock.forward(seconds=(datetime.fromisoformat(told["leaseExpiresAt"]) - clock.now()).total_seconds() + seconds)


def download(api, job: dict) -> int:
    return api.get(f"runner/files/{job['files'][0]['fileId']}").status_code


@pytest.fixture
def job(api, clock) -> dict:
    factories.submission()
    return api.claim(leaseSeconds=600)


@pytest.fixture(params=["claim", "renewal", "batch"])
def told(request, api, job) -> dict:
    """Each answer that names a deadline."""
    if request.param == "batch":
        named = {"jobId": job["jobId"], "leaseToken": job["leaseToken"]}
        return api.post("runner/jobs/leases", {"leaseSeconds": 900, "jobs": [named]}).json()["results"][0]
    return job if request.param == "claim" else api.about(job, "lease", leaseSeconds=900).json()


def test_a_silent_runner_keeps_its_job_until_the_deadline(api, api_2, job, told, clock):
    go_to(clock, told, seconds=-10)

    assert queue.sweep().expired == 0
    assert api_2.post("runner/jobs/claim", {}).status_code == 204
    assert download(api, job) == 200
    assert api.about(job, "report", verdict="Accepted").status_code == 200


def test_at_the_deadline_it_loses_the_job_and_only_an_unheard_delivery_is_refunded(api, api_2, job, told, clock):
    assert Job.objects.get().lease_until == datetime.fromisoformat(told["leaseExpiresAt"])
    go_to(clock, told, seconds=0)

    assert download(api, job) == 404
    assert api_2.claim()["jobId"] == job["jobId"]
    refused(api.about(job, "report", verdict="Accepted"), 403, "runner.lease.stale")
    assert Job.objects.get().refunds == (1 if told is job else 0)


@pytest.mark.quick
@pytest.mark.parametrize("batch", [False, True])
def test_silence_on_the_channel_does_not_end_a_lease_before_the_deadline_of_its_renewal(api, box, clock, batch):
    factories.submission()
    row = queue.claim_on_channel(box.id).row
    job = {"jobId": str(row.id), "leaseToken": str(row.token)}
    if batch:
        told = api.post("runner/jobs/leases", {"leaseSeconds": 300, "jobs": [job]}).json()["results"][0]
    else:
        told = api.about(job, "lease", leaseSeconds=300).json()
    go_to(clock, told, seconds=-10)

    queue.lose(row.id, token=row.token)

    assert Job.objects.get().state == "running"
