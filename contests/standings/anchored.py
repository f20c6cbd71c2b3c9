"""Find a publication in an exported ledger: its contest, its record, and the records that its anchor seals. Standard library only."""

import hashlib
import io
import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID

from contests.standings.proved import Cut, Difference, Ledger, rows_of
from contests.standings.published import Document, moment
from judging.ledger.records import Record, canonical
from judging.ledger.replay.export_file import Anchor, write_anchors
from judging.rules.states import RecordType
from judging.text import instant

LONGEST_PUBLISHING = timedelta(minutes=30)
"""From reading the results to recording the publication."""
LONGEST_TRANSACTION = timedelta(minutes=1)
"""A record can have an earlier time than a publication that did not see it, by this much."""
WITH_FACTS = 3
"""From this version on, an anchor has the facts of the problems, and leaves out the jury's own submissions."""
TABLES_SINCE_VERSION_2 = frozenset({"disqualification", "manual_verdict", "personal_time", "window_length"})


@dataclass(frozen=True, slots=True)
class Published:
    """Where a document stands in the ledger.

    `contest` is the contest's thread, which the first release did not have. `record` tells of the publication; an export that is
    older than the document has none. `anchored` is the ledger as the document saw it.
    """

    contest: str | None
    record: Record | None
    anchored: Cut

    @property
    def row(self) -> Mapping[str, Any]:
        """Return the publication's row; empty without a record."""
        return added_row(self.record) if self.record else {}


def added_row(record: Record) -> Mapping[str, Any]:
    """Return the columns that a `changed` record sets."""
    row: Any = record.data["now"]
    return row or {}


def changes(records: list[Record], table: str) -> Iterator[Record]:
    """Yield the records that add, change or remove a row of this table."""
    return (record for record in records if record.type == RecordType.CHANGED and record.data["table"] == table)


def find_publication(document: Document, ledger: Ledger) -> Published:
    """Return where a document with a ranking stands. Raises Difference if the ledger should know it and does not."""
    at = moment(document["at"])
    contest = find_contest(document, ledger)
    record = find_record(document, ledger, contest)
    if record is not None and not at <= record.at <= at + LONGEST_PUBLISHING:
        raise Difference(f"the results are dated {document['at']}; the ledger has their publication at {instant(record.at)}")
    # The database refuses a publication if the contest changed meanwhile, so its own thread ends just before the record.
    n = record.n - 1 if record else len(ledger.threads[contest])
    return Published(contest, record, _anchored(document, ledger, contest, n))


def find_contest(document: Document, ledger: Ledger) -> str:
    """Return the thread of the contest that had the document's short name at its time, or else got it first. Raises Difference."""
    at = moment(document["at"])
    found: list[tuple[datetime, str]] = []
    for thread, records in ledger.threads.items():
        if next(changes(records[:1], "activity"), None):
            contests = rows_of(ledger.state(thread, max(1, ledger.last_at(thread, at)))).get("activity", {})
            if contests.get(thread, {}).get("slug") == document["activity"]:
                found.append((records[0].at, thread))
    if not found:
        raise Difference(f"the contest {document['activity']} is not in the ledger")
    return min(found)[1]


def find_record(document: Document, ledger: Ledger, contest: str) -> Record | None:
    """Return the record of the publication; None if the export is older. Raises Difference."""
    for record in changes(ledger.threads[contest], "publication"):
        row = added_row(record)
        if row.get("number") == str(document["number"]):
            if moment(row["at"]) != moment(document["at"]):
                raise Difference(f"the results are dated {document['at']}; the ledger has {instant(moment(row['at']))}")
            return record
    if moment(document["at"]) <= ledger.exported_at:
        raise Difference(f"the ledger has no publication number {document['number']}")
    return None


def _anchored(document: Document, ledger: Ledger, contest: str, n: int) -> Cut:
    """Return the threads that a publication rests on, after `n` records of the contest's own, each as the publication saw it.

    The server chooses the same in contests/audited.py and contests/publishing/anchor.py.
    """
    assignments = rows_of(ledger.state(contest, n)).get("assignment", {})
    lanes = {assignment["lane_id"] for assignment in assignments.values()}
    around = seen_by(document, ledger, lanes) | {contest: n}
    submitted = seen_by(document, ledger, threads_in(ledger, lanes))
    if document["version"] < WITH_FACTS:
        return around | submitted
    of_teams, versions = {}, set()
    for thread, last in submitted.items():
        for sent in rows_of(ledger.state(thread, last)).get("submission", {}).values():
            if sent["author"] is not None:
                of_teams[thread] = last
                versions.add(sent["version"])
    problems = set()
    for record in changes(ledger.threads[contest][:n], "assignment"):
        if str(record.job) in assignments and "problem_id" in added_row(record):
            problems.add(added_row(record)["problem_id"])
    for thread, records in ledger.threads.items():
        if any(str(record.job) in versions for record in changes(records, "version_facts")):
            problems.add(thread)
    return around | of_teams | seen_by(document, ledger, problems)


