"""What a script reads of runners, pools, jobs and alerts, and does to them."""

import json

import pytest
from django.contrib.admin.models import LogEntry
from django.db import connection
from django.test.utils import CaptureQueriesContext

from contests.models import Drop, DropCandidate
from judging import queue
from judging.models import Job, LedgerRecord
from judging.queue import Report
from runners.models import Pool, Runner, RunnerState
from tests import factories
from tests.factories import OperatorFactory, ParticipantFactory, RunnerFactory, StaffFactory, UserFactory
from tests.support.apis.tokens import post, program_of
from tests.support.harness.levels import first_in_gate
from tests.support.scenes.contests import program, send


@pytest.fixture
def script(transactional_db):
    return program_of(UserFactory(superuser=True), name="ci")


def confirmed(script, path, **members):
    """Make a call that asks first. Return its consequences, and the answer to the repeat."""
    asked = post(script, path, **members)
    assert (asked.status_code, asked.json()["code"]) == (409, "confirmation.required"), asked.content
    assert post(script, path, **members | {"confirm": "another"}).status_code == 409
    return " ".join(asked.json()["consequences"]), post(script, path, **members | {"confirm": asked.json()["confirm"]})


@pytest.mark.quick
def test_a_script_approves_a_runner_and_is_asked_before_its_pause_stops_judging(script, contest, student):
    box = factories.pending_box(name="hall-1")
    job = send(student, contest)["attempts"][0]["jobId"]
    [pending] = script.get("/api/v1/runners", {"state": RunnerState.PENDING.value, "fingerprint": box.fingerprint}).json()["runners"]
    assert post(script, f"runners/{box.id}/pause").json()["code"] == "runner.state"
    assert post(script, f"runners/{pending['id']}/approve").json()["state"] == "approved"

    consequences, paused = confirmed(script, f"runners/{box.id}/pause", reason="Too hot")

    assert "No runner would be left" in consequences
    assert (paused.json()["condition"], paused.json()["conditionDetail"]) == ("paused", "Too hot")
    assert Runner.objects.get().paused_by == script.token.actor
    assert "paused" in " ".join(script.get(f"/api/v1/jobs/{job}").json()["why"])
    assert "pausedAt" not in post(script, f"runners/{box.id}/resume").json()
    assert LogEntry.objects.latest("id").change_message == "Resumed. With the token ci."


def test_released_calls_ask_only_a_script_that_sends_confirm(script, contest, student):
    box = factories.box()
    send(student, contest)

    assert "There is no pool defualt yet" in confirmed(script, f"runners/{box.id}/tags", tags=["defualt"], confirm="")[0]
    assert post(script, f"runners/{box.id}/tags", tags=[]).json() == {"tags": []}
    for path in (f"runners/{box.id}/revoke", "activities/SPRING/tags"):
        assert post(script, path, tags=["hal"], confirm="").status_code == 409
    assert Runner.objects.get().state == "approved"
    assert post(script, f"runners/{box.id}/revoke").json()["runner"]["state"] == "revoked"


def test_a_fleet_is_listed_retagged_and_revoked(script, contest):
    fleet, _ = queue.add_fleet("cloud", tags=[], max_members=3)
    box = factories.box()

    assert [one["name"] for one in script.get("/api/v1/fleets").json()["results"]] == ["cloud"]
    assert confirmed(script, f"fleets/{fleet}/tags", tags=["Burst"])[1].json() == {"tags": ["burst"]}
    assert post(script, f"fleets/{box.id}/revoke", reason="Sold").status_code == 404
    assert post(script, f"fleets/{fleet}/revoke").json()["errors"].keys() == {"reason"}
    assert post(script, f"fleets/{fleet}/revoke", reason="Sold").json()["runner"]["state"] == "revoked"


def test_runners_join_and_leave_a_pool_all_or_none(script, contest, student):
    box = factories.box()
    send(student, contest)
    hall, default = Pool.objects.create(name="hall"), Pool.objects.get_or_create(name="default")[0]

    assert list(post(script, f"pools/{hall.uuid}/runners", add=[box.id, hall.uuid]).json()["errors"]) == ["add"]
    assert list(post(script, f"pools/{default.uuid}/runners", remove=[box.id]).json()["errors"]) == ["remove"]
    assert Runner.objects.get().tags == []
    assert post(script, f"pools/{hall.uuid}/runners", add=[box.id]).json()["runners"] == 1

    _, left = confirmed(script, f"pools/{default.uuid}/runners", remove=[box.id])
    assert (left.json()["runners"], left.json()["waitingJobs"]) == (0, 1)
    assert Runner.objects.get().tags == ["hall"]


def test_a_job_is_returned_and_cancelled_in_the_tokens_name(script, contest, student):
    send(student, contest)
    box = factories.box(name="hall-1")
    job = factories.claimed(box).row.id
    [held] = script.get("/api/v1/jobs", {"state": "running", "runner": box.id, "pool": "default"}).json()["results"]
    assert ("leaseExpiresAt" in held, held["history"][0]["runner"]) == (True, "hall-1")

    assert post(script, f"jobs/{job}/return").json()["state"] == "queued"
    assert post(script, f"jobs/{job}/return").json()["code"] == "job.state"
    assert post(script, f"jobs/{job}/cancel", reason="A test").json()["state"] == "cancelled"

    assert LedgerRecord.objects.filter(job=job, actor=script.token.actor).count() == 2


