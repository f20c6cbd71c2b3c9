"""The effect of every message on a job in every stored state, through a real connection."""

import pytest

from judging import queue
from judging.channel import messages
from judging.files import run_outputs
from judging.models import Outcome, Problem
from judging.rules.run_output import Iteration
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.channel import ACCEPTED, OPERATOR, outcome_of, stored

LAPSED = 101
"""Seconds after which the lease of a job on the channel has run out."""
FAILED = {"results": [{"exit_code": 3}], "error": "out of paper"}


class Case:
    """A job in one stored state, and a connection that executes it."""

    def __init__(self, channel_site, clock):
        self.channel_site, self.clock = channel_site, clock
        self.runner = channel_site.runner(name="box 1")
        self.other = channel_site.runner(name="box 2")

    def to(self, state, *, cap=5):
        channel_site = self.channel_site
        channel_site.work = factories.work(cap=1 if state == "lost" else cap)
        self.wire = channel_site.connect(self.runner)
        self.job = channel_site.claimed(self.wire) if state == "claimed" else channel_site.running(self.wire)
        self.token = stored(self.job).token
        getattr(self, f"_{state}", lambda: None)()
        return self

    def _completed(self):
        self._finish()

    def _processed(self):
        queue.process(self._finish())

    def _finish(self):
        output = messages.document([Iteration(0, '{"verdict": "Wrong answer"}')])
        return outcome_of(self.job, self.runner, output)

    def _lost(self):
        self.clock.forward(seconds=LAPSED)
        queue.sweep()
        assert stored(self.job).lost_token == self.token

    def _requeued(self):
        self.clock.forward(seconds=LAPSED)
        queue.sweep()

    def _handed_on(self):
        self._requeued()
        self.second = self.channel_site.connect(self.other)
        self.channel_site.handed(self.second, self.job)

    def _failed(self):
        queue.fail(self.job, runner=self.runner, token=self.token, output=messages.document([]), error="earlier")

    def _canceled(self):
        queue.cancel(self.job, by=OPERATOR, reason="a wrong problem")

    def say(self, message):
        members = {
            "completed": {"job": self.job, "results": ACCEPTED},
            "failed": {"job": self.job, **FAILED},
            "canceled": {"job": self.job},
        }
        self.wire.say(message, **members.get(message, {}))

    def ask(self, message):
        self.say(message)
        return self.wire.hear()

    @property
    def state(self):
        row = stored(self.job)
        if row.waiting_outcome:
            return "completed"
        if row.state == "running":
            return "running" if row.started_at else "claimed"
        return {"completed": "processed", "queued": "queued", "cancelled": "canceled"}.get(row.state, row.state)


@pytest.fixture
def case(channel_site, clock):
    return Case(channel_site, clock)


ACK = "ack"
CANCEL = "cancel"
CELLS = [
    ("claimed", "running", ACK, "running"),
    ("claimed", "heartbeat", ACK, "claimed"),
    ("claimed", "failed", ACK, "failed"),
    ("claimed", "canceled", ACK, "canceled"),
    ("running", "running", ACK, "running"),
    ("running", "heartbeat", ACK, "running"),
    ("running", "completed", ACK, "processed"),
    ("running", "failed", ACK, "failed"),
    ("running", "canceled", ACK, "canceled"),
    *[("completed", message, ACK, "completed") for message in ("running", "heartbeat", "completed", "failed", "canceled")],
    *[("processed", message, ACK, "processed") for message in ("running", "heartbeat", "completed", "failed", "canceled")],
    ("lost", "running", ACK, "failed"),
    ("lost", "heartbeat", ACK, "failed"),
    ("lost", "completed", ACK, "processed"),
    ("lost", "failed", ACK, "failed"),
    ("lost", "canceled", ACK, "failed"),
    *[("failed", message, ACK, "failed") for message in ("running", "heartbeat", "completed", "failed", "canceled")],
    ("requeued", "running", CANCEL, "queued"),
    ("requeued", "heartbeat", CANCEL, "queued"),
    ("requeued", "completed", ACK, "processed"),
    ("requeued", "failed", ACK, "queued"),
    ("requeued", "canceled", ACK, "queued"),
    ("handed_on", "running", CANCEL, "claimed"),
    ("handed_on", "heartbeat", CANCEL, "claimed"),
    *[("handed_on", message, ACK, "claimed") for message in ("completed", "failed", "canceled")],
    ("canceled", "running", CANCEL, "canceled"),
    ("canceled", "heartbeat", CANCEL, "canceled"),
    *[("canceled", message, ACK, "canceled") for message in ("completed", "failed", "canceled")],
]


