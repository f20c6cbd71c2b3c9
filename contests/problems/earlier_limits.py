"""Find the verdicts that were given under other limits, or another configuration, than the problem has now."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import datetime
from typing import Any
from uuid import UUID

from django.db.models import Func, OuterRef, Q, Subquery
from django.db.models.functions import Coalesce, Lower
from django.db.models.lookups import GreaterThanOrEqual, In, LessThan

from contests.models import ContestSubmission
from contests.problems.earlier_code import results_of_other_code
from contests.problems.own_types import is_own_type
from contests.problems.statements import Statement, statement_of
from contests.problems.time_factors import factors_in_effect
from contests.standings.points import SCALED
from judging.errors import StorageUnavailable
from judging.json_documents import read_object
from judging.models import LeaseToken, LedgerRecord, ProblemVersion, facts_of
from judging.rules.states import RecordType
from runners.agent.packages.fact_records import Limits
from runners.agent.rules.language_table import languages
from runners.agent.rules.languages import Language
from runners.agent.rules.limits import FACTORS, read_allowance
from runners.agent.rules.validation import Reading

Change = tuple[datetime, Mapping[str, Any]]
"""When a contest's configuration of a problem changed, and the ledger's data of that."""

COMPARED_APART = frozenset({"limits", "overrideLimits", FACTORS})
WITHOUT_EFFECT = frozenset({"languages", "allTests", SCALED})
"""These members of a configuration change no verdict."""

CHANGES = LedgerRecord.objects.filter(type=RecordType.CHANGED, data__table="configuration")
"""Their thread is the lane."""

_LEASE = LeaseToken.objects.filter(token=OuterRef("result__token")).order_by()
CLAIMED_AT = Coalesce(Subquery(_LEASE.values("claimed_at")), "result__created_at")
"""When the runner of a row's `result` was told the limits. Old leases are pruned."""


def judged_otherwise(judged: Sequence[ContestSubmission], present: Mapping[UUID, ProblemVersion]) -> set[UUID]:
    """Return the ids of these submissions that were claimed while the contest had another limit, or other code."""
    lanes = {sent.lane_id for sent in judged} & present.keys()
    versions = {lane: present[lane] for lane in lanes}
    ids = [sent.id for sent in judged]
    in_other_times = results_with_other_limit(versions) | results_of_other_code(versions, ids)
    if not in_other_times:
        return set()
    found = ContestSubmission.objects.filter(in_other_times, id__in=ids)
    return set(found.values_list("id", flat=True))


def results_with_other_limit(present: Mapping[UUID, ProblemVersion], claimed_at: Func = CLAIMED_AT) -> Q:
    """Return the condition for rows of these lanes that were claimed under another limit. It is empty if there was none."""
    records = CHANGES.filter(thread__in=list(present))
    changes: dict[UUID, list[Change]] = defaultdict(list)
    for lane, at, data in records.order_by("thread", "n").values_list("thread", "at", "data"):
        changes[lane].append((at, data))

    in_other_times = Q()
    for lane, of_lane in changes.items():
        for period in _periods_with_other_limit(lane, of_lane, present[lane], claimed_at):
            in_other_times |= Q(lane=lane) & period
    return in_other_times


def _periods_with_other_limit(
    lane: UUID,
    changes: Sequence[Change],
    version: ProblemVersion,
    claimed_at: Func,
) -> Iterator[Q]:
    """Yield the conditions for claims of those times. Without a time limit, nothing was judged."""
    now = _limits(changes[-1][1]["now"], version)
    since = Q()
    for at, data in changes:
        then = _limits(data["was"], version)
        was_judged = then["timeMs"] or not needs_time_limit(version)
        if was_judged and then != now:
            spared = [one for one in languages() if _limits_in(one, then) == _limits_in(one, now)]
            yield since & Q(LessThan(claimed_at, at)) & _in_other_language(lane, spared)
        since = Q(GreaterThanOrEqual(claimed_at, at))


def _in_other_language(lane: UUID, spared: Sequence[Language]) -> Q:
    """Return the condition that a row's submission names none of these languages."""
    if not spared:
        return Q()
    names = [name for language in spared for name in (language.id, *language.names)]
    sent = ContestSubmission.objects.filter(In(Lower("language"), names), lane=lane)
    return ~Q(submission__in=sent.values("id"))


def _limits(row: Mapping[str, str] | None, version: ProblemVersion) -> dict[str, object]:
    """Return the limits under a configuration. Repeating a general limit of the package changes nothing."""
    config = read_object((row or {}).get("config") or "")
    facts = facts_of(version)
    limits = (facts.limits if facts else Limits()).under(config)
    output = _members(config.get("limits")).get("outputBytes")
    statement = Statement()
    # A package that cannot be opened now must not stop a page.
    with suppress(OSError, StorageUnavailable):
        if output or FACTORS in config:
            statement = statement_of(version)
    return {
        "timeMs": limits.time_ms,
        "memoryBytes": limits.memory_bytes,
        "outputBytes": None if output == statement.output_bytes else output,
        "overrideLimits": config.get("overrideLimits") or None,
        FACTORS: factors_in_effect(statement, config),
        "others": {name: value for name, value in config.items() if name not in COMPARED_APART | WITHOUT_EFFECT},
    }


def judge_alike(one: str, other: str, version: ProblemVersion) -> bool:
    """Return True if two configurations give a version the same verdicts."""
    return one == other or _limits({"config": one}, version) == _limits({"config": other}, version)


def needs_time_limit(version: ProblemVersion) -> bool:
    """Return True if nothing is judged by a version until its contest gives it a time limit."""
    facts = facts_of(version)
    return facts.needs_time_limit if facts else not is_own_type(version.problem.problem_type)


def _limits_in(language: Language, limits: dict[str, object]) -> dict[str, object]:
    """Return one language's limits."""
    own = read_allowance({"overrideLimits": limits["overrideLimits"]}, Reading()).own_limits(language)
    # They are kept apart too: unlike the general limits, they replace those of a group.
    return limits | own | {"overrideLimits": own, FACTORS: _members(limits[FACTORS]).get(language.id)}


def _members(value: object) -> dict[str, object]:
    return dict(value) if isinstance(value, dict) else {}
