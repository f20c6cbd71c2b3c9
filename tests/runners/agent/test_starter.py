"""Test the agent's orders to the process that starts its boxes. That process is a fake."""

import json
import os
import socket
from unittest.mock import Mock

import pytest

from runners.agent.errors import InfrastructureFailure
from runners.agent.sandbox.start_boxes import MOST_BYTES, MOST_DESCRIPTORS
from runners.agent.sandbox.starter import Starter

LIMITS = {"RLIMIT_CPU": [1, 2]}


@pytest.fixture
def ends():
    ours, theirs = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    theirs.setblocking(False)
    with ours, theirs:
        yield ours, theirs


@pytest.fixture
def starter(ends, monkeypatch):
    monkeypatch.setattr(Starter, "_begin", lambda _: (Mock(), ends[0]))
    return Starter(None, [])


@pytest.fixture
def gate():
    """The end of a pipe that keeps a box waiting."""
    read_end, write_end = os.pipe()
    yield write_end
    os.close(read_end)
    os.close(write_end)


@pytest.fixture
def next_order(ends):
    """Return the next order and the number of its descriptors, or None if none was sent."""

    def receive():
        text, count, more = b"", 0, True
        while more:
            try:
                message, descriptors, _, _ = socket.recv_fds(ends[1], MOST_BYTES + 1, MOST_DESCRIPTORS)
            except BlockingIOError:
                return None
            more = message.startswith(b"1")
            text += message[1:]
            count += len(descriptors)
            for descriptor in descriptors:
                os.close(descriptor)
        return json.loads(text), count

    return receive


def test_a_box_is_limited_once(starter, gate, next_order):
    starter.limit("a", 7, LIMITS, gate)
    assert next_order() is None

    starter.limit_now("a")
    starter.limit_now("a")

    assert next_order() == ({"left": [], "limits": [[7, LIMITS]]}, 1)
    assert next_order() is None


def test_the_gate_of_a_box_stays_closed_until_its_limits_are_ordered(starter, next_order):
    read_end, write_end = os.pipe2(os.O_NONBLOCK)
    starter.limit("a", 7, LIMITS, write_end)
    os.close(write_end)

    with pytest.raises(BlockingIOError):
        os.read(read_end, 1)
    starter.limit_now("a")
    next_order()

    assert os.read(read_end, 1) == b""
    os.close(read_end)


def test_the_number_of_a_process_that_has_ended_gets_no_limits(starter, gate, next_order):
    starter.limit("a", 7, LIMITS, gate)
    starter.forget("a")

    starter.limit_now("a")

    assert next_order() is None


def test_only_a_box_without_processes_leaves_its_network_to_others(starter, next_order):
    starter.leave("empty")
    starter.end("unknown")

    assert next_order() == ({"left": [["empty", True], ["unknown", False]], "limits": []}, 0)


@pytest.mark.parametrize(("characters", "descriptors"), [(MOST_BYTES, 3), (1, MOST_DESCRIPTORS + 1)])
def test_a_large_order_arrives_whole(starter, gate, next_order, characters, descriptors):
    command = ["x" * characters]

    starter.start("a", command, [gate] * descriptors)

    order, count = next_order()
    assert (order["command"], order["descriptors"], count) == (command, descriptors, descriptors)


def test_an_order_that_cannot_be_sent_is_the_machines_fault(starter, ends):
    ends[1].close()

    with pytest.raises(InfrastructureFailure, match="did not start"):
        starter.start("a", ["main"], [])
