"""What the opinions on one verdict show, and how rarely that blames a sound runner."""

import random
from types import SimpleNamespace
from uuid import UUID, uuid4

import pytest

from contests.features.opinions.rules import STEADY, UNANSWERED, Evidence, agree
from contests.models.opinions import Finding, Opinion
from judging.rules.blame import was_ever_at_fault
from runners.agent.rules.near_limit import is_near_limit

pytestmark = pytest.mark.quick

A, B, C, SOLUTION = (UUID(int=number) for number in range(1, 5))
RIGHT, WRONG, SLOW = "Accepted", "Wrong answer", "Time limit exceeded"


def runs(runner, verdict, times=1, **more):
    return [Opinion(runner_id=runner, verdict=verdict, **more) for _ in range(times)]


def after_accepted_on_a(*opinions, kept=None):
    [first] = runs(A, RIGHT)
    return Evidence(first, [one for some in opinions for one in some], {SOLUTION: kept or {}})


@pytest.mark.parametrize(
    ("opinions", "finding", "suspects"),
    [
        ([], Finding.ASKED, set()),
        ([runs(A, RIGHT)], Finding.ASKED, set()),
        ([runs(B, "")], Finding.ASKED, set()),
        ([runs(B, RIGHT)], Finding.CONFIRMED, set()),
        ([runs(B, RIGHT, is_near_limit=True)], Finding.CONFIRMED, set()),
        ([runs(B, WRONG)], Finding.DOUBTED, set()),
        ([runs(B, WRONG, is_near_limit=True)], Finding.DOUBTED, set()),
        ([runs(B, SLOW, is_near_limit=True)], Finding.UNSTEADY, set()),
        ([runs(B, SLOW, 10, is_near_limit=True), runs(A, RIGHT, 9)], Finding.UNSTEADY, {B}),
        ([runs(B, SLOW, 10, is_near_limit=True), runs(B, RIGHT), runs(A, RIGHT, 20)], Finding.UNSTEADY, set()),
        ([runs(B, WRONG, 10), runs(B, RIGHT, 20), runs(A, RIGHT, 28)], Finding.UNSTEADY, set()),
        ([runs(B, WRONG, 10), runs(B, RIGHT, 20), runs(A, RIGHT, 29)], Finding.UNSTEADY, {B}),
        ([runs(B, WRONG, 9), runs(B, RIGHT)], Finding.UNSTEADY, set()),
        ([runs(B, WRONG, UNANSWERED), runs(A, WRONG)], Finding.UNSTEADY, {A}),
        ([runs(B, WRONG, 49), runs(A, WRONG, 49)], Finding.UNSTEADY, set()),
        ([runs(B, WRONG, score=4), runs(B, WRONG, score=5)], Finding.UNSTEADY, set()),
        ([runs(B, WRONG, STEADY - 1), runs(A, RIGHT, STEADY)], Finding.DOUBTED, set()),
        ([runs(B, WRONG, STEADY), runs(A, RIGHT, STEADY - 2)], Finding.DOUBTED, set()),
        ([runs(B, WRONG, STEADY), runs(A, RIGHT, STEADY - 1)], Finding.TIED, {A, B}),
        ([runs(B, WRONG, STEADY), runs(C, RIGHT, STEADY)], Finding.DECIDED, {B}),
        ([runs(B, WRONG, STEADY), runs(C, WRONG, STEADY), runs(A, RIGHT, STEADY)], Finding.DECIDED, {A}),
        ([runs(B, WRONG, 25), runs(C, WRONG, UNANSWERED - 26)], Finding.DOUBTED, set()),
        ([runs(B, WRONG, 25), runs(C, WRONG, UNANSWERED - 25)], Finding.DECIDED, {A}),
        ([runs(B, WRONG, UNANSWERED)], Finding.TIED, {A, B}),
    ],
)
def test_a_disagreement_is_repeated_before_anybody_is_blamed(opinions, finding, suspects):
    assert after_accepted_on_a(*opinions).conclusion == (finding, suspects)


@pytest.mark.parametrize(
    ("kept", "suspects"),
    [({A: False, B: True}, {A}), ({A: True, B: False}, {B}), ({A: False, B: False}, {A, B}), ({B: True}, {A, B})],
)
def test_the_jurys_solutions_break_a_tie_only_if_they_tell_the_two_apart(kept, suspects):
    evidence = after_accepted_on_a(runs(A, RIGHT, STEADY), runs(B, WRONG, STEADY), kept=kept)
    assert evidence.conclusion[1] == suspects


@pytest.mark.parametrize(
    ("one", "other", "agrees"),
    [
        ((RIGHT, 100, 100), (RIGHT, 1, 1), True),
        ((RIGHT, None, None), (RIGHT, 1, 1), True),
        (("Runtime error", 0, 1), ("Memory limit exceeded", 0, 1), True),
        (("Compilation error", 0, 1), (WRONG, 0, 1), False),
        ((WRONG, 33.33, 100), (WRONG, 100 / 3, 100), True),
        ((WRONG, 33.2, 100), (WRONG, 33.3, 100), False),
        ((RIGHT, 7, None), (RIGHT, 8, None), False),
        ((RIGHT, None, None), (WRONG, None, None), False),
    ],
)
def test_two_verdicts_agree_if_they_would_count_alike(one, other, agrees):
    both = [Opinion(verdict=verdict, score=score, max_score=most) for verdict, score, most in (one, other)]
    assert agree(*both) is agree(*reversed(both)) is agrees


