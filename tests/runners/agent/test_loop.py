"""The loop against a server that keeps the protocol, and one that does not."""

import errno
import logging
import math
import threading
import time
from unittest.mock import Mock

import pytest
from websockets.datastructures import Headers
from websockets.exceptions import InvalidStatus
from websockets.http11 import Response

from runners.agent import watchdog
from runners.agent.client import backoff, websocket
from runners.agent.client.api import CLAIM_MARGIN_S
from runners.agent.client.claim import Claim
from runners.agent.client.finished import Finished
from runners.agent.client.responses import LeaseLost, Refused, Revoked, Unreachable
from runners.agent.errors import Interrupted, Unavailable
from runners.agent.machine.troubles import HUNG
from runners.agent.programs.cache import Cache
from runners.agent.rules import judgement
from runners.agent.rules.verdicts import Verdict
from runners.agent.worker import lease, send_report, tests_done
from runners.agent.worker.job_limit import JobLimit
from tests.runners.agent.one_worker import Bench, server, start
from tests.runners.agent.server import ENDLESS_HEADS, Problem
from tests.support.harness.levels import first_in_gate
from tests.support.harness.patience import until

__all__ = ["server", "start"]


def until_cancelled(_claim, _fetch, cancelled):
    """Judge until told to stop."""
    while not cancelled():
        time.sleep(0.01)
    raise Interrupted


@pytest.fixture
def often(monkeypatch):
    """Renew leases five times a second, however long they are, and try again as often."""
    monkeypatch.setattr(lease, "RENEWALS_PER_LEASE", 10_000)
    monkeypatch.setattr(backoff, "LONGEST_S", 0.2)


def only_result(server):
    server.until(lambda: server.results)
    (result,) = server.results.values()
    return result


@pytest.mark.quick
def test_a_new_runner_registers_and_judges_a_job(server, start):
    job = server.submit()
    start()

    result = only_result(server)
    assert (result["jobId"], result["verdict"]) == (job, "Accepted")
    assert [(one, role) for one, role, _ in server.attached] == [(job, "log"), (job, "details")]
    (runner,) = server.runners.values()
    assert runner["body"]["problemTypes"] == ["standard-io@1"]
    assert "signature" not in runner["body"]


def test_a_known_runner_signs_when_it_registers_again(server, start):
    start().end()
    start()

    server.until(lambda: server.called("claim") and len(server.called("register")) == 2)
    (runner,) = server.runners.values()
    assert "signature" in runner["body"]


def test_a_runner_waits_for_its_approval(server, start):
    server.approve_new = False
    server.submit()
    start()

    server.until(lambda: len(server.called("register")) > 2)
    assert not server.called("claim")
    for runner in server.runners.values():
        runner["state"] = "approved"
    only_result(server)


def test_a_runner_that_is_revoked_while_it_waits_for_approval_stops(server, start):
    server.approve_new = False
    running = start()
    server.until(lambda: server.called("register"))
    server.revoke()

    running.thread.join(60)
    assert isinstance(running.error, Revoked)


def test_the_log_says_which_key_to_approve_where_and_when_that_was_done(server, start, caplog):
    caplog.set_level("INFO", "runners.agent.client.registration")
    server.approve_new = False
    start()
    server.until(lambda: len(server.called("register")) > 1)
    (fingerprint,) = server.runners
    # In groups, as the operators' page shows it.
    grouped = " ".join(fingerprint[place : place + 4] for place in range(0, 64, 4))

    assert f"waiting for approval of key {grouped}. An operator must approve it at /admin/, under Runners." in caplog.text
    assert "approved:" not in caplog.text
    server.runners[fingerprint]["state"] = "approved"
    server.until(lambda: server.called("claim"))
    assert f"approved: box may judge with key {grouped}" in caplog.text


def test_a_job_is_said_to_have_arrived_before_it_is_judged(server, start):
    server.submit()
    running = start(until_cancelled)

    assert running.bench.began.wait(60)
    assert len(server.called("progress")) == 1


