"""Test that only a matching run gets a box that was built ahead. The boxes are fakes."""

import os
from dataclasses import replace

import pytest

from runners.agent.sandbox import Command, Limits, ahead
from runners.agent.sandbox.ahead import MOST_COPIED, REMEMBERED, Ahead
from runners.agent.sandbox.memfd import Blob, holding
from tests.support.harness.patience import until

LIMITS = Limits(1000, 64 << 20, 1 << 20)
COMMAND = Command(("main",), LIMITS)


@pytest.fixture
def built(monkeypatch):
    """The boxes that were built. Each opens its input and data at once, as a real one does."""
    boxes = []

    class Box:
        def __init__(self, commands, _vessel):
            self.data = [blob.again() for blob in ahead.data_of(commands)]
            self.is_closed = False
            boxes.append(self)

        def close(self):
            with holding(*self.data):
                self.is_closed = True

    monkeypatch.setattr(ahead, "Prepared", Box)
    yield boxes
    for box in boxes:
        box.close()


@pytest.fixture
def boxes(built):
    waiting = Ahead()
    yield waiting
    waiting.close()


def third_box(boxes, first, third):
    """Run a command twice, so that boxes wait for it. Return the box of the run after that."""
    assert [boxes.take([first], None) for _ in range(2)] == [None, None]
    return boxes.take([third], None)


@pytest.mark.parametrize(
    "difference",
    [
        {"argv": ("main", "-v")},
        {"limits": replace(LIMITS, cpu_ms=500)},
        {"limits": replace(LIMITS, memory_bytes=128 << 20)},
        {"environ": {"SEED": "1"}},
        {"sees": ("/opt",)},
        {"keep": "answer"},
    ],
    ids=lambda difference: next(iter(difference)),
)
def test_a_run_that_differs_in_more_than_its_data_gets_no_box_of_another(boxes, difference):
    assert third_box(boxes, COMMAND, replace(COMMAND, **difference)) is None
    assert boxes.take([COMMAND], None) is not None


def test_a_run_with_other_kinds_of_data_gets_no_box_of_another(boxes):
    with holding(blob := Blob.of(b"1")):
        checker = replace(COMMAND, data={"input": blob})

        assert third_box(boxes, checker, replace(COMMAND, data={"answer": blob})) is None
        assert boxes.take([replace(checker, stdin=blob)], None) is None


def test_a_box_gets_the_data_of_its_own_run_and_cannot_change_them(boxes):
    blobs = [Blob.of(text) for text in (b"earlier", b"output", b"answer")]
    earlier, output, answer = blobs
    first = replace(COMMAND, stdin=earlier, data={"answer": earlier})

    with holding(*blobs):
        box = third_box(boxes, first, replace(COMMAND, stdin=output, data={"answer": answer}))

    assert [b"".join(blob.pieces()) for blob in box.data] == [b"output", b"answer"]
    with pytest.raises(PermissionError):
        os.pwrite(box.data[1].fd, b"forged", 0)


@pytest.mark.parametrize(("size", "is_copied"), [(MOST_COPIED, True), (MOST_COPIED + 1, False)])
def test_large_data_are_not_copied_into_a_box_that_waits(boxes, size, is_copied):
    with holding(blob := Blob.of(bytes(size))):
        command = replace(COMMAND, stdin=blob)

        assert (third_box(boxes, command, command) is not None) is is_copied


def test_the_boxes_of_the_program_that_ran_longest_ago_are_removed(boxes, built):
    assert third_box(boxes, COMMAND, replace(COMMAND, argv=("other",))) is None

    for number in range(REMEMBERED - 1):
        boxes.take([replace(COMMAND, argv=(str(number),))], None)

    until(lambda: [box.is_closed for box in built] == [True, True])


def test_a_submission_keeps_its_boxes_while_its_checkers_run(boxes):
    checkers = [replace(COMMAND, argv=(str(number),)) for number in range(REMEMBERED - 1)]
    for _ in range(2):
        for command in (COMMAND, *checkers, checkers[0]):
            boxes.take([command], None)

    assert boxes.take([COMMAND], None) is not None


def test_closing_removes_every_box_that_waits(boxes, built):
    taken = third_box(boxes, COMMAND, COMMAND)

    boxes.close()

    assert [box.is_closed for box in built if box is not taken] == [True, True]
    assert not taken.is_closed
