"""Proof, at every start, that the box holds what it promises on this machine."""

import contextlib
import os
import re
import subprocess
from pathlib import Path

from runners.agent.errors import InfrastructureFailure, OutOfRoom, Unavailable
from runners.agent.sandbox import remedies
from runners.agent.sandbox.bwrap import BwrapBox
from runners.agent.sandbox.memfd import Blob, holding, memfd_create
from runners.agent.sandbox.run import Command, Ended, Limits, Outcome
from runners.agent.sandbox.start_boxes import pidfd_open
from runners.agent.text import first_line

OLDEST = (0, 8)
PROBE = Limits(cpu_ms=30_000, memory_bytes=64 << 20, output_bytes=1 << 20)
"""A probe usually ends within a tenth of a second. The long time is for emulated and very slow machines."""

OLD_CAPABILITIES = (1 << 37) - 1
"""conda-forge's bubblewrap drops only these from the bounding set. That set limits what a program can gain by exec, and with
no_new_privs and all other sets empty it gains nothing."""

OUT_OF_TIME = {Ended.CPU, Ended.IDLE, Ended.STARVED}
LOOK_AT_NETWORK = "readlink /proc/self/ns/net; cd /proc/net && cat fib_trie if_inet6 ipv6_route"
LOOK_AROUND = f"""
cat /proc/self/status
{LOOK_AT_NETWORK}
tr '\\0' '\\n' </proc/1/environ
touch /usr/x /x 2>/dev/null && echo WRITABLE
exit 7
"""
REMEDY_REINSTALL = remedies.as_root("apt-get install --reinstall bubblewrap")
REMEDY_UPGRADE = "install bubblewrap 0.8 or newer"


def prove_kernel() -> None:
    """Raise Unavailable if the system calls that every run needs, even without isolation, are missing or forbidden."""
    try:
        os.close(memfd_create("probe"))
        os.close(pidfd_open(os.getpid()))
    except (OSError, AttributeError) as error:
        remedy = "use Linux 5.8 and glibc 2.27 or newer; in a container, allow these two calls"
        raise Unavailable(f"this system has no memfd_create or no pidfd_open: {error}", remedy) from error


def prove(box: BwrapBox) -> None:
    """Raises Unavailable with what does not hold and how to mend it."""
    version = bwrap_version(box.bwrap)
    if not version:
        raise Unavailable(f"{box.bwrap} does not tell its version", REMEDY_REINSTALL)
    if version < OLDEST:
        raise Unavailable(f"bubblewrap {'.'.join(map(str, version))} is too old", REMEDY_UPGRADE)
    outcome = _look_around(box)
    said = outcome.stdout.read().decode(errors="replace")
    complaint = first_line(outcome.stderr)
    outcome.close()
    if outcome.status != 7 and "./main" in complaint:
        raise Unavailable(f"the box cannot start a program's file: {complaint}", remedies.allow_starting_files())
    if outcome.status != 7 or outcome.ended is not Ended.EXITED:
        reason = f"a program in the box ended with {outcome.status} instead of 7"
        raise Unavailable(reason, remedies.allow_namespaces(box.bwrap))
    for wrong, remedy in _wrongs(said):
        raise Unavailable(wrong, remedy)
    _prove_network(said)
    # A room below the probe's limit ends it sooner.
    with contextlib.suppress(OutOfRoom):
        _prove_memory(box)


def _look_around(box: BwrapBox) -> Outcome:
    with contextlib.suppress(OutOfRoom):
        return _probe(box, LOOK_AROUND)
    # Another job's program may have filled the room.
    box.room.recover(lambda: False)
    try:
        return _probe(box, LOOK_AROUND)
    except OutOfRoom as error:
        raise Unavailable("no memory is left for programs", box.room.remedy()) from error


def bwrap_version(program: str) -> tuple[int, ...]:
    """Return its version. Raises Unavailable if it cannot be started."""
    try:
        said = subprocess.run([program, "--version"], capture_output=True, text=True, check=False).stdout
    except OSError as error:
        raise Unavailable(f"{program} cannot be started: {error.strerror}", REMEDY_REINSTALL) from error
    return tuple(int(number) for number in re.findall(r"\d+", said)[:3])


def _probe(box: BwrapBox, script: str) -> Outcome:
    """Start the script as a file, as a submission is started. AppArmor can forbid that and still allow the system's programs."""
    try:
        main = Blob.of(f"#!/bin/sh\n{script}".encode())
        with holding(main):
            command = Command(("./main",), PROBE, files={"main": main})
            (outcome,) = box.run_once([command], lambda: False)
    except OutOfRoom:
        raise
    except InfrastructureFailure as error:
        raise Unavailable(str(error), remedies.allow_namespaces(box.bwrap)) from error
    except OSError as error:
        raise Unavailable(f"the box cannot be set up: {error}", "run `python -m runners.agent doctor` as the user who judges") from error
    if outcome.ended in OUT_OF_TIME:
        outcome.close()
        raise Unavailable("this machine is too slow or too busy to finish the self-test", "stop other work on it, or use a faster one")
    return outcome


def _wrongs(said: str) -> list[tuple[str, str]]:
    """Return what a look around inside must not find."""
    wanted = {"Seccomp": "2", "NoNewPrivs": "1"} | dict.fromkeys(("CapEff", "CapPrm", "CapInh", "CapAmb", "CapBnd"), "0" * 16)
    shown = dict(re.findall(r"^(\w+):\s*(\S+)", said, re.MULTILINE))
    if "CapBnd" in shown:
        shown["CapBnd"] = f"{int(shown['CapBnd'], 16) & OLD_CAPABILITIES:016x}"
    wrongs = [
        (f"in the box {name} is {shown.get(name)} instead of {value}", "use a kernel with seccomp and a distribution's bubblewrap")
        for name, value in wanted.items()
        if shown.get(name) != value
    ]
    if "WRITABLE" in said:
        wrongs.append(("the box can write outside its own directory", REMEDY_UPGRADE))
    return wrongs


def _prove_network(said: str) -> None:
    """Raise Unavailable unless LOOK_AT_NETWORK shows a network of the box's own, without addresses or routes.

    Devices prove nothing: a kernel with a tunnel module puts an idle one, such as tunl0, into every new network.
    """
    remedy = "use a kernel with network namespaces and a distribution's bubblewrap"
    network = re.search(r"^net:\[\d+\]$", said, re.MULTILINE)
    if network is None or network[0] == str(Path("/proc/self/ns/net").readlink()):
        raise Unavailable("the box has no network of its own", remedy)

    # Each leaf of fib_trie is an address or a route of IPv4.
    has_ipv4 = re.search(r"^ +\|-- ", said, re.MULTILINE)
    # Both tables of IPv6 end a line with its device. Even an empty network has routes on lo, which reject everything.
    ipv6_devices = re.findall(r"^[0-9a-f]{32} .* (\S+)$", said, re.MULTILINE)
    if has_ipv4 or set(ipv6_devices) - {"lo"}:
        raise Unavailable("the box's network has addresses or routes", remedy)


def _prove_memory(box: BwrapBox) -> None:
    """A program twice as large as its limit must be killed for it, and only the control group can see that."""
    outcome = _probe(box, "head -c 200000000 /dev/zero | tail")
    outcome.close()
    if outcome.ended is not Ended.MEMORY:
        raise Unavailable(f"a program over its memory limit ended as {outcome.ended}", "enable the kernel's memory control group")
