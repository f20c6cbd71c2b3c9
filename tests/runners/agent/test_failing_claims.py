"""A runner whose claims keep failing says that it is unwell."""

import time
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from websockets.exceptions import ConnectionClosedError
from websockets.frames import Close

from runners.agent.client import backoff, websocket
from runners.agent.client.responses import Unreachable
from runners.agent.machine import troubles
from runners.agent.machine.declaration import Declaration
from tests.runners.agent.one_worker import server, start
from tests.runners.agent.server import Problem

__all__ = ["server", "start"]


@pytest.fixture
def minute(monkeypatch):
    """Return a function that moves the time of the troubles, and of nothing else."""
    ahead = [0.0]
    monkeypatch.setattr(troubles, "time", SimpleNamespace(monotonic=lambda: time.monotonic() + sum(ahead)))
    monkeypatch.setattr(backoff, "LONGEST_S", 0.02)
    return lambda seconds=60: ahead.append(seconds)


def faults(server):
    return [machine["fault"] for machine in server.machines]


def more_claims(server, count=3):
    wanted = len(server.called("claim")) + count
    server.until(lambda: len(server.called("claim")) >= wanted)


@pytest.mark.parametrize(("how", "reason"), [(Problem(403, "channel.key"), "403 channel.key"), (500, "500"), ("garbage", "JSON")])
def test_after_a_minute_it_is_unwell_and_the_first_answered_claim_clears_that(server, start, minute, how, reason):
    server.misbehave(how, "claim", times=100_000)
    start()
    more_claims(server)
    assert not any(faults(server))

    minute()
    server.until(lambda: any(faults(server)))
    assert faults(server)[-1].startswith("Its requests for work have failed for a minute")
    assert reason in faults(server)[-1]

    server.faults.clear()
    server.until(lambda: not faults(server)[-1])


@pytest.mark.parametrize("how", [503, Problem(503, "server.maintenance")])
def test_maintenance_and_a_busy_server_do_not_count(server, start, minute, how):
    server.misbehave(how, "claim", times=100_000)
    start()
    more_claims(server)

    minute()
    more_claims(server)

    assert not any(faults(server))


def test_a_proxy_that_cuts_only_waiting_claims_makes_no_runner_unwell(server, start, minute):
    answer = server._claim

    def cut_if_it_waits(*arguments):
        if any(isinstance(each, dict) and each.get("waitSeconds") for each in arguments):
            raise Problem(504, "gateway")
        return answer(*arguments)

    server._claim = cut_if_it_waits
    start()
    for _ in range(2):
        more_claims(server)
        minute(40)
    more_claims(server)
    server.submit()

    server.until(lambda: server.results)
    assert not any(faults(server))


def test_a_channel_that_says_try_again_counts_as_a_busy_server():
    closings = [ConnectionClosedError(Close(code, ""), None) for code in (1013, 1011)]

    assert [websocket._status_of(error) for error in closings] == [503, None]


def test_claims_that_fail_with_the_heartbeats_do_not_count(minute):
    declaration = Declaration(Mock(heartbeat=Mock(side_effect=Unreachable("no route"))), {}, dict)
    declaration.troubles.note_claim_failed("no route")
    minute()
    with pytest.raises(Unreachable):
        declaration.heartbeat("box", enrolments=1)

    declaration.troubles.note_claim_failed("no route")

    assert declaration.troubles.fault_of_claims() == ""


def test_one_failure_before_a_long_wait_for_work_does_not_count(minute):
    known = troubles.Troubles()
    known.note_claim_failed("a broken connection")

    minute()

    assert known.fault_of_claims() == ""


def test_a_shortage_ends_by_itself(minute):
    known = troubles.Troubles()
    known.note_unsent("A job was reported without its details.")

    minute(troubles.TOLD_S - 60)
    assert known.added_to({})["shortages"] == ["A job was reported without its details."]

    minute(60)
    assert known.added_to({})["shortages"] == []
