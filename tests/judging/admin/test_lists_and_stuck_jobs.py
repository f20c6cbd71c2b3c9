"""The actions and filters of Runners and Jobs, and the pages around a job that makes no progress."""

import os
import time

import pytest

from contests.admin.results.everything import members
from contests.models import Activity, Participant
from contests.pools.routing import retag_activity
from contests.tasks import status
from contests.tasks.supervisor import Supervisor
from contests.tasks.tables import rows
from contests.tasks.worker import Worker
from judging import queue
from judging.alerts.current import current_alerts
from judging.alerts.watch import note_alerts
from judging.models import AlertPeriod, Incident, Job
from runners.models import Runner
from tests import factories
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.queue import claimed, renew, report
from tests.support.jobs.three_pools import ThreePools
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import links, texts, told, words

JOBS, RUNNERS = "/admin/judging/job/", "/admin/runners/runner/"


@pytest.fixture
def site(transactional_db, still_clock):
    return ThreePools(still_clock)


@pytest.fixture
def operator(site):
    return factories.logged_in(factories.UserFactory(superuser=True, password="secret"))


def runner(name):
    return Runner.objects.get(name=name).id


def wait(site, **time):
    site.clock.forward(**time)
    Runner.objects.update(last_seen_at=site.clock.now())


def listed(client, **query):
    return {job.id for job in client.get(JOBS, query).context["cl"].result_list}


def tick(client, action, ids, **fields):
    return client.post(RUNNERS, {"action": action, "confirmed": "1", "_selected_action": ids, **fields})


def hang(site):
    """Let the lab's only runner finish one test of a second job, and then only renew its lease for 13 minutes."""
    queue.pause_runner(runner("lab-2"), reason="", by="user:1")
    site.send("lab")
    first = claimed(runner("lab-1"))
    wait(site, seconds=8)
    report(first)
    team = factories.ParticipantFactory(activity=site.juniors, name="Ravens")
    site.send("lab", team)
    job = claimed(runner("lab-1"), lease_seconds=600)
    queue.note_tests(job.row.id, token=job.row.token, runner=job.row.runner, done=1, tests=4)
    for minutes in (6, 7):
        wait(site, minutes=minutes)
        renew(job, 600)
    return job.row.id, team


@pytest.mark.exhaustive
def test_every_page_around_a_stuck_job_shows_it(site, operator):
    job, team = hang(site)
    site.send("lab")

    [alert] = [alert for alert in current_alerts() if alert.kind.name == "stalled"]
    assert alert.red
    assert alert.cause == "That delays Juniors."
    [lab] = operator.get("/api/v1/pools", {"name": "lab"}).json()["results"]
    assert lab.get("expectedWaitSeconds") is None
    health = operator.get("/admin/health/")
    assert texts(health, ".az-machines .az-bad b") == ["lab-1"]
    assert "Its runners make no progress." in words(health)
    assert texts(operator.get("/admin/contest/juniors/"), ".az-machines .az-bad b") == ["lab-1"]
    assert texts(operator.get(RUNNERS), ".az-badge.az-bad") == ["busy"]
    page = operator.get(f"{JOBS}{job}/change/")
    assert "No test has finished since" in texts(page, "#stall.az-red")[0]
    assert "Tests done 1 of 4" in words(page)
    assert team.name in words(page)

    queue.resume_runner(runner("lab-2"))
    assert operator.get("/api/v1/pools", {"name": "lab"}).json()["results"][0]["expectedWaitSeconds"] is not None
    note_alerts()
    assert Incident.objects.filter(key__startswith="stalled")
    assert team.name not in str([*Incident.objects.values(), *AlertPeriod.objects.values()])


@pytest.mark.exhaustive
def test_one_step_pauses_the_runner_and_returns_its_job(site, operator):
    job, _ = hang(site)
    address = links(operator.get(f"{JOBS}{job}/change/"), "Pause and return")[0]
    outdated = OpenForm(operator, address)
    assert not outdated.send()
    assert "No runner would be left to judge Juniors." in outdated.errors

    queue.resume_runner(runner("lab-2"))
    queue.give_back(job, by="user:1", reason="")
    claimed(runner("lab-2"))
    assert not outdated.send(anyway="on")
    assert not Runner.objects.exclude(paused_at=None).exists()

    assert OpenForm(operator, address).send()
    assert told(operator) == ["lab-2 is paused. The job is back in the queue."]
    assert not isinstance(queue.claim(runner("lab-2")), queue.ClaimedJob)
    assert claimed(runner("lab-1")).row.id == job


@pytest.mark.parametrize("action", ["revoke_many", "pause_many", "resume_many", "retag_many"])
def test_an_action_that_skips_every_ticked_runner_says_so(one_problem, action):
    operator = factories.logged_in(factories.UserFactory(superuser=True, password="secret"))
    revoked = one_problem.runner("sold")
    queue.revoke(revoked, by="user:1", reason="earlier")

    answer = tick(operator, action, [revoked], reason="sold", password="secret", pools=["default"])

    assert "Nothing was done (1 skipped: " in answer.text


