"""An operator's daily work: approve a key, look after a pool, find who holds a job, and watch the reaper."""

import io
import shlex
from datetime import timedelta
from pathlib import Path

import pytest
from django.core.management import call_command
from django.utils import timezone

from contests.pools import routing
from judging import queue
from judging.admin.reaper import cron_lines
from judging.models import Installation, Job
from judging.rules.wording import reworded
from runners.models import Pool, Runner
from runners.registration import note_pools
from tests import factories
from tests.factories import ActivityFactory, OperatorFactory, RoundFactory, logged_in
from tests.support.pages.reading import attributes, elements, links, texts, told, words

pytestmark = pytest.mark.django_db
RUNNERS = "/admin/runners/runner/"
JOBS = "/admin/judging/job/"
LEASES = "/admin/judging/delivery/"
REAPER = "/admin/reaper/"


def pool_page(name):
    note_pools([name])  # as a runner's registration does
    return f"/admin/runners/pool/{Pool.objects.get(name=name).pk}/change/"


def opened_from(address):
    return {"HX-Request": "true", "HX-Current-URL": f"http://testserver{address}"}


def tags_of(box):
    return Runner.objects.get(id=box.id).tags


@pytest.mark.quick
def test_a_new_key_is_approved_from_its_row_and_the_list_comes_back(client):
    ours, twin = factories.pending_box(name="lab"), factories.pending_box(name="lab")
    fingerprint = Runner.objects.get(id=ours.id).fingerprint
    rows = elements(client.get(RUNNERS), "#result_list tbody tr")
    [row] = [row for row in rows if fingerprint in "".join(row.get_text().split())]
    address = row.select_one("a[hx-get]")["hx-get"]

    assert client.get(address).status_code == 200
    assert Runner.objects.get(id=ours.id).state == "pendingApproval"
    answer = client.post(address, {"compared": "on"}, headers=opened_from(RUNNERS))

    assert answer["HX-Redirect"] == RUNNERS
    assert Runner.objects.get(id=ours.id).state == "approved"
    assert links(client.get(RUNNERS), "Approve") == [f"{RUNNERS}{twin.id}/approve/"]


def test_an_observer_can_neither_approve_nor_add(staff):
    box = factories.pending_box()
    observer = staff("runners.view_runner")
    page = observer.get(RUNNERS)

    assert links(page, "Approve") == links(page, "Add a runner") == []
    assert observer.post(f"{RUNNERS}{box.id}/approve/", {"compared": "on"}).status_code == 403
    assert observer.get(f"{RUNNERS}new/").status_code == 403


def test_adding_a_runner_shows_each_way_with_copy_and_the_keys_that_wait(client):
    box = factories.pending_box()

    page = client.get(links(client.get(RUNNERS), "Add a runner")[0])

    assert texts(page, "#add-runner h2")[1:] == [
        "As a service",
        "In a lab",
        "In a terminal",
        "In a container",
        "As a fleet",
        "Over the channel",
    ]
    assert len(elements(page, ".az-copyable pre + [data-copy]")) == 6
    assert links(page, "Approve") == [f"{RUNNERS}{box.id}/approve/"]


def test_a_pools_page_shows_its_runners_and_its_waiting_work(client):
    factories.box(name="inside", tags=("hall",))
    factories.box(name="outside")
    hall = factories.work(slug="sum", pools=("hall",))
    for _ in range(2):
        factories.submission(hall)
    factories.submission(factories.work(slug="other"))

    page = client.get(pool_page("hall"))

    assert texts(page, "#pool-state b") == ["Submissions in the pool hall wait."]
    assert texts(page, "#pool-waiting h2 span")[0].startswith("2 jobs, and the oldest has waited ")
    assert texts(page, "#pool-runners td:first-child") == ["inside"]
    assert texts(page, "#pool-waiting td:first-child") == [
        f"s{job.submission.number} sum, attempt 1" for job in Job.objects.filter(lane=hall.lane).order_by("place")
    ]
    assert texts(client.get(pool_page("default")), "#pool-runners td:first-child") == ["outside"]
    assert texts(client.get("/admin/runners/pool/"), "td.field-waiting") == ["1", "2"]
    assert elements(client.get(f"{pool_page('hall')}?edit"), "input[name=description]")


def test_runners_join_and_leave_a_pool_and_keep_their_others(client):
    leaving, joining = factories.box(tags=("hall", "gpu")), factories.box()
    [address] = links(client.get(pool_page("hall")), "Retag runners")
    [seen] = attributes(client.get(address), "[name=seen]", "value")

    client.post(address, {"seen": seen, "runners": [joining.id]})

    assert told(client) == [f"hall has 1 runner now. Left: {leaving.runner.name}. Joined: {joining.runner.name}."]
    assert (tags_of(leaving), tags_of(joining)) == (["gpu"], ["default", "hall"])
    assert "Something has changed since you last saw this" in words(client.post(address, {"seen": seen}))
    client.post(address, {})
    assert tags_of(joining) == ["default", "hall"]


def test_emptying_a_pool_in_which_work_waits_must_be_confirmed(client):
    box = factories.box(tags=("hall",))
    factories.submission(factories.work(pools=("hall",)))
    [address] = links(client.get(pool_page("hall")), "Retag runners")
    [seen] = attributes(client.get(address), "[name=seen]", "value")

    assert "No runner would be left for the waiting jobs of the type standard-io@1 in hall." in words(client.post(address, {"seen": seen}))
    assert tags_of(box) == ["hall"]
    client.post(address, {"seen": seen, "anyway": "on"})
    assert tags_of(box) == []


