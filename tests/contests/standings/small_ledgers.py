"""Ledgers of a few records, written without a database."""

from datetime import timedelta
from uuid import UUID

from contests.standings.proved import Proved
from judging.ledger.replay import replay
from judging.rules.states import RecordType
from judging.text import instant
from tests.judging.ledger.logs import BEGIN, THREAD, Log

TICK, MINUTE = timedelta(microseconds=1), timedelta(minutes=1)
DOCUMENT = {"activity": "cup", "number": 1, "at": instant(BEGIN), "anchor": "seal", "version": 10}
CONTEST = str(THREAD)


def contest_log(*, published_after=None, **columns):
    """Return a contest's thread, which can end with the record of DOCUMENT's publication."""
    log = Log()
    log.now = BEGIN - 60 * MINUTE
    log.forge(RecordType.CHANGED, THREAD, table="activity", was=None, now={"slug": "cup"})
    if published_after is not None:
        log.now = BEGIN + published_after
        row = {"number": "1", "at": DOCUMENT["at"]} | columns
        log.forge(RecordType.CHANGED, UUID(int=7), table="publication", was=None, now=row)
    return log


def proved_after(attempts):
    """Return what the ledger proves of a submission whose attempts went like this."""
    log, proved = Log(), Proved()
    for attempt in attempts:
        new = log.submit()
        verdict, _, fate = attempt.partition(" ")
        if verdict == "cancelled":
            log.write(RecordType.CANCELLED, new, actor="user:1", reason="because")
        elif verdict != "waiting":
            log.report(log.claim(), verdict)
        if fate == "voided":
            log.write(RecordType.VOIDED, new, actor="user:1", reason="because")
        elif fate == "pruned":
            log.reclaim(log.jobs[new])
        elif fate == "held":
            proved.rows["hold"][str(new)] = {}
    proved.add(replay(THREAD, log.records))
    return proved
