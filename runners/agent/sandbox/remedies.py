"""Commands that mend a machine whose sandbox cannot work.

A remedy is one line that ends with its command, so that it can be copied from a log or a page.
"""

import os
import shlex
import shutil
from collections.abc import Iterable
from pathlib import Path

SYSCTL = Path("/proc/sys")
PROFILES = Path("/etc/apparmor.d")
UBUNTUS_PROFILE = "bwrap-userns-restrict"
"""Covers /usr/bin/bwrap. Ubuntu loads it from 25.04 on."""

APPARMOR_RULE = "kernel.apparmor_restrict_unprivileged_userns"
SWITCHES = {"user.max_user_namespaces": 10000, "kernel.unprivileged_userns_clone": 1}
"""Each forbids user namespaces at 0, and allows them at this value."""

IN_CONTAINER = "a container needs --privileged"


def install(package: str, *, on_debian: str = "") -> str:
    """Return the command that installs a package. `on_debian` is its name there, if that differs."""
    if shutil.which("dnf") and not shutil.which("apt-get"):
        return as_root(f"dnf install {package}")
    return as_root(f"apt-get install {on_debian or package}")


def as_root(command: str) -> str:
    # Root often has no sudo, as in a container.
    return f"sudo {command}" if os.geteuid() else command


def allow_namespaces(bwrap: str) -> str:
    """Return the remedy for a bubblewrap that starts no box, by what this machine forbids."""
    for name, allowing in SWITCHES.items():
        if _setting(name) == "0":
            return f"allow user namespaces: {_set(name, allowing)}"
    if _setting(APPARMOR_RULE) != "1":
        # The rule can still be the cause: a container may hide its host's settings.
        on_ubuntu = _set(APPARMOR_RULE, 0)
        return f"let {bwrap} make user namespaces; {IN_CONTAINER}; on a host with Ubuntu 24.04 or newer: {on_ubuntu}"

    # A container sees its host's rule, but has no AppArmor to load a profile with.
    can_load = (PROFILES / "abi/4.0").exists()
    # Of two profiles for one path, AppArmor applies neither. That would also break Flatpak.
    has_profile = bwrap == "/usr/bin/bwrap" and (PROFILES / UBUNTUS_PROFILE).exists()
    if has_profile or not can_load:
        return f"lift AppArmor's rule against user namespaces, on the host if this is a container: {_set(APPARMOR_RULE, 0)}"
    return f"AppArmor must allow bubblewrap user namespaces: {_add_profile(bwrap)}"


def allow_starting_files() -> str:
    """Return the remedy for a box that cannot start a program's file, which bubblewrap unlinks once it is mounted."""
    file = PROFILES / UBUNTUS_PROFILE
    if not file.exists():
        return "let SELinux or AppArmor allow that; an AppArmor profile needs the flag mediate_deleted"
    edit = as_root(f"sed -i 's/(attach_disconnected)/(attach_disconnected,mediate_deleted)/' {file}")
    return f"add a flag to AppArmor's profile: {edit} && {_load(file)}"


def own_groups(folders: Iterable[Path]) -> str:
    """Return the remedy that gives these groups of cgroup v1 to this user."""
    names = shlex.join(map(str, folders))
    command = as_root(f"install -d -o {os.geteuid()} {names}")
    return f"give this user the groups, after every boot: {command}"


def _add_profile(bwrap: str) -> str:
    """Return the command that exempts one program from the rule. install-runner.sh writes the same profile."""
    # Each user has a download of their own, which must not replace another's profile.
    name = "assize-bwrap" if bwrap.startswith("/usr/") else f"assize-bwrap-{os.geteuid()}"
    profile = f'abi <abi/4.0>, profile {name} "{bwrap}" flags=(unconfined) {{ userns, }}'
    file = PROFILES / name
    write = as_root(f"tee {file}")
    return f"echo {shlex.quote(profile)} | {write} && {_load(file)}"


def _load(profile: Path) -> str:
    return as_root(f"apparmor_parser -r {profile}")


def _setting(name: str) -> str:
    """Return the value of a kernel's setting, or an empty text if this kernel does not show it."""
    try:
        return SYSCTL.joinpath(*name.split(".")).read_text().strip()
    except OSError:
        return ""


def _set(name: str, value: int) -> str:
    """Return the command that changes a kernel's setting, now and at every boot."""
    # The last file wins, and hardened systems set these in one such as 99-sysctl.conf.
    file = Path("/etc/sysctl.d/99-zz-assize.conf")
    append = as_root(f"tee -a {file}")
    load = as_root(f"sysctl -p {file}")
    return f"echo {name}={value} | {append} && {load}"
