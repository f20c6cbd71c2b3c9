"""Write the ledger that proves a publication to a file, and decide when readers may have it."""

import hashlib
import json
import os
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from datetime import datetime
from functools import partial
from itertools import batched
from pathlib import Path
from threading import Lock
from typing import IO
from uuid import UUID

from django.conf import settings

from contests.audited import ever_audited_of, lanes_of
from contests.models import Publication, options_of
from contests.publishing.anchor import anchors_of, export_head, threads_of_teams
from contests.standings.reports import needed_reports
from contests.submissions.rejudgings import held_rejudgings
from contests.visibility.access import Role, access_to, feedback_for
from judging.errors import StorageBusy, StorageUnavailable
from judging.json_documents import read_object
from judging.ledger.records import BLANK_DOCUMENTS, DOCUMENTS, Record
from judging.ledger.replay.export_file import LEDGER, REPORT, SealedFile, record_line
from judging.ledger.salts import public_documents
from judging.models import Job, LedgerRecord, Result
from judging.rules.states import JobState

AT_ONCE = 500
"""So many threads or reports are read in one query."""
WAIT_SECONDS = 2
"""How long a reader waits while another's file is being written. A waiting reader holds one of the few threads for pages."""
KEPT_SECONDS = 30 * 24 * 60 * 60
_writing = Lock()


def is_secret(publication: Publication, *, at: datetime) -> bool:
    """Return True while a publication's ledger tells something that some reader of the results must not know yet."""
    if publication.document_version is None:
        # Its jury gave reasons, and published, when only operators could read the ledger.
        return True
    contest = publication.activity
    times = contest.timetable()
    # A team that has started no window sees least.
    access = access_to(contest, Role.TEAM, at=at, timetable=times)
    if not access.ranking or not times.is_over(at=at):
        return True
    if not all(access.shows(part, at=at) for part in contest.rounds.exclude(assignments=None)):
        return True
    recorded_at = _recorded_at(publication)
    if held_rejudgings(contest).filter(created_at__lte=recorded_at).exists():
        return True
    # The ledger has the token of every lease.
    return Job.objects.filter(lane__in=lanes_of(contest.id), state=JobState.RUNNING, claimed_at__lte=recorded_at).exists()


def shows_reports(publication: Publication) -> bool:
    """Return True if teams may have runners' reports: where they read the results of subtasks, they can check them.

    A report also tells the first failed test, and the time and memory used. Teams get it only when every team's time is over.
    """
    return feedback_for(options_of(publication.activity).feedback, Role.TEAM).subtasks


def open_document(publication: Publication) -> IO[bytes]:
    """Return the published results, to be closed by the caller. Raises StorageBusy, StorageUnavailable."""
    return _open(f"{publication.id}.json", lambda file: file.write(publication.document))


def open_ledger(publication: Publication, *, with_reports: bool, hiding: frozenset[UUID] = frozenset()) -> IO[bytes]:
    """Return the contest's ledger as it stood at a publication, to be closed by the caller. Raises StorageBusy, StorageUnavailable."""
    name = f"{publication.id}{'-with-reports' if with_reports else ''}"
    if with_reports and hiding:
        name += "-" + hashlib.sha256(repr(sorted(hiding)).encode()).hexdigest()[:16]
    return _open(f"{name}.jsonl", partial(write_ledger, publication, with_reports=with_reports, hiding=hiding))


def _open(name: str, write: Callable[[IO[str]], object]) -> IO[bytes]:
    """Open a file that never changes, and write it first if it is not in the data folder. A process writes one at a time."""
    path = Path(settings.DATA_DIR) / "proofs" / name
    with suppress(FileNotFoundError, NotADirectoryError):
        return path.open("rb")
    if not _writing.acquire(timeout=WAIT_SECONDS):
        raise StorageBusy("The file is being prepared. Try again in a few seconds.")
    try:
        if not path.exists():
            _write_whole(path, write)
        return path.open("rb")
    except OSError as error:
        raise StorageUnavailable(f"The server could not write the file ({error.strerror}). Try again later.") from error
    finally:
        _writing.release()


