"""Conditions of alerts that only unusual states meet."""

from types import SimpleNamespace

import pytest

from judging import queue
from judging.alerts import current_alerts
from judging.alerts.checks.pools import is_short
from judging.models import Lane
from runners.agent.running import RUN_TYPE
from tests import factories


@pytest.mark.parametrize(("working", "absent", "expected"), [(0, 0, True), (1, 2, True), (1, 1, False)])
def test_without_a_forecast_a_pool_is_short_if_none_or_few_work(working, absent, expected):
    assert is_short(SimpleNamespace(working=working, absent=absent), None) is expected


@pytest.mark.parametrize(("problem_type", "is_told"), [("standard-io@1", True), (RUN_TYPE, False)])
def test_a_given_up_job_outside_any_contest_is_named_by_its_problem_unless_it_is_a_run(transactional_db, problem_type, is_told):
    work = factories.work(slug="ferry", cap=1)
    factories.submission(work)
    runner = factories.box()
    job = factories.claimed(runner).row
    failure = queue.Report(infrastructure_failure=True, failure_reason="The disk is full")
    queue.report(job.id, failure, token=job.token, runner=runner.id)
    if not is_told:
        # A real run needs a contest, and only its lane's type matters here.
        Lane.objects.update(problem_type=problem_type)

    assert ("1 job given up for problem ferry." in [alert.headline for alert in current_alerts()]) is is_told