def test_a_long_job_tells_how_many_tests_are_done_when_that_changed(server, start, monkeypatch):
    monkeypatch.setattr(tests_done, "EVERY_S", 0.05)

    def judge(*_):
        running.bench.on_test(judgement.Judged(judgement.Test(13, "13", 1, judgement.NO_FILE, None), Verdict.ACCEPTED, time_ms=7))
        for done in (13, 13, 14):
            running.bench.progress(done, 41)
            server.until(lambda done=done: (done, 41) in server.told)
            time.sleep(0.2)

    running = start(judge)
    server.submit()

    only_result(server)
    assert server.told == [(13, 41), (14, 41)]
    assert server.runs == [{"no": 13, "status": "Accepted", "timeMs": 7}]


def test_a_job_that_is_judged_at_once_tells_nothing_of_its_tests(server, start, monkeypatch):
    monkeypatch.setattr(tests_done, "EVERY_S", 60)

    def judge(*_):
        running.bench.progress(1, 41)

    running = start(judge)
    server.submit()

    only_result(server)
    assert len(server.called("progress")) == 1


@pytest.mark.parametrize("how", ["drop", "drip", 500, Problem(403, "runner.lease.stale")], ids=str)
def test_judging_neither_waits_for_its_progress_nor_fails_because_of_it(server, start, monkeypatch, how):
    monkeypatch.setattr(tests_done, "EVERY_S", 0.05)

    def judge(*_):
        server.misbehave(how, "progress", times=100)
        running.bench.progress(1, 3)
        server.until(lambda: len(server.called("progress")) > 1)

    running = start(judge)
    server.submit()

    assert only_result(server)["verdict"] == "Accepted"
    assert server.told == []


def test_a_claim_asks_for_a_short_lease_and_the_first_renewal_for_a_long_one(server, start, often):
    server.submit()
    start(lambda *_: server.until(lambda: len(server.leases) > 1))

    only_result(server)
    assert server.leases[:2] == [60, 600]


class Pauses:
    """Notes the pauses of a thread that waits to be told of its end, and lets none of them last."""

    def __init__(self, most):
        self.lengths, self.most = [], most

    def wait(self, seconds):
        self.lengths.append(seconds)
        return len(self.lengths) == self.most


def renewals(granted_s, *answers):
    """Return the pauses before the renewals of a lease, and after the last one. An answer is a new lease's length, or an error."""
    api = Mock(renew_every_s=math.inf)
    api.renew.side_effect = answers
    keeper = lease.Keeper(api, Claim("j", "t", granted_s, {}), lease_s=600)
    keeper._done = pauses = Pauses(len(answers) + 1)  # type: ignore[assignment]
    keeper._keep()
    return pauses.lengths


def test_a_lease_is_renewed_at_a_quarter_of_what_was_granted():
    assert renewals(60, 600, 100) == [15, 150, 25]


def test_a_renewal_that_fails_is_tried_again_in_time():
    first, second, third, last = renewals(600, Unreachable("no answer"), Unreachable("no answer"), 600)

    assert (first, last) == (150, 150)
    assert second < third < 3


@pytest.mark.parametrize("is_reporting", [False, True])
def test_a_lease_that_the_report_may_have_ended_is_not_logged_as_lost(caplog, is_reporting):
    api = Mock(renew_every_s=math.inf)
    api.renew.side_effect = LeaseLost(403, "runner.lease.stale", "")
    keeper = lease.Keeper(api, Claim("j", "t", 60, {}), lease_s=600)
    keeper._done = Pauses(2)  # type: ignore[assignment]
    keeper.is_reporting = is_reporting

    with caplog.at_level("INFO"):
        keeper._keep()

    assert ("lease of job j lost" in caplog.text) is not is_reporting


def test_an_absurdly_short_lease_is_not_renewed_without_a_pause():
    assert renewals(0.01, 0.01) == [0.2, 0.2]


def test_a_lease_goes_on_being_renewed_until_the_report_has_landed(server, start, often):
    server.submit()
    server.misbehave(500, "report", times=100_000)
    start()

    server.until(lambda: server.called("report"))
    before = len(server.called("/lease"))
    server.until(lambda: len(server.called("/lease")) > before + 2)
    server.faults.clear()
    only_result(server)


def test_a_lost_lease_stops_the_judging_at_once_and_nothing_is_reported(server, start, often):
    job = server.submit()
    running = start(until_cancelled)
    assert running.bench.began.wait(60)
    running.bench.began.clear()

    server.reclaim(job)

    assert running.bench.began.wait(60)
    assert not server.called("report")
    assert not server.called("release")