def _write_whole(path: Path, write: Callable[[IO[str]], object]) -> None:
    """Write a file so that no other process sees a part of it, and remove old ones."""
    path.parent.mkdir(parents=True, exist_ok=True)
    for other in path.parent.iterdir():
        with suppress(FileNotFoundError):
            if other.stat().st_mtime < time.time() - KEPT_SECONDS:
                other.unlink()
    with tempfile.NamedTemporaryFile("w", encoding="utf-8", newline="\n", dir=path.parent, prefix=".", delete=False) as draft:
        try:
            write(draft)
            draft.flush()
            os.fsync(draft.fileno())
            Path(draft.name).replace(path)
        finally:
            Path(draft.name).unlink(missing_ok=True)


def write_ledger(publication: Publication, stream: IO[str], *, with_reports: bool, hiding: frozenset[UUID] = frozenset()) -> None:
    """Write the ledger as it stood at a publication. `with_reports` adds the reports without which subtasks cannot be checked.

    In the lanes `hiding`, a report with a compiler's messages is left out. Shortened, it would not match its digest.
    """
    recorded_at = _recorded_at(publication)
    # A reader may have saved earlier results, and the file must not call those different.
    proved = list(Publication.objects.filter(activity=publication.activity_id, number__lte=publication.number).defer("document"))
    file = SealedFile(stream, LEDGER, at=recorded_at, head=export_head(proved))
    for record in _records(publication.activity_id, proved, until=recorded_at):
        file.write(record_line(record))
    document = json.loads(publication.document)
    jobs = sorted(needed_reports(document)) if with_reports and "standings" in document else []
    for some in batched(jobs, AT_ONCE, strict=False):
        hidden = set(map(str, Job.objects.filter(id__in=some, lane__in=hiding).values_list("id", flat=True)))
        for job, report in reports_of(list(some)).items():
            if job not in hidden or not _quotes_compiler(report):
                file.write({"job": job, REPORT: report})
    file.seal()


def _quotes_compiler(report: dict[str, str]) -> bool:
    compilation = read_object(report["props"]).get("compilation")
    return isinstance(compilation, dict) and bool(compilation.get("log"))


def reports_of(jobs: list[str]) -> dict[str, dict[str, str]]:
    """Return what runners reported of these jobs besides verdict and score. The ledger has the digest of each.

    Of a result with a salt, only the points of subtasks are readable. One that erasing has blanked is left out:
    it no longer matches that digest, so the checker would call true results different.
    """
    results = Result.objects.filter(job__in=[UUID(job) for job in jobs]).order_by("job")
    found = [row for row in results if row.salt or row.documents != BLANK_DOCUMENTS]
    return {str(row.job_id): dict(zip(DOCUMENTS, public_documents(row.documents, row.salt, row.metrics), strict=True)) for row in found}


def _recorded_at(publication: Publication) -> datetime:
    """Return when the ledger recorded a publication: a moment after the results were read, or else at the upgrade from 0.1.0."""
    recorded = LedgerRecord.objects.filter(job=publication.id).order_by("n").values_list("at", flat=True)
    return recorded.first() or publication.at


def _records(contest: UUID, publications: list[Publication], *, until: datetime) -> Iterator[Record]:
    """Yield the records that publications rest on, and those that came while they were written: these show if they were current."""
    anchored = {thread for publication in publications for thread in anchors_of(publication)}
    submitted = threads_of_teams(ever_audited_of(contest)).values_list("id", flat=True)
    threads = sorted({contest, *anchored, *lanes_of(contest), *submitted})
    for some in batched(threads, AT_ONCE, strict=False):
        found = LedgerRecord.objects.filter(thread__in=some, at__lte=until).order_by("thread", "n")
        for row in found.values_list(*Record._fields):
            record = Record(*row)
            yield record._replace(after=bytes(record.after), hash=bytes(record.hash))
