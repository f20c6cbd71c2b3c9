"""Find out which generation of our runner a job needs beyond its version's facts, when a runner of 0.1.0 first meets it.

That is a matter of the lane's configuration. Only the package of a version without facts has to be opened.
"""

import hashlib
import logging
import threading
from uuid import UUID

from django.core.files.storage import default_storage
from django.db.models import F

from judging.files.blobs import blob_name, open_file, storage
from judging.json_documents import read_object
from judging.models import Job, PackageGeneration, facts_of
from runners.agent import GENERATION

logger = logging.getLogger(__name__)
_reading = threading.Lock()


def read_generation(thread: UUID) -> bool:
    """Store what the thread's next job needs. Return False if this process is reading a package already: a fleet must not fill the disk.

    Raises StorageUnavailable.
    """
    if not _reading.acquire(blocking=False):
        return False
    try:
        for job in Job.objects.filter(thread=thread, thread__head=F("id")).select_related("lane", "version__package", "version__facts"):
            digest = hashlib.sha256(job.lane.config.encode()).hexdigest()
            found = PackageGeneration(version=job.version_id, config_sha256=digest, generation=_generation(job))
            PackageGeneration.objects.bulk_create([found], ignore_conflicts=True)
    finally:
        _reading.release()
    return True


def _generation(job: Job) -> int:
    # The readers are slow to import, and `reap` seldom opens a package.
    from runners.agent.packages.generations import generation_needed, generation_of_config  # noqa: PLC0415

    if facts_of(job.version):
        return generation_of_config(read_object(job.lane.config))
    package = job.version.package
    if package is None:
        return 1
    with storage():
        if not default_storage.exists(blob_name(package.sha256)):  # One lost file must not stop every claim.
            logger.warning("package %s is missing: only the newest runners get its jobs", package.sha256)
            return GENERATION
        with open_file(package) as content:
            return generation_needed(content, job.lane.problem_type, read_object(job.lane.config))
