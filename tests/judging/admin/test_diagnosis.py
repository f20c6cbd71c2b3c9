"""PURE: what several failures of one job say together."""

import pytest

from judging.rules.diagnosis import Failure, diagnose
from judging.rules.failures import LEASE_RAN_OUT

pytestmark = pytest.mark.quick

A, B = ("1", "one"), ("2", "two")


def failures(*told):
    return [Failure(runner, name, reason) for (runner, name), reason in told]


@pytest.mark.parametrize(
    ("told", "said"),
    [
        ([(A, "x"), (B, "x")], "lies with the submission"),
        ([(A, "x"), (A, "x")], "Only one has tried it, and judged nothing else then. Check that runner"),
        ([(A, "x"), (A, "y")], "Only one has tried it"),
        ([(A, "x"), (B, "y")], "2 runners gave 2 different reasons"),
        ([(A, LEASE_RAN_OUT), (A, LEASE_RAN_OUT)], "on every try (with one)"),
        ([(A, LEASE_RAN_OUT), (B, LEASE_RAN_OUT)], "on every try (with 2 runners)"),
        ([(A, LEASE_RAN_OUT), (B, "x")], "2 runners gave 2 different reasons"),
    ],
)
def test_the_reasons_are_compared_between_machines(told, said):
    assert said in diagnose(failures(*told))


def test_one_failure_may_be_chance():
    assert diagnose(failures((A, "x"))) == ""
    assert diagnose([]) == ""


def test_a_runner_that_judged_others_at_the_time_is_not_to_blame():
    said = diagnose([Failure("1", "one", "x", judges_others=True)] * 2)

    assert "The cause probably lies with the submission or its problem" in said
    assert "Check that runner" not in said
