"""Health's row for each pool, with a tile for each runner."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any
from uuid import UUID

from judging.admin.pool_status import PoolStatus, pool_status
from judging.alerts.checks.work.offers import MOST_OFFERS
from judging.alerts.kinds import Alert, Level
from judging.capacity import COMING_CONTESTS, ExpectedWork, Survey, state_of
from judging.capacity.pools import PoolState
from judging.capacity.queries import runner_groups
from judging.capacity.runner_states import by_name, present, status_of
from judging.capacity.stalls import mark_stalled
from judging.capacity.waits import Heap
from judging.models import Job
from judging.models.submissions import PRIVATE_WORK
from judging.rules.states import JobState
from judging.text import listed, roughly
from runners.models import BY_NAME, Pool, Runner, RunnerState

MOST_ROWS = 20
MOST_TILES, MOST_TILES_WHEN_FOLDED = 24, 6
AS_COUNTED = ("state", "paused_at", "fault", "version", "is_heard", "granted", "members_answering", "open_pools", "now")
"""A tile takes these from the read that its row counts. A second read could differ."""
TONES = ("bad", "warn", "good", "off")


@dataclass(slots=True)
class PoolRow:
    """`pk` is None for a pool without a page. `note` is what its status leaves out."""

    name: str
    pk: int | None
    state: PoolState
    contests: str
    status: PoolStatus
    note: str = ""
    offer: Any = None
    tiles: list[Any] = field(default_factory=list)

    @classmethod
    def unused(cls, pool: Pool) -> PoolRow:
        return cls(pool.name, pool.pk, PoolState(), "", PoolStatus(Level.FINE, "off", "No runner takes jobs."))

    @property
    def needs_summary(self) -> bool:
        """Return False if the state has counted the runners, and each has a tile."""
        is_counted = not self.status.alert or self.status.level is Level.SHORT
        has_all_tiles = len(self.tiles) == sum(map(len, self.state.groups))
        return not (self.state.working and is_counted and has_all_tiles)


def pool_rows(survey: Survey, alerts: Sequence[Alert]) -> list[PoolRow]:
    """Return the pools that have runners, jobs or a contest, the worst first."""
    states, balances = survey.pools, survey.balances
    contests, lanes = defaultdict(list), _lanes_by_pool(survey)
    for work in survey.expected:
        for pool in work.pools:
            contests[pool].append(work.title)
    coming = defaultdict(list)
    for title, pools in (contest for find in COMING_CONTESTS for contest in find()):
        for pool in pools:
            coming[pool].append(f"{title} (not begun)")
    blocked = {pool: heap for heap in reversed(survey.heaps) if heap.wait.lasting for pool in heap.wait.route.pools}
    pages = {}
    helping = defaultdict(list)
    for name, pk, fallback in Pool.objects.order_by(BY_NAME).values_list("name", "pk", "fallback__name"):
        pages[name] = pk
        helping[fallback].append(f"fallback of {name}")

    rows = []
    about_work = [alert for alert in alerts if alert.pools or alert.waiting]
    for name in dict.fromkeys([*pages, *states, *contests]):
        if name in states or name in contests:
            balance = balances.of_pool(name)
            status = pool_status([name], lanes[name], balance, about_work, survey)
            titles = listed([*(contests[name] or coming[name]), *helping[name]], most=2)
            row = PoolRow(name, pages.get(name), states[name], titles, status)
            if not status.alert:
                _add_note(row, blocked.get(name), balances.uncounted(name) if balance else [])
            rows.append(row)
    # By whole minutes, so that rows do not swap places under the pointer.
    rows.sort(key=lambda row: (TONES.index(row.status.tone), -row.status.level, -((row.state.wait or 0) // 60)))
    return rows


def _lanes_by_pool(survey: Survey) -> dict[str, set[UUID]]:
    """Return the lanes that have waiting jobs, or a contest that runs or soon begins."""
    expected = [(work.lane, work.pools) for work in survey.without_idle_trials(survey.expected)]
    waiting = [(heap.lane, heap.wait.route.pools) for heap in survey.heaps]
    lanes = defaultdict(set)
    for lane, pools in [*expected, *waiting]:
        for pool in pools:
            lanes[pool].add(lane)
    return lanes


def _add_note(row: PoolRow, blocked: Heap | None, uncounted: list[ExpectedWork]) -> None:
    """Take the green from a row whose state does not tell everything."""
    if blocked:
        row.note = blocked.wait.first.words
    elif titles := listed((work.title for work in uncounted if work.is_urgent), most=2):
        row.note = f"The forecast does not count {titles}."
    if row.note:
        row.status.tone = min(row.status.tone, "warn", key=TONES.index)


def with_offers(rows: list[PoolRow]) -> list[PoolRow]:
    """Give the rows their offers. Those that no alert has made cost queries, so only the worst rows get one."""
    unmade = [row for row in rows if row.status.balance]
    for row in [*(row for row in rows if row.status.alert), *unmade[:MOST_OFFERS]]:
        row.offer = row.status.offer
    return rows


def with_tiles(rows: list[PoolRow]) -> list[PoolRow]:
    """Give the rows that Health shows their tiles, in two queries."""
    shown = [(row, _ids_of_tiles(row.state)) for row in rows[:MOST_ROWS]]
    samples = {key: group.sample for row, _ in shown for group in row.state.groups for key in group.ids}
    wanted = Runner.objects.filter(id__in={key for _, ids in shown for key in ids if key in samples})
    runners: dict[str, Any] = {str(runner.id): runner for runner in wanted}
    for key, runner in runners.items():
        for name in AS_COUNTED:
            setattr(runner, name, getattr(samples[key], name))
        runner.status, runner.standing = status_of(runner), state_of(runner)
    mark_stalled(runners.values(), [stall for row, _ in shown for stall in row.state.stalls])
    add_jobs(list(runners.values()))
    for row, ids in shown:
        row.tiles.extend(runners[key] for key in ids if key in runners)
    return rows


def _ids_of_tiles(state: PoolState) -> list[str]:
    """A fleet stands for its members. A large pool shows only fleets, and the runners that need a person."""
    groups = [group for group in state.groups if group.sample.fleet_id is None]
    if sum(map(len, groups)) <= MOST_TILES:
        return list(by_name(groups))
    unusual = by_name(group for group in groups if _is_unusual(group.sample))
    stalled = [str(stall.lease.runner_id) for stall in state.stalls]
    pending_first = sorted(unusual, key=lambda key: unusual[key].state != RunnerState.PENDING)
    return list(dict.fromkeys([*stalled, *pending_first]))[:MOST_TILES_WHEN_FOLDED]


def _is_unusual(runner: Any) -> bool:
    return runner.is_fleet or runner.lacks_sandbox or status_of(runner) not in {"busy", "idle"}


def add_jobs(runners: Sequence[Any]) -> None:
    """Give each runner the name and age of the oldest `job` that it holds."""
    by_id = {runner.id: runner for runner in runners}
    held = Job.objects.filter(state=JobState.RUNNING, runner__in=by_id).order_by("-claimed_at")
    for holder, number, problem_type, claimed_at in held.values_list("runner", "submission__number", "lane__problem_type", "claimed_at"):
        name = PRIVATE_WORK.get(problem_type, f"s{number}")
        runner = by_id[holder]
        runner.job = f"{name} · {roughly((runner.now - claimed_at).total_seconds())}"


def summary_of_all_runners() -> str:
    return PoolState(present(runner_groups())).summary
