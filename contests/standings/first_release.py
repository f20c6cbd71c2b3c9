"""Check the results of the first release, which have verdicts but no rules and no ranking.

That release wrote only jobs into the ledger. Contests, submissions and publications came into it
when the site was upgraded. So what can be proved depends on when the ledger was exported:

- Before that upgrade: each verdict, and usually the anchor, which shows that none is missing.
- After it: also who sent each submission and when, and that this very file was published.

A *cut* says how many records each thread had at some moment. The *anchor* in the results is a
digest of the records in such a cut. Standard library only.
"""

from collections.abc import Iterator

from contests.standings import anchored, members
from contests.standings.anchored import Published
from contests.standings.check import Reservations, require_of_result
from contests.standings.comparisons import Comparison
from contests.standings.proved import Difference, Ledger, Proved, rows_of
from contests.standings.published import Document, moment
from judging.ledger.records import Record
from judging.ledger.replay import format_1

NO_RULES = "the file has no rules and no ranking"


def check_verdicts(document: Document, ledger: Ledger) -> Reservations:
    """Raise Difference at the first verdict that the ledger does not prove."""
    threads = _threads_of_first_release(ledger)
    at_publication = ledger.proved(anchored.cut_at(ledger, threads, moment(document["at"])))
    at_export = ledger.proved({thread: len(ledger.threads[thread]) for thread in threads})
    for result in document["results"]:
        submission = result["submission"]
        if not at_publication.attempts[submission]:
            raise Difference(f"{NO_RULES}, but submission {submission} is not from the first release")
        require_of_result(result, _compare(result, at_publication, at_export))
    members.require_format(document)
    members.require_only(members.OF_FIRST_RELEASE, document, kind="the results")

    if not _has_contests(ledger):
        return _check_before_upgrade(document, ledger, at_publication, threads)
    _check_after_upgrade(document, ledger, at_export)
    return Reservations()


def _threads_of_first_release(ledger: Ledger) -> set[str]:
    return {thread for thread, records in ledger.threads.items() if format_1.opens_job(records[0])}


def _has_contests(ledger: Ledger) -> bool:
    """Return True if the ledger was exported after the upgrade, which put contests on record."""
    of_threads = (anchored.changes(records, "activity") for records in ledger.threads.values())
    return any(next(changes, None) for changes in of_threads)


def _contest_of(document: Document, ledger: Ledger) -> str:
    """Return the contest's thread. The ledger does not have a short name that was changed before the upgrade, but it has the digest."""
    digest = anchored.digest_of(document)
    for thread, records in ledger.threads.items():
        if any(anchored.added_row(record).get("document") == digest for record in anchored.changes(records, "publication")):
            return thread
    return anchored.find_contest(document, ledger)


def _compare(result: Document, at_publication: Proved, at_export: Proved) -> Iterator[Comparison]:
    judged = at_publication.judgements.get(result.get("job", ""))
    yield "the verdict", result.get("verdict"), judged and judged.verdict
    yield "the score", result.get("score"), judged and judged.score
    yield "the maximum score", result.get("maxScore"), judged and judged.max_score
    if "job" in result:
        yield "the judged submission", result["submission"], judged and str(judged.submission)
    # The sender and the time are on record only since the upgrade.
    if sent := at_export.sent.get(result["submission"]):
        yield "the team", result["participant"], sent["author"]
        yield "the time of sending", result["sentAt"], sent["created_at"]


def _check_before_upgrade(
    document: Document,
    ledger: Ledger,
    at_publication: Proved,
    threads: set[str],
) -> Reservations:
    """Compare the anchor, although the ledger does not say which lanes are the contest's."""
    at = moment(document["at"])
    attempts = [at_publication.attempts[result["submission"]] for result in document["results"]]
    lanes = {str(job.lane) for jobs in attempts for job in jobs}
    of_listed_lanes = anchored.cut_at(ledger, anchored.threads_in(ledger, lanes), at)
    of_all_lanes = anchored.cut_at(ledger, threads, at)

    if of_listed_lanes == of_all_lanes:
        # The export has no other lanes, so the anchor can only be that of this cut.
        anchored.require_anchor(document, ledger, Published(None, None, of_all_lanes))
    for cut in (of_listed_lanes, of_all_lanes):
        seal, _ = anchored.anchor_of(ledger, cut, at=at)
        if seal == document["anchor"]:
            return Reservations()
    # The contest may have had only some of the other lanes, so this proves nothing false.
    doubt = "the anchor was not compared, so submissions may be missing; ask for a new export"
    return Reservations(unproved=[doubt])


def _check_after_upgrade(document: Document, ledger: Ledger, at_export: Proved) -> None:
    contest = _contest_of(document, ledger)
    record = _record_of_publication(document, ledger, contest)
    assignments = rows_of(ledger.state(contest, record.n)).get("assignment", {})
    lanes = {assignment["lane_id"] for assignment in assignments.values()}
    cut = anchored.seen_by(document, ledger, anchored.threads_in(ledger, lanes))
    _require_all_submissions(document, ledger.proved(cut), at_export)
    published = Published(contest, record, cut)
    anchored.require_anchor(document, ledger, published)
    anchored.require_digest(document, published)


def _record_of_publication(document: Document, ledger: Ledger, contest: str) -> Record:
    """Return the record that the upgrade made. Newer results must not pass for old ones."""
    record = anchored.find_record(document, ledger, contest)
    # The upgrade began the contest's thread, so the first release published before that.
    is_after_upgrade = ledger.threads[contest][0].at < moment(document["at"])
    # Only later releases record the version of a document's format.
    if record is None or "document_version" in anchored.added_row(record) or is_after_upgrade:
        raise Difference(f"{NO_RULES}, but a later release than the first has published it")
    return record


def _require_all_submissions(document: Document, of_contest: Proved, at_export: Proved) -> None:
    """Require exactly the teams' submissions that the contest had when it published."""
    at = moment(document["at"])
    listed = {result["submission"] for result in document["results"]}
    for submission, sent in at_export.sent.items():
        was_deleted = sent["deleted_at"] is not None and moment(sent["deleted_at"]) <= at
        is_of_team = sent["author"] is not None
        belongs = submission in of_contest.attempts and is_of_team and not was_deleted
        if belongs != (submission in listed):
            fault = "is missing from" if belongs else "does not belong in"
            raise Difference(f"submission {submission} {fault} the results")
