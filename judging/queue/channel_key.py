"""replace_channel_key, add_channel_runner: an operator gives a runner its key for the channel."""

from collections.abc import Iterable
from uuid import UUID

from judging.errors import NotFound, RunnerNotApproved
from judging.models import Job
from judging.notify import Concerns, announce
from judging.queue.lock import lock_job
from judging.rules.states import Cause, JobState, RecordType
from judging.text import storable
from judging.transactions import one_read, one_transaction
from runners import channel_keys
from runners.models import Runner, RunnerState


def replace_channel_key(runner: UUID, *, by: str) -> str:
    """A new key, told this once. Whoever is connected by an older one is cut off, and what it holds goes back at once.

    Raises NotFound, RunnerNotApproved. The key changes in a transaction of its own, before the jobs are taken: from
    that commit on the old one claims nothing. A crash in between leaves the jobs to their leases.
    """
    key, replaced = _replace(runner)
    if replaced:
        on_channel = Job.objects.filter(runner=runner, state=JobState.RUNNING, channel=True)
        with one_read():
            held = list(on_channel.values_list("id", flat=True))
        for job in held:
            _take_back(job, runner=runner, by=by)
    return key


def renew_channel_key(member: UUID) -> str:
    """Return a new key for a member that registers. It keeps its job, whose result it may have kept through a restart."""
    key, _ = _replace(member)
    return key


def _replace(runner: UUID) -> tuple[str, bool]:
    with one_transaction():
        row = Runner.objects.select_for_update().filter(id=runner).first()
        if row is None or row.is_fleet:
            raise NotFound
        if row.state != RunnerState.APPROVED:
            raise RunnerNotApproved
        announce(Concerns(runner))
        return channel_keys.replace(row)


def add_channel_runner(name: str, *, problem_types: Iterable[str], tags: Iterable[str]) -> tuple[UUID, str]:
    """An approved runner that only ever speaks on the channel, with its key, told this once. Raises TagsCount, TagsLength."""
    with one_transaction():
        row = channel_keys.add_runner(storable(name), problem_types=problem_types, tags=tags)
        key, _ = channel_keys.replace(row)
    return row.id, key


def _take_back(job: UUID, *, runner: UUID, by: str) -> None:
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        if row.runner == runner and row.channel and row.outcome is None:
            locked.move(job, RecordType.REQUEUED, actor=by, cause=Cause.KEY_REPLACED, token=str(row.token))
            locked.returned(job, actor=by)
            locked.write()
