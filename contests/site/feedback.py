"""Choose what a team may read of a runner's report on its submission."""

from dataclasses import replace
from typing import Any

from contests.access import FeedbackAccess, feedback_for
from contests.models import Activity, ContestSubmission
from contests.problems.hidden_output import hides_output
from contests.site.sample_runs import ReportedRuns, without_sandbox_folder
from contests.site.short_messages import shortened
from contests.site.viewer import Viewer
from contests.standings.compute import ACCEPTED
from contests.standings.points import Problem
from contests.submissions.details import Details, Test, details_of
from contests.submissions.exam import leading_samples
from contests.submissions.simplified import team_verdict
from contests.submissions.subtask_points import in_points
from contests.visibility import counting_job, shows_verdict
from judging.json_documents import read_object
from judging.models import Job

SKIPPED = "Skipped"


def feedback_of(viewer: Viewer, sent: ContestSubmission, problem: Problem | None) -> dict[str, Any]:
    """Return as much of the runner's report as the team may read. `problem` is None where points do not decide."""
    job = None if sent.voided else counting_job(sent)
    result = getattr(job, "result", None)
    report = read_object(result.props) if result else {}
    details = _for_team(viewer.contest, details_of(job)) if job and result else Details()
    compiler = _compiler_log(report)
    has_failures = any(test.status != ACCEPTED for test in details.tests)
    # Most pages have nothing to hide, and need not ask.
    version = viewer.problem_set.versions.get(sent.assignment_id) if compiler or has_failures else None
    is_hidden = bool(compiler or has_failures) and hides_output(sent.assignment_id, version)
    if is_hidden:
        compiler = shortened(compiler, version) if compiler and report["compilation"].get("status") == "failed" else ""
    if not viewer.access.shows_results(sent.part_id):
        samples = _shown(leading_samples(details.tests), None)
        failures = _failures(job, sent, samples, FeedbackAccess(samples=True), is_hidden=is_hidden)
        return {"compiler": compiler, "tests": samples, **failures}
    allowed = feedback_for(viewer.contest.feedback_level, viewer.role)
    readable = [test for test in details.tests if _is_readable(test, allowed)]
    tests = _shown(readable, None if problem else report.get("failedTest"))
    with_points = in_points(details.subtasks, sent, problem) if problem and shows_verdict(sent) else ()
    subtasks = with_points or details.subtasks
    # Without points the list of tests says all, and a single subtask only repeats the verdict.
    shows_subtasks = allowed.subtasks and len(subtasks) > 1 and (problem is not None or not allowed.tests)
    return {
        "compiler": compiler,
        "subtasks": subtasks if shows_subtasks else (),
        "has_points": bool(with_points),
        "tests": tests,
        "tests_by_subtask": shows_subtasks and allowed.tests and len(details.subtasks) > 1,
        **_failures(job, sent, tests, allowed, is_hidden=is_hidden),
    }


def _is_readable(test: Test, allowed: FeedbackAccess) -> bool:
    return allowed.samples if test.is_sample else allowed.tests


def _compiler_log(report: dict[str, Any]) -> str:
    compilation = report.get("compilation")
    if not isinstance(compilation, dict):
        return ""
    return without_sandbox_folder(str(compilation.get("log") or ""))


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


def _for_team(contest: Activity, details: Details) -> Details:
    tests = (replace(test, status=team_verdict(contest, test.status)) for test in details.tests)
    return Details(tuple(tests), tuple(replace(one, status=team_verdict(contest, one.status)) for one in details.subtasks))


def _shown(tests: list[Test], deciding: Any) -> list[Test]:
    """Leave out what did not run, and what happened to run beside the test that decided: another team would not see it."""
    ran = [test for test in tests if test.status != SKIPPED]
    if not isinstance(deciding, int):
        return ran
    return [test for test in ran if test.no <= deciding]
