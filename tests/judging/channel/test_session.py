"""One connection, driven by hand: its timers to the second, and faults at a chosen moment."""

import asyncio
import json
from uuid import uuid4

import pytest

from judging.channel import session
from judging.channel.database import Barred, Handed, Wanted
from judging.channel.resume import Run
from judging.channel.session import Closing, Connection
from judging.channel.socket import Gone
from judging.errors import StorageUnavailable
from judging.notify import Concerns, Fits, Hub, Work
from judging.queue import Answer, Silence
from runners.channel_keys import Caller, Standing
from tests.config.server.leaping import LeapingLoop

FITS = Fits(frozenset({"a"}), external=False, pools=frozenset({"default"}))
WORK = Work("a", False, frozenset({"default"}))
RUN = Run(job=uuid4(), token=uuid4())
SILENT = (1000, '"heartbeat_timeout"')
BARRED = (1008, '"key_not_valid"')
GONE = "gone"
OLD = {"os": "linux", "arch": "x86_64", "version": "1.0.0"}
MOMENT = 0.01


class Answers:
    """Stands in for a connection's database. It answers as the test says, and keeps what it was asked."""

    registry = "https://judge.example"

    def __init__(self):
        self.who = Caller(uuid4(), b"")
        self.standing = Standing(line=None, token=None)
        self.found = Wanted(FITS, passed_by=False)
        self.resumed = None
        self.fault = None
        self.claim_seconds = 0
        self.outcome = uuid4()
        self.claims = []
        self.tokens = []
        self.lost = []
        self.undone = []
        self.processed = []

    def _answer(self, answer):
        if self.fault is not None:
            raise self.fault
        return answer

    async def ask(self, act):
        return act(self._answer(self.standing))

    async def claim(self, *, unasked):
        self.claims.append("unasked" if unasked else "asked")
        found = self._answer(self.found)
        await asyncio.sleep(self.claim_seconds)
        return found

    async def resume(self, line, *, begins):
        return self._answer(self.resumed)

    async def lose(self, run):
        self.lost.append(self._answer(run))
        return Silence.HEARTBEAT_TIMEOUT

    async def end(self, said, given, *, in_course):
        self.tokens.append(given)
        return self._answer(self.outcome)

    async def introduce(self, machine):
        self._answer(None)

    async def undo(self, run):
        self.undone.append(run)

    async def process(self, outcome):
        self.processed.append(outcome)


class Line:
    """The runner's end of a connection. Time passes only in `wait`."""

    def __init__(self, hub):
        self.hub = hub
        self.database = Answers()
        self.told = []
        self.end = None
        self.is_broken = False
        self.is_deaf = False
        self._said = asyncio.Queue()
        self._connection = Connection(self.database, hub, self._said.get, self._take, since=0)
        self._serving = hub.loop.create_task(self._serve())

    async def _serve(self):
        try:
            await self._connection.serve()
        except Closing as closing:
            self.end = (closing.code, closing.reason)
        except Gone:
            self.end = GONE

    async def _take(self, message):
        if self.is_broken:
            raise BrokenPipeError
        if self.is_deaf:
            await asyncio.Event().wait()
        self.told.append(json.loads(message["text"])["event"])

    def wait(self, seconds=MOMENT):
        """Return the events that the server sends in this time."""
        self.hub.loop.run_until_complete(asyncio.sleep(seconds))
        told, self.told = self.told, []
        return told

    def say(self, event, **members):
        text = json.dumps({"event": event, **members}, default=str)
        self._said.put_nowait({"type": "websocket.receive", "text": text})

    def ask(self, event, **members):
        self.say(event, **members)
        return self.wait()

    def offer_job(self):
        self.database.found = Handed(RUN, '{"event": "job"}')

    def take_job(self):
        self.offer_job()
        assert self.ask("ready") == ["job"]

    def hear_news(self):
        """Let the server know that something was decided of this runner."""
        self.hub.hear([Concerns(self.database.who.runner)])
        self.wait()


