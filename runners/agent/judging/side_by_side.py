"""Tests of one submission that run at the same time, on processors that no other job needs.

A judge asks for the tests one after the other, as always. Meanwhile the next ones are run. What a test gets beside others counts only if
the others cannot have caused it: it passed, within its limits and in half of its time. Every other test is run again with nothing of the
submission beside it, and that result counts. So no submission fails because of what ran beside it.
"""

import contextlib
import threading
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Generic, Self, TypeVar

from runners.agent.errors import AgentError, Interrupted
from runners.agent.judging.base import Trial
from runners.agent.judging.evidence import Evidence
from runners.agent.judging.judgement import Judged, Test
from runners.agent.judging.repeat import Repeat
from runners.agent.sandbox import Box, Cancelled, Command, Ended, Outcome

MOST_SLOW = 3
"""After so many tests that took more than half of their time, the others are run one after the other: most would be run twice."""

TrialT = TypeVar("TrialT", bound=Trial)
TestT = TypeVar("TestT", bound=Test)


class Disturbed(AgentError):
    """A run beside others did not end well and soon, which may be due to them."""


@dataclass(frozen=True, slots=True)
class SharedBox:
    """A box for runs beside others. It gives each half of its time, and raises Disturbed for one that does not end by itself."""

    box: Box

    @property
    def isolated(self) -> bool:
        return self.box.isolated

    def run(self, command: Command, cancelled: Cancelled) -> Outcome:
        (outcome,) = self.run_once([command], cancelled)
        return outcome

    def converse(self, one: Command, other: Command, cancelled: Cancelled) -> tuple[Outcome, Outcome]:
        first, second = self.run_once([one, other], cancelled)
        return first, second

    def run_once(self, commands: Sequence[Command], cancelled: Cancelled) -> tuple[Outcome, ...]:
        outcomes = self.box.run_once([_hurried(command) for command in commands], cancelled)
        if all(outcome.ended is Ended.EXITED for outcome in outcomes):
            return outcomes
        for outcome in outcomes:
            outcome.close()
        raise Disturbed(", ".join(outcome.ended for outcome in outcomes))

    def discard_prepared(self) -> None:
        self.box.discard_prepared()


def _hurried(command: Command) -> Command:
    return replace(command, limits=replace(command.limits, cpu_ms=max(command.limits.cpu_ms // 2, 1)))


@dataclass(frozen=True, slots=True)
class Passed:
    """The result of a test that passed beside others, with what the jury may want to see of it."""

    judged: Judged
    evidence: Evidence


class SideBySide(Generic[TrialT, TestT]):
    """The tests of one submission. `attempt` judges one of them by the means of a trial."""

    def __init__(self, trial: TrialT, tests: Iterable[TestT], attempt: Callable[[TrialT, TestT], Judged]) -> None:
        self._trial = trial
        self._attempt = attempt
        self._places = trial.places
        self._changed = trial.places.changed
        """Guards all that follows."""

        self._left = {test.number: test for test in tests}
        self._running: set[int] = set()
        """The tests that helpers run now."""

        self._done: dict[int, Passed | None] = {}
        """Those that were run early; None for one that must be run again."""

        self._slow = 0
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

    def judged(self, test: TestT) -> Judged:
        """Return the result of a test. Raises what `attempt` raises."""
        passed = self._passed(test)
        if passed is None:
            with self._alone():
                judged = self._attempt(self._trial, test)
        else:
            self._trial.evidence.add(passed.evidence)
            judged = replace(passed.judged, test=test)
        self._trial.on_test(judged)
        return judged

    def skip(self, test: TestT) -> None:
        """Note that nobody will ask for this test."""
        with self._changed:
            self._left.pop(test.number, None)

    def _passed(self, test: TestT) -> Passed | None:
        """Return what the test got beside others, or None if it has to be run alone."""
        with self._changed:
            self._changed.wait_for(lambda: test.number not in self._running and not (test.number in self._left and self._is_shared()))
            self._left.pop(test.number, None)
            return self._done.pop(test.number, None)

    def _is_shared(self) -> bool:
        """Return True if tests are run beside others now."""
        several = bool(self._running) or len(self._left) > 1
        return several and self._places.each() > 1 and self._slow < MOST_SLOW and not self._trial.cancelled()

    def _may_help(self, place: int) -> bool:
        return place < self._places.each() and self._is_shared() and not self._is_alone and not self._is_over

    def _run_beside(self, test: TestT, cancelled: Cancelled) -> Passed | None:
        """Run a test while others run. Raises Interrupted."""
        trial = replace(self._trial, box=SharedBox(self._trial.box), cancelled=cancelled, evidence=Evidence(keeps_failures=False))
        trial = replace(trial, repeat=Repeat(most=0))
        try:
            judged = self._attempt(trial, test)
        except Interrupted:
            raise
        except Disturbed:
            self._slow += 1
            return None
        except Exception:
            # If it was no accident it happens again when the test is run alone.
            return None
        return None if judged.failed else Passed(judged, trial.evidence)

    @contextlib.contextmanager
    def _alone(self) -> Iterator[None]:
        """Run no other test of the submission while the block lasts. Those that run are stopped, and begun again later."""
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
            self._trial.box.discard_prepared()

    def _next(self, place: int) -> TestT | None:
        """Wait for a test to run early. None at the end, and not before: a test that was stopped is begun again."""
        with self._changed:
            self._changed.wait_for(lambda: self._is_over or (self._left and self._may_help(place)))
            if self._is_over:
                return None
            test = self._left.pop(min(self._left))
            self._running.add(test.number)
            return test

    def _run_early(self, test: TestT, place: int) -> None:
        passed: Passed | None = None
        is_stopped = False
        try:
            passed = self._run_beside(test, lambda: not self._may_help(place) or self._trial.cancelled())
        except Interrupted:
            is_stopped = True
        finally:
            with self._changed:
                self._running.discard(test.number)
                if is_stopped:
                    self._left[test.number] = test
                else:
                    self._done[test.number] = passed
                self._changed.notify_all()
