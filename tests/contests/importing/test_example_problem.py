"""The example problem of the drop zone, and the guide that has it judged on an empty site."""

import io
import zipfile

import pytest
from bs4 import BeautifulSoup
from django.urls import reverse

from contests.models import Activity
from judging import queue
from judging.admin import dashboard
from judging.alerts.recent import Recent
from judging.models import Verification
from tests.factories import ActivityFactory, RunnerFactory, StaffFactory, logged_in


@pytest.mark.quick
def test_the_example_is_a_whole_package_with_solutions_that_can_be_run(admin_client):
    response = admin_client.get(reverse("jury_example_problem", args=[ActivityFactory().slug]))

    assert response["Content-Disposition"] == 'attachment; filename="ferry.zip"'
    names = zipfile.ZipFile(io.BytesIO(response.getvalue())).namelist()
    assert {"problem.yaml", "statement/problem.en.md", "data/sample/1.in", "submissions/accepted/round_up.py"} <= set(names)


def guide(client):
    return BeautifulSoup(client.get("/admin/health/").text, "html.parser").select_one("#first-verdict")


def test_an_empty_site_asks_for_a_runner_and_is_not_in_order(admin_client):
    assert "Start a runner" in guide(admin_client).text
    assert not guide(admin_client).select("form")
    assert "Judging is in order" not in admin_client.get("/admin/").text


def test_the_guide_offers_the_next_step(admin_client):
    runner = RunnerFactory()
    assert f"{runner.id}/approve/" in str(guide(admin_client))

    queue.approve(runner.id)
    assert guide(admin_client).form["action"] == reverse("judge_example")


def test_health_shows_an_approval_at_once_however_slow_the_site_is(admin_client, monkeypatch):
    monkeypatch.setattr("judging.alerts.recent.CHEAP_SECONDS", 0)
    monkeypatch.setattr("judging.alerts.recent.SHORTEST_SECONDS", 20)
    monkeypatch.setattr("judging.alerts.recent.LONGEST_SECONDS", 20)
    monkeypatch.setattr(dashboard, "_LIVE", Recent(dashboard._live))
    runner = RunnerFactory()
    assert not admin_client.get("/admin/").context["has_runners"]

    admin_client.post(reverse("admin:runners_runner_approve", args=[runner.id]), {"compared": "on"})

    assert admin_client.get("/admin/").context["has_runners"]


@pytest.mark.quick
def test_one_click_has_the_example_judged_and_ends_the_guide(admin_client):
    first = admin_client.post(reverse("judge_example"))
    again = admin_client.post(reverse("judge_example"))

    trial = Verification.objects.get()
    assert first.url == again.url == reverse("admin:judging_verification_change", args=[trial.id])
    assert any(item.name.endswith("round_up.py") for item in trial.items.all())
    assert trial.reason == "To check the problem for “Example”"
    assert Activity.objects.get().demo
    assert guide(admin_client) is None


def test_only_an_administrator_makes_the_example(db):
    client = logged_in(StaffFactory(permissions=["judging.view_job"]))

    assert guide(client) is None
    assert client.post(reverse("judge_example")).status_code == 403
    assert not Activity.objects.exists()
