"""Boxes that are built while another program runs, and what could pass from one test to the next."""

import json
import os
import shutil
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from runners.agent.errors import InfrastructureFailure
from runners.agent.sandbox import Command, Limits
from runners.agent.sandbox.memfd import Blob, holding
from tests.runners.agent import leftovers
from tests.support.harness.patience import until
from tests.support.runner.judging import never, ran
from tests.support.runner.other_user import needs_root

pytestmark = [pytest.mark.sandbox, pytest.mark.quick]
ROOT = Path(__file__).resolve().parents[3]
ECHO = ("/bin/cat",)


def waiting(sandbox):
    """The control groups that the box has while nothing runs: one for each box that waits."""
    return len(sandbox.hierarchy.leftovers(f"{sandbox.key}."))


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", leftovers.LEFTOVERS)
def test_nothing_passes_from_one_test_to_the_next(sandbox, name):
    assert leftovers.found(sandbox, name) == []


@pytest.mark.exhaustive
@needs_root
def test_nothing_passes_from_one_test_to_the_next_with_an_unprivileged_agent(anybody, readable):
    command, cgroup = anybody
    place, python = readable
    shutil.copy(leftovers.__file__, place)
    line = [*command, python, "leftovers.py", cgroup, str(place / "state" / "scratch")]
    done = subprocess.run(line, cwd=place, capture_output=True, text=True, timeout=200, check=False, env={"PATH": "/usr/bin"})

    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout) == {name: [] for name in leftovers.LEFTOVERS}


@pytest.mark.each_user
def test_the_second_run_of_a_program_builds_boxes_for_the_next_and_each_gets_its_own_input(sandbox):
    sandbox.discard_prepared()
    until(lambda: waiting(sandbox) == 0)

    assert ran(sandbox, ECHO, stdin=b"1").text == "1"
    assert waiting(sandbox) == 0
    assert [ran(sandbox, ECHO, stdin=b"%d" % number * number).text for number in range(9)] == [str(number) * number for number in range(9)]
    until(lambda: waiting(sandbox) == 2)
    large = b"x" * (9 << 20)
    assert ran(sandbox, ECHO, stdin=large, output=10 << 20, memory=128 << 20).text == large.decode()

    sandbox.discard_prepared()
    until(lambda: waiting(sandbox) == 0)


@pytest.mark.each_user
def test_a_box_that_waits_for_another_program_is_not_used(sandbox):
    one, other = Blob.of(b"#!/bin/sh\necho one"), Blob.of(b"#!/bin/sh\necho other")
    with holding(one, other):
        said = [ran(sandbox, ("./main",), files={"main": blob}).text for blob in (one, one, one, other, one, other, other, one)]

    assert said == ["one\n", "one\n", "one\n", "other\n", "one\n", "other\n", "other\n", "one\n"]


@pytest.mark.each_user
def test_a_dialogue_is_built_ahead_too(sandbox):
    limits = Limits(1000, 64 << 20, 1 << 20)
    answers = Command(("/bin/sh", "-c", "read a; echo $((a + 1))"), limits)
    for number in range(5):
        given = Blob.of(b"%d\n" % number)
        asks = Command(("/bin/sh", "-c", "cat number; read b; exit $b"), limits, data={"number": given})
        with holding(given):
            first, second = sandbox.converse(asks, answers, never)
        first.close()
        second.close()
        assert (first.status, second.status) == (number + 1, 0)


@pytest.mark.each_user
def test_a_box_that_cannot_be_built_beside_a_program_is_built_after_it(sandbox, monkeypatch):
    for _ in range(2):
        ran(sandbox, ECHO)
    building = type(sandbox.hierarchy).create
    monkeypatch.setattr("runners.agent.sandbox.ahead.Prepared", refused)
    for _ in range(3):
        assert ran(sandbox, ECHO, stdin=None).status == 0
    assert building is type(sandbox.hierarchy).create


def refused(*_):
    raise InfrastructureFailure("no room")


@pytest.mark.each_user
def test_when_the_process_that_starts_boxes_is_killed_its_runs_have_no_verdict_and_the_next_are_judged(sandbox):
    ran(sandbox, ECHO, stdin=b"1")
    # Other tests of this process may have left boxes with starters of their own.
    starters = [int(folder.name) for folder in Path("/proc").glob("[0-9]*") if is_starter_of(folder / "cmdline", os.getpid())]

    def kill():
        while starters:
            os.kill(starters.pop(), signal.SIGKILL)

    with pytest.raises(InfrastructureFailure, match="starts boxes"):
        ran(sandbox, ("/bin/sleep", "60"), cancelled=kill)

    assert ran(sandbox, ECHO, stdin=b"1").text == "1"


def is_starter_of(path, parent):
    try:
        return b"start_boxes.py" in path.read_bytes() and f"PPid:\t{parent}\n" in (path.parent / "status").read_text()
    except OSError:
        return False


NETWORKS = """
import os, socket
from runners.agent.sandbox.start_boxes import Networks
networks = Networks()
def entered(name):
    networks.enter(name)
    return os.readlink('/proc/self/ns/net')
outside = os.readlink('/proc/self/ns/net')
first, second = entered('first'), entered('second')
networks.leave('first', is_over=True)
third = entered('third')
a, b = socket.socketpair()
networks.leave('third', is_over=True)
fourth = entered('fourth')
networks.leave('second', is_over=False)
fifth = entered('fifth')
print(len({outside, first, second, fourth, fifth}), third == first)
"""


@pytest.mark.each_user
def test_a_network_is_used_again_after_its_box_unless_a_process_or_a_socket_may_be_left():
    command = ["unshare", "--user", "--map-root-user", sys.executable, "-c", NETWORKS]
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, timeout=30, check=False)

    assert (done.stdout, done.stderr) == ("5 True\n", "")
