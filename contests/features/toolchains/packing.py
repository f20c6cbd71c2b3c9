"""Make one archive of packages from conda-forge, and store it."""

import shutil
import tarfile
from collections.abc import Callable
from pathlib import Path

from django.template.defaultfilters import filesizeformat

from contests.features.toolchains import conda
from contests.features.toolchains.errors import ToolchainUnusable
from contests.tasks import scratch
from judging import files
from judging.models import StoredFile
from runners.agent.rules.installations import TOOLCHAINS
from runners.agent.toolchains.archive import MOST_BYTES

NEEDLESS = ("conda-meta", "share/doc", "share/info", "share/man")
ROOM_TIMES_DOWNLOAD = 8
"""Packages unpack to four or five times their size, and the archive is on the disk twice for a moment."""
SPARE_BYTES = 200 << 20
FAST_COMPRESSION = 1


def make_archive(key: str, solution: conda.Solution, tell: Callable[[str], None]) -> StoredFile:
    """`tell` gets the progress in words. Raises ToolchainUnusable, TryAgain and the storage's refusals."""
    size = filesizeformat(solution.size_bytes)
    if solution.size_bytes > MOST_BYTES:
        raise ToolchainUnusable(f"These packages have {size}, and an archive may have {filesizeformat(MOST_BYTES)}.")
    with scratch() as folder:
        _require_room(folder, solution.size_bytes * ROOM_TIMES_DOWNLOAD + SPARE_BYTES)
        installed, packed = folder / "installed", folder / "archive"
        conda.install(
            solution,
            installed,
            seen_at=TOOLCHAINS / key,
            cache=folder / "packages",
            tell=lambda done: tell(f"Downloading {size}: {done} of {len(solution.records)} packages."),
        )
        _name_the_linker(installed / "bin")
        _pack(installed, packed, tell)
        tell("Storing the archive.")
        with packed.open("rb") as content:
            return files.store(content, name=f"{key}-{solution.architecture}.tar.gz", most_bytes=MOST_BYTES)


def _require_room(folder: Path, needed: int) -> None:
    """A full disk would end the embedded PostgreSQL."""
    free = shutil.disk_usage(folder).free
    if free < needed:
        raise ToolchainUnusable(f"Building it needs {filesizeformat(needed)}, and the server's disk has {filesizeformat(free)} free.")


def _name_the_linker(tools: Path) -> None:
    """Rust calls `cc`, and conda-forge's package has that only under a longer name."""
    linker = next(tools.glob("*-conda-linux-gnu-cc"), None)
    if linker and not tools.is_symlink() and not (tools / "cc").exists(follow_symlinks=False):
        (tools / "cc").symlink_to(linker.name)


def _pack(installed: Path, packed: Path, tell: Callable[[str], None]) -> None:
    found = (path.relative_to(installed) for path in installed.rglob("*"))
    wanted = sorted(path for path in found if not any(map(path.is_relative_to, NEEDLESS)))
    told = None
    with tarfile.open(packed, "w:gz", compresslevel=FAST_COMPRESSION) as archive:
        for number, path in enumerate(wanted):
            archive.add(installed / path, str(path), recursive=False)
            if (percent := 100 * number // len(wanted)) != told:
                told = percent
                tell(f"Packing: {percent}% of the files.")
