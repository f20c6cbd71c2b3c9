"""No step of a teacher takes a pupil's chance or shows her a secret, unless its dialog has said so.

The oracle is what pupils see and can do. It shares no code with the question. ASSIZE_JURY_SEEDS=100-119 plays other seeds.
"""

import os
from random import Random

import pytest

from tests.support.pages.site import files_apart
from tests.system.jury.outside.observing import observe
from tests.system.jury.outside.school import School
from tests.system.jury.outside.steps import OF_THE_TEACHER, send_program
from tests.system.jury.outside.unsaid import faults

__all__ = ["files_apart"]
pytestmark = pytest.mark.exhaustive
SHORT_RUN = (67, 163)
"""Between them they move a problem out of an extension, lift a limit of tries, and copy the practised problem into the exam."""


def seeds() -> list[int]:
    if "ASSIZE_JURY_SEEDS" not in os.environ:
        return list(SHORT_RUN)
    first, _, last = os.environ["ASSIZE_JURY_SEEDS"].partition("-")
    return list(range(int(first), int(last or first) + 1))


@pytest.mark.timeout(600)
@pytest.mark.parametrize("seed", seeds())
def test_each_dialog_says_what_the_pupils_then_find(still_clock, seed):
    random, school = Random(seed), School(still_clock)
    steps = [*OF_THE_TEACHER, send_program]
    random.shuffle(steps)
    diary, found = [], []

    before = observe(school)
    assert any(seen.counts for seen in before.values()), "An observer who can do nothing would notice no loss."
    for number, step in enumerate(steps, start=1):
        still_clock.forward(minutes=1)
        done, said = step(school, random)
        diary.append(f"{number}. {done}\n    It said: {said}")
        after = observe(school)
        if step is not send_program:
            found += [f"Step {number}, {step.__name__}: {place} {fault}" for fault, place in faults(before, after, said)]
        before = after

    assert not found, "\n".join([*found, "", *diary])
