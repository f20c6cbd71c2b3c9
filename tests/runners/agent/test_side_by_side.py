"""Tests of one submission at the same time: what is reported must be what the tests give one after the other."""

import json
import threading
import time
from dataclasses import replace

import pytest

from runners.agent.engines.side_by_side import SideBySide
from runners.agent.engines.table import ENGINES
from runners.agent.errors import Interrupted
from runners.agent.packages.formats import KINDS, type_of
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.programs.places import Places
from runners.agent.programs.tools import Tools
from runners.agent.rules.details import details
from runners.agent.rules.judgement import Judged, Submission
from runners.agent.rules.judgement import Test as PackageTest
from runners.agent.rules.verdicts import Verdict
from runners.agent.sandbox.memfd import Blob, holding
from tests.runners.agent.icpc import legacy, new, scoring, written
from tests.support.harness.levels import first_in_gate
from tests.support.harness.patience import until
from tests.support.runner.judging import never

GROUPS = "limits: {timeMs: 400, memoryBytes: 67108864}\ngroups:\n- {group: 1, points: 40}\n- {group: 2, points: 60}\n"
TESTS = {f"{group}{letter}": (f"{number} 1\n", f"{number + 1}\n") for group in (1, 2) for number, letter in enumerate("abcde")}
READ = "a, b = map(int, input().split())\n"
PROGRAMS = {
    "accepted": "print(a + b)",
    "wrong in the middle": "print(0 if a == 2 else a + b)",
    "too slow in the middle": "while a == 3: pass\nprint(a + b)",
    "crashes at the end": "exit(1) if a == 4 else print(a + b)",
    "takes more memory": "x = bytearray((a == 1) << 28)\nprint(a + b)",
    "needs most of its time": "import time\nwhile time.process_time() < .25: pass\nprint(a + b)",
}
CHECKER = """import sys
given, said = (open(name).read().split()[0] for name in sys.argv[1:3])
print('OK', 'told', 50 if given == '3' else 100, sep='\\n')"""
DIALOGUE = "type: interactive\nvalidation: custom interactive\n"
ASKS = """import sys
a, b = open(sys.argv[1]).read().split()
print(a, b, flush=True)
sys.exit(42 if input() == str(int(a) + int(b)) else 43)
"""


class Noted:
    """A box that notes when each run was under way, and its time limit."""

    def __init__(self, sandbox):
        self.box = sandbox
        self.isolated = sandbox.isolated
        self.runs = []

    def run_once(self, commands, cancelled):
        return self._noted(commands[0], lambda: self.box.run_once(commands, cancelled))

    def run(self, command, cancelled):
        return self._noted(command, lambda: self.box.run(command, cancelled))

    def converse(self, one, other, cancelled):
        return self._noted(one, lambda: self.box.converse(one, other, cancelled))

    def _noted(self, command, run):
        began = time.monotonic()
        try:
            return run()
        finally:
            self.runs.append((began, time.monotonic(), command.limits.cpu_ms))

    def discard_prepared(self):
        self.box.discard_prepared()

    def most_at_once(self):
        return max(sum(other[0] <= one[0] < other[1] for other in self.runs) for one in self.runs)


@pytest.fixture
def judged(sandbox, installations, tmp_path):
    """`judged(folder, source, at_once)`: the judgement, and what the jury is sent."""
    cache = Cache(tmp_path / "cache").open()

    def judge(folder, source, at_once, noted=None):
        kind = KINDS[type_of(folder)]
        mine = noted or sandbox
        engine = ENGINES[type_of(folder)](Executor(Tools(mine, installations, cache, Places(at_once)), never))
        blob = Blob.of((READ + source).encode())
        with holding(blob):
            judgement = engine.judge(kind.read(folder, ()), {}, Submission(blob, "a.py", "python3"))
        return judgement, engine.evidence.attachments()

    return judge


