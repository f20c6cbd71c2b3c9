"""Attach a runner's uploaded files, such as a log, to its lease or to the runner itself."""

from collections.abc import Sequence
from uuid import UUID

from django.db import IntegrityError

from config.shared.inserts import insert
from judging.errors import AttemptFileDuplicate, FileMissing, MalformedRequest
from judging.models import Attachment, RunnerAttachment, StoredFile
from judging.queue.lock import LockedThread
from judging.queue.refusals import lock_by_lease
from judging.queue.renew import hear
from judging.rules.job import JobRow
from judging.text import storable
from judging.transactions import one_transaction, other_cause

ROLE_LENGTH = 128


def attach(job: UUID, *, token: UUID | None, runner: UUID, file: UUID | None, name: str) -> None:
    """Attach a file that this runner has uploaded to its lease.

    `name` is the file's role, such as "log". Raises the refusals of `require_holder`. Then raises
    AttemptFileDuplicate or FileMissing, but still marks the lease as heard.
    """
    refusal: AttemptFileDuplicate | FileMissing | None = None
    with lock_by_lease(job, "attach", token=token, runner=runner) as locked:
        row = hear(locked, locked.require_holder(job, token=token, runner=runner))
        try:
            attach_held(locked, row, file=file, name=name)
        except (AttemptFileDuplicate, FileMissing) as refused:
            refusal = refused
        locked.write()
    if refusal is not None:
        raise refusal


def attach_stored(job: UUID, uploads: Sequence[tuple[str, StoredFile]], *, token: UUID | None, runner: UUID) -> None:
    """Attach all of these (role, file) pairs, or none.

    The same request must have stored the files. No other request knows their ids, so they need no
    lock. Raises the refusals of `require_holder`, then AttemptFileDuplicate.
    """
    with lock_by_lease(job, "attach", token=token, runner=runner) as locked:
        row = hear(locked, locked.require_holder(job, token=token, runner=runner))
        assert row.token is not None
        new = [Attachment(delivery_id=row.token, name=_role(name), file=file, created_at=locked.at) for name, file in uploads]
        try:
            insert(new)
        except IntegrityError as error:
            raise AttemptFileDuplicate(other_cause(error)) from error
        locked.write()


def attach_held(locked: LockedThread, row: JobRow, *, file: UUID | None, name: str) -> None:
    """Attach a file to the lease of a locked job. Raises AttemptFileDuplicate or FileMissing."""
    assert row.token is not None
    role = _role(name)
    if Attachment.objects.filter(delivery=row.token, name=role).exists():
        raise AttemptFileDuplicate
    upload = _unattached(file, runner=row.runner)
    Attachment.objects.create(delivery_id=row.token, name=role, file=upload, created_at=locked.at)


def attach_to_runner(runner: UUID, *, file: UUID | None, name: str) -> None:
    """Attach an upload to the runner itself. It replaces an earlier file of that name."""
    role = _role(name)
    with one_transaction():
        upload = _unattached(file, runner=runner)
        RunnerAttachment.objects.update_or_create(runner_id=runner, name=role, defaults={"file": upload})


def _role(name: str) -> str:
    role = storable(name)
    if not role.strip() or len(role) > ROLE_LENGTH:
        raise MalformedRequest(errors={"name": [f"1 to {ROLE_LENGTH} characters"]})
    return role


def _unattached(file: UUID | None, *, runner: UUID | None) -> StoredFile:
    """Return the runner's upload if it is not attached yet. Otherwise raise FileMissing.

    The file is locked, so that it is neither attached twice nor collected as garbage meanwhile.
    """
    if file is None:
        raise FileMissing
    upload = StoredFile.objects.select_for_update().filter(id=file, uploaded_by=runner).first()
    if upload is None or Attachment.objects.filter(file=upload).exists():
        raise FileMissing
    if RunnerAttachment.objects.filter(file=upload).exists():
        raise FileMissing
    return upload