@pytest.fixture
def hub(monkeypatch):
    for verb in ("start", "beat"):
        monkeypatch.setattr(session, verb, lambda job, token: Answer.ACK)
    with asyncio.Runner(loop_factory=LeapingLoop) as runner:
        yield Hub(runner.get_loop())


@pytest.fixture
def line(hub):
    return Line(hub)


@pytest.fixture
def release(settings):
    offered = {"version": "2.0.0", "url": "https://judge.example/runner", "checksum": "ab" * 32}
    settings.RUNNER_RELEASES = {"x86_64": offered}


def test_a_runner_that_says_nothing_to_its_job_loses_it_after_ninety_seconds(line):
    line.take_job()

    line.wait(89.9)
    assert line.end is None
    line.wait(0.2)

    assert (line.end, line.database.lost) == (SILENT, [RUN])


@pytest.mark.parametrize(
    ("event", "members"),
    [("running", {}), ("heartbeat", {}), ("canceled", {"job": uuid4()})],
    ids=["running", "heartbeat", "the end of another job"],
)
def test_silence_counts_from_the_last_valid_message(line, event, members):
    line.take_job()
    line.wait(60)

    assert line.ask(event, **members) == ["ack"]

    line.wait(89.9)
    assert line.end is None
    line.wait(0.2)
    assert (line.end, line.database.lost) == (SILENT, [RUN])


def test_the_silence_of_a_resumed_run_counts_too(line):
    line.database.resumed = RUN
    assert line.ask("heartbeat") == ["ack"]

    line.wait(89.9)
    assert line.end is None
    line.wait(0.2)

    assert (line.end, line.database.lost) == (SILENT, [RUN])


def test_a_runner_whose_run_has_ended_may_stay_silent(line):
    line.take_job()
    line.ask("canceled", job=RUN.job)

    assert line.wait(600) == []
    assert line.end is None


def test_without_a_database_a_heartbeat_is_not_answered_and_the_run_goes_on(line):
    line.take_job()
    line.database.fault = StorageUnavailable()

    assert line.ask("heartbeat") == []
    line.wait(60)

    line.database.fault = None
    assert line.ask("heartbeat") == ["ack"]


def test_without_a_database_a_silent_runner_is_still_disconnected(line):
    line.take_job()
    line.database.fault = StorageUnavailable()

    line.wait(91)

    assert line.end == SILENT


@pytest.mark.parametrize(
    ("token", "end"),
    [(RUN.token, (1000, '"resumed elsewhere"')), (uuid4(), None)],
    ids=["this run", "another run"],
)
def test_a_connection_yields_only_to_one_that_took_up_its_own_run(line, token, end):
    line.take_job()
    line.database.standing = Standing(line=uuid4(), token=token)

    line.hear_news()

    assert line.end == end


def test_a_connection_that_has_worked_is_not_told_to_stop_an_earlier_run(line):
    line.take_job()
    line.ask("canceled", job=RUN.job)
    line.database.resumed = Answer.CANCEL

    assert line.ask("heartbeat") == []


def test_an_idle_connection_notices_the_end_of_its_key_though_nobody_tells(line):
    line.database.fault = Barred()

    line.wait(41)

    assert line.end == BARRED


def test_news_of_its_key_goes_before_a_runners_messages(line):
    line.wait()
    line.database.fault = Barred()

    line.say("no such event")
    line.hear_news()

    assert line.end == BARRED


@pytest.mark.parametrize(("poll_timeout", "seconds"), [(1, 1), (900, 900), (None, 30)])
def test_a_poll_lasts_as_long_as_it_asks(line, poll_timeout, seconds):
    line.say("ready", poll_timeout=poll_timeout)

    assert line.wait(seconds - 0.1) == []
    assert line.wait(0.2) == ["no_job"]


def test_work_that_comes_during_a_claim_is_claimed_without_waiting(line):
    line.database.claim_seconds = 1
    line.ask("ready")

    line.offer_job()
    line.hub.hear([WORK])

    assert line.wait(2) == ["job"]


