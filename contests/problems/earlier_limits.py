"""Find the verdicts that were given under other limits than the problem has now."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from typing import Any
from uuid import UUID

from django.db.models import Func, OuterRef, Q, Subquery
from django.db.models.functions import Coalesce
from django.db.models.lookups import GreaterThanOrEqual, LessThan

from contests.models import ContestSubmission
from judging.json_documents import read_object
from judging.models import Delivery, LedgerRecord, ProblemVersion, facts_of
from judging.rules.states import RecordType
from runners.agent.packages.fact_records import Limits

Change = tuple[datetime, Mapping[str, Any]]
"""When a contest's configuration of a problem changed, and the ledger's data of that."""

_LEASE = Delivery.objects.filter(token=OuterRef("result__token")).order_by()
CLAIMED_AT = Coalesce(Subquery(_LEASE.values("claimed_at")), "result__created_at")
"""When the runner of a row's `result` was told the limits. Old leases are pruned."""


def judged_with_other_limit(judged: Sequence[ContestSubmission], present: Mapping[UUID, ProblemVersion]) -> set[UUID]:
    """Return the ids of these submissions that were claimed while the contest had another limit. Mostly one query."""
    lanes = {sent.lane_id for sent in judged} & present.keys()
    in_other_times = results_with_other_limit({lane: present[lane] for lane in lanes})
    if not in_other_times:
        return set()
    found = ContestSubmission.objects.filter(in_other_times, id__in=[sent.id for sent in judged])
    return set(found.values_list("id", flat=True))


def results_with_other_limit(present: Mapping[UUID, ProblemVersion], claimed_at: Func = CLAIMED_AT) -> Q:
    """Return the condition for rows of these lanes that were claimed under another limit. It is empty if there was none."""
    records = LedgerRecord.objects.filter(thread__in=list(present), type=RecordType.CHANGED, data__table="configuration")
    changes: dict[UUID, list[Change]] = defaultdict(list)
    for lane, at, data in records.order_by("thread", "n").values_list("thread", "at", "data"):
        changes[lane].append((at, data))

    in_other_times = Q()
    for lane, of_lane in changes.items():
        facts = facts_of(present[lane])
        for period in _periods_with_other_limit(of_lane, facts.limits if facts else Limits(), claimed_at):
            in_other_times |= Q(lane=lane) & period
    return in_other_times


def _periods_with_other_limit(changes: Sequence[Change], own: Limits, claimed_at: Func) -> Iterator[Q]:
    """Yield the conditions for claims of those times. Without a time limit, nothing was judged."""
    now = _limits(changes[-1][1]["now"], own)
    since = Q()
    for at, data in changes:
        then = _limits(data["was"], own)
        if then["timeMs"] and then != now:
            yield since & Q(LessThan(claimed_at, at))
        since = Q(GreaterThanOrEqual(claimed_at, at))


def _limits(row: Mapping[str, str] | None, own: Limits) -> dict[str, object]:
    """Return the limits under a configuration. Repeating the package's time or memory changes nothing."""
    config = read_object((row or {}).get("config") or "")
    limits, said = own.under(config), config.get("limits")
    return {
        "timeMs": limits.time_ms,
        "memoryBytes": limits.memory_bytes,
        "outputBytes": said.get("outputBytes") if isinstance(said, dict) else None,
        "overrideLimits": config.get("overrideLimits") or None,
    }
