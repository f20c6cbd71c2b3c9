"""What is costly to make and the same for every run is kept in the checkout, until its sources change."""

import fcntl
import hashlib
import shutil
from collections.abc import Callable, Iterable
from pathlib import Path

from config.launcher.launch import PROJECT

FOLDER = PROJECT / ".pytest_cache" / "kept"


def kept(name: str, sources: Iterable[bytes], make: Callable[[Path], None]) -> Path:
    """Return the folder that `make` has filled from these sources. Call it first, unless an earlier run has."""
    digest = hashlib.sha256(b"\0".join(sources)).hexdigest()
    folder = FOLDER / name
    stamp = folder / "sources.sha256"
    FOLDER.mkdir(parents=True, exist_ok=True)
    with (FOLDER / f"{name}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not stamp.is_file() or stamp.read_text() != digest:
            shutil.rmtree(folder, ignore_errors=True)
            folder.mkdir()
            make(folder)
            # Written last, so that the work of a killed run is not used.
            stamp.write_text(digest)
    return folder