def test_a_poll_that_is_woken_for_nothing_claims_once_and_waits_on(line):
    line.ask("ready")

    line.hub.hear([WORK])

    assert line.wait(19) == []
    assert line.database.claims == ["asked", "asked"]


def test_a_poll_finds_work_that_nobody_announced(line):
    line.ask("ready", poll_timeout=900)

    line.offer_job()

    assert line.wait(40) == ["job"]
    assert line.database.claims == ["asked", "unasked"]


def test_work_in_other_hands_is_claimed_again_soon_and_then_more_seldom(line):
    line.database.found = Wanted(FITS, passed_by=True)
    line.ask("ready")

    line.wait(0.2)
    assert len(line.database.claims) == 2
    line.wait(10)

    assert len(line.database.claims) < 10


@pytest.mark.parametrize("fault", [None, StorageUnavailable()], ids=["closed", "no database"])
def test_while_nothing_is_handed_out_a_poll_tries_every_five_seconds(line, fault):
    line.database.found = None
    line.database.fault = fault
    line.ask("ready", runner=OLD)

    line.database.fault = None
    line.offer_job()

    assert line.wait(4.9) == []
    assert line.wait(0.2) == ["job"]


def test_one_announcement_of_two_jobs_reaches_two_polls(hub):
    lines = [Line(hub), Line(hub)]
    for line in lines:
        line.ask("ready")
        line.offer_job()

    hub.hear([WORK])

    assert [line.wait() for line in lines] == [["job"], ["job"]]


def test_a_job_that_cannot_be_sent_is_given_back(line):
    line.offer_job()
    line.is_broken = True

    line.ask("ready")

    assert (line.end, line.database.undone) == (GONE, [RUN])


def test_a_runner_that_stops_reading_is_disconnected_after_a_minute(line):
    line.offer_job()
    line.is_deaf = True
    line.ask("ready")

    line.wait(59.9)
    assert line.end is None
    line.wait(0.2)

    assert (line.end, line.database.undone) == (GONE, [RUN])


def test_a_result_is_processed_though_its_ack_cannot_be_sent(line):
    line.take_job()
    line.is_broken = True

    line.ask("completed", job=RUN.job, results=[])

    assert (line.end, line.database.processed) == (GONE, [line.database.outcome])


@pytest.mark.parametrize(
    ("differences", "answer"),
    [
        ({}, "update"),
        ({"channel": "stable"}, "update"),
        ({"channel": "canary"}, "job"),
        ({"version": "2.0.0"}, "job"),
        ({"version": "3.0.0"}, "update"),
        ({"arch": "riscv64"}, "job"),
        ({"os": "windows"}, "job"),
    ],
    ids=str,
)
def test_a_release_is_offered_to_the_machines_that_it_is_for(line, release, differences, answer):
    line.offer_job()

    assert line.ask("ready", runner=OLD | differences) == [answer]


def test_a_release_is_offered_once_on_a_connection(line, release):
    line.offer_job()

    assert line.ask("ready", runner=OLD) == ["update"]
    assert line.ask("ready", runner=OLD) == ["job"]


def test_an_announcement_that_meets_no_database_does_not_wake_one_poll_after_another(hub):
    lines = [Line(hub), Line(hub)]
    for line in lines:
        line.ask("ready")
        line.database.fault = StorageUnavailable()

    hub.hear([WORK])
    lines[0].wait(6)

    assert [line.database.claims for line in lines] == [["asked", "asked", "unasked"], ["asked"]]


def test_a_late_result_has_its_token_while_it_is_among_the_connections_last_sixty_four(line):
    runs = [Run(job=uuid4(), token=uuid4()) for _ in range(65)]
    for run in runs:
        line.database.found = Handed(run, '{"event": "job"}')
        line.ask("ready")
        line.ask("canceled", job=run.job)

    for run in runs[:2]:
        line.ask("completed", job=run.job, results=[])

    assert line.database.tokens[-2:] == [None, runs[1].token]
