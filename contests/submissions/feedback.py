"""The compiler's message, subtasks and tests that a reader gets of one submission. Pages and the API both show these."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

from contests.models import ContestSubmission
from contests.problems.hidden_output import hides_output
from contests.problems.reported import Subtask, Test
from contests.standings.points import ACCEPTED, Problem
from contests.submissions.short_messages import shortened, without_sandbox_folder
from contests.submissions.simplified import team_verdict
from contests.submissions.subtask_points import in_points
from contests.submissions.team_report import TeamReport, report_of
from contests.visibility.access import Role
from contests.visibility.lookups import shows_verdict
from contests.visibility.secrecy import Secrecy
from judging.models import ProblemVersion


@dataclass(frozen=True, slots=True)
class Feedback:
    """`has_points`: the subtasks have the points that count, and not the runner's scores."""

    report: TeamReport
    compiler: str
    tests: list[Test]
    subtasks: Sequence[Subtask]
    has_points: bool
    hides_output: bool


def feedback_on(
    sent: ContestSubmission,
    secrecy: Secrecy,
    problem: Problem | None,
    *,
    version: Callable[[], ProblemVersion | None],
) -> Feedback:
    """`problem` is None where points do not decide. `version` returns the problem's present one."""
    report = report_of(sent, secrecy, has_points=problem is not None)
    tests, reported = list(report.tests), list(report.subtasks)
    is_jury = secrecy.role is Role.JURY
    if not is_jury:
        tests = [replace(test, status=team_verdict(secrecy.contest, test.status)) for test in tests]
        reported = [replace(one, status=team_verdict(secrecy.contest, one.status)) for one in reported]

    compiler = without_sandbox_folder(str(report.compilation.get("log") or ""))
    has_output = bool(compiler or report.message) or any(test.status != ACCEPTED or test.message for test in tests)
    # Most submissions have nothing to hide, and need not ask.
    is_hidden = has_output and not is_jury and hides_output(sent.assignment_id, version())
    if is_hidden:
        # A message can quote the output.
        report = replace(report, message="")
        tests = [replace(test, message="") for test in tests]
        has_failed = report.compilation.get("status") == "failed"
        compiler = shortened(compiler, version()) if compiler and has_failed else ""

    with_points = in_points(reported, sent, problem) if problem and shows_verdict(sent) else ()
    subtasks = (with_points or reported) if secrecy.feedback.subtasks else ()
    return Feedback(report, compiler, tests, subtasks, bool(with_points), is_hidden)
