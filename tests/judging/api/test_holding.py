"""Holding a job and giving it back: the one gate, renewing, releasing, and the delivery arithmetic."""

from datetime import datetime
from functools import partial

import pytest

from judging import queue
from judging.models import Job, LedgerRecord
from judging.queue.finished_tests import at_test, stored_runs
from tests import factories
from tests.support.jobs.meeting import in_threads, thread_locked
from tests.support.jobs.protocol import refused

pytestmark = pytest.mark.quick

VERBS = {"lease": 200, "progress": 204, "release": 204, "files": 204, "report": 200}

UNKNOWN = "2e0f8666-940a-4b26-95ee-fc410bed248e"


def more(api, verb: str) -> dict:
    """The members of a call besides its token."""
    if verb == "files":
        return {"fileId": api.upload().json()["id"], "name": "log"}
    return {"verdict": "Accepted"} if verb == "report" else {}


def stored(job: dict) -> Job:
    return Job.objects.get(id=job["jobId"])


def standing(job: dict) -> tuple[object, ...]:
    row = stored(job)
    return row.state, row.fence, row.deliveries, row.token, row.reason


@pytest.fixture
def job(api) -> dict:
    """A job the first box holds."""
    factories.submission()
    return api.claim(leaseSeconds=60)


@pytest.mark.gate
@pytest.mark.parametrize(("verb", "status"), VERBS.items())
def test_the_holder_may(api, job, verb, status):
    assert api.about(job, verb, **more(api, verb)).status_code == status


@pytest.mark.gate
@pytest.mark.parametrize("path_id", [UNKNOWN, "nonsense", "0", "%00", "%F0%9F%98%80", "{}", "a" * 3000, "0" * 32])
def test_an_id_nobody_issued_is_not_found(api, path_id):
    for verb in VERBS:
        answer = api.post(f"runner/jobs/{path_id}/{verb}", {"leaseToken": "nonsense", **more(api, verb)})

        refused(answer, 404, "not_found")


@pytest.mark.gate
@pytest.mark.parametrize("token", [UNKNOWN, "", "nonsense", "\x00", "\ud800", "9" * 5000])
def test_another_token_is_stale_and_a_report_names_one_that_cannot_be_a_token(api, job, token):
    for verb in VERBS:
        answer = api.post(f"runner/jobs/{job['jobId']}/{verb}", {**more(api, verb), "leaseToken": token})

        malformed = verb == "report" and len(token) != 36
        refused(answer, *((422, "runner.lease.malformed") if malformed else (403, "runner.lease.stale")))


@pytest.mark.gate
@pytest.mark.parametrize("token", [None, 5, True, [], {}, "absent"])
def test_a_missing_or_ill_typed_token_is_a_malformed_request(api, job, token):
    for verb in VERBS:
        sent = more(api, verb) | ({} if token == "absent" else {"leaseToken": token})

        problem = refused(api.post(f"runner/jobs/{job['jobId']}/{verb}", sent), 400, "malformed_request")

        assert problem["errors"].keys() == {"leaseToken"}


def test_a_leaked_token_is_foreign(api_2, job):
    for verb in VERBS:
        refused(api_2.about(job, verb, **more(api_2, verb)), 403, "runner.lease.foreign")


@pytest.mark.gate
@pytest.mark.parametrize("end", ["released", "cancelled", "expired", "given back"])
def test_a_late_holder_is_stale_and_changes_nothing(api, job, clock, end):
    if end == "released":
        api.about(job, "release")
    elif end == "cancelled":
        queue.cancel(stored(job).id, by="user:1", reason="wrong data")
    elif end == "expired":
        clock.forward(seconds=61)
        queue.sweep()
    else:
        queue.give_back(stored(job).id, by="user:1", reason="stuck")
    before = standing(job)

    for verb in VERBS:
        refused(api.about(job, verb, **more(api, verb)), 403, "runner.lease.stale")

    assert standing(job) == before


