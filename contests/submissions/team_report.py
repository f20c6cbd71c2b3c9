"""Read as much of a runner's report as a team may see."""

from collections.abc import Sequence
from dataclasses import dataclass, field, replace
from itertools import takewhile
from typing import Any

from django.utils.translation import gettext as _

from contests.models import ContestSubmission
from contests.problems.own_types import is_own_type
from contests.problems.reported import Subtask, Test, details_of, failed_test_in, first_failed_in, first_failed_of, own_details
from contests.problems.unit_tests import unit_tests_of
from contests.submissions.evidence import end_of_printed
from contests.visibility.access import FeedbackAccess, Role
from contests.visibility.lookups import attempts, counting_job
from contests.visibility.secrecy import Secrecy, Sight
from judging.json_documents import read_object
from judging.models import Job, Lane, Result
from runners.agent.rules.named_tests import MEMBER
from runners.agent.rules.verdicts import SKIPPED, Verdict


@dataclass(frozen=True, slots=True)
class TeamReport:
    """`job` has the evidence of these `tests`. `allowed` says which further details the team gets of them."""

    job: Job | None = None
    compilation: dict[str, Any] = field(default_factory=dict)
    tests: Sequence[Test] = ()
    subtasks: Sequence[Subtask] = ()
    allowed: FeedbackAccess = field(default_factory=FeedbackAccess)
    failed_test: int | None = None
    """The number of the first failed test, if the team may know it."""
    message: str = ""
    only_shown_test: int | None = None
    """The one secret test whose data the team gets, if this submission has failed another first."""


def report_of(sent: ContestSubmission, secrecy: Secrecy, *, has_points: bool) -> TeamReport:
    """Return the report on one of `OwnSubmissions`. It is empty while there is none, or the team may see none."""
    sight = secrecy.sight_of(sent)
    job = _reported_job(sent, sight)
    if job is None or not hasattr(job, "result"):
        return TeamReport()
    is_jury = secrecy.role is Role.JURY
    props = read_object(job.result.props) if is_jury else props_for_team(sent, job.result.props)
    details = own_details(props) or details_of(job)
    report = TeamReport(job, _compilation(sent, secrecy, job, props))
    if sight is Sight.SAMPLES:
        allowed = FeedbackAccess(samples=True)
        samples = _that_ran(_leading_samples(details.tests), None)
        return replace(report, tests=_with_allowed_words(sent, samples, allowed), allowed=allowed)

    # First decide what the reader may see.
    if not is_jury:
        props = _without_hidden_failure(props, details.tests)
    allowed = secrecy.feedback
    deciding = None if has_points else props.get("failedTest")
    tests = _that_ran(_readable(details.tests, allowed), deciding)
    only_shown_test = _other_shown_test(sent, secrecy, job, tests)
    if only_shown_test is not None:
        allowed = replace(allowed, failed_test_data=False)

    # Then take out the rest. `allowed` is final from here on.
    if not is_jury:
        if allowed.failed_test_data:
            tests = _with_printed(job, tests)
        tests = _with_allowed_words(sent, tests, allowed)
    failed = failed_test_in(props)
    return replace(
        report,
        tests=tests,
        subtasks=details.subtasks if allowed.subtasks else (),
        allowed=allowed,
        failed_test=failed if allowed.first_failed and type(failed) is int else None,
        message=details.message if is_jury or allowed.failed_test_data else "",
        only_shown_test=only_shown_test,
    )


def _compilation(
    sent: ContestSubmission,
    secrecy: Secrecy,
    job: Job,
    props: dict[str, Any],
) -> dict[str, Any]:
    """Return what the compiler said, unless that could give away an exam's results."""
    compilation = props.get("compilation")
    if not isinstance(compilation, dict):
        return {}
    # Up to 0.7.0, this log was an own judge's only way to tell of failed tests.
    has_compiled = job.result.verdict != Verdict.COMPILATION_ERROR
    is_suspect = secrecy.is_examined and has_compiled and compilation.get("log")
    return {} if is_suspect and is_own_type(sent.lane.problem_type) else compilation


