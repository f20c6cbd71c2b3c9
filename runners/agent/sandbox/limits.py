"""Resource limits, set while bubblewrap waits to begin the command: the program itself would need a capability to raise them."""

import contextlib
import math
import resource

from runners.agent.sandbox.refusals import largest_request
from runners.agent.sandbox.run import SLACK_BYTES, Limits

OPEN_FILES = 4096
PENDING_SIGNALS = 1024
LOCKED_BYTES = 1 << 16

OWN_LIMITS = {
    "RLIMIT_AS": math.inf,
    "RLIMIT_CPU": math.inf,
    "RLIMIT_DATA": math.inf,
    "RLIMIT_FSIZE": math.inf,
    "RLIMIT_MEMLOCK": LOCKED_BYTES,
    "RLIMIT_NOFILE": OPEN_FILES,
    "RLIMIT_NPROC": math.inf,
    "RLIMIT_SIGPENDING": PENDING_SIGNALS,
    "RLIMIT_STACK": math.inf,
}
"""With these hard limits, the agent can give a run whatever it needs."""


def raise_own() -> None:
    """Raise the limits that the agent inherited, as far as it may.

    It needs more open files than a run: the kernel refuses to send descriptors for a user of whom
    more than that limit are under way, and a submission can send its own to itself.
    """
    for name, enough in OWN_LIMITS.items():
        limit = getattr(resource, name)
        soft, _ = resource.getrlimit(limit)
        if inherited(name) < enough:
            # That takes the capability CAP_SYS_RESOURCE, which root usually has.
            with contextlib.suppress(ValueError, OSError):
                resource.setrlimit(limit, (soft, _for_the_kernel(enough)))

        # Each of the agent's threads would reserve the whole stack.
        if name != "RLIMIT_STACK":
            _, hard = resource.getrlimit(limit)
            resource.setrlimit(limit, (hard, hard))


def inherited(name: str) -> float:
    """Return the agent's hard limit. No run can have more."""
    _, hard = resource.getrlimit(getattr(resource, name))
    return math.inf if hard == resource.RLIM_INFINITY else hard


def needed(limits: Limits) -> dict[str, float]:
    """Return the numbers of a run's limits, under the names that `resource` has for them."""
    return {
        # Only a backstop: the control group counts it.
        "RLIMIT_CPU": limits.cpu_ms * 3 // 2000 + 2,
        "RLIMIT_FSIZE": limits.output_bytes + SLACK_BYTES,
        "RLIMIT_NOFILE": OPEN_FILES,
        # Deep recursion is limited by memory, like everything else that uses it.
        "RLIMIT_STACK": limits.memory_bytes,
        # Only memory that is used counts. Java, Go and every thread reserve far more.
        "RLIMIT_AS": math.inf,
        "RLIMIT_DATA": math.inf,
        "RLIMIT_MEMLOCK": LOCKED_BYTES,
        "RLIMIT_MSGQUEUE": 0,
        # Signals that wait are counted by the user whom all boxes share. Without timers and signals Mono cannot work, for one.
        "RLIMIT_SIGPENDING": PENDING_SIGNALS,
    }


def wanted(limits: Limits) -> dict[str, tuple[int, int]]:
    """Return the soft and hard limits to set. `ceilings.py` tells whether they are less than the run needs."""
    # No core file fits into one byte. Under 0 the kernel would still send cores to a program where the machine has one for them.
    numbers = {"RLIMIT_CORE": 1, **needed(limits)}
    if not limits.are_promised:
        # Each thread of a compiler requests a whole stack, which a small machine would refuse.
        numbers["RLIMIT_STACK"] = min(limits.memory_bytes, largest_request() - SLACK_BYTES)
    pairs = {}
    for name, number in numbers.items():
        soft = min(number, inherited(name))
        # Many programs ask for an unlimited stack. The control group bounds it anyway.
        hard = inherited(name) if name == "RLIMIT_STACK" else soft
        pairs[name] = _for_the_kernel(soft), _for_the_kernel(hard)
    return pairs


def _for_the_kernel(number: float) -> int:
    return resource.RLIM_INFINITY if number == math.inf else int(number)
