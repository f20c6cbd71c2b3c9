"""Run one command, or two that talk to each other."""

import abc
import contextlib
import time
from collections.abc import Callable, Sequence
from dataclasses import replace
from functools import lru_cache, partial
from pathlib import Path

from runners.agent.errors import InfrastructureFailure, Shortage
from runners.agent.sandbox import ceilings
from runners.agent.sandbox.prepared import Prepared
from runners.agent.sandbox.process import Vessel
from runners.agent.sandbox.run import Cancelled, Command, Ended, Limits, Outcome
from runners.agent.sandbox.watch import Watched, watch

ATTEMPTS = 3
ENOUGH_FOR_TOOLS = 384 << 20
"""A usual source compiles in this much memory. One can make a compiler ask for more, which is not a shortage of the machine."""
SPARE_BYTES, SPARE_PROCESSES = 64 << 20, 32
"""The agent takes more during a job than between two. Without this much to spare, a shortage would end and return for ever."""


def until_decided(run: Callable[[], tuple[Outcome, ...]]) -> tuple[Outcome, ...]:
    """Run, and run again if the machine was too busy to tell how that ends on a quiet one.

    A run that is over its CPU limit every time is too slow. Raises InfrastructureFailure if the last one hardly got a processor.
    """
    for attempt in range(1, ATTEMPTS + 1):
        outcomes = run()
        starved = any(outcome.ended is Ended.STARVED for outcome in outcomes)
        if all(outcome.decided for outcome in outcomes) or (attempt == ATTEMPTS and not starved):
            return outcomes
        for outcome in outcomes:
            outcome.close()
    raise InfrastructureFailure(f"machine overloaded: a run hardly got a processor, {ATTEMPTS} times")


@lru_cache(maxsize=16)
def _fits(limits: Limits, groups: tuple[Path, ...], uid: int | None, _second: int) -> bool:
    """Look once a second: a look for each short test would add a fiftieth to its time."""
    return not ceilings.shortage(limits, groups, uid, beside_others=False)


def _needed(limits: Limits) -> Limits:
    if limits.are_promised:
        return limits
    return replace(limits, memory_bytes=min(limits.memory_bytes, ENOUGH_FOR_TOOLS))


def _with_spare(limits: Limits) -> Limits:
    return replace(limits, memory_bytes=limits.memory_bytes + SPARE_BYTES, processes=limits.processes + SPARE_PROCESSES)


class VesselBox(abc.ABC):
    """A box made of vessels."""

    __slots__ = ()

    uid: int | None
    """The user that runs programs, if it is not the agent's."""

    @property
    @abc.abstractmethod
    def groups(self) -> tuple[Path, ...]:
        """The control groups that all runs are in."""

    @abc.abstractmethod
    def vessel(self, command: Command) -> Vessel:
        """A vessel for the command, not started."""

    def prepare(self, commands: Sequence[Command]) -> Prepared:
        """Build what one command needs, or two that talk to each other."""
        return Prepared(commands, self.vessel)

    def run(self, command: Command, cancelled: Cancelled) -> Outcome:
        (outcome,) = until_decided(lambda: self.run_once([command], cancelled))
        return outcome

    def converse(self, one: Command, other: Command, cancelled: Cancelled) -> tuple[Outcome, Outcome]:
        first, second = until_decided(lambda: self.run_once([one, other], cancelled))
        return first, second

    def require(self, limits: Limits, *, beside_others: bool) -> None:
        """Raise Shortage unless a run can have these limits: at all, or also `beside_others` that use the machine now."""
        shortage = partial(ceilings.shortage, groups=self.groups, uid=self.uid, beside_others=beside_others)
        if sentence := shortage(limits):
            enough = _with_spare(limits) if beside_others else limits
            raise Shortage(sentence, lasts=lambda: bool(shortage(enough)))

    def run_once(self, commands: Sequence[Command], cancelled: Cancelled) -> tuple[Outcome, ...]:
        for command in commands:
            if command.limits.are_promised and not _fits(command.limits, self.groups, self.uid, int(time.monotonic())):
                self.require(command.limits, beside_others=False)
        try:
            outcomes = self._run_once(commands, cancelled)
        except InfrastructureFailure:
            # Such as a run that was killed below its limit of memory.
            for command in commands:
                self.require(_needed(command.limits), beside_others=True)
            raise

        with contextlib.ExitStack() as undo:
            for outcome in outcomes:
                undo.callback(outcome.close)
            for command, outcome in zip(commands, outcomes, strict=True):
                # Not every kernel tells a run's group that a limit above it has refused a thread.
                if command.limits.are_promised and (outcome.is_doubtful or outcome.lacked_processes):
                    self.require(replace(command.limits, memory_bytes=0), beside_others=True)
            undo.pop_all()
        return outcomes

    def _run_once(self, commands: Sequence[Command], cancelled: Cancelled) -> tuple[Outcome, ...]:
        with contextlib.ExitStack() as stack:
            prepared = stack.enter_context(contextlib.closing(self.prepare(commands)))
            runs = [Watched(vessel, command) for vessel, command in zip(prepared.vessels, commands, strict=True)]
            for run in runs:
                stack.callback(run.discard)
            if prepared.lines:
                runs[0].meet(runs[1], prepared.lines[0])
                runs[1].meet(runs[0], prepared.lines[1])
            for vessel in prepared.vessels:
                vessel.go()
            watch(runs, cancelled)
            with contextlib.ExitStack() as undo:
                outcomes = []
                for run in runs:
                    outcomes.append(run.outcome())
                    undo.callback(outcomes[-1].close)
                undo.pop_all()
            return tuple(outcomes)