@pytest.mark.gate
@pytest.mark.parametrize("verb", ["lease", "progress", "files", "report"])
def test_an_expired_lease_that_nobody_took_still_serves_its_holder(api, job, clock, verb):
    clock.forward(seconds=3000)

    assert api.about(job, verb, **more(api, verb)).status_code == VERBS[verb]


@pytest.mark.gate
@pytest.mark.parametrize(
    ("asked", "seconds"),
    [
        ({}, 60),
        ({"leaseSeconds": 600}, 600),
        ({"leaseSeconds": 1}, 60),
        ({"leaseSeconds": 10**400}, 3600),
        ({"leaseSeconds": -1}, 60),
    ],
)
def test_a_renewal_moves_the_deadline_to_now_and_the_clamped_length(api, job, clock, asked, seconds):
    clock.forward(seconds=30)

    renewed = api.about(job, "lease", **asked).json()

    assert {"jobId": renewed["jobId"], "leaseToken": renewed["leaseToken"]} == {k: job[k] for k in ("jobId", "leaseToken")}
    left = datetime.fromisoformat(renewed["leaseExpiresAt"]) - clock.now()
    assert seconds - 5 < left.total_seconds() <= seconds


def test_a_renewal_never_shortens(api, job):
    longer = api.about(job, "lease", leaseSeconds=3600).json()

    assert api.about(job, "lease", leaseSeconds=60).json()["leaseExpiresAt"] == longer["leaseExpiresAt"]
    api.about(job, "progress")
    assert stored(job).lease_until == datetime.fromisoformat(longer["leaseExpiresAt"])


@pytest.mark.parametrize("value", ['"600"', "true", "[]"])
def test_a_renewal_for_no_number_is_malformed(api, job, value):
    body = f'{{"leaseToken":"{job["leaseToken"]}","leaseSeconds":{value}}}'.encode()

    refused(api.send("POST", f"runner/jobs/{job['jobId']}/lease", body), 400, "malformed_request")


@pytest.mark.parametrize("outside", ["x" * 201, " "])
def test_an_outside_id_has_its_bounds(api, job, outside):
    refused(api.about(job, "progress", outsideId=outside), 400, "malformed_request")


def told(job: dict) -> tuple[int, int] | None:
    """Return what pages show: the test that the job is at, and the number of tests."""
    return at_test(stored(job))


def test_the_holder_says_at_which_test_it_is_without_a_lock_or_a_record(api, job):
    api.about(job, "progress")
    records = LedgerRecord.objects.count()

    held = stored(job)
    assert held.runner_id
    said = [partial(queue.note_tests, held.id, token=held.token, runner=held.runner_id, done=done, tests=41) for done in (3, 13, 12)]

    with thread_locked(held):
        assert in_threads(*said) == [True, True, True]
    assert told(job) == (14, 41)
    assert api.about(job, "progress", testsDone=41, tests=41).status_code == 204

    assert told(job) == (41, 41)
    assert LedgerRecord.objects.count() == records


def test_a_late_or_repeated_note_changes_nothing_that_was_told(api, job):
    def runs():
        return dict(stored_runs(stored(job).leases.get().runs))

    first = {"no": 1, "status": "Accepted", "timeMs": 5}
    api.about(job, "progress", testsDone=2, tests=9, runs=[first])
    before = runs()

    api.about(job, "progress", testsDone=1, tests=5, runs=[first | {"timeMs": 6}, first | {"no": 2}])
    api.about(job, "progress", testsDone=2, tests=7)

    assert told(job) == (3, 9)
    assert list(runs()) == [(1, "Accepted", 5), (2, "Accepted", 5)]
    assert before.items() < runs().items()


def test_a_first_word_that_tells_of_tests_marks_the_job_as_heard(api, job):
    assert api.about(job, "progress", testsDone=0, tests=3).status_code == 204

    assert stored(job).heard
    assert told(job) == (1, 3)


