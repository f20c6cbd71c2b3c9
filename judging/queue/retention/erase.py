"""Erase submissions from the tables and the storage.

A ledger record tells the audit to expect that. This removes the files and their names, the
idempotency key, everything that runners wrote about the program, and the salts of their digests.
Content that another row also refers to stays.
"""

from collections import defaultdict
from collections.abc import Collection
from itertools import batched
from uuid import UUID

from django.db.models import Exists, OuterRef, QuerySet

from config.shared.updates import update_each
from judging.files import remove_unattached, run_outputs
from judging.ledger.records import BLANK_DOCUMENTS, DOCUMENTS
from judging.ledger.salts import public_documents
from judging.models import (
    Attachment,
    Job,
    LeaseToken,
    LedgerRecord,
    Outcome,
    Result,
    Submission,
    SubmissionFile,
    Ticket,
)
from judging.queue.in_batches import Batch, in_batches, write_batch
from judging.queue.lock import LockedThread, lock_thread
from judging.rules.states import OPEN, RecordType
from judging.transactions import one_read, one_transaction

AT_ONCE = 100
"""This many submissions are removed under one lock of their thread.

New submissions wait meanwhile.
"""


def erase_content(submissions: QuerySet[Submission], *, by: str, proving: Collection[str] = ()) -> int:
    """Erase the content of the withdrawn ones among these submissions, and return their number.

    Their jobs and verdicts stay. `proving` are the jobs that prove published results. If the report
    of such a job has no salt, it stays too, because the proof needs all of it.
    This can be repeated after a crash. Raises StorageUnavailable.
    """
    records = LedgerRecord.objects.filter(job=OuterRef("id"), type=RecordType.ERASED)
    not_erased = submissions.filter(~Exists(records), deleted_at__isnull=False)

    def erase_batch(batch: Batch) -> tuple[int, list[UUID]]:
        ids = not_erased.filter(id__in=batch).values_list("id", flat=True)
        due = {submission: batch[submission] for submission in ids}
        return len(due), _erase_content(due, by=by, proving=proving)

    erased = 0
    for count, files in in_batches(not_erased, erase_batch):
        remove_unattached(*files)
        erased += count
    return erased


def _erase_content(batch: Batch, *, by: str, proving: Collection[str]) -> list[UUID]:
    results = Result.objects.filter(submission__in=batch).order_by("job")
    results = results.only("submission", "job", "salt", "metrics", *DOCUMENTS)
    blanked: dict[UUID, list[str]] = {submission: [] for submission in batch}
    changed = []
    for result in results:
        if result.salt:
            documents = public_documents(result.documents, result.salt, result.metrics)
            result.salt = result.metrics = ""
        elif str(result.job_id) in proving:
            continue
        else:
            documents = BLANK_DOCUMENTS
            blanked[result.submission_id].append(str(result.job_id))
        for name, document in zip(DOCUMENTS, documents, strict=True):
            setattr(result, name, document)
        changed.append(result)
    for submission, locked in batch.items():
        locked.record_for_submission(submission, RecordType.ERASED, actor=by, whole=False, blanked=blanked[submission])
    write_batch(batch)

    update_each(changed, [*DOCUMENTS, "salt", "metrics"])
    Submission.objects.filter(id__in=batch).update(props="", salt="")
    LeaseToken.objects.filter(job__submission__in=batch, runs__isnull=False).update(runs=None)
    return _delete_files(list(batch))


def erase_whole(submissions: QuerySet[Submission], *, by: str, most: int | None = None) -> int:
    """Remove all rows and files of submissions that have no author and no open job.

    Return their number. The oldest go first. This can be repeated after a crash. Raises
    StorageUnavailable.
    """
    is_open = Exists(Job.objects.filter(submission=OuterRef("id"), state__in=OPEN))
    finished = submissions.filter(~is_open, author=None).order_by("created_at")
    threads = defaultdict(list)
    with one_read():
        for submission, thread in finished.values_list("id", "thread")[:most]:
            threads[thread].append(submission)
    erased = 0
    for thread, wanted in threads.items():
        for some in batched(wanted, AT_ONCE, strict=False):
            with one_transaction():
                locked = lock_thread(thread)
                ids = list(finished.filter(id__in=some).values_list("id", flat=True))
                files = _erase_whole(locked, ids, by=by)
            remove_unattached(*files)
            erased += len(ids)
    return erased


def _erase_whole(locked: LockedThread, submissions: list[UUID], *, by: str) -> list[UUID]:
    for job in locked.jobs_of(submissions):
        locked.record_removal(job, actor=by)
    for submission in submissions:
        locked.record_for_submission(submission, RecordType.ERASED, actor=by, whole=True, blanked=[])
    locked.write()
    files = _delete_files(submissions)
    Result.objects.filter(submission__in=submissions).delete()
    Job.objects.filter(submission__in=submissions).delete()
    Submission.objects.filter(id__in=submissions).delete()
    return files


def _delete_files(submissions: list[UUID]) -> list[UUID]:
    """Delete the rows that name these submissions' files.

    Return the files, to be removed after the commit. After a crash, `collect_unattached` does that.
    """
    sources = SubmissionFile.objects.filter(submission__in=submissions)
    attachments = Attachment.objects.filter(delivery__job__submission__in=submissions)
    attached = list(attachments.values_list("file", flat=True))
    files = [*sources.values_list("file", flat=True), *attached]
    sources.delete()
    Attachment.objects.filter(file__in=attached).delete()
    Ticket.objects.filter(submission__in=submissions).delete()
    outcomes = Outcome.objects.filter(job__in=Job.objects.filter(submission__in=submissions).values("id"))
    # Remove each output before its row, because nothing else leads to it.
    for outcome, problem, job in outcomes.values_list("id", "problem", "job"):
        run_outputs.remove(problem, job)
        # A job that waits for its outcome needs the row to end. One statement for each output also
        # keeps the transaction from counting as idle while a slow storage works.
        Outcome.objects.filter(id=outcome).exclude(processed_at=None).delete()
    return files
