"""Test the runs that begin before their test's turn, in a fake sandbox."""

import contextlib
import threading
from dataclasses import replace
from unittest.mock import Mock

import pytest

from runners.agent.engines.evidence import Evidence
from runners.agent.engines.side_by_side import SideBySide
from runners.agent.engines.table import ENGINES
from runners.agent.errors import InfrastructureFailure, Interrupted
from runners.agent.programs.early_runs import Disturbed, EarlyRuns
from runners.agent.programs.executor import Executor
from runners.agent.programs.places import Places
from runners.agent.programs.tools import Tools
from runners.agent.rules.judgement import Judged
from runners.agent.rules.judgement import Test as PackageTest
from runners.agent.rules.verdicts import Verdict
from runners.agent.sandbox import Command, Ended, Limits
from runners.agent.sandbox.artefacts import BadArtefact
from tests.runners.agent.scripted import End
from tests.support.harness.patience import until
from tests.support.runner.judging import never

COMMAND = Command(("main",), Limits(1000, 64 << 20, 1 << 20))
TESTS = [PackageTest(number, str(number), 1, None, None) for number in range(1, 7)]
LIMITS = sorted(set(Ended) - {Ended.EXITED, Ended.DESERTED})


class Sandbox:
    """Each early run ends as `early` says. A run in a test's turn ends well."""

    isolated = True

    def __init__(self, *early):
        self.early = early
        self.runs = []

    def run_once(self, commands, _cancelled):
        self.runs.append(("early", commands[0].limits.cpu_ms))
        return tuple(end.outcome() for end in self.early)

    def run(self, command, _cancelled):
        self.runs.append(("in turn", command.limits.cpu_ms))
        return End(output=b"in turn").outcome()

    def converse(self, one, _other, cancelled):
        return self.run(one, cancelled), End().outcome()

    def discard_prepared(self):
        pass

    @contextlib.contextmanager
    def alone(self):
        self.runs.append("alone")
        yield


def output_of(outcome):
    with contextlib.closing(outcome):
        return outcome.stdout.read()


def outputs_of(runs, *, is_dialogue):
    if is_dialogue:
        return list(map(output_of, runs.converse(COMMAND, COMMAND, never)))
    return [output_of(runs.run(COMMAND, never))]


@pytest.mark.parametrize("outputs", [[b"program"], [b"program", b"jury"]], ids=["run", "dialogue"])
def test_an_early_run_has_half_the_time_and_a_further_one_all_of_it_alone(outputs):
    sandbox = Sandbox(*(End(status=1, output=output) for output in outputs))
    runs = EarlyRuns(sandbox, sandbox.alone)
    is_dialogue = len(outputs) == 2

    assert outputs_of(runs, is_dialogue=is_dialogue) == outputs
    runs.has_turn = True
    assert outputs_of(runs, is_dialogue=is_dialogue) == outputs
    assert sandbox.runs == [("early", 500)]

    assert outputs_of(runs, is_dialogue=is_dialogue)[0] == b"in turn"
    assert sandbox.runs == [("early", 500), "alone", ("in turn", 1000)]


def test_kept_runs_come_back_in_their_order():
    sandbox = Sandbox()
    runs = EarlyRuns(sandbox, sandbox.alone)
    for output in (b"program", b"checker"):
        sandbox.early = [End(output=output)]
        runs.run(COMMAND, never).close()

    runs.has_turn = True

    assert [output_of(runs.run(COMMAND, never)) for _ in range(2)] == [b"program", b"checker"]


@pytest.mark.parametrize("how", LIMITS)
def test_an_early_dialogue_does_not_count_if_one_side_met_a_limit(how):
    sandbox = Sandbox(End(), End(how=how))
    runs = EarlyRuns(sandbox, sandbox.alone)

    with pytest.raises(Disturbed):
        runs.converse(COMMAND, COMMAND, never)

    assert not runs.kept


def test_an_interactor_that_wrote_to_nobody_met_no_limit():
    sandbox = Sandbox(End(), End(how=Ended.DESERTED))
    runs = EarlyRuns(sandbox, sandbox.alone)

    outputs_of(runs, is_dialogue=True)

    assert len(runs.kept) == 1
    runs.close()


def test_a_sandbox_that_fails_beside_others_was_disturbed():
    sandbox = Mock(**{"run_once.side_effect": InfrastructureFailure("no room")})

    with pytest.raises(Disturbed):
        EarlyRuns(sandbox, contextlib.nullcontext).run(COMMAND, never)