def test_jobs_leases_and_the_runner_name_the_submission_and_its_holder(client, held):
    box, claimed = held
    factories.submission(factories.work(slug="another"))
    job = Job.objects.get(id=claimed.row.id)
    number = f"s{job.submission.number}"

    jobs, leases = client.get(JOBS, {"q": number}), client.get(LEASES, {"q": number})
    runner = client.get(f"{RUNNERS}{box.id}/change/")

    assert texts(jobs, ".field-name") == [f"{number} {job.lane.problem.slug} attempt 1"]
    assert texts(jobs, ".field-holder a") == texts(leases, ".field-holder") == [job.runner.name]
    assert texts(leases, ".field-number") == [f"{number} {job.lane.problem.slug} attempt 1, lease 1"]
    assert f"Leases that it holds Job Ends at Time left {number}" in words(runner)
    assert job.lease_until.isoformat().replace("+00:00", "Z") in attributes(runner, "time", "datetime")


@pytest.mark.django_db(transaction=True)
def test_a_job_is_listed_under_the_pools_in_which_it_was_claimed(client):
    contest = ActivityFactory()
    part = RoundFactory(activity=contest)
    work = factories.work()
    lane = routing.assign(part, work.problem, slug="A").lane
    box = factories.box(tags=("default", "hall", "attic"))

    def claim():
        factories.submission(factories.Work(work.problem, work.version, lane))
        return factories.claimed(box).row

    finished = claim()
    queue.report(finished.id, queue.Report(verdict="Accepted"), token=finished.token, runner=box.id)
    straddling = claim()
    routing.retag_activity(contest.id, pools=["hall"])
    queue.report(straddling.id, queue.Report(verdict="Accepted"), token=straddling.token, runner=box.id)
    claim()
    factories.submission(factories.Work(work.problem, work.version, lane))
    routing.retag_round(part.id, pools=["attic"])

    assert texts(client.get(JOBS), "td.field-pools") == ["attic", "hall", "default", "default"]
    assert "Pools default" in words(client.get(f"{JOBS}{finished.id}/change/"))


def test_only_a_change_that_somebody_could_dispute_needs_a_reason(client, held):
    box, claimed = held

    client.post(f"{JOBS}{claimed.row.id}/cancel/", {})
    client.post(f"{RUNNERS}{box.id}/revoke/", {"password": "secret"})
    assert Job.objects.get().state == "running"

    client.post(f"{RUNNERS}{box.id}/retag/", {"more": "hall", "anyway": "on"})
    client.post(f"{RUNNERS}{box.id}/pause/", {})
    client.post(f"{JOBS}{claimed.row.id}/give-back/", {})
    runner = Runner.objects.get()
    assert (runner.tags, runner.paused_at is not None, Job.objects.get().state) == (["hall"], True, "queued")


def test_the_reapers_page_keeps_what_it_did_and_tells_whether_cron_runs(client, held, clock):
    assert "Last run Never" in words(client.get(REAPER))
    clock.forward(hours=1)
    assert "Waiting for the next run 1 expired lease" in words(client.get(REAPER))
    assert texts(client.get(REAPER), "#live section:not(#steps) td:last-child") == ["waits for the reaper"]

    queue.sweep()
    queue.sweep()
    page = client.get(REAPER)

    last_run, last_work, by_cron, _ = texts(page, ".az-facts dd")
    assert last_run.endswith("Nothing to do")
    assert "1 lease expired, 1 job returned to the queue" in last_work
    assert by_cron == "Never"
    assert [line.split()[0] for line in elements(page, "#cron pre")[0].text.splitlines()] == ["*", "*/5", "30", "15", "0"]
    assert not elements(page, "#steps[open]")
    assert texts(page, "#live section:not(#steps) td:last-child") == ["queued"]
    call_command("reap", stdout=io.StringIO())
    assert "ago" in texts(client.get(REAPER), ".az-facts dd")[2]


def test_the_reapers_page_warns_when_it_is_late_and_is_not_for_one_organizers_operator(client):
    Installation.objects.create(last_sweep_at=timezone.now() - timedelta(minutes=3))
    limited = OperatorFactory(user__permissions=("judging.view_installation",))

    assert "The reaper has not run lately" in words(client.get(REAPER))
    assert logged_in(limited.user).get(REAPER).status_code == 403


def test_the_cron_line_names_the_sites_folder_as_cron_and_the_shell_read_it(settings):
    settings.DATA_DIR = Path("/srv/100% real")

    line = next(cron_lines())

    python, program, *arguments = shlex.split(line.replace("\\%", "%"))[5:]
    assert line.count("%") == line.count("\\%") == 1
    assert Path(python).is_file()
    assert Path(program).is_file()
    assert arguments == ["reap", "--data", "/srv/100% real", ">", "/dev/null"]


def test_the_page_has_a_line_for_each_periodic_job_with_the_backup(client):
    lines = [shlex.split(line) for line in cron_lines()]

    assert {" ".join(line[7:-4]): " ".join(line[:5]) for line in lines} == {
        "reap": "* * * * *",
        "audit --since-mark": "*/5 * * * *",
        "prune": "30 4 * * *",
        "audit": "15 5 * * 0",
        "backup --daily": "0 3 * * *",
    }
    assert "backup --daily --data" in words(client.get(REAPER))


@pytest.mark.parametrize(
    ("stored", "shown"),
    [
        ("Given up after 5 deliveries: deliveries used up", "Given up after 5 leases: leases used up"),
        ("Given up after 1 deliveries: no deliveries today", "Given up after 1 lease: no deliveries today"),
        ("delivery undone", "lease undone"),
        ("the delivery van hit the rack", "the delivery van hit the rack"),
    ],
)
def test_stored_reasons_are_shown_in_todays_words(stored, shown):
    assert reworded(stored) == shown
