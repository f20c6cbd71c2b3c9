"""A jury that does anything in any order gets right points, and no dialog misleads it.

ASSIZE_JURY_SEEDS=100-119 plays these seeds in each kind of contest, and ASSIZE_JURY_STEPS says for how many steps.
"""

import os

import pytest

from tests.support.jobs.soundness import assert_sound
from tests.support.services.webhooks import receiving
from tests.system.jury.session import Session
from tests.system.jury.simulation import play, play_corrections

pytestmark = pytest.mark.exhaustive
KINDS = ("icpc", "olympiad", "class")
SHORT_RUN = [("icpc", 1), ("olympiad", 1), ("class", 1)]
STEPS = int(os.environ.get("ASSIZE_JURY_STEPS", "30"))


def contests() -> list[tuple[str, int]]:
    if "ASSIZE_JURY_SEEDS" not in os.environ:
        return SHORT_RUN
    first, _, last = os.environ["ASSIZE_JURY_SEEDS"].partition("-")
    return [(kind, seed) for seed in range(int(first), int(last or first) + 1) for kind in KINDS]


@pytest.fixture
def receiver(settings):
    settings.WEBHOOKS_ALLOW_PRIVATE = True
    with receiving() as receiver:
        yield receiver


@pytest.mark.timeout(20 * STEPS)
@pytest.mark.parametrize(("kind", "seed"), contests())
def test_every_invariant_holds_after_every_step(still_clock, tmp_path, receiver, kind, seed):
    session = Session(f"{kind} {seed}", still_clock, tmp_path, receiver)
    try:
        play(session, kind, STEPS)
    except Exception as fault:
        again = f"ASSIZE_JURY_SEEDS={seed} ASSIZE_JURY_STEPS={STEPS} python3 manage.py test --all tests/system/jury -k {kind}"
        fault.add_note("\n".join(["", *session.diary, "", f"To repeat it: {again}"]))
        raise

    assert session.tally["refusals"] < STEPS / 3, "A site that refuses everything breaks no invariant."
    if (kind, seed) == ("class", 1) and STEPS >= 30:
        assert session.tally["scores told"]
        assert session.tally["dialogs of the colleague"]
        assert session.tally["deductions"], "The short run must meet late work that loses points."


@pytest.mark.timeout(600)
def test_a_correction_reaches_jobs_that_wait_run_and_lose_their_leases(still_clock, tmp_path, receiver):
    session = Session("corrections", still_clock, tmp_path, receiver)
    try:
        play_corrections(session, "olympiad", 6)
    except Exception as fault:
        fault.add_note("\n".join(session.diary))
        raise

    assert_sound()
