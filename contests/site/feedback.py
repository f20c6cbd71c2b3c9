"""Show a team the runner's report on its submission."""

from typing import Any

from contests.models import ContestSubmission
from contests.problems.reported import Test, first_failed_of
from contests.site.sample_runs import ReportedRuns
from contests.site.viewer import Viewer
from contests.standings.points import ACCEPTED, Problem
from contests.submissions.feedback import feedback_on
from contests.submissions.short_messages import in_readers_language
from contests.visibility.access import FeedbackAccess
from contests.visibility.lookups import shown_metrics
from judging.models import Job


def feedback_of(viewer: Viewer, sent: ContestSubmission, problem: Problem | None) -> dict[str, Any]:
    """Return the variables of site/feedback.html. `problem` is None where points do not decide."""
    told = feedback_on(sent, viewer.secrecy, problem, version=lambda: viewer.problem_set.versions.get(sent.assignment_id))
    report = told.report
    # Without points the list of tests says all, and a single subtask only repeats the verdict.
    shows_subtasks = len(told.subtasks) > 1 and (problem is not None or not viewer.secrecy.feedback.tests)
    return {
        "compiler": in_readers_language(told.compiler),
        "subtasks": told.subtasks if shows_subtasks else (),
        "metrics": shown_metrics(sent),
        "has_points": told.has_points,
        "tests": told.tests,
        "judge_message": report.message,
        "only_shown_test": report.only_shown_test,
        "tests_have_times": any(test.time_ms is not None for test in told.tests),
        "tests_have_scores": any(test.score is not None for test in told.tests),
        "tests_by_subtask": shows_subtasks and report.allowed.tests and len(report.subtasks) > 1,
        **_failures(report.job, sent, told.tests, report.allowed, is_hidden=told.hides_output),
    }


def _failures(job: Job | None, sent: ContestSubmission, tests: list[Test], allowed: FeedbackAccess, *, is_hidden: bool) -> dict[str, Any]:
    """Return the runs on failed samples and, if allowed, on the first failed test. `hidden_test` is that one, if it has no data to show."""
    failed = [test for test in tests if test.status != ACCEPTED]
    first = first_failed_of(tests)
    if job is None or first is None:
        return {}
    reported = ReportedRuns(job, sent.lane.config, hides_output=is_hidden)
    runs = list(filter(None, map(reported.on_sample, failed)))
    if not allowed.failed_test_data or any(run.test is first for run in runs):
        return {"runs": runs}
    if secret := reported.on_secret_test(first):
        return {"runs": [secret, *runs]}
    return {"runs": runs, "hidden_test": None if first.message else first}
