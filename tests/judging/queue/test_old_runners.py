"""Our own runner gets no job while it is older than the release that the server names."""

import io

import pytest
from django.core.management import call_command
from django.urls import reverse

from config.operations.doctor.judging import check_judging
from judging import queue
from judging.capacity import waits
from judging.models import Job, Maintenance
from runners.agent import PRODUCT, VERSION
from runners.agent.versions import numbers_of
from runners.models import IS_UNWELL, Runner
from runners.releases import OLDEST
from tests import factories
from tests.support.jobs.fleets import Fleet, demand
from tests.support.jobs.machines import alerts, reference_runner
from tests.support.pages.reading import words

pytestmark = pytest.mark.django_db(transaction=True)
NAMED = "Too old to get jobs: hall-1."


def left_behind(runner):
    """As after an upgrade of the server: the runner has not registered again."""
    Runner.objects.filter(id=runner.box.id).update(version="0.9.0")
    return runner


def test_the_release_decides_in_python_and_in_sql_alike():
    major, minor, patch = numbers_of(OLDEST)
    too_old = ["0.1.0", "0.9.0", f"{major}.{minor - 1}.99", "", "latest", "0.10.x", "9" * 20 + ".0"]
    new_enough = [OLDEST, VERSION, f"{major}.{minor}.{patch + 1}", "0.100.0", "1.0.0"]
    for version in [*too_old, *new_enough]:
        factories.RunnerFactory(product=PRODUCT, version=version)
        factories.RunnerFactory(product="another-judge", version=version)

    in_sql = Runner.objects.filter(IS_UNWELL).values_list("product", "version")
    in_python = [(runner.product, runner.version) for runner in Runner.objects.all() if runner.why_unwell]

    assert sorted(in_sql) == sorted(in_python) == sorted((PRODUCT, version) for version in too_old)


@pytest.mark.parametrize("claim", [queue.claim, queue.claim_on_channel])
def test_it_gets_no_job_until_it_is_upgraded(claim):
    job = factories.submission(factories.work()).job
    old = left_behind(reference_runner("hall-1"))

    assert claim(old.box.id) is queue.Nothing.PAUSED
    [why] = waits.why(Job.objects.all())[job]
    assert why.words == "hall-1 is too old for this server, and the pool default has no other runner for it."
    assert NAMED in alerts()
    assert Runner.objects.get().fault == ""

    Runner.objects.update(version=VERSION)
    assert claim(old.box.id).row.id == job
    assert NAMED not in alerts() + alerts(red=False)


def test_it_can_report_the_job_that_it_holds():
    factories.submission(factories.work())
    runner = reference_runner("hall-1")
    held = factories.claimed(runner.box).row
    left_behind(runner)

    answer = runner.post(f"runner/jobs/{held.id}/report", {"leaseToken": str(held.token), "verdict": "Accepted"})

    assert (answer.status_code, Job.objects.get().state) == (200, "completed")


def test_a_fleet_replaces_an_old_member_and_starts_again_from_zero():
    fleet = Fleet.add()
    factories.submission(factories.work())
    member = fleet.join(version="0.9.0")

    assert (queue.claim(member.box.id), demand()) == (queue.Nothing.PAUSED, 2)
    assert "Too old to get jobs: the fleet cloud." in alerts()

    member.post("runner/leave")
    assert demand() == 1
    assert factories.claimed(fleet.join().box)


def test_the_pages_and_commands_of_an_upgrade_name_it():
    old = left_behind(reference_runner("hall-1"))
    reference_runner("hall-2")
    operator = factories.logged_in(factories.StaffFactory(role="administrator"))
    page = words(operator.get(reverse("admin:runners_runner_change", args=[old.box.id])))
    assert "unwell" in page
    assert f"Its release, 0.9.0, is too old for this server: upgrade it to {OLDEST} or newer." in page

    queue.switch_maintenance(Maintenance.CLOSED, reason="upgrade")
    printed = io.StringIO()
    call_command("migrate", stdout=printed)

    assert NAMED in printed.getvalue()
    assert NAMED in [finding.msg for finding in check_judging()]
    assert NAMED in words(operator.get(reverse("admin:judging_installation_reopen")))
