"""Find the verdicts that were given under another time limit than the problem has now."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from typing import Any
from uuid import UUID

from django.db.models import Q

from contests.models import ContestSubmission
from judging.json_documents import read_object
from judging.models import LedgerRecord, ProblemVersion, facts_of
from judging.rules.states import RecordType
from runners.agent.packages.fact_records import Limits

Change = tuple[datetime, Mapping[str, Any]]
"""When a contest's configuration of a problem changed, and the ledger's data of that."""


def judged_with_other_limit(judged: Sequence[ContestSubmission], present: Mapping[UUID, ProblemVersion]) -> set[UUID]:
    """Return the ids of these submissions whose results came while the contest had another limit. Mostly one query."""
    lanes = {sent.lane_id for sent in judged} & present.keys()
    in_other_times = results_with_other_limit({lane: present[lane] for lane in lanes})
    if not in_other_times:
        return set()
    found = ContestSubmission.objects.filter(in_other_times, id__in=[sent.id for sent in judged])
    return set(found.values_list("id", flat=True))


def results_with_other_limit(present: Mapping[UUID, ProblemVersion]) -> Q:
    """Return the condition for rows of these lanes whose `result` came under another limit. It is empty if there was none."""
    records = LedgerRecord.objects.filter(thread__in=list(present), type=RecordType.CHANGED, data__table="configuration")
    changes: dict[UUID, list[Change]] = defaultdict(list)
    for lane, at, data in records.order_by("thread", "n").values_list("thread", "at", "data"):
        changes[lane].append((at, data))

    in_other_times = Q()
    for lane, of_lane in changes.items():
        facts = facts_of(present[lane])
        for period in _periods_with_other_limit(of_lane, facts.limits if facts else Limits()):
            in_other_times |= Q(lane=lane) & period
    return in_other_times


def _periods_with_other_limit(changes: Sequence[Change], own: Limits) -> Iterator[Q]:
    """Yield the conditions for results of those times. Without any limit, nothing was judged."""
    now = _time_limit(changes[-1][1]["now"], own)
    since = Q()
    for at, data in changes:
        if _time_limit(data["was"], own) not in {None, now}:
            yield since & Q(result__created_at__lt=at)
        since = Q(result__created_at__gte=at)


def _time_limit(row: Mapping[str, str] | None, own: Limits) -> int | None:
    config = (row or {}).get("config") or ""
    return own.under(read_object(config)).time_ms
