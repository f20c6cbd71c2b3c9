"""Queries about runners and jobs for the operators' pages.

Each is bounded for a queue of any size.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from itertools import compress
from typing import Any
from uuid import UUID

from django.conf import settings
from django.contrib.postgres.fields import ArrayField
from django.db import connection
from django.db.models import (
    BooleanField,
    Case,
    Count,
    Exists,
    F,
    Func,
    IntegerField,
    OuterRef,
    Q,
    QuerySet,
    Subquery,
    TextField,
    Value,
    When,
)
from django.db.models.functions import Coalesce

from config.shared.database import Clock, database_now
from config.shared.prepared import prepared
from judging.capacity.why_waiting import Squad, Squads
from judging.models import Job, LeaseToken
from judging.models.submissions import PRIVATE_WORK
from judging.rules.states import JobState
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE
from runners.models import BY_NAME, IS_FLEET, Runner, RunnerState

DEPTH_CAP = 1000
RUNNING_CAP = 50
QUIET = timedelta(minutes=10)
QUIET_CAP = 100
JUDGED_CAP = 20_000
GIVEN_UP_WITHIN = timedelta(days=1)
"""Older failed jobs may belong to a contest whose results are published."""
_PRIVATE_TYPES = ", ".join(f"'{name}'" for name in PRIVATE_WORK)
PRIVATE_LANES = f"SELECT id FROM judging_lane WHERE problem_type IN ({_PRIVATE_TYPES})"

# The subquery reads the clock once. A plain call would run for every row, and could use no index.
_COUNTS = f"""
SELECT (SELECT count(*) FROM (SELECT 1 FROM judging_job WHERE state = 'running' LIMIT 10001) r),
       count(*), judge_now()
FROM (SELECT state FROM judging_job WHERE finished_at > (SELECT judge_now()) - interval '1 hour'
      ORDER BY finished_at DESC LIMIT {JUDGED_CAP}) f
WHERE state = 'failed'
"""
# This is one statement, because a sample that was paused between two statements would misrepresent
# its group.
_GROUPS = """
SELECT u.id, u.kind, u.name, u.state, u.paused_at, u.tags, u.problem_types, u.external, u.features, u.fault, u.broken_languages,
    u.product, u.version, u.fleet_id, u.max_members, u.member_due_at, u.joined_at, u.registered_at, u.last_seen_at, judge_now() AS now, g.*,
    u.compilers, u.lacks_sandbox, judge_open_pools(coalesce(nullif(u.tags, '{{}}'), '{{default}}')) AS open_pools
FROM (
    SELECT workers, is_heard, has_successor, members_answering, max(granted) AS granted,
        array_agg(id::text) AS ids, array_agg(name) AS names, array_agg(room_mib) AS rooms
    FROM ({runners} OFFSET 0) runners
    GROUP BY kind, workers, is_heard, has_successor, members_answering, granted IS NULL) g
JOIN runners_runner u ON u.id = g.ids[1]::uuid ORDER BY u.name
"""


@dataclass(frozen=True, slots=True)
class RunnerGroup:
    """Runners of one kind that are equally busy or silent, and have the same number of workers.

    `sample` is any one of them, as if read `with_contact`. The three lists have the same order. A
    fleet is alone in its group.
    """

    sample: Any
    ids: list[str]
    names: list[str]
    rooms: list[int | None]

    def __len__(self) -> int:
        return len(self.ids)

    @property
    def workers(self) -> int:
        return len(self) * self.sample.workers

    @property
    def open_pools(self) -> frozenset[str]:
        """Return those of the runners' pools that are not paused."""
        return frozenset(self.sample.open_pools)

    def with_room(self, least_mib: int) -> RunnerGroup:
        """Leave out the runners that have declared less memory."""
        if not least_mib:
            return self
        is_large = [room is None or room >= least_mib for room in self.rooms]
        columns: list[list[Any]] = [self.ids, self.names, self.rooms]
        return RunnerGroup(self.sample, *(list(compress(column, is_large)) for column in columns))


@dataclass(frozen=True, slots=True)
class Counts:
    """Numbers of the whole site. `failed` covers the last hour."""

    running: int
    failed: int
    now: datetime


_OPEN_POOLS = "judge_open_pools(coalesce(nullif(%(expressions)s, '{}'), '{default}'))"


