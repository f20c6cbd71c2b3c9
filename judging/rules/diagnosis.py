"""Tell from a job's failed leases whether to fix the job, a runner or the time that it is given.

The reasons are only compared, never read. If different runners give the same reason, the job is at
fault.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from judging.rules.failures import LEASE_RAN_OUT


@dataclass(frozen=True, slots=True)
class Failure:
    """A lease that brought no verdict.

    `judges_others` is true if its runner judged other jobs then.
    """

    runner: str
    name: str
    reason: str
    judges_others: bool = False


WITH_THE_JOB = (
    "if the problem's configuration or package is wrong, fix it and then rejudge. If the submission's own settings are wrong, "
    "such as its language, the submission must be sent again."
)


def diagnose(failures: Sequence[Failure]) -> str:
    """Return what to look at. Return nothing for a single failure, which may be chance."""
    if len(failures) < 2:
        return ""
    reasons = {each.reason for each in failures}
    runners = {each.runner for each in failures}
    if reasons == {LEASE_RAN_OUT}:
        return _silent(failures, len(runners))
    if len(runners) == 1:
        return _alone(failures[0])
    if len(reasons) == 1:
        return f"{len(runners)} runners gave the same reason, so the cause lies with the submission or its problem: {WITH_THE_JOB}"
    return f"{len(runners)} runners gave {len(reasons)} different reasons: read each reason below before you rejudge the submission."


def _alone(one: Failure) -> str:
    """Advise on a job that only one runner has tried.

    That runner's other jobs show who is at fault.
    """
    if one.judges_others:
        evidence = f"Only {one.name} has tried it, but judged other jobs then."
        return f"{evidence} The cause probably lies with the submission or its problem: {WITH_THE_JOB}"
    return f"Only {one.name} has tried it, and judged nothing else then. Check that runner, then rejudge. Other runners get the job first."


def _silent(failures: Sequence[Failure], runners: int) -> str:
    where = f"with {failures[0].name}" if runners == 1 else f"with {runners} runners"
    why = "either this submission crashes the runner, or nothing renews the lease"
    return f"The runner stopped answering on every try ({where}): {why}. Look at the runner's log, then rejudge."
