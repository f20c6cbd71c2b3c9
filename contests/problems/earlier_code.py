"""Find the verdicts that other code gave than a problem's judge has now."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from uuid import UUID

from django.db.models import Min, Q, QuerySet
from django.db.models.functions import Right

from contests.problems.own_types import is_own_type
from judging.capacity import declared_judges, digests_in
from judging.models import Lane, ProblemVersion, Result
from judging.rules.judge_code import DIGITS, MARK

_DIGEST = Right("runner_version", DIGITS)


def results_of_other_code(
    present: Mapping[UUID, ProblemVersion],
    among: Sequence[UUID] | None = None,
) -> Q:
    """Return the condition for rows of these lanes with such a `result`. It is empty if there is none.

    A team's page cannot afford to read all results, so it asks only `among` its submissions.
    """
    own = [lane for lane, version in present.items() if is_own_type(version.problem.problem_type)]
    if not own:
        return Q()
    results = Result.objects.filter(submission__lane__in=own, runner_version__contains=MARK)
    asked = results if among is None else results.filter(submission__in=among)
    used: dict[UUID, set[str]] = defaultdict(set)
    for lane_id, digest in asked.values_list("submission__lane", _DIGEST).order_by().distinct():
        used[lane_id].add(digest)
    if not used:
        return Q()

    judges = declared_judges()
    found = Q()
    for lane in Lane.objects.filter(id__in=list(used)):
        declared = digests_in(lane.pools, judges.get(lane.problem_type, ()))
        present_digest = _present_digest(results.filter(submission__lane=lane), declared)
        for digest in used[lane.id] - {present_digest}:
            found |= Q(lane=lane.id, result__runner_version__endswith=f"{MARK}{digest}")
    return found


def _present_digest(results: QuerySet[Result], declared: set[str]) -> str | None:
    """Return the newest code that a runner has, or without runners the code that judged last."""
    if len(declared) == 1:
        return min(declared)
    if not declared:
        return results.order_by("created_at").values_list(_DIGEST, flat=True).last()
    first_used_at = dict(results.values_list(_DIGEST).annotate(Min("created_at")))
    if unused := declared - first_used_at.keys():
        return min(unused)
    return max(declared, key=lambda digest: first_used_at[digest])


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
            yield f"The runners for {problem_type} have different versions of the judge's code. Make them alike first."