@pytest.mark.exhaustive
def test_several_runners_are_revoked_and_forgotten_at_once(site, operator):
    fleet = Fleet.add(tags=["hall"])
    fleet.join(name="cloud-1")
    ids = [runner("hall-1"), runner("hall-2"), runner("hall-3"), fleet.id]
    for holder in ids[:2]:
        site.send("hall")
        claimed(holder)
    queue.revoke(ids[2], by="user:1", reason="earlier")

    assert tick(operator, "revoke_many", ids, reason="sold", password="wrong").status_code == 422
    tick(operator, "revoke_many", ids, reason="sold", password="secret")

    [message] = told(operator)
    assert message.endswith("are revoked; 2 jobs went back to the queue. (1 skipped: revoked)")
    assert set(Job.objects.values_list("state", flat=True)) == {"queued"}
    assert set(Runner.objects.filter(state="revoked").values_list("id", flat=True)) == {*ids, runner("cloud-1")}

    with_its_member = [fleet.id, runner("cloud-1")]
    operator.post(f"{RUNNERS}?q=cloud", {"action": "forget_many", "confirmed": "1", "_selected_action": with_its_member})
    tick(operator, "forget_many", [*ids[:3], runner("hall-4")])
    assert told(operator)[-1].endswith("(1 skipped: not revoked).")
    assert not Runner.objects.filter(state="revoked").exists()
    assert runner("hall-4")


@pytest.mark.exhaustive
def test_runners_shows_versions_and_no_approved_fingerprint(site, operator):
    Runner.objects.filter(name="lab-1").update(version="0.7.1")
    page = operator.get(RUNNERS, {"q": "lab-1"})

    assert texts(page, "td.field-release")[0].startswith("0.7.1")
    assert texts(page, ".field-name_and_key") == ["lab-1"]


@pytest.mark.exhaustive
def test_jobs_are_found_by_the_pool_that_they_had_by_team_and_by_runner(site, operator):
    teams = Participant.objects.filter(activity=site.seniors)[:2]
    for team, name in zip(teams, ("Żubry (1)", "Otters"), strict=True):
        Participant.objects.filter(id=team.id).update(name=name)
    early = site.send("hall", teams[0]).job
    report(claimed(runner("hall-1")))
    second = site.send("hall", teams[1]).job
    report(claimed(runner("hall-10")))
    waiting, of_lab = site.send("hall", teams[1]).job, site.send("lab").job
    wait(site, seconds=5)
    retag_activity(site.seniors.id, pools=["spare"])

    assert listed(operator, pool="hall") == {early, second}
    assert listed(operator, pool="spare") == {waiting}
    assert listed(operator, pool="lab") == {of_lab}
    wait(site, seconds=5)
    claimed(runner("spare-1"))
    assert listed(operator, pool="spare") == {waiting}
    assert listed(operator, q="ubry (") == listed(operator, q="HALL-1") == listed(operator, q=str(early)) == {early}
    assert listed(operator, q="otters") == {second, waiting}
    assert listed(operator, q="otters", pool="hall") == {second}
    assert not listed(operator, q="[\\")

    limited = factories.OperatorFactory(user__permissions=["judging.view_job"])
    Activity.objects.filter(slug="juniors").update(organization=limited.organization)
    client = factories.logged_in(limited.user)
    assert not listed(client, q="otters") | listed(client, q="hall-1") | listed(client, pool="hall")
    assert texts(client.get(JOBS), "select[name=pool] option") == ["All", "lab"]


@pytest.mark.exhaustive
def test_a_rejudge_ends_a_wait_in_jobs_as_in_the_table(site, operator):
    cancelled, never = site.send("lab"), site.send("lab")
    for sent in (cancelled, never):
        queue.cancel(sent.job, by="user:1", reason="by mistake")
    wait(site, seconds=200)
    queue.rejudge(cancelled.submission, by="user:1", reason="again")
    report(claimed(runner("lab-1")))

    assert sorted(texts(operator.get(JOBS, {"attempt": 1}), ".field-wait")) == ["3 min 20 s", "\N{EN DASH}"]
    assert listed(operator, waited=180) == {cancelled.job}
    [table] = next(parts for name, parts in members(str(site.juniors.id)) if name == "submissions.csv")
    assert {line.rpartition(",")[2] for line in table.decode().splitlines()} == {"wait in seconds", "200", ""}


@pytest.mark.exhaustive
def test_judging_comes_first_in_the_side_bar(site, operator):
    for address in (RUNNERS, "/admin/contest/juniors/", RUNNERS):
        assert operator.get(address).context["sidebar_navigation"][0]["title"] == "Judging"


def test_a_restarted_server_gets_a_minute_to_start_its_worker(transactional_db, settings, tmp_path):
    settings.DATA_DIR, settings.OWN_WORKER = tmp_path, True
    Worker().step()
    rows("UPDATE procrastinate_workers SET last_heartbeat = now() - interval '1 hour' RETURNING id")
    assert status.is_worker_lost()

    Supervisor().stop()
    assert not status.is_worker_lost()

    os.utime(status.lock_file(), (0, time.time() - 61))
    assert status.is_worker_lost()