def test_an_organizers_operator_reaches_only_its_own_jobs(contest, student):
    job = send(student, contest)["attempts"][0]["jobId"]
    operator = StaffFactory(role="administrator")
    OperatorFactory(user=operator)
    script = program_of(operator)

    assert script.get("/api/v1/jobs").json()["results"] == []
    assert post(script, f"jobs/{job}/cancel").status_code == 404
    assert script.get("/api/v1/alerts").status_code == 403


@pytest.mark.parametrize(
    ("query", "member"),
    [("runners?fingerprint=", "fingerprint"), ("runners?state=approved&fingerprnt=1", "fingerprnt"), ("fleets?name=%20", "name")],
)
def test_an_empty_or_mistyped_filter_does_not_list_everything(script, query, member):
    assert script.get(f"/api/v1/{query}").json()["errors"].keys() == {member}
    assert script.get("/api/v1/runners?ignored=1").status_code == 200, "As in the first release."


@first_in_gate(
    ("props", "unjudgeable", "is_teams_mistake"),
    [({}, True, True), ({}, False, False), ({"language": "python3"}, True, False)],
)
def test_only_a_fault_of_the_site_is_an_alert(script, contest, student, *, props, unjudgeable, is_teams_mistake):
    student.post(contest.sending, **program(props=json.dumps(props)))
    box = factories.box()
    failure = Report(infrastructure_failure=True, unjudgeable=unjudgeable, failure_reason="No language.")
    while Job.objects.get().state != "failed":
        Runner.objects.update(paused_at=None)
        job = factories.claimed(box).row
        queue.report(job.id, failure, token=job.token, runner=box.id)
        box = factories.box()

    told = " ".join(alert["message"] for alert in script.get("/api/v1/alerts").json()["alerts"])

    assert ("given up" in told) is not is_teams_mistake


@pytest.mark.parametrize(
    ("query", "member"),
    [
        ("stat=queued", "stat"),
        ("state=tired", "state"),
        ("runner=7", "runner"),
        ("problem=%00", "problem"),
        ("pageSize=1001", "pageSize"),
        ("cursor=x", "cursor"),
        ("cursor=cD1ubw==", "cursor"),
    ],
)
def test_a_wrong_query_names_its_member(db, query, member):
    answer = program_of(UserFactory(superuser=True)).get(f"/api/v1/jobs?{query}")

    assert (answer.status_code, list(answer.json()["errors"])) == (400, [member])


def test_cursors_lead_through_every_job_once(script):
    work = factories.work()
    jobs = [str(factories.submission(work).job) for _ in range(5)]

    seen, address = [], "/api/v1/jobs?pageSize=2"
    while address:
        page = script.get(address).json()
        seen += [job["jobId"] for job in page["results"]]
        address = page["next"]

    assert seen == jobs[::-1]


@pytest.mark.exhaustive
@pytest.mark.parametrize("rows", [30, pytest.param(1000, marks=pytest.mark.exhaustive)])
def test_lists_make_as_many_queries_for_many_rows_as_for_ten(script, contest, rows):
    work, box = factories.work(), factories.box()
    lists = ["jobs", "fleets", "pools", "activities/SPRING/teams", "activities/SPRING/drops", "runners"]

    def add(numbers):
        for number in numbers:
            factories.submission(work)
            # From RUNNING_CAP leases on, the pools need one query more to find the stalled ones.
            if number % 25 == 0:
                factories.claimed(box)
            RunnerFactory()
            queue.add_fleet(f"fleet-{number}", tags=[f"pool-{number}"], max_members=1)
            ParticipantFactory(activity=contest.activity)
            drop = Drop.objects.create(contest=contest.activity, purpose="problems", state="done", created_at=work.problem.created_at)
            DropCandidate.objects.create(drop=drop, position=0, state="added", assignment=contest.assignment)

    def queries(path, at_least):
        script.get("/api/v1/identity/me")  # The first call notes its address.
        with CaptureQueriesContext(connection) as asked:
            page = script.get(f"/api/v1/{path}?pageSize=1000").json()
        assert len(page.get("results") or page["runners"]) >= at_least
        return len([query for query in asked if "apitoken" not in query["sql"]])

    add(range(10))
    few = {path: queries(path, 10) for path in lists}
    add(range(10, rows))

    assert {path: queries(path, rows) for path in lists} == few


def test_a_fingerprint_is_found_as_the_runner_prints_it(script):
    runner = Runner.objects.get(id=factories.box().id)
    printed = f"{runner.fingerprint[:4]} {runner.fingerprint[4:]}"

    found = script.get("/api/v1/runners", {"fingerprint": printed}).json()["runners"]

    assert [one["id"] for one in found] == [str(runner.id)]
