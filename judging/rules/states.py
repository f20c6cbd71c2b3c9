"""The states of a job, the moves between them, and the kinds of ledger record.

Read this module first. docs/develop/queue.md explains the rules.
"""

from enum import IntEnum, StrEnum


class JobState(StrEnum):
    """The state of a job."""

    QUEUED = "queued"
    """The job waits for a runner.

    A claim makes it running, an operator can cancel it, and a rejudge can supersede it. It fails if
    it has no try left, or if one of its files is lost.
    """

    RUNNING = "running"
    """Exactly one runner holds the job, under one lease token.

    A verdict completes it. If the lease ends in another way, the job returns to the queue, or fails
    after its last try.
    """

    COMPLETED = "completed"
    """A runner has reported a verdict. This is final: a rejudge creates a new job."""

    FAILED = "failed"
    """The job was given up, and its reason says why.

    This is final, with one exception. If contact with a runner on the channel was lost, a late
    result from that runner still completes the job.
    """

    CANCELLED = "cancelled"
    """An operator ended the job, or its submission was deleted. This is final."""

    SUPERSEDED = "superseded"
    """A newer attempt at the same submission replaced this job while it waited. This is final."""


OPEN = frozenset({JobState.QUEUED, JobState.RUNNING})
FINISHED = frozenset(JobState) - OPEN

MOVES: dict[JobState, frozenset[JobState]] = {
    JobState.QUEUED: frozenset({JobState.QUEUED, JobState.RUNNING, JobState.FAILED, JobState.CANCELLED, JobState.SUPERSEDED}),
    JobState.RUNNING: frozenset({JobState.RUNNING, JobState.QUEUED, JobState.COMPLETED, JobState.FAILED, JobState.CANCELLED}),
    JobState.COMPLETED: frozenset({JobState.COMPLETED}),
    JobState.FAILED: frozenset({JobState.FAILED, JobState.COMPLETED}),
    JobState.CANCELLED: frozenset({JobState.CANCELLED}),
    JobState.SUPERSEDED: frozenset({JobState.SUPERSEDED}),
}
"""For each state, the states that one ledger record can lead to."""


class RecordType(StrEnum):
    """The kind of change that a ledger record describes."""

    SUBMITTED = "submitted"
    """A job was opened, for a new submission or a rejudge."""
    LEASED = "leased"
    """A job was handed to a runner under a fresh token."""
    DISPLACED = "displaced"
    """An urgent job that came back found a newer urgent attempt at its submission waiting, and gave way to it."""
    RENEWED = "renewed"
    """The runner extended its lease."""
    STARTED = "started"
    """A run on the channel began. Its hard limit counts from here."""
    HEARD = "heard"
    """The runner made its first call under this lease, which did not extend the deadline."""
    ADMITTED = "admitted"
    """The work was handed to an outside judge under an outside id."""
    RELEASED = "released"
    """The runner stops and gives the job back."""
    EXPIRED = "expired"
    """The lease ran out and the job was taken back."""
    REQUEUED = "requeued"
    """The job returned to the queue for the `cause` in the record's data, or failed if it had no try left."""
    ARRIVED = "arrived"
    """The output of a run on the channel was stored. The lease can no longer expire."""
    REPORTED = "reported"
    """A result ended the job."""
    FAILED = "failed"
    """A run on the channel failed, or its output had no verdict. No other runner tries."""
    CANCELLED = "cancelled"
    """An operator, the author or a delete ended the job."""
    SUPERSEDED = "superseded"
    """A newer attempt at the same submission took the place of this waiting one."""
    PRIORITISED = "prioritised"
    """An operator changed the job's priority class."""
    VOIDED = "voided"
    """The job's result stops counting; the job stays finished."""
    DELETE_MARKED = "delete_marked"
    """The submission was deleted while the job was open."""
    REFUSED = "refused"
    """A runner called with a stale or foreign lease. Nothing changed."""
    AMENDED = "amended"
    """A submission's `props` were replaced before any runner had it."""
    EXCLUDED = "excluded"
    """An operator excluded a submission: it does not count, with any verdict."""
    INCLUDED = "included"
    """An excluded submission counts again."""
    WITHDRAWN = "withdrawn"
    """A submission was deleted: it does not count, and is never judged again."""
    ERASED = "erased"
    """The content of a withdrawn submission was removed, or all rows of one without an author."""
    CHANGED = "changed"
    """A row that results are computed from was added, changed or removed: a contest's times, a team, a result on hold."""
    RECLAIMED = "reclaimed"
    """A finished job's row was removed when its retention ended."""
    RESTORED = "restored"
    """A removed row was brought back as it was."""
    BASELINE = "baseline"
    """The whole row of a job that is older than the ledger."""
    UPGRADED = "upgraded"
    """A submission of the first release as it stood at the upgrade, and the places that its jobs got."""


OF_SUBMISSIONS = frozenset(
    {
        RecordType.AMENDED,
        RecordType.EXCLUDED,
        RecordType.INCLUDED,
        RecordType.WITHDRAWN,
        RecordType.ERASED,
        RecordType.UPGRADED,
    }
)
"""These records are about a submission. Their `job` is the submission's id."""
OF_ROWS = OF_SUBMISSIONS | {RecordType.CHANGED}
"""These records are not about a job. Their `job` is the id of the row that they are about."""


class Cause(StrEnum):
    """Why a `requeued` record sent a job back."""

    INFRASTRUCTURE = "infrastructure failure"
    UNDONE = "delivery undone"
    REVOKED = "runner revoked"
    OPERATOR = "returned by an operator"
    EXHAUSTED = "deliveries used up"
    SILENT = "contact with the runner was lost"
    KEY_REPLACED = "channel key replaced"
    FILE_MISSING = "the server cannot read one of its files"
    FILE_LOST = "given up for a lost file"


class Priority(IntEnum):
    """The priority classes, which order the jobs of different threads.

    The lowest number goes first.
    """

    URGENT = 0
    CONTEST = 1
    PRACTICE = 2
    REJUDGE = 3
    JURY = 4
