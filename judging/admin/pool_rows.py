"""Health's row for each pool, with a tile for each runner."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

from judging.health.alerts import Alert
from judging.health.coverage import COMING_CONTESTS, ExpectedWork
from judging.health.fallback_pools import fallback_notes
from judging.health.needs import Need, present_needs
from judging.health.pool_alerts import BEHIND
from judging.health.pools import PoolState, pool_states
from judging.health.runner_states import add_jobs, by_name, state_of, status_of
from judging.health.spare_runners import Offer
from judging.health.stalled_jobs import mark_stalled
from judging.health.survey import Survey
from judging.health.work_alerts import MOST_OFFERS
from judging.queue.fallbacks import fallback_names
from judging.text import listed
from runners.models import BY_NAME, Pool, Runner, RunnerState

MOST_ROWS = 20
MOST_TILES, MOST_TILES_WHEN_FOLDED = 24, 6
AS_COUNTED = ("state", "paused_at", "fault", "is_heard", "granted", "members_answering", "now")
"""A tile takes these from the read that its row counts. A second read could differ."""
TONES = ("bad", "warn", "good", "off")


@dataclass(slots=True)
class PoolRow:
    """`pk` is None for a pool without a page. `cause` says why some of its jobs cannot be claimed."""

    name: str
    pk: int | None
    state: PoolState
    contests: str
    cause: str
    tone: str
    need: Need | None = None
    uncounted: str = ""
    """The titles of the work that has no forecast."""
    need_tone: str = ""
    offer: Offer | None = None
    fallback_note: str = ""
    tiles: list[Any] = field(default_factory=list)


def pool_rows(survey: Survey, alerts: Sequence[Alert]) -> list[PoolRow]:
    """Return the pools that have runners, jobs or a contest, the worst first."""
    states = pool_states(survey)
    contests = defaultdict(list)
    for work in survey.expected:
        for pool in work.pools:
            contests[pool].append(work.title)
    coming = defaultdict(list)
    for title, pools in (contest for find in COMING_CONTESTS for contest in find()):
        for pool in pools:
            coming[pool].append(f"{title} (not begun)")
    blocked = {pool: heap for heap in reversed(survey.heaps) if heap.wait.lasting for pool in heap.wait.need.pools}
    alarming = {lane for alert in alerts if alert.red and alert.waiting for lane in alert.concerns}
    stalled = {pool for heap in survey.heaps if heap.lane in alarming for pool in heap.wait.need.pools}
    pages = {}
    helping = defaultdict(list)
    for name, pk, fallback in Pool.objects.order_by(BY_NAME).values_list("name", "pk", "fallback__name"):
        pages[name] = pk
        helping[fallback].append(f"fallback of {name}")
    needs = survey.once(present_needs)

    rows = []
    for name in dict.fromkeys([*pages, *states, *contests]):
        if name in states or name in contests:
            state = states[name]
            cause = blocked[name].wait.first.words if name in blocked else _why_unknown(state)
            tone = "bad" if name in stalled else _tone_of(name, state, alerts, is_needed=name in contests)
            if cause and tone != "bad":
                tone = "warn"
            titles = listed([*(contests[name] or coming[name]), *helping[name]], most=2)
            row = PoolRow(name, pages.get(name), state, titles, cause, tone)
            if need := needs.of_pool(name):
                _add_need(row, need, needs.uncounted(name))
            rows.append(row)
    # By whole minutes, so that rows do not swap places under the pointer.
    rows.sort(key=lambda row: (TONES.index(row.tone), -((row.state.wait or 0) // 60)))
    return rows


def _why_unknown(state: PoolState) -> str:
    """Return why a pool whose jobs can be claimed has no expected wait."""
    if state.is_stuck:
        return "Its runners make no progress."
    return "Its runners are busy with another pool." if state.is_crowded_out and state.backlog.jobs else ""


def _add_need(row: PoolRow, need: Need, uncounted: list[ExpectedWork]) -> None:
    row.need, row.need_tone = need, need.tone
    row.uncounted = listed((work.title for work in uncounted), most=2)
    if need.tone == "good" and any(work.is_urgent for work in uncounted):
        row.need_tone = "warn"
    row.tone = min(row.tone, row.need_tone or "off", key=TONES.index)


def with_offers(rows: list[PoolRow], survey: Survey) -> list[PoolRow]:
    """Give the worst rows that lack workers their offers, and all of them what their fallback does."""
    short = [(row, row.need) for row in rows if row.need and row.need.lacking]
    for row, need in short[:MOST_OFFERS]:
        row.offer = need.offer
    if short and fallback_names():
        notes = fallback_notes([[work.lane for work in need.works] for _, need in short], survey.covers)
        for (row, _), note in zip(short, notes, strict=True):
            row.fallback_note = note
    return rows


def _tone_of(pool: str, state: PoolState, alerts: Sequence[Alert], *, is_needed: bool) -> str:
    for alert in alerts:
        if alert.kind is BEHIND and alert.subject == pool:
            return "bad" if alert.red else "warn"
    if is_needed or state.backlog.jobs or state.counts["busy"]:
        if not state.working:
            return "bad"
        return "warn" if state.counts["away"] or state.counts["unwell"] else "good"
    return "off"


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
