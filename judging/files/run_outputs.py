"""The outputs of runs: one document a job, in the file storage."""

import os
from pathlib import Path
from uuid import UUID

from django.core.files.base import ContentFile
from django.core.files.storage import default_storage

from judging.files.blobs import local_path, overwrite, storage, sync_folder
from judging.files.presence import require_storage
from judging.files.uploads import draft_file
from judging.models import Outcome


def folder_of(problem: UUID) -> str:
    return f"{problem}/output/v0/jobs"


def name_of(problem: UUID, job: UUID) -> str:
    """Return where the output of a job lies in the storage."""
    return f"{folder_of(problem)}/{job}"


def keep(problem: UUID, job: UUID, document: bytes) -> None:
    """Keep the output of a job, durably, in place of an earlier one. Raises StorageUnavailable."""
    name = name_of(problem, job)
    with storage():
        local = local_path(name)
        if local is not None:
            _replace(local, document)
            sync_folder(local.parent)
            return
    require_storage()
    with storage():
        overwrite(name, ContentFile(document))


def read(problem: UUID, job: UUID) -> bytes | None:
    """The output of a job, None when there is none. Raises StorageUnavailable."""
    name = name_of(problem, job)
    if (document := _read(name)) is not None:
        return document
    require_storage()
    # The storage may have come back just now.
    return _read(name)


def _read(name: str) -> bytes | None:
    with storage():
        if not default_storage.exists(name):
            return None
        with default_storage.open(name) as document:
            return bytes(document.read())


def of_job(job: UUID) -> bytes | None:
    """Return the same. The storage is asked only about a job that ran on the channel."""
    problem = Outcome.objects.filter(job=job).values_list("problem", flat=True).first()
    return read(problem, job) if problem else None


def remove(problem: UUID, job: UUID) -> None:
    """Forget the output of a job. Raises StorageUnavailable."""
    require_storage()
    with storage():
        default_storage.delete(name_of(problem, job))


def _replace(place: Path, document: bytes) -> None:
    """By a rename, so that no reader sees a part, nor a crash leaves one."""
    with draft_file() as draft:
        try:
            place.parent.mkdir(parents=True, exist_ok=True)
            draft.write(document)
            draft.flush()
            os.fsync(draft.fileno())
            Path(draft.name).replace(place)
        except BaseException:
            Path(draft.name).unlink(missing_ok=True)
            raise
