"""Keep a test's runs from before its turn, so that the serial rules can judge those very runs."""

from collections import deque
from collections.abc import Callable, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass, field, replace

from runners.agent.errors import AgentError, InfrastructureFailure
from runners.agent.sandbox import Box, Cancelled, Command, Ended, Outcome
from runners.agent.sandbox.artefacts import BadArtefact


class Disturbed(AgentError):
    """A run beside others met a limit, which may be due to them."""


@dataclass(slots=True)
class EarlyRuns:
    """The sandbox of one test. Before its turn, it keeps each run that ends by itself.

    In its turn it gives those back, and makes any further run inside `alone`.
    """

    box: Box
    alone: Callable[[], AbstractContextManager[None]]
    has_turn: bool = False
    kept: deque[tuple[Outcome, ...] | BadArtefact] = field(default_factory=deque)

    @property
    def isolated(self) -> bool:
        return self.box.isolated

    def run(self, command: Command, cancelled: Cancelled) -> Outcome:
        if outcomes := self._early([command], cancelled):
            return outcomes[0]
        with self.alone():
            return self.box.run(command, cancelled)

    def converse(self, one: Command, other: Command, cancelled: Cancelled) -> tuple[Outcome, Outcome]:
        if outcomes := self._early([one, other], cancelled):
            return outcomes[0], outcomes[1]
        with self.alone():
            return self.box.converse(one, other, cancelled)

    def run_once(self, commands: Sequence[Command], cancelled: Cancelled) -> tuple[Outcome, ...]:
        return self.box.run_once(commands, cancelled)

    def discard_prepared(self) -> None:
        self.box.discard_prepared()

    def close(self) -> None:
        while self.kept:
            if isinstance(outcomes := self.kept.pop(), tuple):
                for outcome in outcomes:
                    outcome.close()

    def _early(self, commands: Sequence[Command], cancelled: Cancelled) -> tuple[Outcome, ...]:
        """Make an early run, or give the next kept one back. Empty if none is left."""
        if not self.has_turn:
            return self._run_and_keep(commands, cancelled)
        outcomes = self.kept.popleft() if self.kept else ()
        if isinstance(outcomes, BadArtefact):
            raise outcomes
        return outcomes

    def _run_and_keep(self, commands: Sequence[Command], cancelled: Cancelled) -> tuple[Outcome, ...]:
        try:
            outcomes = self.box.run_once(list(map(_with_half_time, commands)), cancelled)
        except BadArtefact as error:
            self.kept.append(error)
            raise
        except InfrastructureFailure as failure:
            raise Disturbed from failure
        if all(outcome.ended in {Ended.EXITED, Ended.DESERTED} for outcome in outcomes):
            self.kept.append(tuple(map(_copy, outcomes)))
            return outcomes
        for outcome in outcomes:
            outcome.close()
        raise Disturbed


def _with_half_time(command: Command) -> Command:
    """Other runs slow a program down, so a time near the limit must be measured alone."""
    limits = replace(command.limits, cpu_ms=max(command.limits.cpu_ms // 2, 1))
    return replace(command, limits=limits)


def _copy(outcome: Outcome) -> Outcome:
    kept = {name: blob.again() for name, blob in outcome.kept.items()}
    return replace(outcome, stdout=outcome.stdout.again(), kept=kept)
