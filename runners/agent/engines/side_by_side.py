"""Tests of one submission that run at the same time, on processors that no other job needs.

An engine asks for the tests in order, and meanwhile the next ones are run. A run that ends by
itself counts, also if it fails. Once a run meets a limit, all unfinished tests run alone.
"""

import contextlib
import threading
from collections.abc import Iterable, Iterator
from dataclasses import replace
from typing import Generic, Self, TypeVar

from runners.agent.engines.base import Engine, JudgeTest
from runners.agent.engines.evidence import MOST_FAILED, Evidence
from runners.agent.errors import Interrupted
from runners.agent.programs.early_runs import Disturbed, EarlyRuns
from runners.agent.programs.executor import Executor
from runners.agent.programs.repeat import Repeat
from runners.agent.rules.judgement import Judged, Test

TestT = TypeVar("TestT", bound=Test)


class SideBySide(Generic[TestT]):
    """The tests of one submission."""

    def __init__(self, engine: Engine, tests: Iterable[TestT], judge_test: JudgeTest) -> None:
        self._engine = engine
        self._executor = engine.executor
        self._judge_test = judge_test
        self._places = engine.executor.tools.places
        self._changed = self._places.changed
        """Guards all that follows."""

        self._left = {test.number: test for test in tests}
        self._running: set[int] = set()
        """The tests that helpers run now."""

        self._passed: dict[int, Judged] = {}
        self._early: dict[int, EarlyRuns] = {}
        """The runs of tests that need their turn: for the repeat, the evidence or a further run."""

        self._skipped: set[int] = set()
        self._is_alone = self._is_over = False
        places = range(self._places.most) if self._places.most > 1 else ()
        self._helpers = [threading.Thread(target=self._help, args=[place], daemon=True) for place in places]

    def __enter__(self) -> Self:
        for helper in self._helpers:
            helper.start()
        return self

    def __exit__(self, *exc: object) -> None:
        """Stop what still runs. Nothing of the submission is used after that."""
        with self._changed:
            self._is_over = True
            self._changed.notify_all()
        for helper in self._helpers:
            helper.join()
        for runs in self._early.values():
            runs.close()

    def judged(self, test: TestT) -> Judged:
        """Return the result of a test. Raises what `judge_test` raises."""
        with self._changed:
            while self._is_for_helpers(test.number):
                # Nothing notifies this thread when the job is cancelled.
                self._changed.wait(timeout=1)
            self._left.pop(test.number, None)
            passed = self._passed.pop(test.number, None)
            runs = self._early.pop(test.number, None)
            self._changed.notify_all()
        if passed:
            judged = replace(passed, test=test)
        elif runs:
            runs.has_turn = True
            engine = replace(self._engine, executor=self._executor.inside(runs))
            with contextlib.closing(runs):
                judged = self._judge_test(engine, test)
        else:
            with self._alone():
                judged = self._judge_test(self._engine, test)
        self._engine.on_test(judged)
        return judged

    def skip(self, test: TestT) -> None:
        """Note that nobody will ask for this test."""
        with self._changed:
            self._skipped.add(test.number)
            self._left.pop(test.number, None)
            if runs := self._early.pop(test.number, None):
                runs.close()
                self._changed.notify_all()

    def _is_for_helpers(self, number: int) -> bool:
        return number in self._running or (number in self._left and self._may_begin(0))

    def _has_place(self, place: int) -> bool:
        if self._is_over or self._executor.must_stop():
            return False
        return self._places.each() > max(place, 1)

    def _may_begin(self, place: int) -> bool:
        are_several = len(self._running) + len(self._left) > 1
        # Kept runs hold their output in memory.
        has_room = len(self._early) < self._places.most
        return are_several and has_room and not self._is_alone and self._has_place(place)

    @contextlib.contextmanager
    def _alone(self) -> Iterator[None]:
        """Begin no other test. Those that run can end, or they would get a second chance."""
        with self._changed:
            self._is_alone = True
            self._changed.wait_for(lambda: not self._running)
        try:
            yield
        finally:
            with self._changed:
                self._is_alone = False
                self._changed.notify_all()

    def _help(self, place: int) -> None:
        """Run tests early, whenever there is a place for it."""
        try:
            while (test := self._next(place)) is not None:
                self._run_early(test, place)
        finally:
            self._executor.tools.sandbox.discard_prepared()

    def _next(self, place: int) -> TestT | None:
        """Wait for a test to run early. None at the end, and not before: a test that was stopped is begun again."""
        with self._changed:
            self._changed.wait_for(lambda: self._is_over or (self._left and self._may_begin(place)))
            if self._is_over:
                return None
            test = self._left.pop(min(self._left))
            self._running.add(test.number)
            return test

    def _run_early(self, test: TestT, place: int) -> None:
        def must_stop() -> bool:
            return test.number in self._skipped or not self._has_place(place)

        runs = EarlyRuns(self._executor.tools.sandbox, self._alone)
        # Only the tests' order decides which failure gets the repeat, and which the jury sees.
        evidence = Evidence(failed=MOST_FAILED)
        executor = Executor(self._executor.tools, must_stop, Repeat(most=0)).inside(runs)
        early = replace(self._engine, executor=executor, evidence=evidence)
        judged, is_stopped = None, False
        # Any other error comes again in the test's turn, unless it was an accident.
        with contextlib.suppress(Exception):
            try:
                judged = self._judge_test(early, test)
            except Interrupted:
                is_stopped = True
            except Disturbed:
                self._is_over = True

        with self._changed:
            self._running.discard(test.number)
            self._changed.notify_all()
            if test.number in self._skipped:
                runs.close()
            elif judged and not judged.failed and not evidence.tests:
                self._passed[test.number] = judged
                runs.close()
            elif runs.kept:
                self._early[test.number] = runs
            elif is_stopped:
                self._left[test.number] = test
