"""Give a run the verdict that follows from its end alone, before its output is checked. Pure."""

import re
import signal

from runners.agent.judging.judgement import RunLimits
from runners.agent.judging.languages import Language
from runners.agent.judging.verdicts import Verdict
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


def misbehaved(outcome: Outcome, limits: RunLimits) -> Bad | None:
    """The verdict of a run that broke a limit or crashed; None when it ended well."""
    match outcome.ended:
        case Ended.MEMORY:
            return Verdict.MEMORY_LIMIT, f"more than {limits.memory_bytes} bytes"
        case Ended.OUTPUT:
            return Verdict.OUTPUT_LIMIT, f"more than {limits.output_bytes} bytes"
        case Ended.CPU:
            return Verdict.TIME_LIMIT, f"more than {limits.time_ms} ms of CPU time"
        case Ended.IDLE if not outcome.lacked_processes:
            return Verdict.TIME_LIMIT, f"idle: not over after {outcome.wall_ms} ms, {outcome.cpu_ms} ms of them at work"
    return _crash(outcome) if outcome.status else None


def _crash(outcome: Outcome) -> Bad:
    if outcome.lacked_processes:
        return TOO_MANY_PROCESSES
    if outcome.status == SEGMENTATION_FAULT:
        return Verdict.RUNTIME_ERROR, f"{exit_reason(outcome.status)}: {ITS_CAUSES}"
    return Verdict.RUNTIME_ERROR, exit_reason(outcome.status)


def crashed_thread(outcome: Outcome, language: Language, limits: RunLimits) -> Bad | None:
    """Return the cause of a wrong answer, if a thread died. In Java and Python the program then still ends with 0."""
    if not DEAD_THREAD.search(outcome.stderr):
        return None
    if outcome.lacked_processes:
        return TOO_MANY_PROCESSES
    if language.out_of_memory and language.out_of_memory.encode() in outcome.stderr:
        return Verdict.MEMORY_LIMIT, f"more than {limits.memory_bytes} bytes"
    return Verdict.RUNTIME_ERROR, "a thread ended with an exception"


def interactor_first(outcome: Outcome, other: Outcome) -> bool:
    """Return True if the interactor ended before the submission."""
    return other.ended_at < outcome.ended_at


def exit_reason(status: int) -> str:
    """`exit code 3`, or the signal's name when a shell would call it that."""
    if status > 128 and status - 128 in signal.Signals.__members__.values():
        return f"ended by {signal.Signals(status - 128).name}"
    return f"exit code {status}"
