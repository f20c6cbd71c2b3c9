"""Find the problems whose judges' numbers do not fit together. Only the jury can say what was meant."""

from collections.abc import Iterable
from typing import NamedTuple

from contests.models import Activity, Assignment
from contests.models.problems import CheckedWarnings
from contests.scoreboard.live import live_contest
from contests.standings.compute import POINTS
from contests.standings.points import ACCEPTED, DIGITS, Judged, Measure, format_points
from contests.standings.without_facts import ProblemWithoutFacts

MOST_NAMED = 4
ABOVE_MAXIMUM = "Its judge gave {score} without a maximum, but pages and exports count out of {worth}."
NAMED_BY_JUDGE = "That maximum comes from the judge, so setting the points does not change it. Correct the judge and rejudge, or leave it."


class Unfitting(NamedTuple):
    """`numbers` are the full points of a problem's results. None among them stands for a score without a maximum."""

    assignment: Assignment
    problem: ProblemWithoutFacts
    numbers: frozenset[float | None]
    sentence: str

    @property
    def heading(self) -> str:
        return f"The points of {self.assignment.slug} do not fit together."


def unfitting_in(contest: Activity) -> list[Unfitting]:
    """Return the open questions. One that the jury has left alone comes back with a new number."""
    if contest.scoring not in POINTS:
        return []
    live = live_contest(contest)
    found = []
    with live.lock:
        live.refresh()
        for assignment, problem in zip(live.tasks, live.problems(), strict=True):
            if isinstance(problem, ProblemWithoutFacts) and (one := _unfitting(assignment, problem, live.results.at(problem.id))):
                found.append(one)
    if not found:
        return []
    checked = CheckedWarnings.objects.filter(assignment__in=[one.assignment for one in found])
    left = dict(checked.values_list("assignment", "left_points"))
    return [one for one in found if not one.numbers <= set(left.get(one.assignment.id, ()))]


def _unfitting(assignment: Assignment, problem: ProblemWithoutFacts, results: Iterable[Judged]) -> Unfitting | None:
    results = list(results)
    without_maximum = [result for result in results if result.score and result.max_score is None]
    if problem.is_scaled:
        if not without_maximum:
            return None
        sentence = f"Results are scaled to {format_points(problem.points)}, but a score without a maximum counts as it is."
        return Unfitting(assignment, problem, frozenset([None]), sentence)

    of_accepted: set[float] = set()
    of_others: set[float] = set()
    for result in results:
        if maximum := problem.maximum_of(result):
            has_no_numbers = result.verdict == ACCEPTED and result.score is None and result.max_score is None
            (of_accepted if has_no_numbers else of_others).add(round(maximum.points, DIGITS))
    numbers: set[float | None] = set()
    sentences = []
    if len(of_accepted | of_others) > 1:
        numbers.update(of_accepted, of_others)
        sentences.append(_on_maxima(of_accepted, of_others))
    seen = problem.seeing(results)
    worth = seen.worth
    highest = max((problem.points_of(result) or 0 for result in without_maximum if not result.by_hand), default=0)
    if worth is not None and round(highest, DIGITS) > round(worth, DIGITS):
        numbers.add(None)
        sentences.append(ABOVE_MAXIMUM.format(score=format_points(highest), worth=format_points(worth)))
        if seen.shown.measure is Measure.OWN and worth != problem.worth_from_upgrade:
            sentences.append(NAMED_BY_JUDGE)
    return Unfitting(assignment, problem, frozenset(numbers), " ".join(sentences)) if sentences else None


def _on_maxima(of_accepted: set[float], of_others: set[float]) -> str:
    if of_accepted and of_others - of_accepted:
        return f"Accepted gives {_listed(of_accepted)}, and other results count out of {_listed(of_others - of_accepted)}."
    return f"Its results count out of {_listed(of_accepted | of_others)}."


def _listed(numbers: set[float]) -> str:
    *others, last = map(format_points, sorted(numbers))
    if len(numbers) > MOST_NAMED:
        return f"anything from {others[0]} to {last}"
    return f"{', '.join(others)} or {last}" if others else last


def leave_alone(found: Unfitting) -> None:
    """Store that the jury means these numbers."""
    CheckedWarnings.objects.update_or_create(assignment=found.assignment, defaults={"left_points": list(found.numbers)})