def _without_hidden_failure(props: dict[str, Any], tests: Sequence[Test]) -> dict[str, Any]:
    """Return `props` without the number of the failed test, if that is a hidden unit test."""
    hidden = [test.no for test in tests if test.is_hidden]
    if props.get("failedTest") in hidden:
        return {name: value for name, value in props.items() if name != "failedTest"}
    return props


def _readable(tests: Sequence[Test], allowed: FeedbackAccess) -> list[Test]:
    def is_readable(test: Test) -> bool:
        return allowed.samples if test.is_sample else allowed.tests

    return list(filter(is_readable, tests))


def _other_shown_test(sent: ContestSubmission, secrecy: Secrecy, job: Job, tests: Sequence[Test]) -> int | None:
    """Return the one secret test whose data the team gets, if this job has failed another.

    Some contests show only the first secret test that a team has ever failed at a problem.
    None means that this rule hides nothing here.
    """
    first = first_failed_of(tests)
    if first is None or first.is_sample or not secrecy.shows_one_test(sent):
        return None
    samples = {test.no for test in tests if test.is_sample}
    own = ContestSubmission.objects.filter(team=sent.team_id, lane=sent.lane_id).values("id")
    # Every attempt counts, in the order of the results. So neither a rejudging nor a slow program changes the test.
    jobs = attempts().filter(submission__in=own, aside=False)  # type: ignore[misc]
    results = Result.objects.filter(job__in=jobs.values("id"), created_at__lt=job.result.created_at)
    for result in results.select_related("job").order_by("created_at"):
        number = first_failed_in(result)
        if number is None or number in samples or number in unit_tests_of(result.job.version_id).hidden:
            continue
        return None if number == first.no else number
    return None


def props_for_team(sent: ContestSubmission, stored: str) -> dict[str, Any]:
    """Return a result's `props`, with an own judge's tests only if the problem shows them."""
    props = read_object(stored)
    if MEMBER in props and not _shows_messages(sent):
        del props[MEMBER]
    return props


def _shows_messages(sent: ContestSubmission) -> bool:
    return Lane.objects.filter(id=sent.lane_id, problem__shows_messages=True).exists()


def _with_printed(job: Job, tests: list[Test]) -> list[Test]:
    """Put the end of what the first failed unit test printed below its message."""
    first = first_failed_of(tests)
    if first is None or not first.name or not unit_tests_of(job.version_id).shows_printed:
        return tests
    printed = end_of_printed(job, first.no)
    if not printed:
        return tests
    message = f"{first.message}\n\n{_('Printed:')}\n{printed}".lstrip()
    return [replace(test, message=message) if test is first else test for test in tests]


def _with_allowed_words(
    sent: ContestSubmission,
    tests: list[Test],
    allowed: FeedbackAccess,
) -> list[Test]:
    """Keep names where each test is shown, and messages where a test's data would be."""
    has_messages = any(test.message for test in tests) and _shows_messages(sent)
    first_failed = first_failed_of(tests)
    shown = []
    for test in tests:
        shows_data = test.is_sample or (allowed.failed_test_data and test is first_failed)
        message = test.message if has_messages and shows_data else ""
        name = test.name if allowed.tests and not test.is_hidden else ""
        shown.append(replace(test, name=name, message=message))
    return shown


def _reported_job(sent: ContestSubmission, sight: Sight) -> Job | None:
    if sight is not Sight.SAMPLES:
        return None if sent.voided else counting_job(sent)
    # The submission itself no longer tells which attempt counts.
    counting = ContestSubmission.objects.filter(id=sent.id, voided=False).values("job")
    return Job.objects.filter(id__in=counting).select_related("result").first()


def _leading_samples(tests: Sequence[Test]) -> list[Test]:
    """Return the samples that come before every secret test. A later one is skipped if a secret test fails, which would tell that."""
    in_order = sorted(tests, key=lambda test: test.no)
    return list(takewhile(lambda test: test.is_sample, in_order))


def _that_ran(tests: list[Test], deciding: Any) -> list[Test]:
    """Leave out what did not run, and what happened to run beside the test that decided: another team would not see it."""
    ran = [test for test in tests if test.status != SKIPPED]
    if not isinstance(deciding, int):
        return ran
    return [test for test in ran if test.no <= deciding]
