"""Obtain a pinned program from conda-forge for a machine that lacks it. Needs neither Django nor root."""

import asyncio
import contextlib
import fcntl
import os
import pwd
import shutil
import sys
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

BUILT_BEFORE = datetime(2026, 12, 1, tzinfo=UTC)
"""Pins the libraries that a package needs, on every kind of machine. Move it on with the versions."""


class Unavailable(Exception):
    """The package cannot be downloaded or stored. The caller adds the remedy."""


@dataclass(frozen=True, slots=True)
class Package:
    """A package of conda-forge in one version, such as `Package("postgresql", "16.14")`."""

    name: str
    version: str

    @property
    def folder_name(self) -> str:
        return f"assize-{self.name}-{self.version}-{os.geteuid()}"


def installed(package: Package) -> Path | None:
    """Return the `bin` folder of a package that this user has downloaded before. Never uses the network."""
    for folder in folders():
        home = folder / package.folder_name
        with contextlib.suppress(OSError):
            if home.lstat().st_uid == os.geteuid():
                return home / "bin"
    return None


def obtain(package: Package) -> Path:
    """Return the package's `bin` folder, after downloading it once for each user. Raises Unavailable."""
    if found := installed(package):
        return found
    home = _writable_folder() / package.folder_name
    mask = os.umask(0o022)  # another user runs PostgreSQL for root
    try:
        with home.with_name(f"{home.name}.lock").open("a") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not home.is_dir():
                download(package, home)
        if home.lstat().st_uid != os.geteuid():
            raise Unavailable(f"{home} belongs to another user. Remove it.")
    except OSError as error:
        raise Unavailable(f"Cannot put {package.name} into {home}: {error.strerror}.") from error
    finally:
        os.umask(mask)
    return home / "bin"


def folders() -> list[Path]:
    """Return where downloads are kept, whatever the environment says. /var/tmp comes last: many systems clear it monthly."""
    try:
        lasting = [Path(pwd.getpwuid(os.geteuid()).pw_dir, ".cache") if os.geteuid() else Path("/var/cache")]
    except KeyError:
        lasting = []
    return [*lasting, Path("/var/tmp")]


def _writable_folder() -> Path:
    for folder in folders():
        with contextlib.suppress(OSError):
            folder.mkdir(mode=0o700, exist_ok=True)
        if os.access(folder, os.W_OK):
            return folder
    raise Unavailable(f"Cannot keep a download in {' or '.join(map(str, folders()))}.")


def download(package: Package, home: Path) -> None:
    """Install beside the final name, so that a killed start leaves no half of it there."""
    draft = home.with_name(f"{home.name}.new")
    shutil.rmtree(draft, ignore_errors=True)
    draft.mkdir()
    sys.stderr.write(f"Downloading {package.name} {package.version} from conda-forge (once).\n")
    asyncio.run(_install(package, draft, home))
    draft.rename(home)


async def _install(package: Package, draft: Path, home: Path) -> None:
    import rattler  # noqa: PLC0415 - takes 0.2 s, and few starts need it
    from rattler import exceptions  # noqa: PLC0415

    cache = draft / "cache"
    try:
        records = await rattler.solve(
            ["conda-forge"],
            [f"{package.name} =={package.version}"],
            gateway=rattler.Gateway(cache_dir=cache),
            virtual_packages=rattler.VirtualPackage.detect(),
            exclude_newer=BUILT_BEFORE,
        )
        await rattler.install(records, draft, cache_dir=cache, alternative_target_prefix=home, show_progress=False)
    except (exceptions.GatewayError, exceptions.SolverError, exceptions.InstallerError) as error:
        raise Unavailable(f"{package.name} {package.version} could not be installed from conda-forge: {error}") from error
    shutil.rmtree(cache)
