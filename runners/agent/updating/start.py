"""Start the newest installed release that works.

A release first makes a trial start in a process of its own: all that a runner does before it
calls the server. Only then does it replace this process, whose id stays the same for systemd.
"""

import contextlib
import logging
import os
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path
from typing import NoReturn

from runners.agent import VERSION
from runners.agent.sandbox.sweep import remove_tree
from runners.agent.versions import numbers_of

log = logging.getLogger(__name__)
TRIAL_OPTION = "--trial-start"
"""Every later release must take this option, print its version, and exit with 0."""
TRIAL_S = 300


def refusal_of(release: Path) -> Path:
    """Return the file that says why a release is not tried again."""
    return release.with_name(f"{release.name}.failed")


def start_newest(releases: Path) -> None:
    """Become a newer release. Return if there is none that starts."""
    installed = [folder for folder in releases.absolute().glob("*") if numbers_of(folder.name)]
    installed.sort(key=lambda folder: numbers_of(folder.name), reverse=True)
    for place, release in enumerate(installed):
        if numbers_of(release.name) <= numbers_of(VERSION):
            return
        command = [sys.executable, str(release), *sys.argv[1:]]
        fault = _fault_of(command, release.name)
        if not fault:
            log.info("release %s takes over from %s", release.name, VERSION)
            with contextlib.suppress(OSError):
                for older in installed[place + 1 :]:
                    remove_tree(older)
            os.execv(sys.executable, command)
        log.error("release %s does not start, so %s goes on: %s", release.name, VERSION, fault)
        # If this version fails too, the machine or an option is at fault, and not the release.
        if not _fault_of(_own_command(), VERSION):
            give_up(release, fault)


def give_up(release: Path, fault: str) -> None:
    with contextlib.suppress(OSError):
        refusal_of(release).write_text(f"{fault}\n")
        remove_tree(release)


def start_again() -> NoReturn:
    os.execv(sys.executable, _own_command())


def _own_command() -> list[str]:
    return [sys.executable, *sys.orig_argv[1:]]


def _fault_of(command: Sequence[str], version: str) -> str:
    """Return why a trial start fails, or an empty text."""
    try:
        trial = subprocess.run([*command, TRIAL_OPTION], capture_output=True, errors="replace", timeout=TRIAL_S, check=False)
    except subprocess.TimeoutExpired:
        return f"it was not ready within {TRIAL_S} s"
    if trial.returncode != 0:
        return trial.stderr.strip()[-1000:] or f"exit code {trial.returncode}"
    if version not in trial.stdout.splitlines():
        return f"it calls itself {trial.stdout.strip()[:64]!r}"
    return ""
