"""The README's picture of a job's history."""

from dataclasses import replace
from datetime import timedelta

import pytest
from playwright.sync_api import expect

from judging import queue
from judging.errors import LeaseStale
from judging.queue import Report
from tests.support.harness.patience import until
from tests.support.jobs.queue import claimed, report
from tests.system.tutorials.screenshots import save_picture

pytestmark = [pytest.mark.exhaustive, pytest.mark.browser]


def test_a_jobs_page_tells_of_a_lost_lease_and_a_refused_report(one_problem, visit, log_in, pictures, settings):
    settings.LIMITS = replace(settings.LIMITS, lease_min=timedelta(seconds=1))
    first, second = one_problem.runner("hall-1"), one_problem.runner("hall-2")
    job = one_problem.submit().job
    lost = claimed(first, lease_seconds=1)
    queue.renew(job, token=lost.row.token, runner=first, lease_seconds=1)
    until(lambda: queue.sweep().expired, pause=0.5)
    taken_over = claimed(second)
    with pytest.raises(LeaseStale):
        report(lost, Report(verdict="Time limit exceeded"))
    report(taken_over)

    page = visit()
    log_in(page, f"/admin/judging/job/{job}/change/")

    history = page.locator(".az-panel", has=page.locator(".az-story"))
    expect(history.locator("li")).to_contain_text(["hall-1", "expired", "hall-2", "Refused", "Accepted"])
    save_picture(pictures / "history.png", history)
