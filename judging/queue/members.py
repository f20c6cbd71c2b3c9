"""join, leave, forget_gone: runners come into a fleet and go, without an operator."""

from collections.abc import Collection
from contextlib import suppress
from typing import Any
from uuid import UUID

from django.conf import settings
from django.db import IntegrityError
from django.db.models import BooleanField, Exists, F, OuterRef, Q, QuerySet
from django.db.models.expressions import RawSQL

from config.shared.database import Clock
from judging.errors import (
    FleetForeign,
    FleetFull,
    JobStateWrong,
    LeaseStale,
    NotAMember,
    NotFound,
    RunnerRevoked,
    StorageBusy,
)
from judging.models import Job, RunnerAttachment
from judging.queue.claim import undo_delivery
from judging.queue.fleets import lock_by_token
from judging.queue.release import release
from judging.rules.states import JobState
from judging.transactions import one_read, one_transaction
from runners import keys
from runners.models import BearerToken, ChannelKey, Runner, RunnerState
from runners.registration import Introduction, prove

IN_A_SWEEP = 200
_LEAVING_TRIES = 3
_ANSWERS = "judge_answers(runners_runner.id, runners_runner.product, runners_runner.last_seen_at, %s, %s)"


def answering() -> RawSQL:
    """Return the condition that a runner answers, for the outermost query on runners."""
    limits = settings.LIMITS
    return RawSQL(_ANSWERS, (limits.silent_after, limits.connected_within), BooleanField())


def join(said: Introduction, *, token: str) -> Runner:
    """Approve a key as a member of the token's fleet, with the fleet's pools. A known key must sign its challenge.

    Raises what `register` raises, FleetTokenWrong, FleetRevoked, FleetForeign, FleetFull.
    """
    raw = said.key()
    fingerprint = keys.fingerprint(raw)
    same_key = Runner.objects.filter(fingerprint=fingerprint)
    with one_read():
        is_known = same_key.exists()
        if is_known:
            prove(said, raw, fingerprint)
    # Reading the declaration takes a while, and all who join wait for one lock.
    declared, own = said.declared(), said.refreshed()
    try:
        with one_transaction():
            fleet = lock_by_token(token)
            known = same_key.select_for_update().first() if is_known else None
            if known is None or _is_newcomer(known, fleet):
                _make_room(fleet)
                own |= _decisions_of(fleet)
            if known is None:
                member = Runner.objects.create(fingerprint=fingerprint, public_key=raw, **own)
            else:
                same_key.update(**own)
                member = same_key.get()
            Runner.objects.filter(id=fleet.id).update(**declared, joined_at=Clock(), member_due_at=None)
    except IntegrityError as error:
        # Another call has registered this key meanwhile. The next try must sign.
        raise StorageBusy from error
    return member


def _is_newcomer(known: Runner, fleet: Runner) -> bool:
    """Return True for a key that waits for approval, False for a member. Raises RunnerRevoked, FleetForeign."""
    if known.state == RunnerState.REVOKED:
        raise RunnerRevoked
    if known.state == RunnerState.APPROVED and known.fleet_id != fleet.id:
        raise FleetForeign
    return known.state == RunnerState.PENDING


def _decisions_of(fleet: Runner) -> dict[str, Any]:
    return {
        "fleet": fleet,
        "state": RunnerState.APPROVED,
        "approved_at": Clock(),
        "tags": fleet.tags,
        "paused_at": fleet.paused_at,
        "paused_reason": fleet.paused_reason,
        "paused_by": fleet.paused_by,
    }


def _make_room(fleet: Runner) -> None:
    """Raise FleetFull unless the locked fleet can take one more. A killed member must not keep its replacement out."""
    assert fleet.max_members is not None
    members = Runner.objects.filter(fleet=fleet, state=RunnerState.APPROVED)
    if members.count() < fleet.max_members:
        return
    _forget(fleet.id, members.exclude(answering()))
    if members.count() >= fleet.max_members:
        raise FleetFull(f"The fleet {fleet.name} has reached its largest size of {fleet.max_members}.")


def leave(member: UUID) -> None:
    """Forget a member that signs off. A job that it still holds goes back as after a release. Raises NotAMember."""
    own = Runner.objects.filter(id=member, state=RunnerState.APPROVED)
    for _ in range(_LEAVING_TRIES):
        with one_transaction():
            row = own.only("fleet").first()
            if row is None:
                return
            if row.fleet_id is None:
                raise NotAMember
            if _forget(row.fleet_id, own):
                return
            # A claim of its own that still waits must not get the job again.
            BearerToken.objects.filter(runner=member).delete()
            ChannelKey.objects.filter(runner=member).delete()
            held = list(_held().filter(runner=member).values_list("id", "token", "heard"))
        for job, token, is_heard in held:
            _give_back(job, token=token, member=member, is_heard=is_heard)


def _give_back(job: UUID, *, token: UUID | None, member: UUID, is_heard: bool) -> None:
    assert token is not None
    if not is_heard:
        undo_delivery(job, token=token)
        return
    # The job may have ended meanwhile.
    with suppress(LeaseStale, JobStateWrong, NotFound):
        release(job, token=token, runner=member)


def forget_gone() -> int:
    """Forget the members that have long been silent and hold no job, and return their number.

    A member that was revoked alone stays, or its key could join again.
    """
    is_silent = Q(last_seen_at__lt=Clock() - settings.LIMITS.member_gone)
    may_go = Q(state=RunnerState.APPROVED) | Q(fleet__state=RunnerState.REVOKED)
    gone = Runner.objects.filter(is_silent, may_go, fleet__isnull=False)
    with one_read():
        fleets = set(gone.values_list("fleet", flat=True))
    forgotten = 0
    for fleet in fleets:
        with one_transaction():
            forgotten += _forget(fleet, gone.filter(fleet=fleet))
    return forgotten


def _held() -> QuerySet[Job]:
    """Return the running jobs that need their runner. One whose outcome is stored does not."""
    return Job.objects.filter(state=JobState.RUNNING, outcome=None)


def _forget(fleet: UUID, members: QuerySet[Runner]) -> int:
    """Remove those of these members that hold no job, and return their number. Runs in the caller's transaction."""
    list(Runner.objects.select_for_update(no_key=True).filter(id=fleet).values_list("id"))
    without_job = ~Exists(_held().filter(runner=OuterRef("id")))
    # FOR UPDATE waits for a claim that is under way, so only a later statement is sure to see its job.
    candidates = members.filter(without_job).select_for_update(of=["self"]).order_by("id")
    locked = list(candidates.values_list("id", flat=True)[:IN_A_SWEEP])
    jobs_done = dict(Runner.objects.filter(without_job, id__in=locked).values_list("id", "jobs_done"))
    if not jobs_done:
        return 0
    _pass_on_files(jobs_done.keys(), fleet)
    if judged := sum(jobs_done.values()):
        Runner.objects.filter(id=fleet).update(jobs_done=F("jobs_done") + judged)
    Runner.objects.filter(id__in=list(jobs_done)).delete()
    return len(jobs_done)


def _pass_on_files(members: Collection[UUID], fleet: UUID) -> None:
    """Give the fleet the files that members sent about themselves. As with any runner, one replaces that of the same name."""
    for attachment in RunnerAttachment.objects.filter(runner__in=members).order_by("created_at"):
        RunnerAttachment.objects.filter(runner=fleet, name=attachment.name).delete()
        RunnerAttachment.objects.filter(id=attachment.id).update(runner=fleet)
