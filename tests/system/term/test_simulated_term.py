"""Whatever happens in a term, no verdict comes from an unproved problem, and no wrong grade is exported.

ASSIZE_TERM_SEEDS=100-119 plays these seeds, and ASSIZE_TERM_STEPS says for how many steps.
"""

import os

import pytest

from tests.system.term.simulation import Chance, play
from tests.system.term.steps import (
    ApplyRejudgings,
    ChangeVersions,
    Copy,
    DiscardRejudgings,
    Drop,
    Edit,
    EndRehearsal,
    GiveBack,
    JudgeWithoutTrial,
    LosePackage,
    Patch,
    Publish,
    Rejudge,
    Replace,
    Reserve,
    Rest,
    RestoreFiles,
    Retag,
    SayItIsRight,
    SetLimit,
    Start,
    Stop,
    Submit,
    TryAll,
    Vanish,
    Wait,
    Work,
)
from tests.system.term.term import Term
from tests.system.term.truth import Files, Flaw, Package, Program

STEPS = int(os.environ.get("ASSIZE_TERM_STEPS", "25"))
LONG_RUNS = 20
SOUND = Package("Oak", Files(10))
BROKEN = Package("Oak", Files(20, Flaw.WRONG_ANSWER_FILE))
HALF_HIDDEN = Package("Oak", BROKEN.files, (Program.AUTHORS, Program.FAST))
"""Only its second solution shows the wrong answer file."""
RIGHT_PROGRAM = Submit("course", "A", "Otters", Program.ROUNDING)

CASES = {
    "a new trial ends no doubt": [Drop("course", HALF_HIDDEN), Work(), RIGHT_PROGRAM, TryAll("course"), Work()],
    "a retag ends no doubt": [Drop("course", HALF_HIDDEN), RIGHT_PROGRAM, Work(), Retag("course", "lab")],
    "a rehearsal uses up no hold": [
        Drop("course", SOUND),
        RIGHT_PROGRAM,
        Work(),
        EndRehearsal("course", minutes=24 * 60),
        Replace("course", "A", BROKEN),
        Work(),
        Wait(24 * 60),
        RIGHT_PROGRAM,
        Work(),
    ],
    "a corrected typo empties no cell": [
        Drop("course", SOUND),
        RIGHT_PROGRAM,
        Work(),
        Replace("course", "A", Package("Oak", SOUND.files, statement="Add them.")),
        Rest(),
    ],
    "a missing file ends no hold": [Drop("course", BROKEN), LosePackage("course", "A"), RIGHT_PROGRAM, Work(), RestoreFiles(), Work()],
    "a trial that was given up has not passed": [Drop("course", BROKEN), *[Vanish("desk")] * 5, RIGHT_PROGRAM, Work()],
}
FURTHER_CASES = {
    "an edit that copies a shared problem ends no doubt": [
        Drop("course", BROKEN),
        RIGHT_PROGRAM,
        Work(),
        Copy("cup", "course"),
        Edit("cup", "A", "Add them.", None),
    ],
    "a rehearsal's doubt is red again": [Drop("course", HALF_HIDDEN), RIGHT_PROGRAM, Work(), EndRehearsal("course"), RIGHT_PROGRAM],
    "a missing file hides no doubt": [
        Drop("course", Package("Oak", Files(30, Flaw.MISSPELT_KEY))),
        RIGHT_PROGRAM,
        Work(),
        LosePackage("course", "A"),
        Retag("course", "lab"),
    ],
}


def long_seeds() -> list[int]:
    """A run with the long tests gives the queue's model a new seed. These follow from it."""
    if chosen := os.environ.get("ASSIZE_TERM_SEEDS"):
        first, _, last = chosen.partition("-")
        return list(range(int(first), int(last or first) + 1))
    first = int(os.environ.get("ASSIZE_MACHINE_SEED", "1"))
    return list(range(first, first + LONG_RUNS))


def play_seed(term: Term, seed: int, length: int) -> None:
    try:
        play(term, Chance(term, seed).script(length))
    except Exception as fault:
        variables = f"ASSIZE_TERM_SEEDS={seed} ASSIZE_TERM_STEPS={length}"
        fault.add_note(f"\nTo repeat it: {variables} python3 manage.py test --all tests/system/term -k any_term")
        raise


@pytest.fixture
def term(still_clock):
    return Term(still_clock)


@pytest.mark.parametrize("case", [*CASES, *(pytest.param(name, marks=pytest.mark.exhaustive) for name in FURTHER_CASES)])
def test_every_invariant_holds_in_a_known_trap(term, case):
    play(term, (CASES | FURTHER_CASES)[case])

    assert term.problems[0].submissions, "A site that refuses everything breaks no invariant."


@pytest.mark.exhaustive
def test_the_site_takes_every_step_of_the_jury(term):
    """A seed would pass without a word if a dialog had changed, and refused the model each time."""
    measured = Package("Elm", Files(50, Flaw.LAX_CHECKER, has_checker=True), seconds=None)
    lifting = [Drop("course", BROKEN), RIGHT_PROGRAM, Stop("desk"), Wait(3), JudgeWithoutTrial("course", "A"), Work(), Start("desk")]
    correcting = [Work(), SayItIsRight("course", "A"), Edit("course", "A", "Add.", SOUND.files), Work(), DiscardRejudgings("course")]
    rejudging = [Rejudge("course", "A", on_hold=True), Work(), ApplyRejudgings("course"), SetLimit("course", "A", 4)]
    rehearsing = [Copy("cup", "course"), Reserve("cup", "old"), Work(), EndRehearsal("cup", minutes=65), GiveBack("cup")]
    ending = [Publish("course"), Drop("cup", measured), Work(), SayItIsRight("cup", "B"), TryAll("cup"), Retag("cup", "lab")]

    play(term, [*lifting, *correcting, *rejudging, *rehearsing, *ending])

    assert not [line for line in term.diary if "# refused" in line]
    assert (term.tally["answers"], term.tally["rejudgings applied"], term.tally["publications"]) == (2, 1, 1)


@pytest.mark.exhaustive
def test_homework_follows_its_runners_to_a_new_release_and_the_jury_can_go_back(term):
    patching = [Drop("course", SOUND), RIGHT_PROGRAM, Work(), Patch("desk", "new"), RIGHT_PROGRAM, Work(), Patch("tiny", "new")]

    play(term, [*patching, RIGHT_PROGRAM, Rest(), Patch("desk", "old"), ChangeVersions("course", "old"), RIGHT_PROGRAM, Rest()])

    assert (term.tally["versions moved"], term.tally["versions changed"], term.tally["verdicts of teams"]) == (1, 1, 4)


@pytest.mark.exhaustive
def test_every_invariant_holds_in_a_short_term(term):
    play_seed(term, seed=5, length=20)

    assert term.tally["cells with points"]
    assert term.tally["alerts"]


@pytest.mark.exhaustive
@pytest.mark.parametrize("seed", long_seeds())
def test_every_invariant_holds_in_any_term(term, seed):
    play_seed(term, seed, STEPS)