def test_a_report_about_a_lost_lease_is_dropped_silently(server, start, caplog):
    job = server.submit()
    running = start(lambda *_: server.reclaim(job) if len(server.called("claim")) == 1 else None)

    server.until(lambda: len(server.results) == 1)
    server.until(lambda: running.spool.waiting() == [])
    assert not [record for record in caplog.records if record.levelno >= logging.ERROR]


@pytest.mark.parametrize("how", ["drop", 500, 502, 429, "garbage", "html", 301, Problem(503, "server.maintenance")], ids=str)
def test_a_server_that_stumbles_everywhere_costs_no_result(server, start, how):
    for where in ("challenge", "register", "token", "claim", "progress", "runner/files", "report"):
        server.misbehave(how, where, times=1 if where == "progress" else 2)
    server.submit()
    start()

    assert only_result(server)["verdict"] == "Accepted"
    assert not server.faults


def test_a_report_whose_answer_was_lost_is_sent_again_and_counts_once(server, start):
    server.submit()
    running = start()
    only_result(server)
    # The same again, as after a lost answer: the stored result is answered.
    (token,) = server.results
    finished = Finished(server.results[token]["jobId"], token, {"verdict": "Accepted"}, {})
    running.spool.put(finished)
    running.end()
    start()

    server.until(lambda: running.spool.waiting() == [])
    assert len(server.results) == 1


def test_a_result_not_accepted_is_kept_and_sent_by_the_next_start(server, start):
    job = server.submit()
    server.misbehave(500, "report", times=100_000)
    running = start()
    server.until(lambda: len(server.called("report")) > 2)
    running.end()
    assert len(running.spool.waiting()) == 1
    assert not server.released

    server.faults.clear()
    start()

    assert only_result(server)["jobId"] == job
    server.until(lambda: running.spool.waiting() == [])


def test_a_kept_result_whose_lease_is_gone_is_dropped(server, start):
    running = start()
    running.end()
    running.spool.put(Finished("11111111-1111-1111-1111-111111111111", "gone", {"verdict": "Accepted"}, {"log": b"x"}))
    start()

    server.until(lambda: running.spool.waiting() == [])
    assert not server.results


def test_an_unreadable_spooled_result_stops_nothing(server, start):
    running = start()
    running.end()
    place = running.spool.put(Finished("j", "t", {}, {}))
    (place / "report.json").write_text("{")
    server.submit()
    start()

    only_result(server)


def test_a_token_that_died_is_replaced_even_for_a_report(server, start):
    server.submit()
    start(lambda *_: server.tokens.clear())

    assert only_result(server)["verdict"] == "Accepted"
    assert len(server.attached) == 2


def test_a_stopping_worker_gives_its_job_back(server, start):
    job = server.submit()
    running = start(until_cancelled)
    assert running.bench.began.wait(60)

    running.end()

    assert server.released == [job]


def test_a_job_that_lands_on_a_stopping_worker_is_given_back(server, start):
    running = start(wait_s=600)
    server.until(lambda: server.called("claim"))
    running.stop.set()
    job = server.submit()

    server.until(lambda: server.released == [job])
    assert not running.bench.began.is_set()


def test_a_revoked_runner_stops_and_says_so(server, start):
    running = start()
    server.until(lambda: server.called("claim"))
    server.revoke()

    running.thread.join(60)
    assert isinstance(running.error, Revoked)
    calls = len(server.calls)
    time.sleep(0.1)
    assert len(server.calls) == calls


def test_a_runner_revoked_while_judging_stops_too(server, start, often):
    server.submit()
    running = start(until_cancelled)
    assert running.bench.began.wait(60)
    server.revoke()

    running.thread.join(60)
    assert isinstance(running.error, Revoked)
    assert not server.results


def test_a_forgotten_runner_registers_anew(server, start):
    start()
    server.until(lambda: server.called("claim"))
    with server.lock:
        server.tokens.clear()
        server.runners.clear()
    server.end_waits()
    server.until(lambda: len(server.called("register")) == 2)
    server.submit()

    only_result(server)


def test_a_registration_the_server_will_never_take_stops_the_agent(server, start):
    server.misbehave(Problem(422, "runner.tags.count"), "register")
    running = start()

    running.thread.join(60)
    assert isinstance(running.error, Unavailable)


