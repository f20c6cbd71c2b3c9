"""The message that gives a runner its job on the channel."""

from uuid import UUID

import msgspec

from judging.api.parsers import Renderer
from judging.api.serializers import ClaimedJobSerializer, reused
from judging.channel import messages, tokens
from judging.channel.oci_image import package_manifest
from judging.errors import StorageBusy, StorageUnavailable
from judging.files.images.job_image import image_for
from judging.files.images.manifest import digest_of
from judging.models import Lane, ProblemVersion, StoredFile, SubmissionFile
from judging.queue import ClaimedJob
from judging.queue.missing_files import open_sent_file
from judging.queue.runners.locks import runners_lock
from judging.text import instant
from runners.channel_keys import slug_of
from runners.models import Pool, Runner

NAME_BYTES = 64
"""The longest name and slug that clients accept."""
MOST_SECONDS = 24 * 60 * 60
"""The longest time for a run that clients accept."""
MIB = 2**20


def job_frame(job: ClaimedJob, *, registry: str) -> messages.Job:
    """The frame of a job that was just handed out; `registry` is the URL this server is reached by."""
    row = job.row
    assert row.runner is not None
    seconds = min(row.timeout, MOST_SECONDS)
    version = ProblemVersion.objects.select_related("package", "problem").get(id=row.version)
    if version.image_id:
        # The image's digests are made from what the storage has now, so no client could notice a damaged file.
        for sent in SubmissionFile.objects.filter(submission=row.submission).select_related("file"):
            _require_whole(sent.file, job=row.id, runner=row.runner)
    image = image_for(row.id) if version.image_id else None
    config = messages.Config(
        registry=registry,
        project=version.problem_id,
        digest=digest_of(image.manifest if image else package_manifest(version.package)),
        timeout=seconds,
        allow_failure=True,
        file_paths=version.problem.file_paths,
    )
    return messages.Job(
        uuid=row.id,
        timeout=seconds,
        created=instant(row.created_at),
        spec=spec_of(_matched(row.lane, row.runner)),
        config=config,
        oci_token=tokens.mint(row, problem=version.problem_id),
        claim=msgspec.Raw(Renderer().render(reused(ClaimedJobSerializer).to_representation(job))),
    )


def _require_whole(file: StoredFile, *, job: UUID, runner: UUID) -> None:
    """Raises NotFound after setting the job aside, and StorageUnavailable, for which the caller spares the job's leases."""
    try:
        open_sent_file(file, job=job, runner=runner).close()
    except StorageBusy as away:
        raise StorageUnavailable(away.detail) from away


def _matched(lane: UUID, runner: UUID) -> Pool:
    """The pool in which a job met its runner: the first by name that both have. A fallback gets the job's own, to judge alike."""
    if pool := Pool.objects.filter(name=_shared_name(lane, runner)).first():
        return pool
    # It may have been renamed at this moment, and must not be made again.
    with runners_lock():
        return Pool.objects.get_or_create(name=_shared_name(lane, runner))[0]


def _shared_name(lane: UUID, runner: UUID) -> str:
    wanted: list[str] = Lane.objects.values_list("pools", flat=True).get(id=lane)
    served = Runner.objects.get(id=runner).pools
    return min(set(wanted) & served, default=min(wanted))


def spec_of(pool: Pool) -> messages.Spec:
    """A pool's declared hardware. Clients refuse nulls, long names and slugs of their own making, and then the whole job."""
    made = instant(pool.created_at)
    return messages.Spec(
        uuid=pool.uuid,
        name=pool.name.encode()[:NAME_BYTES].decode(errors="ignore").strip() or "pool",
        slug=slug_of(pool.name, most=NAME_BYTES, otherwise=f"pool-{pool.uuid.hex[-8:]}"),
        os="linux",
        architecture=pool.architecture,
        sandbox="firecracker",
        cpu=pool.cpu,
        memory=pool.memory_mib * MIB,
        disk=pool.disk_mib * MIB,
        network=pool.network,
        created=made,
        modified=made,
    )
