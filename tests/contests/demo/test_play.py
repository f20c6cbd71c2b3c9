"""The demo's events and the lines that it prints: contests/demo/scenario.py and run.py."""

import io
import re
from dataclasses import replace

import pytest
from rich.console import Console

from contests.demo import scenario
from contests.demo.api_client import Unexpected
from contests.demo.lost_lease import LostLease
from contests.demo.run import AS_EXPECTED, NOT_AS_EXPECTED, Demo, Output
from contests.demo.scenario import Entry, Recovery, watch
from contests.demo.solutions import PATIENT, Solution
from contests.models import Activity

pytestmark = pytest.mark.quick

SUM = Solution("A", "sum.py", "python3", "Accepted")
AT = "2026-11-30T08:00:00.000000Z"


def document(state="queued", verdict="", *, deliveries=0, history=(), attempts=1, **more):
    attempt = {"jobId": "j", "attempt": attempts, "state": state, "deliveries": deliveries, "history": list(history)}
    found = {"id": "1", "createdAt": AT, "state": state, "attempts": [attempt] * attempts, **more}
    return found | ({"verdict": verdict} if verdict else {})


HELD = {"runner": "demo-1"}
LOST = {"runner": "demo-1", "ending": "expired"}
DONE = {"runner": "demo-2", "ending": "reported"}


class Plug:
    """Counts who was killed."""

    base = "http://site"

    def __init__(self):
        self.pulled = []

    def kill_and_restart(self, name):
        self.pulled.append(name)

    def must_live(self):
        pass

    def judge(self, operator):
        pass

    def add_newcomer(self, operator):
        return {"state": "pendingApproval", "fingerprint": "ab12cd34"}


@pytest.fixture
def clock(monkeypatch):
    """A clock that a test moves on, in a list of one."""
    now = [1.0]
    monkeypatch.setattr("contests.demo.scenario.time.monotonic", lambda: now[0])
    return now


def killing(states, clock):
    found = Recovery(Entry(PATIENT, document()), Plug(), say=lambda text: None)
    for state in states:
        found.entry.document = state
        found.look()
        clock[0] += 1.0
    return found


def test_the_runner_is_killed_in_the_middle_of_judging_and_once(clock):
    held = document("running", deliveries=1, history=[HELD])

    assert killing([document(), held], clock).killer.pulled == []
    assert killing([document(), held, held, held, held], clock).killer.pulled == ["demo-1"]


def test_a_recovery_is_the_same_job_handed_out_again(clock):
    held = document("running", deliveries=1, history=[HELD])
    done = document("completed", "Accepted", deliveries=2, history=[LOST, DONE])

    seen = killing([held, held, held, done], clock)

    assert seen.happened
    assert "demo-2 claimed the same job under a new lease: Accepted" in seen.told


@pytest.mark.parametrize(
    "ended",
    [
        document("completed", "Accepted", deliveries=1, history=[DONE]),
        document("completed", "Wrong answer", deliveries=2, history=[LOST, DONE]),
        document("completed", "Accepted", deliveries=2, history=[LOST | {"ending": "released"}, DONE]),
        document("completed", "Accepted", deliveries=2, history=[LOST | {"runner": "demo-2"}, DONE]),
        document("completed", "Accepted", deliveries=2, history=[LOST, DONE], attempts=2),
        document("failed", deliveries=5, history=[LOST, DONE]),
    ],
)
def test_anything_less_is_no_recovery(clock, ended):
    held = document("running", deliveries=1, history=[HELD])

    seen = killing([held, held, held, ended], clock)

    assert not seen.happened
    assert "FAILED" in seen.told


@pytest.mark.parametrize("holds", [0, 3], ids=["before the kill", "at the moment of the kill"])
def test_a_runner_that_was_too_quick_is_said_and_is_no_failure(clock, holds):
    held = document("running", deliveries=1, history=[HELD])
    done = document("completed", "Accepted", deliveries=1, history=[HELD | {"ending": "reported", "number": 1}])

    seen = killing([*[held] * holds, done], clock)

    assert (seen.happened, seen.missed) == (False, True)
    assert "Nothing is wrong." in seen.told


class Site:
    """The server for a student and an operator: it answers each submission with its next document."""

    def __init__(self, *lives):
        self.lives, self.sent = list(lives), {}

    def __enter__(self):
        return self

    def __exit__(self, *error):
        pass

    def send(self, activity, solution):
        number = str(len(self.sent) + 1)
        self.sent[number] = [found | {"id": number} for found in self.lives.pop(0)]
        return document() | {"id": number}

    def submissions(self, activity):
        return {number: life.pop(0) if len(life) > 1 else life[0] for number, life in self.sent.items()}


