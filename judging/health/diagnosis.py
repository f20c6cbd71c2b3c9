"""PURE: deliveries of one job that brought no verdict, and what that says: whether to mend the job, a runner, or the time it is given.

The server reads no reason: it compares them. The same one from different runners is the job's own.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from judging.rules.failures import LEASE_RAN_OUT


@dataclass(frozen=True, slots=True)
class Failure:
    """One delivery that brought no verdict: the runner's id and name, the reason, and whether it judged other jobs at the time."""

    runner: str
    name: str
    reason: str
    judges_others: bool = False


WITH_THE_JOB = (
    "with its configuration or its package, which you fix before it is rejudged, or with the submission's own settings, "
    "such as its language. Then it must be sent again."
)


def diagnose(failures: Sequence[Failure]) -> str:
    """Return what to look at, in a sentence or two; empty for one failure or none, which may be chance."""
    if len(failures) < 2:
        return ""
    reasons = {each.reason for each in failures}
    runners = {each.runner for each in failures}
    if reasons == {LEASE_RAN_OUT}:
        return _silent(failures, len(runners))
    if len(runners) == 1:
        return _alone(failures[0])
    if len(reasons) == 1:
        return f"{len(runners)} runners gave the same reason, so that it lies with the submission or its problem: {WITH_THE_JOB}"
    return f"{len(runners)} runners gave {len(reasons)} different reasons: read each below before it is rejudged."


def _alone(one: Failure) -> str:
    """Only one runner has tried it: what else it did at the time tells whose fault that is."""
    if one.judges_others:
        return f"Only {one.name} has tried it, and judged others then. It probably lies with the submission or its problem: {WITH_THE_JOB}"
    return f"Only {one.name} has tried it, and judged nothing else at the time: look at that runner, then rejudge. Another goes first."


def _silent(failures: Sequence[Failure], runners: int) -> str:
    where = f"with {failures[0].name}" if runners == 1 else f"with {runners} runners"
    why = "either it dies of this submission, or nothing renews the lease"
    return f"Each time the runner fell silent, {where}: {why}. Look at its log, then rejudge."