def test_a_held_empty_claim_is_asked_again_at_once_and_a_quick_one_after_a_pause(server, start, monkeypatch):
    pauses = []
    delay_s = backoff.Backoff.delay_s

    def note_pause(*arguments):
        pauses.append(delay_s(*arguments))
        return 0

    monkeypatch.setattr(backoff.Backoff, "delay_s", note_pause)

    start(wait_s=1)
    server.until(lambda: len(server.called("claim")) > 3)
    assert pauses == []

    server.end_waits()
    server.until(lambda: len(pauses) > 3)
    assert pauses[0] < pauses[-1]


def test_a_file_the_server_does_not_give_is_an_infrastructure_failure(server, start, tmp_path):
    server.submit()
    server.files.clear()
    start(lambda claim, fetch, _: fetch(claim.source, tmp_path / "source"))

    result = only_result(server)
    assert result["infrastructureFailure"] is True
    assert "does not give" in result["failureReason"]


def test_a_file_that_is_not_what_its_checksum_says_is_never_used(server, start, tmp_path):
    server.submit()
    for file_id in server.files:
        server.files[file_id] = b"something else"
    start(lambda claim, fetch, _: fetch(claim.source, tmp_path / "source"))

    assert "checksum" in only_result(server)["failureReason"]


def test_a_report_the_server_cannot_take_becomes_an_infrastructure_failure(server, start):
    server.submit()
    server.misbehave(Problem(413, "payload_too_large"), "report")
    start()

    assert "payload_too_large" in only_result(server)["failureReason"]


def test_an_attachment_that_is_refused_costs_no_result(server, start):
    server.submit()
    server.misbehave(Problem(422, "file.missing"), "/files", times=3)
    start()

    assert only_result(server)["verdict"] == "Accepted"


@pytest.mark.parametrize("how", ["drop", 500, Problem(503, "server.maintenance")])
def test_a_kept_result_is_tried_again_between_claims(server, start, monkeypatch, how):
    monkeypatch.setattr(send_report, "AGAIN_AFTER_S", 0.1)
    server.lease_s = 1
    server.misbehave(how, "report", times=12)
    monkeypatch.setattr(backoff, "LONGEST_S", 0.2)
    server.submit()
    start(wait_s=1)

    assert only_result(server)["verdict"] == "Accepted"


def test_a_result_that_the_disk_does_not_take_is_sent_all_the_same(server, start, monkeypatch):
    def full(path, _):
        raise OSError(errno.ENOSPC, "No space left on device", str(path))

    monkeypatch.setattr("runners.agent.worker.spool._write", full)
    server.submit()
    running = start()

    assert only_result(server)["verdict"] == "Accepted"
    assert list(running.spool.root.iterdir()) == []


def test_a_job_that_fails_as_nobody_foresaw_is_given_back_at_once(server, start, monkeypatch):
    failing = [True]
    work = Bench.do

    def fails(*given, **named):
        if failing.pop() if failing else False:
            raise ZeroDivisionError
        return work(*given, **named)

    monkeypatch.setattr(Bench, "do", fails)
    job = server.submit()
    start()

    assert only_result(server)["verdict"] == "Accepted"
    assert server.released == [job]


def test_a_worker_that_is_told_to_stop_ends_a_download_in_the_middle(server, start, tmp_path):
    server.submit(package=b"x" * 100)
    server.misbehave("drip", path="files/", times=9)

    def fetching(claim, fetch, _cancelled):
        fetch(claim.package, tmp_path / "package.zip")

    running = start(fetching)
    server.until(lambda: server.called("files/"))
    running.stop.set()
    running.thread.join(60)

    assert not running.thread.is_alive()
    assert len(server.released) == 1


@pytest.mark.parametrize("how", ["drip", *ENDLESS_HEADS])
def test_an_answer_that_drips_is_given_up(server, start, monkeypatch, how):
    monkeypatch.setattr("runners.agent.client.http.DRIP_S", 5 - CLAIM_MARGIN_S)
    server.misbehave(how, path="/claim")
    server.submit()
    start(wait_s=0)

    assert only_result(server)["verdict"] == "Accepted"


@pytest.mark.parametrize("path", ["challenge", "token", "claim", "lease", "progress", "report"])
def test_text_that_cannot_be_sent_back_is_waited_out(server, start, often, path):
    server.misbehave("surrogates", path=path)
    server.submit()
    running = start(lambda *_: server.until(lambda: path == "report" or not server.faults))

    assert only_result(server)["verdict"] == "Accepted"
    assert running.error is None


