"""Run a function in a forked process, under limits on memory and time. Whatever it does, its parent goes on."""

import multiprocessing.connection
import os
import pickle
import resource
import signal
import tempfile
import time
import traceback
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any, NoReturn

from django.db import connection

from contests.tasks import processes
from judging.errors import Unprocessable

MEGABYTE = 1024 * 1024
LOOK_SECONDS = 0.05


class LimitExceeded(Unprocessable):
    """This needs more memory or time than the server allows."""


class Killed(Exception):
    """Another program killed the process. The kernel does so when the machine's memory is used up."""


@dataclass(frozen=True, slots=True)
class Limits:
    """The memory is counted beyond what the parent had. The limit by the clock is for a process that waits for ever."""

    megabytes: int = 2048
    processor_seconds: int = 600
    clock_seconds: float = 3600


PARSING = Limits()
PDF_READING = Limits(megabytes=1024, processor_seconds=10, clock_seconds=120)
"""Shorter, because a request waits for it."""


def limited[**P, T](function: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> T:
    """Return what the function returns, and raise what it raises. Raises LimitExceeded too.

    Only files and committed rows outlast its process. It has its own database connection, so it sees no open transaction of the caller.
    """
    return within(PARSING, partial(function, *args, **kwargs))


def within[T](limits: Limits, function: Callable[[], T]) -> T:
    """Do what `limited` does, with other limits."""
    # One kill may have been meant for the whole worker, or the memory may have been another program's.
    for _ in range(2):
        try:
            result: T = _run_apart(function, limits)
        except Killed:
            continue
        return result
    raise LimitExceeded("The system stopped this twice. The server probably has too little memory for it.")


def _run_apart(function: Callable[[], Any], limits: Limits) -> Any:
    child = Child(function, limits)
    try:
        child.wait()
        return child.result()
    finally:
        child.close()


class Child:
    """A function that runs in a forked process.

    This is no `multiprocessing.Process`: starting one collects the ended children of other threads, which then miss their exit codes.
    """

    def __init__(self, function: Callable[[], Any], limits: Limits) -> None:
        self._limits = limits
        self._deadline = time.monotonic() + limits.clock_seconds
        self._answer = tempfile.TemporaryFile()  # noqa: SIM115 - closed by `close`
        self._exit_code: int | None = None
        self.sentinel, held_by_child = os.pipe()
        """A file number that becomes readable when the process ends."""
        parent = os.getpid()
        try:
            self._pid = os.fork()
            if self._pid == 0:
                self._run_and_exit(function, parent)
        finally:
            os.close(held_by_child)

    @property
    def is_over(self) -> bool:
        """Return True if it has ended, or its time is up."""
        self._collect(os.WNOHANG)
        return self._exit_code is not None or time.monotonic() >= self._deadline

    def wait(self) -> None:
        """Wait until it is over."""
        # A process that another thread forked meanwhile holds the pipe too, so look again now and then.
        while not self.is_over:
            multiprocessing.connection.wait([self.sentinel], LOOK_SECONDS)

    def _collect(self, flags: int) -> None:
        if self._exit_code is None:
            pid, status = os.waitpid(self._pid, flags)
            if pid:
                self._exit_code = os.waitstatus_to_exitcode(status)

    def result(self) -> Any:
        """Return what the function returned, or raise what it raised, once it is over. Raises LimitExceeded and Killed too."""
        code = self._exit_code
        if code is None:
            raise LimitExceeded(f"This takes longer than {self._limits.clock_seconds:g} s.")
        if code == -signal.SIGXCPU:
            raise LimitExceeded(f"This needs more than {self._limits.processor_seconds} s of processor time.")
        if code == -signal.SIGKILL:
            raise Killed
        if code < 0:
            # A library written in C or Rust aborts when it gets no memory.
            crash = signal.Signals(-code).name
            raise LimitExceeded(f"This crashed ({crash}). It may need more than {self._limits.megabytes} MB of memory.")
        if code > 0:
            raise RuntimeError(f"The process ended with the code {code}.")
        self._answer.seek(0)
        value, error = pickle.load(self._answer)
        if error is not None:
            raise error
        return value

    def close(self) -> None:
        """Kill the process if it still runs."""
        if self._exit_code is None:
            os.kill(self._pid, signal.SIGKILL)
            self._collect(0)
        os.close(self.sentinel)
        self._answer.close()

    def _run_and_exit(self, function: Callable[[], Any], parent: int) -> NoReturn:
        """Run in the child. It never returns into the parent's code, and does not wait for the parent's threads as a usual end would."""
        exit_code = 1
        try:
            self._run(function, parent)
            exit_code = 0
        except Exception:
            traceback.print_exc()
        finally:
            os._exit(exit_code)

    def _run(self, function: Callable[[], Any], parent: int) -> None:
        processes.follow(parent)
        processes.lower_priority()
        processes.leave_signals_to_parent()
        processes.drop_inherited_sockets()
        processes.connect_without_pool()
        _set_soft_limit(resource.RLIMIT_CORE, 0)
        _set_soft_limit(resource.RLIMIT_CPU, self._limits.processor_seconds)
        self._answer.write(_answer_of(function, self._limits.megabytes))
        self._answer.flush()
        connection.close()


def _answer_of(function: Callable[[], Any], megabytes: int) -> bytes:
    """Return the function's value and its exception, pickled."""
    before = resource.getrlimit(resource.RLIMIT_DATA)
    try:
        # Not RLIMIT_AS: pandoc reserves a terabyte of addresses that it never uses.
        _set_soft_limit(resource.RLIMIT_DATA, _data_bytes() + megabytes * MEGABYTE)
        try:
            return pickle.dumps((function(), None))
        finally:
            resource.setrlimit(resource.RLIMIT_DATA, before)
    except MemoryError:
        return pickle.dumps((None, LimitExceeded(f"This needs more than {megabytes} MB of memory.")))
    except Exception as error:
        return _pickled_error(error)


def _pickled_error(error: Exception) -> bytes:
    # Pickle leaves the traceback out.
    trace = "".join(traceback.format_exception(error))
    error.add_note(trace)
    try:
        answer = pickle.dumps((None, error))
        pickle.loads(answer)
    except Exception:  # a class with its own constructor can fail in any way
        return pickle.dumps((None, RuntimeError(trace)))
    return answer


def _data_bytes() -> int:
    """Return how much of this process's memory counts towards RLIMIT_DATA."""
    data_pages = int(Path("/proc/self/statm").read_text().split()[5])
    return data_pages * resource.getpagesize()


def _set_soft_limit(kind: int, value: int) -> None:
    _, hard = resource.getrlimit(kind)
    if hard != resource.RLIM_INFINITY:
        value = min(value, hard)
    resource.setrlimit(kind, (value, hard))
