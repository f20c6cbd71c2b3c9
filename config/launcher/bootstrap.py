"""Makes the environment this project runs in, with nothing but Python's standard library.

`manage.py` calls `enter` before it imports anything else. An environment that has every pinned package is used as it
is, and a virtual one can have newer versions.
Otherwise `.venv` is made from `pyproject.toml`, once, and the program starts again inside it. The quick tests need
more packages than the other commands, and the long tests still more. Each start installs only what it needs.

uv installs them, because it is several times as fast. Wherever it fails, pip does the work.
"""

import fcntl
import importlib.util
import os
import re
import shutil
import subprocess
import sys
import sysconfig
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from importlib import metadata
from pathlib import Path
from typing import IO

from config.launcher import pins, pip_settings

STAMP = "assize-requirements"  # in .venv: the pins that were installed there, written last
MAKING = b"making"  # in the lock file while .venv is being made: found at a start, it tells of a killed one
# The words that pip prints once for every pin; the wording after them differs between its versions.
PACKAGE = re.compile(r"(?:(?:Collecting|Requirement already satisfied:) (?=\S+==)|Processing \S*/)(\S+)")
AGAIN = "ASSIZE_STARTED_AGAIN"
FROM_INSIDE = "inside"
VERSION = re.compile(r"(\d+(?:\.\d+)*)\.?(dev|a|b|rc|post|)(\d*)")
STAGES = ("dev", "a", "b", "rc", "", "post")
TAIL_LINES = 15
PIP_INSTALL = ("install", "--disable-pip-version-check", "--no-input", "--progress-bar=off")


class WithoutUv(Exception):
    """uv cannot install the packages here. The message says why."""


@dataclass(frozen=True, slots=True)
class Workshop:
    """A project folder, the packages that this start needs, and its `.venv`."""

    project: Path
    testing: bool
    long_tests: bool = False
    demo: bool = False

    @property
    def pins(self) -> list[str]:
        """Return the pinned packages that this start needs."""
        groups = pins.groups(self.project)
        needed = groups["run"] + groups["manual"]
        if self.testing:
            needed += groups["test"]
        if self.testing and self.long_tests:
            needed += groups["all"]
        return needed

    @property
    def venv(self) -> Path:
        return self.project / ".venv"

    @property
    def python(self) -> Path:
        return self.venv / "bin" / "python"

    @property
    def has_pip(self) -> bool:
        return (self.venv / "bin" / "pip3").exists()

    @property
    def ready(self) -> bool:
        """Return whether .venv holds every pin that is needed now, and its interpreter still exists."""
        if _inside(self) and not all(map(_is_installed, self.pins)):
            # The stamp outlives them when the system's Python becomes another minor version.
            return False
        stamp = self.venv / STAMP
        return os.access(self.python, os.X_OK) and stamp.is_file() and set(self.pins) <= set(stamp.read_text().split())


def enter(project: Path, *, testing: bool, long_tests: bool = False, demo: bool = False) -> None:
    """Return in an environment with every package of the project, after starting the program again if need be.

    `testing` adds the requirements of the quick tests, and `long_tests` all others too.
    Ends the program with a sentence when it cannot be done.
    """
    shop = Workshop(project, testing, long_tests, demo)
    started_again = os.environ.pop(AGAIN, None)  # not for programs that this one starts
    is_inside = _inside(shop)
    if is_inside:
        if shop.ready:
            _keep_bytecode()
            return
    elif _can_stay(shop):
        return
    # Only a start inside .venv sees that its packages are gone, so it can start once more.
    if started_again == FROM_INSIDE or (started_again and not is_inside):
        sys.exit(f"{sys.executable} does not see the packages in {shop.venv}. Unset PYTHONHOME, or delete that folder.")
    try:
        prepare(shop)
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"Could not make {shop.venv}: {error}")
    sys.stdout.flush()
    environment = {**os.environ, AGAIN: FROM_INSIDE if is_inside else "1"}
    os.execve(shop.python, [str(shop.python), *sys.orig_argv[1:]], environment)


def prepare(shop: Workshop) -> None:
    """Bring .venv up to date; several starts at once wait for the one that does it."""
    made_before = shop.ready  # asked before the lock, which a user who only runs it, as cron's, may not write
    if made_before:
        return
    with _lock(shop) as state:
        if shop.ready:
            return
        was_killed = state.read() == MAKING
        folder = "" if was_killed else _find_packages_folder(shop)
        if not folder or not all(_has_pin(folder, pin) for pin in shop.pins):
            _require_venv()
            _note(state, MAKING)
            if not folder:
                _make_venv(shop)
            _install(shop)
        (shop.venv / STAMP).write_text("\n".join(shop.pins))
        _note(state, b"")


