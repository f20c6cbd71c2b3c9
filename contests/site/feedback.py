"""What a team may read of a runner's report on its submission."""

from dataclasses import replace
from typing import Any

from contests.access import feedback_for
from contests.models import Activity, ContestSubmission, options_of
from contests.site.sample_runs import sample_runs
from contests.site.viewer import Viewer
from contests.standings.compute import ACCEPTED
from contests.standings.points import Problem
from contests.submissions.details import Details, Test, details_of
from contests.submissions.simplified import team_verdict
from contests.submissions.subtask_points import in_points
from contests.visibility import counting_job, shows_verdict
from judging.json_documents import read_object

SKIPPED = "Skipped"


def feedback_of(viewer: Viewer, sent: ContestSubmission, problem: Problem | None) -> dict[str, Any]:
    """Return as much of the runner's report as the team may read. `problem` is None where points do not decide."""
    allowed = feedback_for(options_of(viewer.contest).feedback, viewer.role)
    job = None if sent.voided else counting_job(sent)
    result = getattr(job, "result", None)
    report = read_object(result.props) if result else {}
    details = _for_team(viewer.contest, details_of(job)) if job and result else Details()
    compilation = report.get("compilation")
    readable = [test for test in details.tests if (allowed.samples if test.is_sample else allowed.tests)]
    tests = _shown(readable, None if problem else report.get("failedTest"))
    failed = [test for test in tests if test.status != ACCEPTED]
    runs = sample_runs(job, sent.lane.config) if job and failed else {}
    with_points = in_points(details.subtasks, sent, problem) if problem and shows_verdict(sent) else ()
    subtasks = with_points or details.subtasks
    # Without points the list of tests says all, and a single subtask only repeats the verdict.
    shows_subtasks = allowed.subtasks and len(subtasks) > 1 and (problem is not None or not allowed.tests)
    return {
        "compiler": str(compilation.get("log") or "") if isinstance(compilation, dict) else "",
        "subtasks": subtasks if shows_subtasks else (),
        "has_points": bool(with_points),
        "tests": tests,
        "tests_by_subtask": shows_subtasks and allowed.tests and len(details.subtasks) > 1,
        "runs": [(test, runs[test.no]) for test in failed if test.no in runs],
    }


def _for_team(contest: Activity, details: Details) -> Details:
    tests = (replace(test, status=team_verdict(contest, test.status)) for test in details.tests)
    return Details(tuple(tests), tuple(replace(one, status=team_verdict(contest, one.status)) for one in details.subtasks))


def _shown(tests: list[Test], deciding: Any) -> list[Test]:
    """Leave out what did not run, and what happened to run beside the test that decided: another team would not see it."""
    ran = [test for test in tests if test.status != SKIPPED]
    return [test for test in ran if test.no <= deciding] if isinstance(deciding, int) else ran