@pytest.mark.parametrize(("state", "message", "answer", "left"), CELLS, ids=str)
def test_every_message_in_every_state_on_the_connection_that_executes(case, state, message, answer, left):
    case.to(state)

    told = case.ask(message)

    names_the_job = {"job": str(case.job)} if message in {"completed", "failed", "canceled"} else {}
    assert told == ({"event": "ack"} | names_the_job if answer == ACK else {"event": "cancel"})
    if left == "processed":
        until(lambda: case.state == "processed")
    assert case.state == left


TERMINAL = [cell for cell in CELLS if cell[1] in {"completed", "failed", "canceled"}]


@pytest.mark.parametrize(("state", "message", "answer", "left"), [*TERMINAL, ("claimed", "completed", ACK, "processed")])
def test_every_terminal_message_in_every_state_on_another_connection(case, state, message, answer, left):
    case.to(state)
    case.wire = case.channel_site.connect(case.runner)

    assert case.ask(message) == {"event": "ack", "job": str(case.job)}

    if left == "processed":
        until(lambda: case.state == "processed")
    assert case.state == left


@pytest.mark.quick
def test_completing_what_was_never_said_to_run_closes_without_an_ack(case):
    case.to("claimed")

    case.say("completed")

    assert case.wire.closed() == (1002, '"not_running"')
    assert case.wire.seen[-1]["event"] != "ack"
    assert case.state == "claimed"


def test_what_comes_after_a_result_changes_nothing_of_it(case):
    case.to("processed")

    case.ask("completed")
    case.ask("failed")

    assert stored(case.job).result.verdict == "Wrong answer"
    assert b"Wrong answer" in (run_outputs.read(case.channel_site.work.problem.id, case.job) or b"")


def test_a_second_outcome_does_not_replace_one_that_waits(case, clock):
    case.to("completed")

    case.ask("completed")

    clock.forward(seconds=10)
    queue.sweep()
    assert stored(case.job).result.verdict == "Wrong answer"


def test_a_lost_runners_words_are_kept_and_its_outcome_counts_all_the_same(case):
    case.to("lost")

    case.ask("failed")
    assert Outcome.objects.get(job=case.job).error == "out of paper"
    assert stored(case.job).reason == "Given up after 1 deliveries: contact with the runner was lost"
    case.ask("completed")

    until(lambda: case.state == "processed")
    assert stored(case.job).result.verdict == "Accepted"


def test_a_failure_is_told_in_the_runners_words(case):
    case.to("running")

    case.ask("failed")

    assert stored(case.job).reason == "out of paper"
    assert run_outputs.read(case.channel_site.work.problem.id, case.job) == b'{"results":[{"exit_code":3}],"error":"out of paper"}'


def test_a_failure_without_words_still_has_a_reason(case):
    case.to("running")

    case.wire.ask("failed", job=case.job, results=[], error="")

    assert case.state == "failed"
    assert stored(case.job).reason


def test_a_long_error_is_whole_only_in_the_output(case):
    case.to("running")
    error = "out of paper. " * 10_000

    case.wire.ask("failed", job=case.job, results=[], error=error)

    assert len(Outcome.objects.get(job=case.job).error) <= 4096
    assert len(stored(case.job).reason) <= 4096
    assert error.encode() in run_outputs.read(case.channel_site.work.problem.id, case.job)


def test_what_was_deleted_stays_deleted_whatever_a_lost_runner_sends(case):
    case.to("lost")
    queue.delete_submission(stored(case.job).submission_id, by=OPERATOR, reason="withdrawn")

    case.ask("completed")

    assert case.state == "failed"


def test_somebody_elses_job_is_acknowledged_and_left_alone(case):
    case.to("running")
    stranger = case.channel_site.connect(case.other)

    assert stranger.ask("completed", job=case.job, results=ACCEPTED) == {"event": "ack", "job": str(case.job)}
    assert stranger.ask("failed", job=case.job, **FAILED)["event"] == "ack"
    assert stranger.ask("canceled", job=case.job)["event"] == "ack"

    assert case.state == "running"


def test_a_job_nobody_knows_is_acknowledged(case):
    wire = case.channel_site.connect(case.runner)
    job = "00000000-0000-7000-8000-000000000000"

    assert wire.ask("canceled", job=job) == {"event": "ack", "job": job}


def test_a_second_delivery_to_the_same_runner_is_not_ended_by_the_first(case):
    case.to("requeued")
    again = case.channel_site.connect(case.runner)
    case.channel_site.handed(again, case.job)

    case.ask("failed")

    assert case.state == "claimed"
    assert stored(case.job).token != case.token