def test_retry_after_only_lengthens_the_pause():
    pause = backoff.Backoff()
    assert 10 <= pause.delay_s(10) < 11
    assert pause.delay_s(0) >= 1


def test_pauses_double_from_1_to_30_seconds_within_a_fifth():
    pause = backoff.Backoff()
    for middle in (1, 2, 4, 8, 16, 30, 30):
        assert middle * 0.8 <= pause.delay_s() <= middle * 1.2
    pause.reset()
    assert pause.delay_s() <= 1.2


def test_a_worker_that_drains_ends_its_waiting_claim(server, start):
    running = start(wait_s=300)
    server.until(lambda: server.called("claim"))

    running.stop.set()

    server.until(lambda: not running.thread.is_alive())


def test_the_machine_is_checked_and_declared_before_a_failure_is_reported(server, start):
    def judge(*_):
        running.checkup.fault = "The disk is full."
        running.checkup.is_to_blame.return_value = True
        return {"infrastructureFailure": True, "unjudgeable": True, "failureReason": "not a ZIP"}

    running = start(judge)
    server.submit()

    assert "unjudgeable" not in only_result(server)
    last = [call.rpartition("/")[2] for call in server.calls if call.endswith(("machine", "claim", "report"))]
    assert last[-3:] == ["claim", "machine", "report"]


TICK_S, HUNG_TICKS = 0.05, 8
LONG_S = 3 * TICK_S * HUNG_TICKS
FOREIGN = [
    *(401, 403, 404, 409, 410, 413),
    (200, b"<html>Welcome</html>"),
    (404, b'{"code": 404, "message": "no route"}'),
    (404, b'{"code": "not_found"}'),
    (403, b'{"code": "Forbidden", "message": "blocked"}'),
]


@pytest.fixture
def impatient(monkeypatch):
    monkeypatch.setattr(watchdog, "TICK_S", TICK_S)
    monkeypatch.setattr(watchdog, "HUNG_TICKS", HUNG_TICKS)


@pytest.mark.exhaustive
def test_a_worker_that_hangs_gives_its_job_up_and_is_unwell_until_it_goes_on(server, start, impatient):
    disk = threading.Event()
    server.submit()
    start(lambda *_: disk.wait(60) and None)

    assert only_result(server)["failureReason"] == "the runner made no progress with this job"
    assert server.machines[-1]["fault"] == HUNG

    disk.set()
    server.until(lambda: server.machines[-1]["fault"] == "")
    server.submit()
    server.until(lambda: [result.get("verdict") for result in server.results.values()] == [None, "Accepted"])


@pytest.mark.exhaustive
def test_a_worker_that_computes_without_end_gives_its_job_up_at_last(server, start, impatient, monkeypatch):
    monkeypatch.setattr(watchdog, "EXCUSED_TICKS", 2 * HUNG_TICKS)

    def spin(*_):
        while not server.results:
            pass

    server.submit()
    start(spin)

    assert only_result(server)["infrastructureFailure"] is True


@pytest.mark.exhaustive
@pytest.mark.parametrize("work", ["watches", "computes", "waits for the cache", "waits for the server"])
def test_an_honest_long_job_is_not_taken_away(server, start, impatient, tmp_path, work):
    cache = Cache(tmp_path / "cache").open()

    def judge(claim, fetch, cancelled):
        until = time.monotonic() + LONG_S
        if work == "waits for the cache":
            making = threading.Event()

            def make_slowly():
                with cache.entry("package", lambda _: making.set() or time.sleep(LONG_S)):
                    pass

            threading.Thread(target=make_slowly).start()
            making.wait(60)
            with cache.entry("package", lambda _: None):
                return
        if work == "waits for the server":
            server.misbehave(Problem(503, "server.busy", {"Retry-After": "2"}), "runner/files/")
            fetch(claim.source, tmp_path / "source")
        while time.monotonic() < until:
            if work == "watches":
                cancelled()
                time.sleep(0.01)

    server.submit()
    start(judge)

    assert only_result(server)["verdict"] == "Accepted"


