"""audit: replay every thread inside one snapshot and compare it with the tables."""

from collections.abc import Callable, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, field
from uuid import UUID

from django.db.models.expressions import RawSQL
from psycopg import DataError

from config.db_backend.call import unlimited
from judging.errors import StorageUnavailable
from judging.ledger.audit.about import about
from judging.ledger.audit.snapshot import Moment, Scope, ThreadView, restored_through, snapshot, threads
from judging.ledger.audit.unique_ids import breaches, guards, impossible_moments
from judging.ledger.records import Record
from judging.ledger.replay import Divergence, State, compare, replay
from judging.ledger.replay.compare_tables import column_by_table
from judging.ledger.replay.export_file import Anchor, Moored
from judging.ledger.restarts import server_run
from judging.models import Audit, AuditResult, AuditScope
from judging.transactions import one_transaction

KEPT = 100
"""The report shows this many divergences; the others are counted."""
_STEP = 200

Seeing = Callable[[Sequence[Record]], object]
"""Is shown the records of one thread after the other."""


@dataclass(slots=True)
class Outcome:
    """The result of an audit. `tails` is the last record of each thread, as far as it is equal.

    `cut_short`: it met something that cannot be read, and saw nothing after it.
    """

    scope: Scope
    moment: Moment
    records: int = 0
    threads: int = 0
    skipped: int = 0
    diverged: int = 0
    anchors: int = 0
    cut_short: bool = False
    divergences: list[Divergence] = field(default_factory=list)
    tails: dict[UUID, Anchor] = field(default_factory=dict)
    restored_through: int = 0

    @property
    def result(self) -> AuditResult:
        """Return what it amounts to."""
        if self.diverged:
            return AuditResult.DIVERGED
        return AuditResult.UNKNOWN if self.skipped else AuditResult.EQUAL

    @property
    def words(self) -> str:
        """The first divergence, or how much is equal."""
        if self.divergences:
            more = f" ({self.diverged - 1} more)" if self.diverged > 1 else ""
            cut = "; what came after could not be read" if self.cut_short else ""
            return f"{self.divergences[0]}{more}{cut}"
        passed = f"; {self.skipped} of an unknown kind were skipped" if self.skipped else ""
        return f"{self.records} records of {self.threads} threads explain the tables{passed}"

    def add(self, divergence: Divergence) -> None:
        """Count one, and tell of it while there is room."""
        self.diverged += 1
        if len(self.divergences) < KEPT:
            self.divergences.append(divergence)


def audit(
    scope: Scope | None = None,
    *,
    anchors: Mapping[UUID, Anchor] | None = None,
    progress: Callable[[int], object] = lambda _: None,
    watch: Callable[[Moment], Seeing] = lambda _: len,
) -> Outcome:
    """Audit a scope, everything by default, and remember the outcome.

    Each thread is told to its first divergence. `progress` hears how many records were read; `watch` is given the
    moment and answers who is shown the records, an export. Raises a database error when the look itself fails.
    """
    scope = scope or Scope()
    moored = Moored(anchors or {})
    with snapshot() as moment, closing(threads(scope)) as views:
        outcome = Outcome(scope, moment, restored_through=restored_through())
        see = watch(moment)
        try:
            for view in views:
                see(view.records)
                _audit_thread(view, outcome, moored)
                if outcome.threads % _STEP == 0:
                    progress(outcome.records)
        except DataError as error:
            _explain_unreadable(outcome, error)
        progress(outcome.records)
        for divergence in guards():
            outcome.add(divergence)
        if scope.kind is AuditScope.ALL and not outcome.cut_short:
            _audit_whole(outcome, moored)
    outcome.anchors = moored.met
    for divergence in outcome.divergences:
        divergence.about = about(divergence.place)
    _remember(outcome)
    return outcome


def _audit_thread(view: ThreadView, outcome: Outcome, moored: Moored) -> None:
    """One thread, to its first divergence."""
    try:
        state = replay(view.id, moored.pass_by(view.records))
        outcome.skipped += state.skipped
        moored.missing(view.id, last=state.n)
        compare(state, view.tables)
        if state.n:
            outcome.tails[view.id] = Anchor(state.n, state.tail)
    except Divergence as divergence:
        divergence.difference = column_by_table(divergence, view.tables)
        outcome.add(divergence)
    outcome.threads += 1
    outcome.records += len(view.records)


def _explain_unreadable(outcome: Outcome, error: DataError) -> None:
    """Something in the tables cannot be read at all, which ends the look: say what. Raises the error when nothing explains it."""
    outcome.cut_short = True
    for divergence in impossible_moments():
        outcome.add(divergence)
    if not outcome.diverged:
        raise error


def _audit_whole(outcome: Outcome, moored: Moored) -> None:
    """Check what needs all threads: keys and ids across them, and anchored threads that are missing."""
    told = {divergence.place.thread for divergence in outcome.divergences}
    for divergence in breaches(told):
        outcome.add(divergence)
    for thread in moored.unmet():
        try:
            moored.missing(thread, last=0)
        except Divergence as divergence:
            outcome.add(divergence)


def thread_state(thread: UUID) -> State | Divergence:
    """Return where one thread stands by its ledger, or why that cannot be said. Nothing is remembered."""
    state: State | Divergence = State(thread)
    with snapshot(), closing(threads(Scope(AuditScope.THREADS, threads=(thread,)))) as views:
        for view in views:
            state = _looked_at(view)
    if isinstance(state, Divergence):
        state.about = about(state.place)
    return state


def divergence_in(lanes: Sequence[UUID]) -> Divergence | None:
    """Return the first divergence of these lanes as the transaction under way sees them, None where all is equal.

    The transaction must be a repeatable-read one. Nothing is remembered.
    """
    with unlimited(), closing(threads(Scope(AuditScope.LANES, lanes=tuple(lanes)))) as views:
        found = next((found for found in map(_looked_at, views) if isinstance(found, Divergence)), None)
    if found is not None:
        found.about = about(found.place)
    return found


def _looked_at(view: ThreadView) -> State | Divergence:
    """Return where a thread stands by its ledger, or its first divergence from the tables."""
    try:
        state = replay(view.id, view.records)
        compare(state, view.tables)
    except Divergence as divergence:
        return divergence
    return state


def _remember(outcome: Outcome) -> None:
    """Keep what came of it, for the dashboard and for the publication of results."""
    moment = outcome.moment
    with one_transaction():
        # Once this transaction has committed, no recovery can give out the snapshot's numbers again. So the result outlasts
        # later restarts, but not one since the snapshot, which a pooler would hide.
        if server_run() != moment.run:
            raise StorageUnavailable("The database restarted during the audit. Run it again.")
        Audit.objects.create(
            at=moment.at,
            server=moment.server,
            snapshot=moment.snapshot,
            restored_through=outcome.restored_through,
            xid=RawSQL("pg_current_xact_id()::text::bigint", []),
            scope=outcome.scope.kind,
            lanes=list(outcome.scope.lanes),
            result=outcome.result,
            records=outcome.records,
            threads=outcome.threads,
            skipped=outcome.skipped,
            diverged=outcome.diverged,
            thread=outcome.divergences[0].place.thread if outcome.divergences else None,
            words=outcome.words,
        )
