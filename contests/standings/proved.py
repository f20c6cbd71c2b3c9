"""Replay an exported ledger into the facts that published results must agree with. Standard library only."""

from bisect import bisect_right
from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from pathlib import Path
from typing import Any

from contests.standings.on_record import Rows
from contests.standings.published_values import score_text
from judging.ledger.records import Record
from judging.ledger.replay import Judgement, State, replay, settled
from judging.ledger.replay.export_file import LEDGER, REPORT, UNSEEN, read_record, read_sealed
from judging.ledger.replay.other_rows import SUBMISSION
from judging.rules.job import JobRow
from judging.rules.states import JobState

Cut = Mapping[str, int]
"""A moment of the ledger: the number of each thread's last record."""
Reports = Mapping[str, Mapping[str, str]]
"""Runners' reports by job. The ledger's records have only their digests."""
GAVE_WAY = (JobState.CANCELLED, JobState.SUPERSEDED)


class Difference(Exception):
    """The first thing in which the published results differ from what the ledger proves."""


class TooNew(Exception):
    """A later release wrote something that this checker cannot judge."""


@dataclass(slots=True)
class Proved:
    """What the ledger says of one contest at one moment. `rows` has every table besides the jobs."""

    rows: dict[str, dict[str, Mapping[str, Any]]] = field(default_factory=lambda: defaultdict(dict))
    judgements: dict[str, Judgement] = field(default_factory=dict)
    """The reported results, by job."""
    attempts: dict[str, list[JobRow]] = field(default_factory=lambda: defaultdict(list))
    """The jobs of each submission, pruned ones too."""
    manual: dict[str, Mapping[str, Any]] = field(default_factory=dict)
    """The verdicts that the jury set by hand, by submission."""
    facts: dict[str, Mapping[str, Mapping[str, Any]]] = field(default_factory=dict)
    """The facts of versions, by problem and version."""

    @property
    def sent(self) -> Mapping[str, Mapping[str, Any]]:
        """Return the row of each submission."""
        return self.rows[SUBMISSION]

    def add(self, state: State) -> None:
        """Take in what one thread tells."""
        for job, tale in state.tales.items():
            if tale.judgement:
                self.judgements[str(job)] = tale.judgement
            if row := tale.row or tale.removed:
                self.attempts[str(row.submission)].append(row)
        rows = rows_of(state)
        for table, found in rows.items():
            self.rows[table] |= found
        for verdict in rows.get("manual_verdict", {}).values():
            self.manual[verdict["submission_id"]] = verdict
        if "version_facts" in rows:
            one_point = rows.get("one_point", {})
            self.facts[str(state.thread)] = {key: {**row, **one_point.get(key, {})} for key, row in rows["version_facts"].items()}

    def counting_attempt(self, submission: str) -> JobRow | None:
        """Return the runners' attempt that counts: the newest with a verdict, else the newest that did not give way.

        Results on hold are passed over. The product's own rule is judging/sql/queue/counting.sql.
        """
        jobs = [job for job in self.attempts[submission] if str(job.id) not in self.rows["hold"]]
        return max(jobs, key=lambda job: (_has_verdict(job), job.state not in GAVE_WAY, job.attempt), default=None)

    def counting_verdict(self, submission: str) -> "Verdict":
        """Return the verdict that counts. The jury's beats the runners'."""
        if manual := self.manual.get(submission):
            version = manual.get("version_id") or self.sent[submission]["version"]
            score, most = score_text(manual["score"]), score_text(manual["max_score"])
            return Verdict(JobState.COMPLETED, None, None, manual["verdict"], score, most, version, by_hand=True)
        job = self.counting_attempt(submission)
        if job is None:
            return Verdict()
        judged = self.judgements.get(str(job.id))
        if judged is None or not _has_verdict(job):
            return Verdict("voided" if job.voided_at else job.state, job.attempt)
        return Verdict(job.state, job.attempt, str(job.id), judged.verdict, judged.score, judged.max_score, str(job.version))


@dataclass(frozen=True, slots=True)
class Verdict:
    """What counts for a submission, as a document writes it. `job` and the members after it are None without a verdict."""

    state: str | None = None
    attempt: int | None = None
    job: str | None = None
    verdict: str | None = None
    score: str | None = None
    max_score: str | None = None
    version: str | None = None
    by_hand: bool = False


def _has_verdict(job: JobRow) -> bool:
    return job.state is JobState.COMPLETED and job.voided_at is None


def rows_of(state: State) -> Rows:
    """Return a thread's rows besides its jobs, by table and id."""
    rows: dict[str, dict[str, Mapping[str, Any]]] = {}
    for (table, key), row in state.others.items():
        rows.setdefault(table, {})[key] = row.columns
    return rows


@dataclass(slots=True)
class Ledger:
    """An export: the records of each thread, and what the server added to help a check. Nothing that it added is trusted."""

    exported_at: datetime
    unseen: Mapping[str, Cut]
    """By anchor: where it ends in the threads that had a transaction under way while it was written."""
    threads: dict[str, list[Record]] = field(default_factory=dict)
    reports: dict[str, Mapping[str, str]] = field(default_factory=dict)
    _states: dict[tuple[str, int], State] = field(default_factory=dict)

    def last_at(self, thread: str, at: datetime) -> int:
        """Return the number of a thread's last record up to a moment, or 0."""
        return bisect_right(self.threads.get(thread, ()), at, key=lambda record: record.at)

    def state(self, thread: str, n: int) -> State:
        """Return a thread after its first `n` records. Raises Divergence."""
        if (thread, n) not in self._states:
            records = self.threads[thread]
            self._states[thread, n] = replay(records[0].thread, records[:n])
        return self._states[thread, n]

    def proved(self, cut: Cut) -> Proved:
        """Return what these threads prove up to these records. Raises TooNew."""
        proved = Proved()
        for thread, n in cut.items():
            state = self.state(thread, n)
            if state.skipped:
                raise TooNew("The ledger has records of an unknown kind.")
            proved.add(state)
        return proved


def read_ledger(path: Path) -> Ledger:
    """Read an export and replay all of it. Raises Divergence where it contradicts itself, Unreadable."""
    with path.open(encoding="utf-8", newline="\n") as stream:
        lines = read_sealed(stream, LEDGER)
        head = next(lines)
        ledger = Ledger(datetime.fromisoformat(head["at"]), head.get(UNSEEN, {}))
        for line in lines:
            if REPORT in line:
                ledger.reports[line["job"]] = line[REPORT]
            else:
                record = read_record(line)
                ledger.threads.setdefault(str(record.thread), []).append(record)
    for thread, records in ledger.threads.items():
        settled(ledger.state(thread, len(records)))
    return ledger