TOO_QUICK = [document("completed", "Accepted", deliveries=1, history=[DONE])]
HELD_THEN_DONE = [
    document("running", deliveries=1, history=[HELD]),
    document("running", deliveries=1, history=[HELD]),
    document("completed", "Accepted", deliveries=2, history=[LOST, DONE]),
]


REFUSED = LostLease("demo-1", "http://site/job", by_reaper=True, status=403, code="runner.lease.stale")


def perform(monkeypatch, site, plug, lost=REFUSED):
    """Return the exit code and the output."""
    out = io.StringIO()
    monkeypatch.setattr(scenario, "POLL_SECONDS", 0)
    monkeypatch.setattr(scenario, "INTO_IT_SECONDS", 0)
    monkeypatch.setattr(Demo, "_caller", lambda *_: site)
    monkeypatch.setattr(Demo, "_known_solutions", lambda _: [PATIENT])
    monkeypatch.setattr("contests.demo.run.report_late", lambda *_, **__: lost)
    monkeypatch.setattr("contests.demo.seed.restore_account", lambda *_: None)
    demo = Demo(plug, Output(Console(file=out, width=200)))
    demo._contest = Activity(slug="lakes-1", title="Lakes")
    code = demo._perform(stay=False)
    return code, out.getvalue()


@pytest.mark.parametrize(
    ("lost", "code", "said"),
    [
        (REFUSED, AS_EXPECTED, "The reaper found the expired lease"),
        (replace(REFUSED, by_reaper=False), AS_EXPECTED, "before the reaper"),
        (replace(REFUSED, status=200, code=""), NOT_AS_EXPECTED, "NOT REFUSED AS STALE: 200"),
        (replace(REFUSED, code="runner.lease.foreign"), NOT_AS_EXPECTED, "403 runner.lease.foreign"),
    ],
)
def test_the_demo_tells_what_really_became_of_the_lost_lease(monkeypatch, lost, code, said):
    ended, output = perform(monkeypatch, Site(HELD_THEN_DONE), Plug(), lost)

    assert ended == code
    assert said in output
    assert "ab12 cd34" in output


@pytest.mark.parametrize(
    ("second", "killed", "said"),
    [(HELD_THEN_DONE, ["demo-1"], "demo-1 is killed"), (TOO_QUICK, [], "Recovery was not shown this time")],
)
def test_the_demo_sends_the_program_again_when_it_was_judged_too_soon_to_kill_its_runner(monkeypatch, second, killed, said):
    site, plug = Site(TOO_QUICK, second), Plug()

    code, output = perform(monkeypatch, site, plug)

    assert (code, plug.pulled, len(site.sent)) == (AS_EXPECTED, killed, 2)
    assert "Sending it again." in output
    assert said in output
    assert "Everything came out as expected." in output


def test_watching_ends_when_all_are_settled(monkeypatch):
    monkeypatch.setattr(scenario, "POLL_SECONDS", 0)
    entries, looks = [Entry(SUM, document())], iter([document("running", history=[HELD]), document("completed", "Accepted")])
    calls = []

    watch(entries, look=lambda: {"1": next(looks)}, each=lambda: calls.append(entries[0].state))

    assert calls == ["running", "completed"]
    assert entries[0].right


def test_watching_gives_up_when_nothing_happens(monkeypatch):
    monkeypatch.setattr(scenario, "POLL_SECONDS", 0)
    monkeypatch.setattr(scenario, "SILENCE_SECONDS", 0.01)

    with pytest.raises(Unexpected, match=r"sum\.py"):
        watch([Entry(SUM, document())], look=dict, each=lambda: None)


def test_the_story_has_its_five_steps_in_order_and_one_line_for_the_verdicts(monkeypatch):
    _, output = perform(monkeypatch, Site(HELD_THEN_DONE), Plug())

    steps = re.findall(r"(?m)^\d\. ([\w ]+):", output)
    assert steps == ["Claim", "Crash", "Reaper", "Stale report", "Approval"]
    assert "Verdicts: 1 Accepted." in output


def test_a_verdict_that_was_not_expected_is_named_and_fails_the_demo(monkeypatch):
    wrong = [document("completed", "Wrong answer", deliveries=1, history=[DONE])]

    code, output = perform(monkeypatch, Site(wrong, HELD_THEN_DONE), Plug())

    assert code == NOT_AS_EXPECTED
    assert "patient.py must get Accepted, and got: Wrong answer" in output