def _find_packages_folder(shop: Workshop) -> str:
    """Return the folder of .venv's packages. Return "" unless its Python works, and is of this version."""
    if not os.access(shop.python, os.X_OK):
        return ""
    command = [str(shop.python), "-I", "-c", "import sysconfig; print(sysconfig.get_path('purelib'))"]
    folder = os.fsdecode(subprocess.check_output(command)).strip()
    is_this_version = Path(folder).parent.name == Path(sysconfig.get_path("stdlib")).name
    return folder if is_this_version and Path(folder).is_dir() else ""


def _has_pin(folder: str, pin: str) -> bool:
    name, pinned = pin.split("==")
    return _installed_version(name, [folder]) == pinned


def _installed_version(name: str, folders: list[str]) -> str:
    """Return "" if the package is missing, or if a killed installation left only a part of it."""
    for package in metadata.distributions(name=name, path=folders):
        with suppress(KeyError, FileNotFoundError):
            return package.version
    return ""


def _is_installed(pin: str) -> bool:
    """Return True for any version. Reading all versions would slow every command down."""
    return any(metadata.distributions(name=pin.partition("==")[0]))


def _inside(shop: Workshop) -> bool:
    return shop.venv.is_dir() and shop.venv.samefile(sys.prefix)


def _keep_bytecode() -> None:
    """Let this process and its children store what they compile, also where a container forbids it.

    The demo and the tests install without compiling, so every command would compile Django anew.
    """
    os.environ.pop("PYTHONDONTWRITEBYTECODE", None)
    sys.dont_write_bytecode = False


def _can_stay(shop: Workshop) -> bool:
    """Return True if the user's own environment has the packages. Say why a virtual one is left."""
    is_virtual = sys.prefix != sys.base_prefix
    for pin in shop.pins:
        name, pinned = pin.split("==")
        found = _installed_version(name, sys.path)
        if found == pinned or (is_virtual and _can_replace(name, pinned, found)):
            continue
        if is_virtual:
            has = f"{name} {found}" if found else f"no {name}"
            print(f"Using {shop.venv}, because {sys.prefix} has {has}. Assize pins {pin}.", file=sys.stderr)
        return False
    return True


def _can_replace(name: str, pinned: str, found: str) -> bool:
    # Each feature release of Django changes internals that we use.
    if name == "Django" and found.split(".")[:2] != pinned.split(".")[:2]:
        return False
    return _version_key(found) >= _version_key(pinned)


def _version_key(version: str) -> tuple[list[int], int, int]:
    """Return what sorts 1.9 before 1.10rc1, and that before 1.10. A missing version comes first."""
    parts = VERSION.match(version)
    if parts is None:
        return [], 0, 0
    numbers = [int(number) for number in parts[1].split(".")]
    return numbers, STAGES.index(parts[2]), int(parts[3] or 0)


@contextmanager
def _lock(shop: Workshop) -> Iterator[IO[bytes]]:
    """Be the only start that changes .venv; yields the lock file, whose content outlives a kill."""
    with (shop.project / ".venv.lock").open("a+b") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            print("Another start is making .venv; waiting for it.", flush=True)
            fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        yield file


def _note(file: IO[bytes], state: bytes) -> None:
    file.seek(0)
    file.truncate()
    file.write(state)
    file.flush()


def _require_venv() -> None:
    """Debian leaves these parts of Python's standard library out of its python3 package."""
    missing = [name for name in ("venv", "ensurepip") if importlib.util.find_spec(name) is None]
    if missing:
        sys.exit(
            f"This Python ({sys.executable}) lacks its module {' and '.join(missing)}, needed to make .venv.\n"
            "On Debian and Ubuntu: apt-get install python3-venv. Elsewhere: use a complete Python 3.15 or newer."
        )


def _make_venv(shop: Workshop) -> None:
    print(f"Making {shop.venv} (once).", flush=True)
    if shop.venv.exists():
        shutil.rmtree(shop.venv)
    # Not sys.executable: it may be the one in the folder just removed.
    python = getattr(sys, "_base_executable", sys.executable)
    # To add pip here takes about as long as uv needs for all packages.
    subprocess.run([python, "-m", "venv", "--without-pip", str(shop.venv)], check=True)


