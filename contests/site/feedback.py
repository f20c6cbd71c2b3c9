"""Show a team the runner's report on its submission."""

from dataclasses import replace
from typing import Any

from contests.access import FeedbackAccess
from contests.models import ContestSubmission
from contests.problems.hidden_output import hides_output
from contests.site.sample_runs import ReportedRuns, without_sandbox_folder
from contests.site.short_messages import in_readers_language, shortened
from contests.site.viewer import Viewer
from contests.standings.compute import ACCEPTED
from contests.standings.points import Problem
from contests.submissions.details import Test
from contests.submissions.simplified import team_verdict
from contests.submissions.subtask_points import in_points
from contests.submissions.team_report import report_of
from contests.visibility import shows_verdict
from judging.models import Job


def feedback_of(viewer: Viewer, sent: ContestSubmission, problem: Problem | None) -> dict[str, Any]:
    """Return the variables of site/feedback.html. `problem` is None where points do not decide."""
    report = report_of(sent, viewer.secrecy, has_points=problem is not None)
    allowed = report.allowed
    tests = [replace(test, status=team_verdict(viewer.contest, test.status)) for test in report.tests]
    reported = [replace(subtask, status=team_verdict(viewer.contest, subtask.status)) for subtask in report.subtasks]

    compiler = without_sandbox_folder(str(report.compilation.get("log") or ""))
    has_output = bool(compiler) or any(test.status != ACCEPTED for test in tests)
    # Most pages have nothing to hide, and need not ask.
    version = viewer.problem_set.versions.get(sent.assignment_id) if has_output else None
    is_hidden = has_output and hides_output(sent.assignment_id, version)
    if is_hidden:
        compiler = shortened(compiler, version) if compiler and report.compilation.get("status") == "failed" else ""

    with_points = in_points(reported, sent, problem) if problem and shows_verdict(sent) else ()
    subtasks = with_points or reported
    # Without points the list of tests says all, and a single subtask only repeats the verdict.
    sees_subtasks = viewer.secrecy.feedback.subtasks and len(subtasks) > 1
    shows_subtasks = sees_subtasks and (problem is not None or not viewer.secrecy.feedback.tests)
    return {
        "compiler": in_readers_language(compiler),
        "subtasks": subtasks if shows_subtasks else (),
        "has_points": bool(with_points),
        "tests": tests,
        "tests_by_subtask": shows_subtasks and allowed.tests and len(reported) > 1,
        **_failures(report.job, sent, tests, allowed, is_hidden=is_hidden),
    }


def _failures(job: Job | None, sent: ContestSubmission, tests: list[Test], allowed: FeedbackAccess, *, is_hidden: bool) -> dict[str, Any]:
    """Return the runs on failed samples and, if allowed, on the first failed test. `hidden_test` is that one, if it has no data to show."""
    failed = [test for test in tests if test.status != ACCEPTED]
    if job is None or not failed:
        return {}
    reported = ReportedRuns(job, sent.lane.config, hides_output=is_hidden)
    runs = list(filter(None, map(reported.on_sample, failed)))
    first = min(failed, key=lambda test: test.no)
    if not allowed.failed_test_data or any(run.test is first for run in runs):
        return {"runs": runs}
    if secret := reported.on_secret_test(first):
        return {"runs": [secret, *runs]}
    return {"runs": runs, "hidden_test": first}
