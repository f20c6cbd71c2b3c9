"""Find the verdicts that other code gave than a problem's judge has now."""

from collections import defaultdict
from collections.abc import Iterator, Mapping
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from django.db.models import Max, Min, Q, QuerySet
from django.db.models.functions import Right

from contests.problems.own_types import is_own_type
from judging.health.unequal_judges import declared_judges, digests_in
from judging.models import Lane, ProblemVersion, Result
from judging.rules.judge_code import DIGITS, MARK


class CodeUse(NamedTuple):
    """When the code with one digest gave its first and last verdict in a lane."""

    first_at: datetime
    last_at: datetime


def results_of_other_code(present: Mapping[UUID, ProblemVersion]) -> Q:
    """Return the condition for rows of these lanes with such a `result`. It is empty if there is none."""
    own = [lane for lane, version in present.items() if is_own_type(version.problem.problem_type)]
    if not own:
        return Q()
    results = Result.objects.filter(submission__lane__in=own, runner_version__contains=MARK)
    grouped = results.values_list("submission__lane", Right("runner_version", DIGITS))
    uses: dict[UUID, dict[str, CodeUse]] = defaultdict(dict)
    for lane_id, digest, first_at, last_at in grouped.annotate(Min("created_at"), Max("created_at")):
        uses[lane_id][digest] = CodeUse(first_at, last_at)
    if not uses:
        return Q()

    judges = declared_judges()
    found = Q()
    for lane in Lane.objects.filter(id__in=list(uses)):
        declared = digests_in(lane.pools, judges.get(lane.problem_type, ()))
        present_digest = _present_digest(uses[lane.id], declared)
        for digest in uses[lane.id].keys() - {present_digest}:
            found |= Q(lane=lane.id, result__runner_version__endswith=f"{MARK}{digest}")
    return found


def _present_digest(uses: Mapping[str, CodeUse], declared: set[str]) -> str:
    """Return the newest code that a runner has, or without runners the code that judged last."""
    if not declared:
        return max(uses, key=lambda digest: uses[digest].last_at)
    if unused := declared - uses.keys():
        return min(unused)
    return max(declared, key=lambda digest: uses[digest].first_at)


def what_changed(letter: str, problem_type: str) -> str:
    """Return the sentence for a problem that has outdated verdicts."""
    if is_own_type(problem_type):
        return f"The judge, tests or limits of {letter} have changed."
    return f"The tests or limits of {letter} have changed."


def unequal_code_warnings(lanes: QuerySet[Lane]) -> Iterator[str]:
    """Yield a sentence for each type whose verdicts in these lanes would depend on the runner."""
    for problem_type, judges in sorted(declared_judges().items()):
        routes = lanes.filter(problem_type=problem_type).values_list("pools", flat=True)
        if any(len(digests_in(pools, judges)) > 1 for pools in routes):
            yield f"The runners of {problem_type} differ in their judge's code. Make them alike first."
