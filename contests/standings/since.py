"""Find what changed after a publication read the results. Standard library only."""

from collections.abc import Iterator
from datetime import datetime
from typing import NamedTuple

from contests.standings.anchored import Published, added_row, changes, cut_at, threads_in
from contests.standings.on_record import problem_of_lane, scaled_lanes
from contests.standings.proved import Difference, Ledger, Proved, TooNew
from contests.standings.published import Document
from judging.rules.states import OPEN
from judging.text import instant, many

RULING_TABLES = (
    "activity",
    "round",
    "assignment",
    "participant",
    "disqualification",
    "interruption",
    "window_length",
    "personal_time",
    "late_period",
    "grade",
)


class Counted(NamedTuple):
    """How a submission stands in the results: whether it counts, and the job or the jury's row whose verdict it has."""

    counts: bool
    source: str | None


def is_listed(sent: Document) -> bool:
    """Return True if results list this submission: a team sent it, and it was neither deleted nor too late."""
    is_too_late = sent["late"] and sent["excluded_at"] is not None
    return sent["author"] is not None and sent["deleted_at"] is None and not is_too_late


def require_current(document: Document, ledger: Ledger, published: Published) -> None:
    """Raise Difference if the results were outdated when the ledger recorded them. The server chooses their date, but not that time.

    Results that say that they are not final can lack a submission or a verdict that arrived while they were written.
    """
    assert published.record is not None
    before = ledger.proved(published.anchored)
    listed, recorded = _counted(before), _counted(_proved_at(ledger, published, before, published.record.at))
    for submission in sorted(listed.keys() | recorded.keys()):
        was, now = listed.get(submission), recorded.get(submission)
        if was == now or (was is None and "open" in document["despite"] and submission not in before.sent):
            continue
        was_being_judged = any(job.state in OPEN for job in before.attempts[submission])
        if was and now and was.counts == now.counts and was_being_judged and "unjudged" in document["despite"]:
            continue
        raise Difference(
            f"submission {submission} changed after {document['at']}, the date of the results, "
            f"but before the ledger recorded their publication at {instant(published.record.at)}"
        )


def later_changes(ledger: Ledger, published: Published, *, version: int) -> Iterator[str]:
    """Yield in words what the export says that makes these results outdated. `version` is their document's."""
    assert published.record is not None
    assert published.contest is not None
    before = ledger.proved(published.anchored)
    try:
        after = _proved_at(ledger, published, before, None)
    except TooNew:
        yield "later records are of an unknown kind, so these results may be outdated"
        return
    listed, latest = _counted(before), _counted(after)
    kept = listed.keys() & latest.keys()
    if judged := sum(listed[key].source != latest[key].source for key in kept):
        yield f"for {judged} of the submissions another job counts since these results were published"
    if moved := len(listed.keys() ^ latest.keys()) + sum(listed[key].counts != latest[key].counts for key in kept):
        yield f"{many(moved, 'submission')} began or ceased to count since these results were published"
    is_rescaled = scaled_lanes(before.rows, format_version=version) != scaled_lanes(after.rows, format_version=version)
    # That the upgrade records a worth changes no points.
    has_other_worth = any(after.rows["earlier_worth"].get(key) != row for key, row in before.rows["earlier_worth"].items())
    if is_rescaled or has_other_worth or any(before.rows[table] != after.rows[table] for table in RULING_TABLES):
        yield "the contest's settings, problems or teams have changed since these results were published"
    for record in changes(ledger.threads[published.contest], "withdrawal"):
        if added_row(record).get("publication_id") == str(published.record.job):
            yield "the jury has withdrawn these results"


def _proved_at(ledger: Ledger, published: Published, before: Proved, at: datetime | None) -> Proved:
    """Return what the ledger proves of the same problems at a later moment; None is the end of the export."""
    threads = published.anchored.keys() | _threads_of_lanes(ledger, before)
    if at is None:
        return ledger.proved({thread: len(ledger.threads[thread]) for thread in threads})
    return ledger.proved(cut_at(ledger, threads, at))


def _threads_of_lanes(ledger: Ledger, proved: Proved) -> set[str]:
    lanes = set(problem_of_lane(proved.rows))
    return threads_in(ledger, lanes) | (lanes & ledger.threads.keys())


def _counted(proved: Proved) -> dict[str, Counted]:
    found = {}
    for submission, sent in proved.sent.items():
        if is_listed(sent):
            source = proved.counting_verdict(submission).job or proved.manual.get(submission, {}).get("id")
            found[submission] = Counted(sent["excluded_at"] is None, source)
    return found
