"""Run the runner's program as a user without privileges."""

import contextlib
import os
import shutil
import sys
import tempfile
from pathlib import Path

import pytest
import yaml

from runners.agent.sandbox.hierarchy import find_hierarchy

needs_root = pytest.mark.skipif(os.geteuid() != 0 or not shutil.which("setpriv"), reason="needs root, to become somebody else")


ROOT = Path(__file__).resolve().parents[3]
USER = 64321
NEEDED_BY_THE_AGENT = (
    *("yaml", "rich", "httpx", "httpcore", "h11", "anyio", "idna", "certifi", "pygments", "markdown_it", "mdurl"),
    *("cryptography", "cffi", "_cffi_backend*.so", "typing_extensions.py", "websockets", "xxhash", "msgspec"),
)


@pytest.fixture
def anybody(tmp_path):
    """How to run as an unprivileged user whose administrator prepared control groups; on v1 only."""
    from runners.agent.sandbox.cgroup import Hierarchy1

    hierarchy = find_hierarchy(f"assize-test-{os.getpid()}")
    if not isinstance(hierarchy, Hierarchy1):
        pytest.skip("on cgroup v2 an unprivileged user needs a delegated group, which systemd makes")
    hierarchy.prepare()
    for folder in hierarchy.parents().values():
        for path in (folder, *folder.iterdir()):
            with contextlib.suppress(OSError):
                os.chown(path, USER, USER)
    command = ("setpriv", "--reuid", str(USER), "--regid", str(USER), "--clear-groups", "--")
    yield command, hierarchy.parent
    for folder in hierarchy.parents().values():
        folder.rmdir()


@pytest.fixture
def readable():
    """A copy of the agent that everybody may read, with a Python that everybody may run."""
    # The compiled libraries fit only this Python. Its links may lead through root's home.
    python = os.path.realpath(sys.executable)
    place = Path(tempfile.gettempdir()) / f"assize-agent-test-{os.getpid()}"
    shutil.copytree(ROOT / "runners" / "agent", place / "runners" / "agent", ignore=shutil.ignore_patterns("__pycache__"))
    (place / "runners" / "__init__.py").touch()
    libraries = Path(yaml.__file__).parents[1]
    for name in NEEDED_BY_THE_AGENT:
        for source in libraries.glob(name):
            copy = shutil.copytree if source.is_dir() else shutil.copy
            copy(source, place / source.name)
    state = place / "state"
    state.mkdir()
    os.chown(state, USER, USER)
    yield place, python
    shutil.rmtree(place)
