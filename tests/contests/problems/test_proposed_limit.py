"""Only a solution that may not run out of time bounds the time limit."""

from dataclasses import replace

import pytest

from contests.problems.statements import Statement
from contests.problems.trials import Timing, propose

pytestmark = pytest.mark.quick

CORRECT = Timing("fast.py", 1, "Accepted", is_open=False, must_pass=True, must_time_out=False, is_accepted=True, bounds_limit=True)
SLOW = replace(CORRECT, name="slow.py", seconds=5, bound_seconds=5)
WRONG = replace(SLOW, verdict="Wrong answer", must_pass=False, is_accepted=False)


@pytest.mark.parametrize(
    ("other", "slowest"),
    [
        (SLOW, "slow.py"),
        # The format's newer version demands of a wrong solution that it does not run out of time.
        (WRONG, "slow.py"),
        (replace(WRONG, bounds_limit=False), "fast.py"),
        (replace(WRONG, must_pass=True), "fast.py"),
        (replace(SLOW, must_pass=False, bounds_limit=False), "fast.py"),
        (replace(SLOW, bounds_limit=False), "fast.py"),
    ],
)
def test_a_slower_solution_raises_the_limit_only_if_it_must_be_in_time(other, slowest):
    assert propose([CORRECT, other], Statement()).slowest.name == slowest


@pytest.mark.parametrize("other", [WRONG, replace(SLOW, must_time_out=True)])
def test_without_marked_solutions_a_wrong_or_too_slow_one_does_not_count(other):
    unmarked = [replace(one, must_pass=False, bounds_limit=False) for one in (CORRECT, other)]

    assert propose(unmarked, Statement()).slowest.name == "fast.py"