def told(judgement, evidence):
    """All that is reported but the numbers that differ between any two runs."""
    document = json.loads(json.dumps(details(judgement)))
    for test in document["tests"]:
        test.update(timeMs=0, memoryBytes=0, reason=test.get("reason", "").partition(":")[0])
    return document, [one.log for one in judgement.tests], {name: json.loads(data) for name, data in evidence.items()}


def icpc_tests():
    ends = {"in": lambda number: f"{number} 1\n", "ans": lambda number: f"{number + 1}\n"}
    return {f"data/secret/{number}.{end}": text(number) for number in range(2, 8) for end, text in ends.items()}


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize("name", PROGRAMS)
def test_the_report_is_the_one_of_tests_in_sequence(package, judged, name):
    root = package(GROUPS, TESTS)

    assert told(*judged(root, PROGRAMS[name], 4)) == told(*judged(root, PROGRAMS[name], 1))


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize("source", ["print(a + b)", "print(0 if a == 4 else a + b)", "exit(1) if a == 5 else print(a + b)"])
@pytest.mark.parametrize(
    "files",
    [
        new() | icpc_tests(),
        legacy(yaml=f"name: Sum\n{DIALOGUE}") | icpc_tests() | {"output_validators/v.py": ASKS},
        scoring(icpc_tests() | {"data/testdata.yaml": "on_reject: continue\ngrader_flags: sum\n"}),
    ],
    ids=["plain", "dialogue", "scoring"],
)
def test_so_it_is_in_every_kind_of_icpc_package(tmp_path, judged, files, source):
    root = written(tmp_path / "icpc", files)

    assert told(*judged(root, source, 4)) == told(*judged(root, source, 1))


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_checker_s_word_on_an_early_test_is_kept(package, judged):
    config = f"{GROUPS}checker: {{source: checker/c.py, language: python3}}\n"
    judgement, evidence = judged(package(config, TESTS, {"checker/c.py": CHECKER}), "print(a + b)", 4)

    assert judgement.verdict == "Partial"
    assert [one.log for one in judgement.tests] == ["checker: told"] * 10
    assert judgement.score == pytest.approx(90)
    assert evidence == {}


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_programs_that_wait_are_over_sooner(package, judged, sandbox):
    root = package(GROUPS, TESTS)
    together = Noted(sandbox)

    judgement, _ = judged(root, "import time\ntime.sleep(.5)\nprint(a + b)", 4, together)

    assert judgement.verdict == "Accepted"
    assert together.most_at_once() == 4


@pytest.mark.sandbox
@first_in_gate("name", ["too slow in the middle", "needs most of its time"])
def test_what_met_a_limit_ran_alone_and_with_its_whole_time(package, judged, sandbox, name):
    noted = Noted(sandbox)
    judgement, _ = judged(package(GROUPS, TESTS), PROGRAMS[name], 4, noted)

    whole = [run for run in noted.runs if run[2] == 400]
    doubtful = [one for one in judgement.tests if one.failed or one.time_ms > 200]
    assert len(whole) >= len(doubtful) > 0
    for run in whole:
        assert [other for other in noted.runs if other is not run and other[0] < run[1] and run[0] < other[1]] == []


class FirstRunsDiffer(Noted):
    """Each test's first run that is not stopped has the variable FIRST."""

    def __init__(self, sandbox):
        super().__init__(sandbox)
        self.inputs = []

    def run(self, command, cancelled):
        return self.run_once([command], cancelled)[0]

    def run_once(self, commands, cancelled):
        (command,) = commands
        if not command.limits.are_promised:
            return self.box.run_once(commands, cancelled)
        given = command.stdin.read()
        first = "" if given in self.inputs else "1"
        outcomes = super().run_once([replace(command, environ={"FIRST": first})], cancelled)
        self.inputs.append(given)
        return outcomes


