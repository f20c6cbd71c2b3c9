"""Install an offered release as a folder that Python can run. The runner's own installation stays as it is."""

import contextlib
import importlib.metadata
import importlib.util
import ipaddress
import logging
import os
import shutil
import subprocess
import sys
import tarfile
import tomllib
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import httpx

from runners.agent import VERSION
from runners.agent.client.http import Cancelled, Http
from runners.agent.client.proxies import route_to
from runners.agent.client.responses import Unreachable
from runners.agent.errors import Unavailable
from runners.agent.packages.archive import name_fault
from runners.agent.sandbox.sweep import remove_tree
from runners.agent.updating.start import refusal_of
from runners.agent.versions import numbers_of

log = logging.getLogger(__name__)
MOST_BYTES = 64 << 20
PIP_S = 600
MAIN = "from runners.agent.__main__ import run\n\nrun()\n"


def require_safe_way(server: str) -> None:
    """Raise Unavailable if the network could change both a package and its checksum."""
    url = httpx.URL(server)
    if url.scheme == "https":
        return
    try:
        is_loopback = ipaddress.ip_address(url.host).is_loopback
    except ValueError:
        is_loopback = url.host == "localhost"
    has_proxy = route_to(server).proxy or route_to(server.replace("http", "ws", 1)).proxy
    if not is_loopback or has_proxy:
        raise Unavailable("--self-update needs HTTPS, or loopback without a proxy", "give --server an https:// address")


def warn_without_pip() -> None:
    """Warn but go on, because a release with the same libraries needs no pip."""
    if importlib.util.find_spec("pip") is None:
        log.warning(
            "--self-update needs pip for a release with other libraries. Install pip for %s",
            sys.executable,
        )


def install(offer: Mapping[str, Any], releases: Path, *, server: str, cancelled: Cancelled) -> bool:
    """Return True if the release of an `update` is ready to start. Otherwise log why not."""
    version = str(offer.get("version"))
    draft = releases / "draft"
    try:
        if numbers_of(version) <= numbers_of(VERSION):
            raise ValueError("it is not newer")
        if refusal_of(releases / version).exists():
            raise ValueError(f"it did not start before: see {refusal_of(releases / version)}")
        if (releases / version).exists():
            raise ValueError("its trial start failed, and is repeated at the runner's next start")
        remove_tree(draft)
        draft.mkdir(parents=True)
        _download(offer, draft / "source.tar.gz", server, cancelled)
        _unpack(draft / "source.tar.gz", draft)
        _add_libraries(draft)
        draft.rename(releases / version)
    except (ValueError, OSError, EOFError, Unreachable, httpx.InvalidURL, tarfile.TarError, subprocess.TimeoutExpired) as error:
        log.warning("release %s is not installed, and %s goes on: %s", version, VERSION, error)
        return False
    finally:
        shutil.rmtree(draft, ignore_errors=True)
    return True


def _download(offer: Mapping[str, Any], target: Path, server: str, cancelled: Cancelled) -> None:
    own = httpx.URL(f"{server.rstrip('/')}/")
    url = own.join(str(offer.get("url")))
    if (url.scheme, url.netloc) != (own.scheme, own.netloc):
        raise ValueError(f"{url} is not on this runner's server")
    with contextlib.closing(Http(server)) as http:
        answer = http.download(str(url), target, token=None, max_bytes=MOST_BYTES, cancelled=cancelled)
    if answer.status != 200:
        raise ValueError(f"{url} answered {answer.status}")
    if answer.sha256 != str(offer.get("checksum")).lower():
        raise ValueError("its SHA-256 differs from the offered checksum")


def _unpack(packed: Path, release: Path) -> None:
    """Lay the files out as the package's wheel does. Building that wheel would need PyPI."""
    agent = release / "runners" / "agent"
    size = 0
    with tarfile.open(packed) as archive:
        for member in archive:
            if member.isdir():
                continue
            name = member.name.partition("/")[2]
            content = archive.extractfile(member) if member.isfile() else None
            size += member.size
            if content is None or name_fault(name) or size > MOST_BYTES:
                raise ValueError(f"{member.name!r} is too large, or is not a plain file of the package")
            (agent / name).parent.mkdir(parents=True, exist_ok=True)
            with (agent / name).open("wb") as file:
                shutil.copyfileobj(content, file)
                file.flush()
                os.fsync(file.fileno())
    packed.unlink()
    shutil.copy(agent / "judge.py", agent.parent)
    (agent.parent / "__init__.py").touch()
    (release / "__main__.py").write_text(MAIN)


def _add_libraries(release: Path) -> None:
    """Install the pinned libraries that this Python lacks."""
    project = tomllib.loads((release / "runners/agent/pyproject.toml").read_text()).get("project", {})
    if project.get("name") != "assize-runner":
        raise ValueError("the package is not assize-runner")
    # The libraries of an earlier update go away with it.
    lasting = [entry for entry in sys.path if Path(entry).resolve().parent != release.resolve().parent]
    installed = set()
    for found in importlib.metadata.distributions(path=lasting):
        # A killed installation can leave a package without its name or version.
        with contextlib.suppress(KeyError, FileNotFoundError):
            installed.add(f"{found.name}=={found.version}".lower())
    pins = project.get("dependencies", [])
    if all(pin.lower() in installed for pin in pins):
        return
    # All of them: pip ignores what is installed, and would add their dependencies without a pin.
    command = [sys.executable, "-m", "pip", "install", "--quiet", "--no-cache-dir", "--target", str(release), *pins]
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PIP_S, check=False)
    if done.returncode != 0:
        raise ValueError(f"pip did not install its libraries: {done.stderr.strip()[-500:]}")
