"""Skip a test that needs more than Python, and say what to install."""

import functools
import os
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

import pytest

from runners.agent.errors import Unavailable
from runners.agent.rules.compiler_search import tool_path
from runners.agent.rules.language_table import find_language
from runners.agent.sandbox import BoxSettings, open_box
from runners.agent.sandbox.limits import OPEN_FILES, inherited
from runners.agent.sandbox.remedies import allow_namespaces
from runners.agent.versions import numbers_of

PYTHON = tool_path("python3")
"""The Python that a program in the sandbox can see."""


def browser(*, whole=False):
    """Return the path of Chromium.

    Its headless shell renders alike with little more than half the processor time, but has no back/forward cache.
    """
    names = ["chromium"] if whole else ["chromium-headless-shell", "chromium"]
    if chosen := os.environ.get("ASSIZE_CHROMIUM"):
        names = [chosen]
    path = next(filter(None, map(shutil.which, names)), None)
    return path or pytest.skip(f"needs Chromium: apt-get install {names[0]}, or set ASSIZE_CHROMIUM to its path")


def languages(*names):
    for language in filter(None, map(find_language, names)):
        if missing := [tool for tool in language.tools if not tool_path(tool, sees=language.sees)]:
            pytest.skip(f"needs {' and '.join(missing)} below /usr: install the system's package for {language.family}")
        if language.since and _version(language) < numbers_of(language.since):
            pytest.skip(f"needs {language.family} {language.since} or newer below /usr")


def _version(language):
    tool, *arguments = language.version
    printed = subprocess.run([tool_path(tool, sees=language.sees), *arguments], capture_output=True, text=True, check=False).stdout
    found = re.search(r"\d+(\.\d+)+", printed)
    return numbers_of(found[0]) if found else ()


def programs(*names, install):
    if not all(map(shutil.which, names)):
        pytest.skip(f"needs {', '.join(names)}: apt-get install {install}")


def namespaces():
    programs("unshare", install="util-linux")
    command = ["unshare", "--map-root-user", "--pid", "--fork", "--mount-proc", "true"]
    if subprocess.run(command, capture_output=True, check=False).returncode != 0:
        pytest.skip(f"needs user namespaces. Remedy: {allow_namespaces(shutil.which('unshare'))}")


def open_files():
    """A runner refuses to run programs under a lower limit."""
    if inherited("RLIMIT_NOFILE") < OPEN_FILES:
        pytest.skip(f"needs a hard limit of {OPEN_FILES} open files: start without “ulimit -n”")


def sandbox():
    open_files()
    if refusal := _sandbox_refusal():
        pytest.skip(f"needs the sandbox, but {refusal.reason}. Remedy: {refusal.remedy}")
    languages("python3")


@functools.cache
def _sandbox_refusal():
    """Open a sandbox as a runner does: bubblewrap alone is not enough. CI fails on this skip where the sandbox must work."""
    with tempfile.TemporaryDirectory() as folder:
        try:
            open_box(BoxSettings(Path(folder), f"n{os.getpid()}")).close()
        except Unavailable as refusal:
            return refusal
    return None


def podman():
    programs("podman", "slirp4netns", "skopeo", "busybox", install="podman runc slirp4netns skopeo busybox-static")
    if os.geteuid() != 0:
        pytest.skip("needs root, for Podman's limits")
