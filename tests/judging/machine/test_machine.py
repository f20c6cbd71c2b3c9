"""Any sequence of verbs: the database and the model answer the same and stand the same after every step, and all work ends."""

import os
import random

import pytest
from hypothesis import HealthCheck, seed, settings
from hypothesis.internal.conjecture.engine import ConjectureRunner
from hypothesis.stateful import run_state_machine_as_test

from queue_contract.interface import JURY
from tests.judging.machine.needs_rules import NeedsMachine
from tests.judging.machine.progress import judge
from tests.judging.machine.rules import QueueMachine
from tests.judging.machine.twins import Twins

STEPS = {QueueMachine: 80, NeedsMachine: 50}
EXAMPLES = 200
"""For each of the two machines."""


@pytest.fixture
def on_database(still_clock, monkeypatch):
    """Return a function that gives a machine its clock."""
    # The model does not know when a sweep pauses a failing runner. tests/judging/queue has the tests of that.
    monkeypatch.setattr("judging.startup.pause_failing", lambda: 0)
    # Nor does it know the rejudgings that a new version begins by itself.
    monkeypatch.setattr("contests.submissions.rejudge_outdated.MOST_LANES", 0)
    # Hypothesis would make two of three examples by repeating a part of the one before. New ones find more in the same time.
    monkeypatch.setattr(ConjectureRunner, "generate_mutations_from", lambda *_: None)
    return lambda rules: type(rules.__name__, (rules,), {"clock": still_clock})


@pytest.mark.exhaustive
@pytest.mark.timeout(7200)
@pytest.mark.parametrize("rules", STEPS)
def test_database_and_model_agree_and_all_work_ends(on_database, rules):
    """Another seed each time; ASSIZE_MACHINE_SEED repeats one, ASSIZE_MACHINE_EXAMPLES says how many."""
    number = int(os.environ.get("ASSIZE_MACHINE_SEED") or random.SystemRandom().randrange(2**32))
    examples = int(os.environ.get("ASSIZE_MACHINE_EXAMPLES") or EXAMPLES)
    print(f"ASSIZE_MACHINE_SEED={number} ASSIZE_MACHINE_EXAMPLES={examples}")  # noqa: T201 - pytest shows it with the failure
    chosen = settings(
        max_examples=examples,
        stateful_step_count=STEPS[rules],
        deadline=None,
        database=None,
        derandomize=False,
        suppress_health_check=list(HealthCheck),
    )
    run_state_machine_as_test(seed(number)(on_database(rules)), settings=chosen)


def test_database_and_model_end_the_same_of_two_leases_that_lapse_together(on_database):
    state, claim = on_database(QueueMachine)(), ("claim on channel", 0)
    state.begin()
    try:
        for step, which in (claim, ("wait", 595), claim, claim, ("beat on", 1), ("wait", 0), claim):
            state.go_on(step=step, which=which, other=0)
            state.both_stand_the_same()
    finally:
        state.teardown()


@pytest.mark.exhaustive
def test_both_offer_the_same_after_a_runner_failed_for_two_teams_and_at_generating(on_database):
    state = on_database(NeedsMachine)()
    state.begin()
    twins, runner = state.twins, state.runners[0]
    try:
        twins.do("submit", state.lanes[0], author=state.authors[1])
        twins.do("publish", state.lanes[1], tests=False)
        twins.do("sweep")
        state.all_answer()
        while held := twins.do("claim", runner):
            twins.do("report", held.job, held.token, runner, infrastructure="no disk")

        twins.do("submit", state.lanes[0], author=state.authors[0])

        twins.compare()
    finally:
        state.teardown()


def test_both_cancel_an_overdue_run_that_a_new_version_could_take(still_clock):
    twins = Twins(still_clock)
    lane = twins.make("lane")
    twins.do("publish", lane, time_limit=False)
    run = twins.do("start_run", lane, author=twins.make("unknown"))
    twins.forward(3600)
    twins.do("publish", lane)

    twins.do("sweep")

    twins.compare()
    assert twins.do("job", run.job).state == "cancelled"


def test_neither_keeps_the_error_of_a_lost_run_whose_submission_was_withdrawn(still_clock):
    twins = Twins(still_clock)
    twins.do("submit", twins.make("lane", cap=1))
    held = twins.do("claim_on_channel", twins.make("runner"))
    twins.do("start", held.job, held.token)
    twins.forward(120)
    twins.do("sweep")
    twins.do("delete", held.submission)

    twins.do("fail", held.job, held.runner, held.token, error="too late")

    twins.compare()
    assert twins.do("run", held.job).kept == ""


def test_both_cancel_a_run_past_its_limit_whoever_speaks_under_its_token(still_clock):
    twins = Twins(still_clock)
    twins.do("submit", twins.make("lane", timeout=10))
    held = twins.do("claim_on_channel", twins.make("runner"))
    twins.do("start", held.job, held.token)
    twins.forward(90)

    twins.do("fail", held.job, twins.make("runner"), held.token, error="not mine")

    twins.compare()
    assert twins.do("job", held.job).state == "cancelled"


@pytest.mark.parametrize(("gives_way", "state"), [(True, "queued"), (False, "cancelled")])
@pytest.mark.parametrize("verb", ["beat", "lose"])
def test_both_return_a_run_past_its_limit_if_it_gave_way(still_clock, verb, gives_way, state):
    twins = Twins(still_clock)
    twins.do("submit", twins.make("lane", timeout=10, priority=JURY))
    held = twins.do("claim_on_channel", twins.make("runner"))
    twins.do("start", held.job, held.token)
    if gives_way:
        twins.do("submit", twins.make("lane"))
        assert twins.do("give_way", held.job, held.token, held.runner)
    twins.forward(90)

    twins.do(verb, held.job, held.token)

    twins.compare()
    assert twins.do("job", held.job).state == state


@pytest.mark.exhaustive
def test_both_give_teams_the_same_turns(still_clock):
    twins, chance = Twins(still_clock), random.Random(1)
    lane, runner = twins.make("lane"), twins.make("runner")
    teams = [twins.make("unknown") for _ in range(3)]
    for _ in range(100):
        if chance.random() < 0.55:
            twins.do("submit", lane, author=chance.choices(teams, [4, 1, 1])[0], rivals=8)
        elif delivery := twins.do("claim", runner):
            judge(twins, delivery)

    twins.compare()