def test_a_late_result_is_dropped_once_another_runner_has_had_the_job(case, clock):
    case.to("handed_on")
    clock.forward(seconds=LAPSED)
    queue.sweep()

    case.ask("completed")

    assert case.state == "queued"
    assert not Outcome.objects.exists()


def limited(case, *, cap=5, seconds=10):
    """A running job whose hard limit (its time and a minute's grace) comes before its lease runs out."""
    case.channel_site.work = factories.work(cap=cap)
    Problem.objects.filter(id=case.channel_site.work.problem.id).update(timeout_seconds=seconds)
    case.wire = case.channel_site.connect(case.runner)
    case.job = case.channel_site.running(case.wire)
    case.token = stored(case.job).token
    return case


@pytest.mark.parametrize(
    ("message", "told"), [("running", "cancel"), ("heartbeat", "cancel"), ("completed", "ack"), ("failed", "ack"), ("canceled", "ack")]
)
def test_over_the_hard_limit_every_message_finds_the_job_cancelled(case, clock, message, told):
    limited(case)
    clock.forward(seconds=71.5)

    assert case.ask(message)["event"] == told

    assert case.state == "canceled"
    assert stored(case.job).reason == "the run exceeded its limit of 70 seconds"


def test_at_the_hard_limit_itself_the_run_goes_on(case, clock):
    limited(case)
    clock.forward(seconds=70 - 0.5)

    assert case.ask("heartbeat")["event"] == "ack"
    queue.sweep()

    assert case.state == "running"


def test_the_sweep_cancels_what_is_over_its_hard_limit_though_its_lease_lives(case, clock):
    limited(case)
    clock.forward(seconds=71.5)

    queue.sweep()

    assert case.state == "canceled"
    assert case.ask("heartbeat") == {"event": "cancel"}


def test_who_was_lost_before_the_limit_is_lost_however_late_anybody_looks(case, clock):
    limited(case, cap=1, seconds=60)
    clock.forward(seconds=LAPSED + 60)

    queue.sweep()

    assert stored(case.job).lost_token == case.token
    case.ask("completed")
    until(lambda: case.state == "processed")


def test_an_outcome_that_is_the_first_to_find_its_run_lost_before_the_limit_still_counts(case, clock):
    limited(case, cap=1, seconds=60)
    clock.forward(seconds=LAPSED + 60)

    case.ask("completed")

    until(lambda: case.state == "processed")


def test_an_expired_lease_that_nobody_ended_is_saved_by_a_heartbeat(case, clock):
    case.to("running")
    clock.forward(seconds=LAPSED)

    assert case.ask("heartbeat")["event"] == "ack"
    queue.sweep()

    assert case.state == "running"


def test_heartbeats_write_only_when_the_deadline_comes_near(case, clock):
    case.to("running")
    before = stored(case.job).record_number
    case.ask("heartbeat")
    clock.forward(seconds=9)
    case.ask("heartbeat")
    assert stored(case.job).record_number == before

    clock.forward(seconds=2)
    case.ask("heartbeat")

    assert stored(case.job).record_number == before + 1
    assert (stored(case.job).lease_until - clock.now()).total_seconds() > 98


def test_who_never_says_that_the_run_began_is_not_waited_for_longer_than_for_a_run(case, clock):
    case.channel_site.work = factories.work()
    Problem.objects.filter(id=case.channel_site.work.problem.id).update(timeout_seconds=60)
    case.wire = case.channel_site.connect(case.runner)
    case.job = case.channel_site.claimed(case.wire)
    for _ in range(3):
        clock.forward(seconds=60)
        case.ask("heartbeat")

    queue.sweep()

    assert case.state == "queued"


def test_a_lost_job_is_handed_out_again_until_its_problems_cap(case, clock):
    case.to("running", cap=2)
    clock.forward(seconds=LAPSED)
    queue.sweep()
    second = case.channel_site.connect(case.other)
    case.channel_site.handed(second, case.job)
    clock.forward(seconds=LAPSED)
    queue.sweep()

    assert (case.state, stored(case.job).reason) == ("failed", "Given up after 2 deliveries: contact with the runner was lost")
    second.ask("completed", job=case.job, results=ACCEPTED)


def test_a_job_frame_that_arrived_counts_as_heard(case, clock):
    case.to("claimed")
    clock.forward(seconds=LAPSED)

    queue.sweep()

    assert stored(case.job).deliveries == 1