def with_contact(runners: QuerySet[Runner]) -> QuerySet[Any]:
    """Add to each runner the time, whether it `is_heard`, its `open_pools`, and the length of the lease that it holds.

    A fleet gets the number of its members that answer.
    """
    members = Func("id", *_silence_limits(), function="judge_members", output_field=IntegerField())
    runners = runners.annotate(members_answering=Case(When(IS_FLEET, then=members), default=0))
    runners = runners.annotate(is_heard=_is_heard()).annotate(has_successor=_has_successor())
    held = Job.objects.filter(runner=OuterRef("id"), state=JobState.RUNNING).order_by("-granted")
    runners = runners.annotate(open_pools=Func("tags", template=_OPEN_POOLS, output_field=ArrayField(TextField())))
    return runners.annotate(now=Clock(), granted=Subquery(held.values("granted")[:1]))


def _silence_limits() -> tuple[Value, Value]:
    return Value(settings.LIMITS.silent_after), Value(settings.LIMITS.connected_within)


def _is_heard() -> Func:
    return Func("id", "product", "last_seen_at", *_silence_limits(), function="judge_answers", output_field=BooleanField())


def _has_successor() -> Case:
    """Return whether a new key with the runner's name and pools came after its last contact.

    Return False if several of that name worked side by side: the key could replace any of them.
    """
    namesakes = Runner.objects.filter(name=OuterRef("name"), state=RunnerState.APPROVED).exclude(id=OuterRef("id"))
    later = namesakes.filter(registered_at__gt=OuterRef("last_seen_at"), tags=OuterRef("tags"))
    beside = namesakes.filter(
        registered_at__lte=OuterRef("last_seen_at"),
        last_seen_at__gte=OuterRef("registered_at"),
    )
    is_single = Q(fleet=None, state=RunnerState.APPROVED) & ~IS_FLEET
    # Check this first, because comparing each of a thousand runners with all others takes a
    # second.
    shared_names = Runner.objects.order_by().values("name").annotate(keys=Count("*")).filter(keys__gt=1).values("name")
    return Case(
        When(~Q(name__in=shared_names), then=False),
        When(is_heard=True, then=False),
        When(is_single & Exists(later) & ~Exists(beside), then=True),
        default=False,
    )


def answers(runner: Any) -> bool:
    """Return True if a runner that was read `with_contact` answers. Every page uses this rule."""
    if runner.is_fleet:
        return bool(runner.members_answering)
    return bool(runner.is_heard and runner.state != RunnerState.REVOKED)


def runner_groups() -> list[RunnerGroup]:
    """Return all runners but the revoked ones, with one row for each group."""
    runners = with_contact(Runner.objects.exclude(state=RunnerState.REVOKED).order_by())
    contact = ("is_heard", "has_successor", "members_answering", "granted")
    sql, values = runners.values("id", "name", "kind", "workers", "room_mib", *contact).query.sql_with_params()
    samples: Any = Runner.objects.raw(_GROUPS.format(runners=sql), values)
    return [RunnerGroup(sample, sample.ids, sample.names, sample.rooms) for sample in samples]


def squads(groups: Iterable[RunnerGroup] | None = None) -> Squads:
    """Count these runners, or all, by the work that they may judge."""
    found: dict[Squad, Any] = defaultdict(Counter)
    for group in runner_groups() if groups is None else groups:
        runner = group.sample
        squad = Squad(problem_types=frozenset(runner.problem_types), external=runner.external, pools=runner.pools)
        found[squad].update(dict.fromkeys(counted_as(runner), len(group)))
    return Squads(replace(squad, **counted) for squad, counted in found.items())


def counted_as(runner: Any) -> Iterator[str]:
    """Yield the fields of `Strength` in which a runner counts.

    A fleet counts only while it has no member.
    """
    if runner.is_fleet:
        yield from _fleet_counted_as(runner)
    elif has_gone(runner) or has_stopped_asking(runner):
        return
    elif runner.state == RunnerState.PENDING:
        yield "pending"
    elif runner.paused_at is not None:
        yield "paused"
    else:
        yield "approved"
        if answers(runner) and runner.why_unwell:
            yield "unwell"
        elif answers(runner):
            yield "connected"
            if runner.granted is None:
                yield "idle"


