"""What the opinions on one verdict show, and how rarely that blames a sound runner."""

import random
from uuid import UUID

import pytest

from contests.models.opinions import Finding, Opinion
from contests.opinions.rules import STEADY, UNANSWERED, Evidence, agree
from runners.agent.judging.near_limit import is_near_limit

A, B, C, SOLUTION = (UUID(int=number) for number in range(1, 5))
RIGHT, WRONG = "Accepted", "Wrong answer"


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
        ([runs(B, WRONG, is_near_limit=True)], Finding.UNSTEADY, set()),
        ([runs(B, WRONG, 9), runs(B, RIGHT)], Finding.UNSTEADY, set()),
        ([runs(B, WRONG, UNANSWERED), runs(A, WRONG)], Finding.UNSTEADY, set()),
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


def blames_somebody(chance, *, first_repeats, runners, dice):
    """Let sound runners check a program that is accepted with this chance, until none is asked again."""

    def run(runner):
        return Opinion(runner_id=runner, verdict=RIGHT if dice.random() < chance else WRONG)

    first, opinions = run(A), [run(B)]
    able = [runner for runner in runners if first_repeats or runner != A]
    while True:
        evidence = Evidence(first, opinions)
        if evidence.conclusion[1]:
            return True
        wanted = [runner for runner in able if evidence.needs_run_of(runner)]
        if not wanted:
            return False
        opinions.append(run(dice.choice(wanted)))


@pytest.mark.slow
@pytest.mark.exhaustive
@pytest.mark.parametrize("runners", [(A, B), (A, B, C)])
@pytest.mark.parametrize("first_repeats", [True, False])
def test_fewer_than_one_in_ten_thousand_verdicts_blames_a_sound_runner(first_repeats, runners):
    """One program in twenty is random, with any chance of being accepted. The others cannot disagree."""
    dice, verdicts = random.Random(81), 400_000
    blamed = 0
    for _ in range(verdicts // 20):
        blamed += blames_somebody(dice.random(), first_repeats=first_repeats, runners=runners, dice=dice)
    print(f"{blamed} of {verdicts}")  # noqa: T201
    assert blamed / verdicts < 1 / 10_000