def threads_in(ledger: Ledger, lanes: set[str]) -> set[str]:
    """Return the threads of the submissions to these lanes."""
    return {thread for thread, records in ledger.threads.items() if records[0].data.get("lane") in lanes}


def cut_at(ledger: Ledger, threads: set[str], at: datetime) -> dict[str, int]:
    """Return where these threads stood at a moment. Those that began later are left out."""
    numbers = {thread: ledger.last_at(thread, at) for thread in threads}
    return {thread: n for thread, n in numbers.items() if n}


def seen_by(document: Document, ledger: Ledger, threads: set[str]) -> dict[str, int]:
    """Return where these threads stood for the transaction that published. It could not see others that were still under way."""
    at = moment(document["at"])
    cut = cut_at(ledger, threads, at)
    for thread, n in ledger.unseen.get(document["anchor"], {}).items():
        if 0 <= n < cut.get(thread, 0) and _is_one_transaction(ledger.threads[thread][n : cut[thread]], before=at):
            cut[thread] = n
    return {thread: n for thread, n in cut.items() if n}


def _is_one_transaction(records: list[Record], *, before: datetime) -> bool:
    """Return True if one transaction that was under way at a moment can have written these records of a thread."""
    first, last = records[0], records[-1]
    if first.at < before - LONGEST_TRANSACTION:
        return False
    # The queue reads the clock once for each decision, and a trigger once for each row.
    return first.at == last.at or all(record.type == RecordType.CHANGED for record in records)


def anchor_of(ledger: Ledger, cut: Cut, *, at: datetime) -> tuple[str, str]:
    """Return the digest that seals the anchor of a cut, and the digest of its whole file."""
    tails = sorted((UUID(thread), Anchor(n, ledger.threads[thread][n - 1].hash)) for thread, n in cut.items())
    file = io.StringIO()
    seal = write_anchors(file, tails, at=at)
    return seal, hashlib.sha256(file.getvalue().encode()).hexdigest()


def require_anchor(document: Document, ledger: Ledger, published: Published) -> None:
    """Raise Difference unless the export has exactly the records that the document's anchor seals."""
    seal, digest = anchor_of(ledger, published.anchored, at=moment(document["at"]))
    if seal != document["anchor"]:
        raise Difference("the ledger's records up to the publication do not give the published anchor: some are missing, added or changed")
    if published.row.get("anchor", digest) != digest:
        raise Difference("the published anchor is not the one that the ledger has for this publication")


def digest_of(document: Document) -> str:
    """Return the SHA-256 that the ledger has of a published document."""
    return hashlib.sha256(canonical(document)).hexdigest()


def require_digest(document: Document, published: Published) -> None:
    """Compare the digest of the whole document. Only that covers its numbers of medals and its problems' titles."""
    digest = digest_of(document)
    if published.record and {published.row["document"], published.row["sha256"]} != {digest}:
        raise Difference(f"this is not the file that was published as number {document['number']}")


def require_version(document: Document, ledger: Ledger, published: Published) -> None:
    """Raise Difference if the release that published writes a later version. Each version has its own rule for points."""
    oldest = _oldest_version(ledger, published)
    if document["version"] < oldest:
        # The server is to blame only for the file that it published.
        require_digest(document, published)
        raise Difference(f"the results have version {document['version']}; the release that published them writes version {oldest}")


def _oldest_version(ledger: Ledger, published: Published) -> int:
    """Return the version that the records before a publication prove its release to write, at least."""
    if "document_version" in published.row:
        return max(WITH_FACTS, int(published.row["document_version"] or 0))
    for thread, n in published.anchored.items():
        for record in ledger.threads[thread][:n]:
            if record.type == RecordType.CHANGED and record.data["table"] in TABLES_SINCE_VERSION_2:
                return 2
            # The releases that wrote version 1 gave every lease a shorter first deadline.
            if record.type == RecordType.LEASED and "first" not in record.data:
                return 2
    return 1


def recorded_despite(published: Published) -> list[str] | None:
    """Return the obstacles that the ledger has for a publication; None without a record."""
    return json.loads(published.row["despite"]) if "despite" in published.row else None
