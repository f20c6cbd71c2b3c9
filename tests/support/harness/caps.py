"""Fail a test whose code takes far more memory or processor time than it should, instead of stopping the machine."""

import re
import resource
import signal
from contextlib import contextmanager
from pathlib import Path

MB = 1 << 20


class OutOfTime(BaseException):
    """Not an Exception, so that no reader can take it for a damaged file."""


def memory_of(process, kind):
    """Return a line of the process's status, such as VmHWM for its peak, in bytes."""
    status = Path(f"/proc/{process}/status").read_text()
    return int(re.search(rf"{kind}:\s*(\d+) kB", status)[1]) * 1024


@contextmanager
def capped(*, seconds=20, megabytes=100):
    """Raise MemoryError or OutOfTime in a block that needs more. Only this process's own work counts, so a busy machine does no harm."""

    def stop(*_):
        raise OutOfTime(f"more than {seconds} s of processor time")

    usual_limit = resource.getrlimit(resource.RLIMIT_DATA)
    usual_handler = signal.signal(signal.SIGVTALRM, stop)
    resource.setrlimit(resource.RLIMIT_DATA, (memory_of("self", "VmData") + megabytes * MB, usual_limit[1]))
    signal.setitimer(signal.ITIMER_VIRTUAL, seconds)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)
        resource.setrlimit(resource.RLIMIT_DATA, usual_limit)
        signal.signal(signal.SIGVTALRM, usual_handler)
