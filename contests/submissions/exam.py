"""Tell a team the little that it may know while an exam withholds results. `contests.access.withheld_parts` says for how long."""

from collections.abc import Sequence
from itertools import takewhile

from contests.models import ContestSubmission
from contests.submissions.details import Test
from contests.visibility import counting_job
from judging.rules.states import JobState
from runners.agent.judging.verdicts import Verdict

BEFORE_ANY_TEST = frozenset({Verdict.COMPILATION_ERROR, Verdict.POLICY_VIOLATION})
"""With these verdicts the program ran on no test, so they tell nothing about the secret ones."""


def exam_verdict(sent: ContestSubmission) -> str | None:
    """Return the runner's verdict if the program could not even run on the samples. What the jury set by hand is never shown."""
    result = getattr(counting_job(sent), "result", None)
    if result is None or sent.voided or result.verdict not in BEFORE_ANY_TEST:
        return None
    return str(result.verdict)


def exam_state(sent: ContestSubmission) -> str:
    """Return queued, running or completed. That judging failed would tell that the program reached a test with a broken checker."""
    if sent.state in (JobState.QUEUED, JobState.RUNNING):
        return str(sent.state)
    return JobState.COMPLETED.value


def leading_samples(tests: Sequence[Test]) -> list[Test]:
    """Return the samples that come before every secret test. A later one is skipped if a secret test fails, which would tell that."""
    in_order = sorted(tests, key=lambda test: test.no)
    return list(takewhile(lambda test: test.is_sample, in_order))