@pytest.mark.sandbox
@pytest.mark.parametrize(
    ("mistake", "verdict", "fewest_passed", "most_passed"),
    [
        ("print(0)", "Wrong answer", 0, 0),
        ("exit(1)", "Runtime error", 1, 1),
        ("b'x' * (1 << 28)", "Memory limit exceeded", 1, 2),
    ],
)
def test_a_program_that_fails_at_first_gets_no_second_chance_at_every_test(
    package, judged, sandbox, *, mistake, verdict, fewest_passed, most_passed
):
    groups = "".join(f"- {{group: {number}, points: 1}}\n" for number in range(1, 7))
    config = f"limits: {{timeMs: 5000, memoryBytes: 67108864}}\ngroups:\n{groups}"
    tests = {f"{number}a": (f"{number} 0\n", f"{number}\n") for number in range(1, 7)}
    source = f"import os\nif os.environ['FIRST']: {mistake}\nprint(a + b)"

    judgement, evidence = judged(package(config, tests), source, 2, FirstRunsDiffer(sandbox))

    assert judgement.verdict == verdict
    assert fewest_passed <= judgement.score <= most_passed
    failed = [one.test.number for one in judgement.tests if one.failed]
    assert failed[-4:] == [3, 4, 5, 6]
    assert [test["no"] for test in json.loads(evidence["jury"])["tests"]] == failed[:3]


def numbered(count):
    return [PackageTest(number, str(number), 1, None, None) for number in range(1, count + 1)]  # type: ignore[arg-type]


def engine_with(places, cancelled=never):
    class Nothing:
        isolated = True

        def discard_prepared(self):
            pass

    return ENGINES["icpc@1"](Executor(Tools(Nothing(), None, None, places), cancelled))


def accepted(_mine, test):
    return Judged(test, Verdict.ACCEPTED, share=1)


class Endless:
    """Tests that last until `quick` is set, unless they are stopped."""

    def __init__(self):
        self.running = set()
        self.quick = threading.Event()

    def __call__(self, mine, test):
        self.running.add(test.number)
        try:
            while not self.quick.wait(0.001):
                if mine.executor.cancelled():
                    raise Interrupted
        finally:
            self.running.remove(test.number)
        return accepted(mine, test)


@pytest.mark.quick
def test_other_jobs_take_their_part_of_the_places_and_what_they_stopped_is_judged_all_the_same():
    places, attempts = Places(4), Endless()
    with places.job(), SideBySide(engine_with(places), numbered(9), attempts) as turns:
        until(lambda: len(attempts.running) == 4)
        with places.job():
            until(lambda: len(attempts.running) == 2)
            with places.job(), places.job():
                until(lambda: not attempts.running)
            until(lambda: len(attempts.running) == 2)
        until(lambda: len(attempts.running) == 4)
        attempts.quick.set()

        assert [turns.judged(test).test.number for test in numbered(9)] == list(range(1, 10))


@pytest.mark.quick
def test_the_results_come_in_the_order_in_which_they_are_asked_for():
    places = Places(4)
    with places.job(), SideBySide(engine_with(places), numbered(30), accepted) as turns:
        asked = [test for test in numbered(30) if test.number % 3]
        for test in numbered(30):
            if test not in asked:
                turns.skip(test)
        assert [turns.judged(replace(test, group="other")).test for test in asked] == [replace(test, group="other") for test in asked]


@pytest.mark.quick
def test_without_the_setting_no_thread_is_started():
    places = Places()
    before = threading.active_count()
    with places.job(), SideBySide(engine_with(places), numbered(3), accepted) as turns:
        assert threading.active_count() == before
        assert turns.judged(numbered(1)[0]).verdict == "Accepted"


@pytest.mark.quick
def test_a_fault_of_the_runner_is_raised_where_the_test_is_asked_for():
    places = Places(3)

    def broken(_mine, test):
        if test.number == 3:
            raise ZeroDivisionError
        return Judged(test, Verdict.ACCEPTED, share=1)

    with places.job(), SideBySide(engine_with(places), numbered(5), broken) as turns:
        assert [turns.judged(test).verdict for test in numbered(2)] == ["Accepted"] * 2
        with pytest.raises(ZeroDivisionError):
            turns.judged(numbered(3)[2])