@pytest.mark.parametrize(
    ("test", "is_near"),
    [
        ({"timeMs": 499, "memoryBytes": 799}, False),
        ({"timeMs": 500}, True),
        ({"memoryBytes": 800}, True),
        ({"status": "Time limit exceeded", "timeMs": 1001}, False),
        ({"timeMs": "long"}, False),
    ],
)
def test_only_a_test_that_kept_the_limits_can_be_near_one(test, is_near):
    assert is_near_limit([test], {"timeMs": 1000, "memoryBytes": 1000}) is is_near


def test_only_three_teams_within_fifteen_programs_put_a_runner_at_fault():
    assert was_ever_at_fault([A, B, *[None] * 12, C])
    assert not was_ever_at_fault([A, B, *[None] * 13, C])
    assert not was_ever_at_fault([A, B] * 10)


class SimulatedClass:
    """Runners judge programs, and repeat them until none is asked again. `named` are those that an alert would name."""

    def __init__(self, dice, runners, *, first_repeats=True):
        self.dice, self.runners, self.first_repeats = dice, runners, first_repeats
        self.named = set()
        # Each has a sound past, with many programs near a limit.
        self.compared = {runner: [None] * 500 for runner in runners}

    def judge(self, verdict_on, *, is_near=False):
        """Return the first run."""

        def run(runner):
            return SimpleNamespace(runner_id=runner, verdict=verdict_on(runner), score=None, solution_id=None, is_near_limit=is_near)

        first, *opinions = map(run, self.dice.sample(self.runners, 2))
        able = [runner for runner in self.runners if self.first_repeats or runner != first.runner_id]
        while True:
            evidence = Evidence(first, opinions)
            finding, suspects = evidence.conclusion
            if finding in {Finding.TIED, Finding.DECIDED}:
                self.named |= suspects
            wanted = [runner for runner in able if evidence.needs_run_of(runner)]
            if not wanted:
                break
            opinions.append(run(self.dice.choice(wanted)))
        if is_near or finding is Finding.UNSTEADY:
            for runner in {one.runner_id for one in evidence.runs}:
                self.compared[runner].append(uuid4() if runner in suspects else None)
        self.named |= {runner for runner in suspects if was_ever_at_fault(self.compared[runner])}
        return first

    def send_random_program(self):
        chance = self.dice.random()
        self.judge(lambda _: RIGHT if self.dice.random() < chance else WRONG)

    def send_program_at_the_limit(self):
        """It needs the limit, give or take a tenth. A run varies by 3 %, and one runner is 3 % slower."""
        time = self.dice.uniform(0.9, 1.1)
        self.judge(lambda runner: SLOW if self.dice.gauss(time + 0.03 * (runner == A), 0.03) > 1 else RIGHT, is_near=True)


@pytest.mark.parametrize("runners", [(A, B), (A, B, C)])
def test_a_runner_that_accepted_everything_until_its_restart_stands_alone(runners):
    opinions = runs(B, WRONG)
    while wanted := list(filter(after_accepted_on_a(opinions).needs_run_of, runners)):
        opinions += runs(wanted[0], WRONG)
        assert len(opinions) < 200

    assert after_accepted_on_a(opinions).conclusion == (Finding.UNSTEADY, {A})


@pytest.mark.exhaustive
@pytest.mark.parametrize("send", [SimulatedClass.send_random_program, SimulatedClass.send_program_at_the_limit])
@pytest.mark.parametrize("first_repeats", [True, False])
def test_fewer_than_one_in_ten_thousand_verdicts_blames_a_sound_runner(send, first_repeats):
    """Every program of every class is such a one."""
    dice, classes, programs = random.Random(81), 200, 300
    blamed = 0
    for number in range(classes):
        simulated = SimulatedClass(dice, (A, B, C)[: 2 + number % 2], first_repeats=first_repeats)
        for _ in range(programs):
            send(simulated)
        blamed += bool(simulated.named)
    print(f"{blamed} of {classes * programs}")  # noqa: T201
    assert blamed / (classes * programs) < 1 / 10_000


@pytest.mark.exhaustive
@pytest.mark.parametrize("runners", [(A, B), (A, B, C)])
def test_a_runner_that_crashes_three_runs_in_ten_is_named_within_twenty_wrong_verdicts(runners):
    dice, most = random.Random(95), 0
    for _ in range(100):
        simulated, wrong = SimulatedClass(dice, runners), 0
        while not simulated.named and wrong < 20:
            first = simulated.judge(lambda runner: "Runtime error" if runner == A and dice.random() < 0.3 else RIGHT)
            if dice.random() < 0.2:
                simulated.judge(lambda _: RIGHT, is_near=True)
            wrong += first.verdict != RIGHT
        assert simulated.named == {A}
        most = max(most, wrong)
    print(f"at most {most} wrong verdicts")  # noqa: T201
