"""Find the code that an own judge has now, and name the problems whose judge has changed."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from django.db.models import Max, Min, QuerySet

from contests.problems.own_types import is_own_type
from contests.visibility.access import ended_now
from judging.capacity import declared_judges
from judging.models import Lane, Result


class Use(NamedTuple):
    """When some code gave its first and its last result in a lane."""

    code: str
    first_at: datetime
    last_at: datetime


def present_codes(lanes: Iterable[Lane]) -> dict[UUID, str]:
    """Return the digest of each lane's judge. A contest that has ended has none, so new code outdates nothing there."""
    own = Lane.objects.filter(id__in=[lane.id for lane in lanes if is_own_type(lane.problem_type)])
    in_use = list(own.exclude(ended_now("assignment__round__activity__")))
    judges = declared_judges() if in_use else {}
    declared = {lane.id: judges[lane.problem_type].digests_in(lane.pools) for lane in in_use}

    unclear = [lane for lane, codes in declared.items() if len(codes) != 1]
    results = Result.objects.filter(submission__lane__in=unclear).exclude(code="")
    uses = defaultdict(list)
    for lane, *use in results.values_list("submission__lane", "code").annotate(Min("created_at"), Max("created_at")):
        uses[lane].append(Use(*use))
    return {lane: _newest(codes, uses[lane]) for lane, codes in declared.items()}


def _newest(declared: Collection[str], uses: Sequence[Use]) -> str:
    """Return the newest code that a runner has, or without runners the code that judged last."""
    if not declared:
        return max(uses, key=lambda use: use.last_at).code if uses else ""
    first_used_at = {use.code: use.first_at for use in uses}
    if unused := set(declared) - first_used_at.keys():
        return min(unused)
    return max(declared, key=first_used_at.__getitem__)


def what_changed(letter: str, problem_type: str) -> str:
    """Return the sentence for a problem that has outdated verdicts."""
    if is_own_type(problem_type):
        return f"The judge, tests or limits of {letter} have changed."
    return f"The tests or limits of {letter} have changed."


def unequal_code_warnings(lanes: QuerySet[Lane]) -> Iterator[str]:
    """Yield a sentence for each type whose verdicts in these lanes would depend on the runner."""
    for problem_type, judges in sorted(declared_judges().items()):
        routes = lanes.filter(problem_type=problem_type).values_list("pools", flat=True)
        if any(len(judges.digests_in(pools)) > 1 for pools in routes):
            yield f"The runners for {problem_type} have different versions of the judge's code. Make them alike first."