def _fleet_counted_as(fleet: Any) -> tuple[str, ...]:
    if answers(fleet):
        return ()
    if fleet.paused_at is not None:
        return ("paused",)
    return ("approved", "at_zero") if fleet.can_start(fleet.now) else ("approved",)


def has_gone(runner: Any) -> bool:
    """Return True for a silent runner that holds no job and is replaced. That is not a fault.

    A fleet replaces its members. Any other runner's name must have come back with a new key,
    as it does after a restore.
    """
    is_replaced = runner.fleet_id is not None or runner.has_successor
    return is_replaced and runner.granted is None and not answers(runner)


def has_stopped_asking(runner: Any) -> bool:
    """Return True for a pending key, read `with_contact`, whose approval would bring no runner."""
    return runner.state == RunnerState.PENDING and runner.last_seen_at is not None and not runner.is_heard


def asking_for_approval() -> QuerySet[Runner]:
    """Return the pending keys, except those that have stopped asking."""
    pending = Runner.objects.filter(state=RunnerState.PENDING)
    return pending.alias(is_heard=_is_heard()).filter(Q(last_seen_at=None) | Q(is_heard=True))


def earlier_namesakes(names: Iterable[Any]) -> QuerySet[Runner]:
    """Return the single runners with these names that a pending key may replace.

    An approved runner must be silent, or not have called since that key registered. A revoked
    runner must be the last of its name that was approved.
    """
    namesakes = Runner.objects.filter(name=OuterRef("name"))
    new_keys = namesakes.filter(state=RunnerState.PENDING, registered_at__gt=OuterRef("last_seen_at"))
    is_quiet = Q(state=RunnerState.APPROVED, has_successor=False) & (Q(is_heard=False) | Exists(new_keys))
    successors = namesakes.filter(approved_at__gt=OuterRef("approved_at"))
    is_revoked = Q(state=RunnerState.REVOKED, approved_at__isnull=False) & ~Exists(successors)
    runners = Runner.objects.filter(~IS_FLEET, name__in=names, fleet=None)
    return with_contact(runners).filter(is_quiet | is_revoked).order_by(BY_NAME, "id")


def given_up(runner: UUID | None = None) -> QuerySet[Job]:
    """Return the jobs that failed lately, and whose submissions have had no attempt since."""
    failed = Job.objects.filter(state=JobState.FAILED, finished_at__gt=database_now() - GIVEN_UP_WITHIN)
    if runner:
        leases = LeaseToken.objects.filter(job=OuterRef("id"), runner=runner)
        failed = failed.filter(Exists(leases.exclude(failure="")))
    last = failed.filter(attempt=F("submission__attempts"), submission__deleted_at=None)
    return last.exclude(lane__problem_type__in=[*PRIVATE_WORK, GENERATING_TYPE]).order_by("finished_at")


def counts() -> Counts:
    """Return the site's numbers, in one query."""
    with connection.cursor() as cursor:
        cursor.execute(_COUNTS)
        return Counts(*cursor.fetchone())


@prepared
def running() -> QuerySet[Job]:
    """Return the running jobs, in the order in which their leases expire."""
    held = Job.objects.filter(state=JobState.RUNNING).select_related("lane__problem", "submission", "runner")
    return held.annotate(now=Clock()).order_by("lease_until")[:RUNNING_CAP]


def quiet_leases(now: datetime) -> list[LeaseToken]:
    """Return the oldest live leases that have finished no test since their `moved_at`."""
    since = now - QUIET
    held = LeaseToken.objects.filter(ended_at=None, job__lease_until__gt=now, job__lane__external=False, runner__state=RunnerState.APPROVED)
    # Only the lease that `give_way` has noted excuses a job: the runner's other workers say nothing about it.
    passing = LeaseToken.objects.filter(
        Q(ended_at=None) | Q(ended_at__gt=since),
        ~Q(token=OuterRef("token")),
        runner=OuterRef("runner"),
        claimed_at=OuterRef("tested_at"),
    )
    quiet = held.annotate(moved_at=Coalesce("tested_at", "claimed_at")).filter(moved_at__lt=since)
    leases = quiet.filter(~Exists(passing)).select_related("job__lane", "runner")
    return list(leases.order_by("claimed_at")[:QUIET_CAP])
