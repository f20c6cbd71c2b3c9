"""Get a delegated control group from the user's systemd.

A user can write the group of a desktop's terminal, but it is not delegated: after a memory kill anywhere below it, systemd stops the
terminal with all its programs. The group of a login on a console or through SSH cannot be written at all.
"""

import os
import secrets
import subprocess
import time
from pathlib import Path

from runners.agent.errors import Unavailable
from runners.agent.sandbox import cgroup, remedies
from runners.agent.text import first_line

MANAGER = ("org.freedesktop.systemd1", "/org/freedesktop/systemd1", "org.freedesktop.systemd1.Manager")
ANSWER_WITHIN_S = 30.0


def is_running() -> bool:
    """Return True if systemd has started this system. In a container that is the container's system, not its host's."""
    return Path("/run/systemd/system").is_dir()


def is_delegated(group: Path) -> bool:
    """Return True if this user can make groups below this one, and memory kills there stop nothing else. Raises Unavailable."""
    if not os.access(group, os.W_OK):
        return False
    unit = _user_unit(group)
    if unit is None:
        # Only root can have given it to this user: it is a delegated service of the system, or a container.
        return True
    properties = set(_ask("systemctl", "--user", "show", "--property=Delegate,OOMPolicy", "--", unit).split())
    return "Delegate=yes" in properties and not properties & {"OOMPolicy=stop", "OOMPolicy=kill"}


def is_marked_delegated(group: Path) -> bool:
    """Return True if systemd 251 or newer marks the group as delegated. Root can write any group, so access tells it nothing."""
    try:
        return os.getxattr(group, "user.delegate") == b"1"
    except OSError:
        return False


def _user_unit(group: Path) -> str | None:
    """Return the unit of the user's own systemd that holds the group, or None if the group is not below that systemd."""
    below = str(group).partition(f"/user@{os.geteuid()}.service/")[2]
    # systemd puts an underscore before a name that could be taken for one of the kernel's files.
    return next((name.removeprefix("_") for name in below.split("/") if name.endswith((".scope", ".service"))), None)


def enter_delegated_scope() -> None:
    """Move this process into a new scope, as `systemd-run --user --scope -p Delegate=yes` would start it. Raises Unavailable."""
    unit = f"assize-runner-{secrets.token_hex(6)}.scope"
    properties = ("3", *("PIDs", "au", "1", str(os.getpid())), *("Delegate", "b", "true"), *("CollectMode", "s", "inactive-or-failed"))
    _ask("busctl", "--user", "call", *MANAGER, "StartTransientUnit", "ssa(sv)a(sa(sv))", unit, "fail", *properties, "0")
    # The answer only says that the start is queued.
    deadline = time.monotonic() + ANSWER_WITHIN_S
    while not cgroup.own_path().endswith(f"/{unit}"):
        if time.monotonic() > deadline:
            raise _refusal(f"{unit} did not start")
        time.sleep(0.01)


def _ask(*command: str) -> str:
    """Return the output of one of systemd's programs. Raises Unavailable."""
    # cron and sudo leave out the variable by which these programs find the user's systemd.
    environ = {"XDG_RUNTIME_DIR": f"/run/user/{os.geteuid()}", **os.environ}
    try:
        done = subprocess.run(command, env=environ, stdin=subprocess.DEVNULL, capture_output=True, timeout=ANSWER_WITHIN_S, check=False)
    except OSError as error:
        raise _refusal(f"{command[0]}: {error.strerror}") from error
    except subprocess.TimeoutExpired as error:
        raise _refusal(f"{command[0]} got no answer") from error
    if done.returncode != 0:
        raise _refusal(first_line(done.stderr))
    return done.stdout.decode(errors="replace")


def _refusal(cause: str) -> Unavailable:
    reason = f"no control groups can be made: systemd delegates none to this user ({cause})"
    if not is_running():
        return Unavailable(reason, cgroup.REMEDY)
    bus = remedies.install("dbus", on_debian="dbus-user-session")
    # Lingering starts the user's systemd without a login, as after su or from cron.
    linger = remedies.as_root(f"loginctl enable-linger {os.geteuid()}")
    return Unavailable(reason, f"give a service Delegate=yes. In a terminal, run this and log in again: {bus} && {linger}")
