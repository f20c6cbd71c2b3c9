"""Give a run the verdict that follows from its end alone, before its output is checked. Pure."""

import re
import signal
from dataclasses import dataclass

from runners.agent.programs.compilation import ProgramCommand
from runners.agent.rules.verdicts import Verdict
from runners.agent.sandbox import Ended, Outcome
from runners.agent.sandbox.run import PROCESSES

Bad = tuple[Verdict, str]
"""A verdict and a reason that may be shown to the participant."""

LEFT: Bad = (Verdict.WRONG_ANSWER, "ended before the dialogue did")
TOO_MANY_PROCESSES: Bad = (Verdict.RUNTIME_ERROR, f"more than {PROCESSES} threads or processes")
SEGMENTATION_FAULT = 128 + signal.SIGSEGV
ITS_CAUSES = "a bad index or pointer, or arrays that are larger than the memory limit"
"""Such arrays end a program before it has used any memory."""
DEAD_THREAD = re.compile(rb"^Exception in thread |^#<Thread:.* terminated with exception|^thread '.* panicked at", re.MULTILINE)
"""What Java and Python, Ruby and Rust print. A traceback alone may be of an exception that the program caught."""


@dataclass(frozen=True, slots=True)
class Ran:
    """How a run ended."""

    command: ProgramCommand
    outcome: Outcome

    @property
    def failure(self) -> Bad | None:
        """The verdict of a run that broke a limit or crashed; None when it ended well."""
        outcome, limits = self.outcome, self.command.limits
        match outcome.ended:
            case Ended.MEMORY:
                return self._out_of_memory()
            case Ended.OUTPUT:
                return Verdict.OUTPUT_LIMIT, f"more than {limits.output_bytes} bytes"
            case Ended.CPU:
                return Verdict.TIME_LIMIT, f"more than {limits.cpu_ms} ms of CPU time"
            case Ended.IDLE if not outcome.lacked_processes:
                times = f"{outcome.wall_ms} ms, {outcome.cpu_ms} ms of them at work"
                return Verdict.TIME_LIMIT, f"idle: not over after {times}"
        return _crash(outcome) if outcome.status else None

    @property
    def dead_thread(self) -> Bad | None:
        """The cause of a wrong output, if a thread died. Java and Python still end with 0."""
        if not DEAD_THREAD.search(self.outcome.stderr):
            return None
        if self.outcome.lacked_processes:
            return TOO_MANY_PROCESSES
        sign = self.command.out_of_memory.encode()
        if sign and sign in self.outcome.stderr:
            return self._out_of_memory()
        return Verdict.RUNTIME_ERROR, "a thread ended with an exception"

    @property
    def has_crashed(self) -> bool:
        bad = self.failure or self.dead_thread
        return bad is not None and bad[0] is Verdict.RUNTIME_ERROR

    def _out_of_memory(self) -> Bad:
        limit = self.command.limits.memory_bytes - self.command.language.memory_bytes
        return Verdict.MEMORY_LIMIT, f"more than {limit} bytes"

    def close(self) -> None:
        self.outcome.close()


def _crash(outcome: Outcome) -> Bad:
    if outcome.lacked_processes:
        return TOO_MANY_PROCESSES
    if outcome.status == SEGMENTATION_FAULT:
        return Verdict.RUNTIME_ERROR, f"{exit_reason(outcome.status)}: {ITS_CAUSES}"
    return Verdict.RUNTIME_ERROR, exit_reason(outcome.status)


def interactor_first(outcome: Outcome, other: Outcome) -> bool:
    """Return True if the interactor ended before the submission."""
    return other.ended_at < outcome.ended_at


def exit_reason(status: int) -> str:
    """`exit code 3`, or the signal's name when a shell would call it that."""
    if status > 128 and status - 128 in signal.Signals.__members__.values():
        return f"ended by {signal.Signals(status - 128).name}"
    return f"exit code {status}"
