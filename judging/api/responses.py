"""Responses to runners, as values that msgspec renders. Members without a value are left out, never null.

Ids are lowercase hyphenated UUIDs, instants have exactly six fractional digits and a Z. The published schema is made of
these types (judging/api/openapi.py): their names and their docstrings stand in it.
"""

from typing import Annotated, Any, TypedDict, cast
from uuid import UUID

from msgspec import UNSET, Meta, Raw, Struct, UnsetType

from judging import queue
from judging.queue.give_way import gives_way
from judging.rules.states import JobState
from judging.text import instant
from runners.models import RunnerState

Instant = Annotated[str, Meta(extra_json_schema={"format": "date-time"})]
Sha256 = Annotated[str, Meta(pattern="^[0-9a-f]{64}$")]
Opaque = Annotated[Raw, Meta(extra_json_schema={"type": "object"})]
Works = Annotated[str, Meta(extra_json_schema={"enum": ["ok"]})]


class Document(Struct, rename="camel", frozen=True, kw_only=True):
    """A JSON object with camelCase members."""


class ClaimedFile(TypedDict):
    """One file of a submission under its role."""

    name: str
    fileName: str
    fileId: UUID
    sha256: Sha256
    sizeBytes: int


class ClaimedJob(Document, frozen=True, kw_only=True):
    """A job that was handed out. Without a package its two members are empty."""

    job_id: UUID
    submission_id: UUID
    attempt: Annotated[int, Meta(ge=1)]
    lease_token: UUID
    lease_expires_at: Instant
    problem_type: str
    problem_version_id: UUID
    package_file_id: str
    package_sha256: str
    files: tuple[ClaimedFile, ...]
    props: Opaque | UnsetType = UNSET
    problem_version_props: Opaque | UnsetType = UNSET
    config: Opaque | UnsetType = UNSET
    outside_id: Annotated[str, Meta(description="Forwarded already, under this id: resume, do not submit again.")] | UnsetType = UNSET
    gives_way: Annotated[bool, Meta(description="The runner may pause it for more urgent jobs: see giveWay.")] | UnsetType = UNSET


class Lease(Document, frozen=True, kw_only=True):
    """A lease after its renewal."""

    job_id: UUID
    lease_token: UUID
    lease_expires_at: Instant


class BatchItem(Document, frozen=True, kw_only=True):
    """The outcome of a batch call for one job, with a `code` when it was refused. `jobId` is as it was sent."""

    job_id: str
    lease_expires_at: Instant | UnsetType = UNSET
    code: str | UnsetType = UNSET


class BatchAnswer(Document, frozen=True, kw_only=True):
    """The outcomes of a batch call, in the order of the jobs in the request."""

    results: list[BatchItem]


class Reported(Document, frozen=True, kw_only=True):
    """A report that was taken; no result when the job went back to the queue."""

    result_id: UUID | UnsetType = UNSET
    state: Annotated[str, Meta(extra_json_schema={"enum": [str(state) for state in JobState if state != JobState.RUNNING]})]
    duplicate: bool


class Registered(Document, frozen=True, kw_only=True):
    """A runner's row after its registration."""

    runner_id: UUID
    fingerprint: Sha256
    state: Annotated[str, Meta(extra_json_schema={"enum": RunnerState.values})]
    channel_key: str | UnsetType = UNSET


class Challenge(Document, frozen=True, kw_only=True):
    """A nonce to sign, once, within two minutes."""

    nonce: str
    expires_at: Instant


class Token(Document, frozen=True, kw_only=True):
    """A bearer token."""

    token: str
    expires_at: Instant


class StoredFile(Document, frozen=True, kw_only=True):
    """An upload that was kept."""

    id: UUID
    name: str
    mime_type: str
    size_bytes: int
    sha256: Sha256
    created_at: Instant


class MaintenanceNotice(Document, frozen=True, kw_only=True):
    """Why the server is in maintenance, and since when."""

    level: Annotated[str, Meta(extra_json_schema={"enum": ["draining", "closed"]})]
    since: Instant | UnsetType = UNSET
    reason: str | UnsetType = UNSET


class Health(Document, frozen=True, kw_only=True):
    """How the server is."""

    status: Works
    storage: Works
    maintenance: MaintenanceNotice | UnsetType = UNSET


class Ready(Document, frozen=True, kw_only=True):
    """The server can serve."""

    status: Works


def claimed(job: queue.ClaimedJob) -> ClaimedJob:
    row = job.row
    assert row.token is not None
    return ClaimedJob(
        job_id=row.id,
        submission_id=row.submission,
        attempt=row.attempt,
        lease_token=row.token,
        lease_expires_at=instant(job.until),
        problem_type=job.problem_type,
        problem_version_id=row.version,
        package_file_id=str(job.package) if job.package else "",
        package_sha256=job.package_sha256,
        files=cast("Any", job.files),
        props=verbatim(job.props),
        problem_version_props=verbatim(job.version_props),
        config=verbatim(job.config),
        outside_id=row.outside_id or UNSET,
        gives_way=gives_way(job.problem_type, row.priority) or UNSET,
    )


def verbatim(stored: str) -> Raw | UnsetType:
    """A stored opaque document, or nothing when there is none."""
    return Raw(stored.encode()) if stored else UNSET


def renewed(lease: queue.Lease) -> Lease:
    return Lease(job_id=lease.job, lease_token=lease.token, lease_expires_at=instant(lease.until))


def taken(report: queue.Reported) -> Reported:
    return Reported(result_id=report.result or UNSET, state=str(report.state), duplicate=report.duplicate)
