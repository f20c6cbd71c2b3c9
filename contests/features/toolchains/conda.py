"""Choose and install packages of conda-forge, without running anything of theirs.

Call these only in a task, a command or a process of `limited`: the library's threads do not survive a fork.
"""

import asyncio
import functools
import re
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from dataclasses import dataclass
from pathlib import Path
from typing import Any

lazy import rattler

from contests.features.toolchains.errors import ToolchainUnusable
from contests.tasks import TryAgain

SUBDIRS: dict[str, Any] = {"x86_64": "linux-64", "aarch64": "linux-aarch64"}
GLIBC = "2.28"
"""Packages are chosen for the oldest system that a runner may have, and not for the server's."""
SYSTEM = {"__unix": "0", "__linux": "4.18", "__glibc": GLIBC}
REQUEST = re.compile(r"(?P<name>[a-z0-9_][a-z0-9_.+-]*)([ =<>!~][\w.*,|<>=!~+ ]*)?", re.ASCII)
"""A name with an optional version. The library would also take another channel, or any address."""
SOLVE_SECONDS = 120
LONGEST_REASON = 600


@dataclass(frozen=True, slots=True)
class Solution:
    """The packages for one architecture. `versions` are by the packages' names."""

    architecture: str
    records: list[Any]

    @property
    def versions(self) -> dict[str, str]:
        return {record.name.normalized: str(record.version) for record in self.records}

    @property
    def size_bytes(self) -> int:
        return sum(record.size or 0 for record in self.records)

    @property
    def pins(self) -> list[str]:
        """Return the requests that give exactly these packages again."""
        return sorted(f"{record.name.normalized} =={record.version} {record.build}" for record in self.records)


def name_of(request: str) -> str:
    """Return `python` for `python 3.15.*`. Raises ToolchainUnusable."""
    found = REQUEST.fullmatch(request)
    if found is None:
        raise ToolchainUnusable(f"“{request[:100]}” is not a package. Write a name in small letters, and perhaps a version: python 3.15.*")
    return found["name"]


def solve(requests: Sequence[str], architecture: str, cache: Path) -> Solution:
    """Raises ToolchainUnusable if conda-forge has no such packages, and TryAgain if it does not answer."""
    any_build = rattler.package.BuildString("0")
    system = [rattler.GenericVirtualPackage(rattler.PackageName(name), rattler.Version(at), any_build) for name, at in SYSTEM.items()]
    solving = rattler.solve(
        ["conda-forge"],
        requests,
        gateway=_gateway(cache),
        platforms=[SUBDIRS[architecture], "noarch"],
        virtual_packages=system,
    )
    try:
        return Solution(architecture, asyncio.run(asyncio.wait_for(solving, SOLVE_SECONDS)))
    except (rattler.exceptions.SolverError, rattler.exceptions.InvalidMatchSpecError) as error:
        raise ToolchainUnusable(f"conda-forge cannot give these packages for {architecture}. {_shortened(error)}") from error
    except (rattler.exceptions.GatewayError, TimeoutError) as error:
        raise TryAgain(f"The server cannot reach conda-forge. {_shortened(error)}") from error


@functools.lru_cache(maxsize=1)
def _gateway(cache: Path) -> Any:
    """It remembers the lists of packages, which take much longer to read than a choice takes."""
    return rattler.Gateway(cache_dir=cache)


class _Counter:
    """The library calls this from its own threads, which have no connection to the database."""

    done = 0

    def on_link_complete(self, index: int) -> None:
        self.done += 1


def install(solution: Solution, folder: Path, *, seen_at: Path, cache: Path, tell: Callable[[int], None]) -> None:
    """Install into a folder that programs will see at another path. `tell` gets the number of finished packages. Raises TryAgain."""
    counter: Any = _Counter()
    installing = rattler.install(
        solution.records,
        folder,
        cache_dir=cache,
        platform=rattler.Subdir(SUBDIRS[solution.architecture]),
        alternative_target_prefix=seen_at,
        execute_link_scripts=False,
        reporter=counter,
    )
    with ThreadPoolExecutor(1) as thread:
        outcome = thread.submit(asyncio.run, installing)
        while wait([outcome], timeout=1).not_done:
            tell(counter.done)
    try:
        outcome.result()
    except rattler.exceptions.InstallerError as error:
        raise TryAgain(f"The packages could not be installed. {_shortened(error)}") from error


def _shortened(error: Exception) -> str:
    return " ".join(str(error).split())[:LONGEST_REASON]