@pytest.mark.gate
@pytest.mark.parametrize(
    "said",
    [{"testsDone": 5}, {"tests": 5}, {"testsDone": 6, "tests": 5}, {"testsDone": -1, "tests": 5}, {"testsDone": 1, "tests": 1e9}],
)
def test_numbers_of_tests_that_make_no_sense_are_left_out(api, job, said):
    assert api.about(job, "progress", **said).status_code == 204

    assert told(job) is None


def test_a_number_of_tests_must_be_a_number(api, job):
    assert refused(api.about(job, "progress", testsDone="5", tests=[]), 400, "malformed_request")["errors"].keys() == {"testsDone", "tests"}


def test_what_a_lost_runner_says_is_never_shown_of_the_next_one(api, api_2, job, clock):
    api.about(job, "progress", testsDone=30, tests=41)
    clock.forward(seconds=3601)
    queue.sweep()
    taken = api_2.claim()

    refused(api.about(job, "progress", testsDone=31, tests=41), 403, "runner.lease.stale")

    assert taken["jobId"] == job["jobId"]
    assert told(taken) is None


def test_work_handed_over_twice_is_refused(api, job):
    api.about(job, "progress", outsideId="run 1")

    refused(api.about(job, "progress", outsideId="run 2"), 409, "job.admitted")


def test_the_first_releases_are_free_and_the_last_delivery_fails_the_job(api, settings):
    factories.submission()

    free, cap = settings.LIMITS.free_releases, settings.LIMITS.deliveries
    counts = []
    for _ in range(free + cap):
        job = api.claim()
        counts.append(stored(job).deliveries)
        assert api.about(job, "release").status_code == 204

    assert counts == [1] * free + list(range(1, cap + 1))
    assert (stored(job).state, stored(job).reason) == ("failed", f"Given up after {cap} deliveries: released")
    assert api.post("runner/jobs/claim").status_code == 204


def test_the_first_claims_that_get_no_response_are_free(api, clock, settings):
    factories.submission()

    free, cap = settings.LIMITS.free_refunds, settings.LIMITS.deliveries
    counts = []
    for _ in range(free + cap):
        job = api.claim(leaseSeconds=60)
        counts.append(stored(job).deliveries)
        clock.forward(seconds=61)
        queue.sweep()

    assert counts == [1] * free + list(range(1, cap + 1))
    assert stored(job).reason == f"Given up after {cap} deliveries: lease expired"


@pytest.mark.gate
@pytest.mark.parametrize("verb", ["lease", "progress", "files"])
def test_a_claim_that_was_answered_once_counts(api, clock, verb):
    factories.submission()

    for _ in range(5):
        job = api.claim(leaseSeconds=60)
        api.about(job, verb, **more(api, verb))
        clock.forward(seconds=61)
        queue.sweep()

    assert stored(job).state == "failed"


def test_five_infrastructure_failures_fail_the_job_with_the_last_reason_and_no_score(api):
    factories.submission()
    answers = []
    for n in range(1, 6):
        job = api.claim()
        said = {"infrastructureFailure": True, "failureReason": f"no sandbox, try {n}", "score": 5}
        answers.append(api.about(job, "report", **said).json())

    assert answers[:4] == [{"state": "queued", "duplicate": False}] * 4
    assert (answers[4]["state"], answers[4]["duplicate"]) == ("failed", False)
    row = Job.objects.select_related("result").get()
    assert row.reason == "Given up after 5 deliveries: infrastructure failure: no sandbox, try 5"
    assert (str(row.result.id), row.result.score, row.result.verdict) == (answers[4]["resultId"], None, "")


def test_a_revocation_sends_the_job_back_at_once_and_counted(api, box, api_2, job):
    queue.revoke(box.id, by="user:1", reason="stolen")

    again = api_2.claim()

    assert again["jobId"] == job["jobId"]
    assert again["leaseToken"] != job["leaseToken"]
    assert stored(job).deliveries == 2
    refused(api.about(job, "lease"), 403, "runner.notApproved")
