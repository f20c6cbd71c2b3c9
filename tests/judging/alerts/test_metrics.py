"""`/metrics`, and the alert rules that read it."""

import math
import re
import subprocess
from pathlib import Path

import pytest
from django.db import connection
from django.test import Client
from django.test.utils import CaptureQueriesContext
from prometheus_client.parser import text_string_to_metric_families

from config.launcher.launch import PROJECT
from judging import queue
from tests import factories
from tests.support.harness import needs
from tests.support.harness.sample_tasks import fail, note_priority
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.ledger import damage, diverged, equal
from tests.support.jobs.queue import renew, report
from tests.support.servers.releases import using

pytestmark = pytest.mark.django_db(transaction=True)
RULES = PROJECT / "config/deploy/alerts.yml"


@pytest.fixture(autouse=True)
def token(settings):
    settings.METRICS_TOKEN = "secret"


def ask(authorization="Bearer secret"):
    return Client().get("/metrics", headers={"Authorization": authorization})


def scrape():
    samples = [sample for family in text_string_to_metric_families(ask().text) for sample in family.samples]
    return {" ".join([sample.name.removeprefix("assize_"), *sample.labels.values()]): sample.value for sample in samples}


def answering_runner(**declared):
    box = factories.box(**declared)
    assert Client().post("/api/v1/runner/heartbeat", {}, "application/json", headers=box.bearer).status_code < 300
    return box


@pytest.mark.quick
def test_only_the_token_opens_the_metrics(settings, django_assert_num_queries):
    with django_assert_num_queries(0):
        assert {ask(wrong).status_code for wrong in ("", "Bearer", "Bearer sécret", "Basic secret")} == {401}
    settings.METRICS_TOKEN = ""
    assert ask("Bearer ").status_code == 404


def test_a_server_is_asked_at_its_own_address_and_fails_without_its_database(settings):
    settings.ALLOWED_HOSTS, settings.SECURE_SSL_REDIRECT = ["judge.example"], True
    assert ask().status_code == 200
    with using("no_such_database"):
        assert ask().status_code == 503


def test_the_queue_is_measured_by_pool(clock):
    factories.submission(factories.work(pools=("east", "west")))
    clock.forward(hours=1)
    factories.submission(factories.work(pools=("east", "north")))
    answering_runner(tags=("east",))
    factories.pending_box()

    found = scrape()

    pools = ("east", "west", "north", "default")
    assert [found[f"queue_length {pool}"] for pool in pools] == [2, 1, 1, 0]
    assert [found[f"queue_oldest_wait_seconds {pool}"] // 3600 for pool in pools] == [1, 1, 0, 0]
    assert [found[f"pool_runners {pool}"] for pool in pools] == [1, 0, 0, 0]
    assert found["runners idle"] == found["runners pending"] == 1


@pytest.mark.exhaustive
def test_a_job_is_followed_through_an_expired_lease_to_its_verdict(clock):
    factories.submission()
    job = factories.claimed(answering_runner())
    renew(job)
    assert scrape().items() >= {"jobs_running": 1, "runners busy": 1, "overdue_leases": 0, "reaper_age_seconds": math.inf}.items()
    clock.forward(hours=1)
    assert scrape().items() >= {"overdue_leases": 1, "runners silent": 1, "recent_expired_leases": 0}.items()
    queue.sweep()
    assert scrape().items() >= {"overdue_leases": 0, "recent_expired_leases": 1, "queue_length default": 1}.items()
    report(factories.claimed(factories.box()))
    assert scrape()["time_to_verdict_seconds median"] // 3600 == scrape()["recent_verdicts"] == 1
    clock.forward(hours=2)
    assert scrape().items() >= {"recent_verdicts": 0, "recent_expired_leases": 0}.items()
    assert math.isnan(scrape()["time_to_verdict_seconds median"])


def test_the_audits_age_and_result_are_shown(clock):
    factories.submission()
    report(factories.claimed(factories.box()))
    assert scrape().items() >= {"audit_age_seconds": math.inf, "audit_behind": 1}.items()
    equal()
    clock.forward(hours=1)
    assert scrape()["audit_age_seconds"] // 3600 == 1
    assert scrape().items() >= {"audit_diverged": 0, "audit_behind": 0}.items()
    damage("UPDATE judging_submission SET late = true")
    diverged()
    assert scrape()["audit_diverged"] == 1


def test_more_work_costs_no_more_queries(django_assert_num_queries):
    factories.submission()
    scrape()  # The first look at the storage writes its marker.
    with CaptureQueriesContext(connection) as one:
        scrape()
    expected = len(one)
    for pool in "abc":
        factories.submission(factories.work(pools=(pool,)))
        factories.box(tags=(pool,))
    with django_assert_num_queries(expected):
        scrape()


def test_background_tasks_are_counted(tmp_path):
    fail.defer(folder=str(tmp_path), how="refusal")
    run_tasks()
    note_priority.defer(folder=str(tmp_path))

    found = scrape()

    assert (found["task_workers"], found["tasks_waiting mail"], found["tasks_waiting imports"]) == (0, 1, 0)
    assert (found["recent_failed_tasks exports"], found["recent_failed_tasks mail"]) == (1, 0)
    assert found["task_oldest_wait_seconds mail"] > 0


def test_the_rules_read_only_metrics_that_exist():
    queue.add_fleet("cloud")
    factories.submission()

    assert set() < set(re.findall(r"\bassize_(\w+)", RULES.read_text())) <= {name.split()[0] for name in scrape()}


@pytest.mark.parametrize(
    "arguments", [("check", "metrics"), ("check", "rules", RULES), ("test", "rules", Path(__file__).with_name("alert_cases.yml"))]
)
def test_promtool_accepts_the_metrics_and_the_rules(arguments):
    needs.programs("promtool", install="prometheus")
    done = subprocess.run(["promtool", *arguments], input=ask().text, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