def _ensure_pip(shop: Workshop) -> None:
    """Give .venv the pip that comes with Python, unless it has one."""
    if not shop.has_pip:
        command = [str(shop.python), "-I", "-m", "ensurepip", "--default-pip"]
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)


def _pip(shop: Workshop) -> list[str]:
    """Return the command of a pip that works on .venv. This Python's own saves installing one."""
    if not shop.has_pip and importlib.util.find_spec("pip"):
        return [sys.executable, "-m", "pip", "--python", str(shop.python)]
    _ensure_pip(shop)
    return [str(shop.python), "-m", "pip"]


def _pip_environment() -> dict[str, str]:
    return {**os.environ, "PIP_USER": "0", "PYTHONUNBUFFERED": "1"}


def _install(shop: Workshop) -> None:
    print(f"Installing {len(shop.pins)} packages (once).", flush=True)
    try:
        _install_with_uv(shop)
    except WithoutUv as reason:
        print(f"Using pip, which takes a few minutes: {reason}.", flush=True)
        _install_with_pip(shop)


def _install_with_uv(shop: Workshop) -> None:
    """Get uv and the packages from where the user's pip would take them. Raises WithoutUv."""
    pip = _pip(shop)
    settings = _read_pip_settings(shop, pip)
    if unknown := pip_settings.only_for_pip(settings):
        raise WithoutUv(f"uv would ignore pip's setting {', '.join(unknown)}")

    groups = pins.groups(shop.project)
    # Neither build uv nor wait long for it: the installation works without it.
    at_once = ["--only-binary=:all:", "--retries=0", "--timeout=15"]
    fetch = [*pip, *PIP_INSTALL, *at_once, *groups["uv"]]
    _attempt(shop, fetch, _pip_environment(), failure="uv is not available")

    uv = shop.venv / "bin" / "uv"
    install = [str(uv), "pip", "install", "--python", str(shop.python), *shop.pins]
    if not shop.has_pip:
        install += groups["pip"]
    if not (shop.demo or shop.testing):
        # A site may run as a user who cannot write .venv. The others compile only what they import.
        install.append("--compile-bytecode")
    environment = pip_settings.uv_environment(settings)
    _attempt(shop, install, environment, failure="uv could not install them")


def _read_pip_settings(shop: Workshop, pip: list[str]) -> dict[str, str]:
    """Ask pip, which knows where its files are. Raises WithoutUv."""
    failure = "pip did not list its settings"
    # A quiet pip lists nothing, which would pass for having no index of one's own.
    environment = {**_pip_environment(), "PIP_QUIET": "0"}
    listing = _attempt(shop, [*pip, "config", "list"], environment, failure=failure)
    settings = pip_settings.read(listing)
    if "quiet" not in settings:
        # Even the setting above is missing, so this pip writes another format.
        raise WithoutUv(failure)
    return settings


def _attempt(shop: Workshop, command: list[str], env: dict[str, str], *, failure: str) -> str:
    """Run a step of the installation with uv, and return its output. Raises WithoutUv."""
    try:
        ended = subprocess.run(command, cwd=shop.project, env=env, capture_output=True, check=True)
    except (OSError, subprocess.CalledProcessError) as error:
        raise WithoutUv(failure) from error
    return ended.stdout.decode(errors="replace")


def _install_with_pip(shop: Workshop) -> None:
    """Run pip, showing a line a package on a terminal; what else it says is shown only when it fails."""
    _ensure_pip(shop)
    process = subprocess.Popen(
        [*_pip(shop), *PIP_INSTALL, *shop.pins],
        cwd=shop.project,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        errors="replace",
        env=_pip_environment(),
    )
    assert process.stdout is not None
    said = _show(process.stdout, len(shop.pins))
    if process.wait() != 0:
        sys.exit("pip could not install the packages. Its last words:\n" + "\n".join(said[-TAIL_LINES:]))


def _show(lines: IO[str], total: int) -> list[str]:
    """Print progress from pip's output as it comes; returns all of it."""
    said: list[str] = []
    met: set[str] = set()
    for line in map(str.rstrip, lines):
        said.append(line)
        named = PACKAGE.match(line)
        if named and named[1] not in met and sys.stdout.isatty():
            met.add(named[1])
            print(f"  [{len(met)}/{total}] {named[1]}", flush=True)
        elif line.startswith("Installing collected packages"):
            print("  Unpacking them; this takes longest.", flush=True)
    return said
