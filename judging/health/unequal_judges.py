"""The code with which the connected runners judge each type, and the alert if it differs."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from django.conf import settings

from config.shared.database import Clock
from judging.health.alerts import Alert, Kind, Mend, source
from judging.health.survey import Survey
from judging.models import Lane
from judging.queue.fallbacks import fallback_names
from judging.rules.judge_code import short_digest
from judging.text import listed
from runners.abilities import machine_document
from runners.agent.problem_types import IMAGE_TYPE, PROBLEM_TYPES
from runners.models import Runner, RunnerState, pools_of

UNEQUAL_JUDGES = Kind("unequal-judges", Mend.RUNNERS, "verdicts-are-wrong-or-vary")


class DeclaredJudge(NamedTuple):
    runner_name: str
    pools: frozenset[str]
    digest: str


def declared_judges() -> dict[str, list[DeclaredJudge]]:
    """Return them by problem type. A runner without a digest is left out."""
    runners = Runner.objects.filter(
        state=RunnerState.APPROVED,
        paused_at=None,
        last_seen_at__gt=Clock() - settings.LIMITS.connected_within,
    ).exclude(problem_types__contained_by=[*PROBLEM_TYPES, IMAGE_TYPE])
    one_of_each_kind = runners.order_by("kind", "-name").distinct("kind").values("id")
    rows = Runner.objects.filter(id__in=one_of_each_kind).order_by("name").values_list("name", "tags", "problem_types", "machine")
    found = defaultdict(list)
    for name, tags, problem_types, machine in rows:
        digests = machine_document(machine).get("judges")
        if not isinstance(digests, dict):
            continue
        for problem_type in problem_types:
            if digest := short_digest(digests.get(problem_type)):
                found[problem_type].append(DeclaredJudge(name, frozenset(pools_of(tags)), digest))
    return found


def digests_in(pools: Sequence[str], judges: Iterable[DeclaredJudge]) -> set[str]:
    return {judge.digest for judge in judges if not judge.pools.isdisjoint(pools)}


@source("the judges' code", UNEQUAL_JUDGES)
def of_judges(_survey: Survey) -> Iterator[Alert]:
    for problem_type, judges in sorted(declared_judges().items()):
        holders = {judge.digest: judge.runner_name for judge in judges}
        if len(holders) == 1:
            continue
        lanes = Lane.objects.filter(problem_type=problem_type).values_list("id", "pools")
        fallbacks = fallback_names()
        judging = {lane: [*pools, *(fallbacks[pool] for pool in pools if pool in fallbacks)] for lane, pools in lanes}
        mixed = [lane for lane, pools in judging.items() if len(digests_in(pools, judges)) > 1]
        having = [f"{name} has {digest:.8}" for digest, name in holders.items()]
        yield Alert(
            UNEQUAL_JUDGES,
            f"The runners for {problem_type} have different versions of the judge's code.",
            "Give them the same files, then rejudge.",
            subject=problem_type,
            # Another pool can try new code on purpose.
            red=bool(mixed),
            cause=f"{listed(having)}.",
            concerns=frozenset([problem_type, *mixed]),
        )