def test_a_bad_file_of_an_early_run_gets_no_second_chance():
    sandbox = Mock(**{"run_once.side_effect": BadArtefact("it is a link")})
    runs = EarlyRuns(sandbox, contextlib.nullcontext)

    for has_turn in (False, True):
        runs.has_turn = has_turn
        with pytest.raises(BadArtefact):
            runs.run(COMMAND, never)

    assert sandbox.run_once.call_count == 1


@contextlib.contextmanager
def side_by_side(sandbox, judge_test, *, cancelled=never, **hooks):
    places = Places(2)
    engine = ENGINES["icpc@1"](Executor(Tools(sandbox, None, None, places), cancelled))
    with places.job(), SideBySide(replace(engine, **hooks), TESTS, judge_test) as turns:
        yield turns


def judge_by_status(engine, test):
    with contextlib.closing(engine.executor.tools.sandbox.run(COMMAND, never)) as outcome:
        if outcome.status:
            return Judged(test, Verdict.RUNTIME_ERROR)
    return Judged(test, Verdict.ACCEPTED, share=1)


def endless(running):
    """Return a judge whose tests are in `running` until they are stopped."""

    def judge(engine, test):
        running.add(test.number)
        until(engine.executor.cancelled)
        running.remove(test.number)
        raise Interrupted

    return judge


@pytest.mark.parametrize(("status", "verdict"), [(0, "Accepted"), (1, "Runtime error")])
def test_a_test_that_ended_by_itself_runs_once_and_is_told_in_its_turn(status, verdict):
    sandbox = Sandbox(End(status=status))
    told = []

    with side_by_side(sandbox, judge_by_status, on_test=told.append) as turns:
        results = [turns.judged(test) for test in TESTS[:2]]

    assert [result.verdict for result in results] == [verdict] * 2
    assert told == results
    assert set(sandbox.runs) == {("early", 500)}


def test_a_failure_is_judged_in_its_turn_by_the_submissions_own_repeat_and_evidence():
    asking = threading.current_thread()
    evidence = Evidence()
    early, in_turn = [], []

    def judge(engine, test):
        engines = in_turn if threading.current_thread() is asking else early
        engines.append(engine)
        return judge_by_status(engine, test)

    with side_by_side(Sandbox(End(status=1)), judge, evidence=evidence) as turns:
        for test in TESTS[:2]:
            turns.judged(test)

    assert [engine.executor.repeat.take() for engine in in_turn] == [True, False]
    assert all(engine.evidence is evidence for engine in in_turn)
    assert not any(engine.executor.repeat.take() for engine in early)
    assert not any(engine.evidence is evidence for engine in early)


def test_once_a_run_met_a_limit_every_test_runs_alone_with_its_whole_time():
    sandbox = Sandbox(End(how=Ended.CPU))

    with side_by_side(sandbox, judge_by_status) as turns:
        verdicts = [turns.judged(test).verdict for test in TESTS]

    assert verdicts == ["Accepted"] * len(TESTS)
    assert sandbox.runs[-len(TESTS) :] == [("in turn", 1000)] * len(TESTS)
    assert sandbox.runs.count(("early", 500)) <= 2


def test_a_pass_that_the_jury_must_see_is_judged_again_in_its_turn():
    evidence = Evidence()

    def judge(engine, test):
        judged = judge_by_status(engine, test)
        engine.evidence.tests.append(test.number)
        return judged

    with side_by_side(Sandbox(End()), judge, evidence=evidence) as turns:
        turns.judged(TESTS[0])

    assert evidence.tests == [1]


def test_no_test_begins_beside_a_repeat_though_there_is_room():
    sandbox = Sandbox(End(status=1))
    begun = []

    def judge(engine, test):
        begun.append(test.number)
        judged = judge_by_status(engine, test)
        return judge_by_status(engine, test) if engine.executor.repeat.take() else judged

    def repeat(*_):
        before = list(begun)
        for test in TESTS[1:3]:
            turns.skip(test)
        # Only waiting can show that nothing begins.
        threading.Event().wait(0.05)
        assert begun == before
        return End().outcome()

    sandbox.run = repeat
    with side_by_side(sandbox, judge) as turns:
        assert turns.judged(TESTS[0]).verdict == "Accepted"


def test_the_early_runs_of_a_cancelled_job_are_stopped():
    cancelled = threading.Event()
    running = set()

    with side_by_side(Sandbox(), endless(running), cancelled=cancelled.is_set):
        until(lambda: running == {1, 2})
        cancelled.set()

        until(lambda: not running)


def test_a_skipped_test_that_runs_already_is_stopped():
    running = set()

    with side_by_side(Sandbox(), endless(running)) as turns:
        until(lambda: running == {1, 2})
        turns.skip(TESTS[2])
        turns.skip(TESTS[0])

        until(lambda: running == {2, 4})