@first_in_gate("how", FOREIGN, ids=str)
def test_a_proxy_that_answers_everything_for_a_while_costs_no_lease_and_no_file(server, start, often, how):
    def judge(_claim, _fetch, cancelled):
        server.misbehave(how, times=100_000)
        server.tokens.clear()
        server.until(lambda: len(server.faults) < 100_000 - 3)
        assert not cancelled()
        judged.set()

    judged = threading.Event()
    server.submit()
    start(judge)
    assert judged.wait(60)
    left = len(server.faults)
    server.until(lambda: len(server.faults) < left - 15)
    server.faults.clear()

    assert only_result(server)["verdict"] == "Accepted"
    assert [role for _, role, _ in server.attached] == ["log", "details"]
    assert len(server.called("register")) == 1


@pytest.mark.parametrize("how", [404, Problem(404, "route_missing"), Problem(410, "gone")], ids=["bare", "404", "410"])
def test_a_gateway_that_answers_the_report_costs_no_result(server, start, how):
    server.misbehave(how, "report")
    server.submit()
    start()

    assert only_result(server)["verdict"] == "Accepted"


@pytest.mark.parametrize("how", [413, 403, "drop", Problem(503, "storage.unavailable")], ids=["413", "403", "drop", "storage"])
def test_uploads_that_never_pass_hold_no_verdict_back_and_the_operator_reads_why(server, start, how):
    server.misbehave(how, "runner/files", times=1000)
    job = server.submit()
    start()

    assert only_result(server)["verdict"] == "Accepted"
    server.until(lambda: server.machines[-1]["shortages"])
    assert server.machines[-1]["shortages"][0].startswith(f"Job {job} was reported without its file details of 2 bytes: ")


@pytest.mark.parametrize(
    ("how", "batches"),
    [(404, 1), (405, 1), (413, 2), ("drop", 2), ((200, b"{}"), 2), (Problem(422, "file.required"), 2)],
    ids=str,
)
def test_files_go_one_by_one_when_their_batch_fails(server, start, how, batches):
    server.misbehave(how, "files/batch", times=2)
    server.submit()
    server.submit()
    start()

    server.until(lambda: len(server.results) == 2)
    assert [data for _, _, data in server.attached] == [b"the log", b"{}"] * 2
    assert len(server.called("files/batch")) == batches


def test_large_files_go_one_by_one(server, start, monkeypatch):
    monkeypatch.setattr("runners.agent.client.api.BATCH_BYTES", len(b"the log"))
    server.submit()
    start()

    only_result(server)
    assert len(server.attached) == 2
    assert not server.called("files/batch")


def test_a_server_whose_404_is_bare_still_gets_a_registration_and_claims(server, start):
    server.misbehave(404, "challenge")
    server.misbehave(404, "runner/machine", times=1000)
    server.submit()
    start()

    assert only_result(server)["verdict"] == "Accepted"


def test_a_damaged_package_is_withheld_and_a_server_that_ignores_that_gets_one_release(server, start, tmp_path, monkeypatch):
    monkeypatch.setattr(backoff, "LONGEST_S", 0.05)
    job = server.submit(package=b"PK", problemVersionId="v1")
    server.files[server.queue[0]["packageFileId"]] = b"other bytes"
    start(lambda claim, fetch, _: fetch(claim.package, tmp_path / "package.zip"))

    assert "checksum" in only_result(server)["failureReason"]
    assert server.released == [job]
    assert server.machines[-1]["withheldVersions"] == ["v1"]


@pytest.mark.parametrize(("body", "raised"), [(b"<html>", Unreachable), (b'{"status": 401, "code": "unauthenticated"}', Refused)])
def test_only_the_servers_own_refusal_of_the_channel_counts_while_a_result_waits(monkeypatch, body, raised):
    monkeypatch.setattr(websocket, "connect", Mock(side_effect=InvalidStatus(Response(401, "", Headers(), body))))
    api = websocket.ChannelApi(Mock(), Mock(), server="http://127.0.0.1", key=None)

    with pytest.raises(raised):
        api._complete("job", {"verdict": "Accepted"})


def test_workers_take_no_more_jobs_together_than_their_limit(server, start, tmp_path_factory):
    limit = JobLimit(2)
    for _ in range(4):
        server.submit()

    workers = [start(state=tmp_path_factory.mktemp("worker"), limit=limit) for _ in range(3)]
    server.until(lambda: len(server.results) == 2)
    until(lambda: limit.is_reached)
    for worker in workers:
        worker.end()

    assert len(server.results) == 2
    assert not limit.book()
