"""Check the results of the first release, which have verdicts but no rules and no ranking. Standard library only."""

from collections.abc import Iterator

from contests.standings import anchored, members
from contests.standings.anchored import Published
from contests.standings.check import Reservations, require_of_result
from contests.standings.comparisons import Comparison
from contests.standings.proved import Difference, Ledger, Proved, rows_of
from contests.standings.published import Document, moment
from judging.ledger.replay import format_1


def check_verdicts(document: Document, ledger: Ledger) -> Reservations:
    """Raise Difference at the first verdict that the ledger does not prove. That release recorded nothing else of a contest."""
    at = moment(document["at"])
    old = {thread for thread, records in ledger.threads.items() if format_1.opens_job(records[0])}
    proved = ledger.proved(anchored.cut_at(ledger, old, at))
    # Who sent a submission, and when, is on record since the upgrade.
    upgraded = ledger.proved({thread: len(ledger.threads[thread]) for thread in old})
    for result in document["results"]:
        if not proved.attempts[result["submission"]]:
            raise Difference(f"the file has no rules and no ranking, but submission {result['submission']} is not from the first release")
        require_of_result(result, _facts(result, proved, upgraded))
    members.require_format(document)
    members.require_only(members.OF_FIRST_RELEASE, document, kind="the results")
    if not any(next(anchored.changes(records, "activity"), None) for records in ledger.threads.values()):
        return _check_before_upgrade(document, ledger, proved, old)
    _check_after_upgrade(document, ledger, _contest_of(document, ledger), upgraded)
    return Reservations()


def _contest_of(document: Document, ledger: Ledger) -> str:
    """Return the contest's thread. The ledger does not have a short name that was changed before the upgrade, but it has the digest."""
    digest = anchored.digest_of(document)
    for thread, records in ledger.threads.items():
        if any(anchored.added_row(record).get("document") == digest for record in anchored.changes(records, "publication")):
            return thread
    return anchored.find_contest(document, ledger)


def _facts(result: Document, proved: Proved, upgraded: Proved) -> Iterator[Comparison]:
    judged = proved.judgements.get(result.get("job", ""))
    yield "the verdict", result.get("verdict"), judged and judged.verdict
    yield "the score", result.get("score"), judged and judged.score
    yield "the maximum score", result.get("maxScore"), judged and judged.max_score
    if "job" in result:
        yield "the judged submission", result["submission"], judged and str(judged.submission)
    if sent := upgraded.sent.get(result["submission"]):
        yield "the team", result["participant"], sent["author"]
        yield "the time of sending", result["sentAt"], sent["created_at"]


def _check_before_upgrade(document: Document, ledger: Ledger, proved: Proved, old: set[str]) -> Reservations:
    """Compare the anchor. Only the results tell which lanes are the contest's, so it may have more if the export does."""
    lanes = {str(job.lane) for result in document["results"] for job in proved.attempts[result["submission"]]}
    at = moment(document["at"])
    of_results = anchored.cut_at(ledger, anchored.threads_in(ledger, lanes), at)
    of_export = anchored.cut_at(ledger, old, at)
    if of_results == of_export:
        anchored.require_anchor(document, ledger, Published(None, None, of_export))
    if document["anchor"] in (anchored.anchor_of(ledger, cut, at=at)[0] for cut in (of_results, of_export)):
        return Reservations()
    return Reservations(unproved=["the anchor was not compared, so submissions may be missing; ask for a new export"])


def _check_after_upgrade(document: Document, ledger: Ledger, contest: str, upgraded: Proved) -> None:
    at = moment(document["at"])
    record = anchored.find_record(document, ledger, contest)
    if record is None or "document_version" in anchored.added_row(record) or ledger.threads[contest][0].at < at:
        raise Difference("the file has no rules and no ranking, but a later release than the first has published it")
    assignments = rows_of(ledger.state(contest, record.n)).get("assignment", {})
    lanes = {assignment["lane_id"] for assignment in assignments.values()}
    listed = {result["submission"] for result in document["results"]}
    cut = anchored.seen_by(document, ledger, anchored.threads_in(ledger, lanes))
    seen = ledger.proved(cut).attempts
    for submission, sent in upgraded.sent.items():
        was_deleted = sent["deleted_at"] is not None and moment(sent["deleted_at"]) <= at
        belongs = submission in seen and sent["author"] is not None and not was_deleted
        if belongs != (submission in listed):
            raise Difference(f"submission {submission} {'is missing from' if belongs else 'does not belong in'} the results")
    published = Published(contest, record, cut)
    anchored.require_anchor(document, ledger, published)
    anchored.require_digest(document, published)
