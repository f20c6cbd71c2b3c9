"""Folders kept by content, shared by any number of agents on one machine, bounded in size.

An entry is a folder made once under a name that says its content. Whoever uses one holds a shared lock
on it; evicting needs the exclusive lock. Locks are the kernel's, so a killed agent holds none,
and an entry appears by one rename, so a killed agent leaves no half of one.
An entry that differs from its manifest is made again.
"""

import contextlib
import errno
import fcntl
import logging
import os
import secrets
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Self

from runners.agent.errors import Interrupted
from runners.agent.programs.disk import is_full
from runners.agent.programs.manifest import Damaged, Manifest, write_manifest
from runners.agent.programs.program_cache import ProgramCache
from runners.agent.sandbox.sweep import remove_tree
from runners.agent.watchdog import waiting

log = logging.getLogger(__name__)
CAPACITY = 8 << 30
PROGRAMS_SHARE = 7
"""Compiled submissions get one byte for so many of the cache's capacity."""


@dataclass(frozen=True, slots=True)
class Cache:
    """A directory of entries. `capacity` bounds what stays when an entry has been added."""

    root: Path
    capacity: int = CAPACITY

    def open(self) -> Self:
        """Make the directory and remove what killed agents were making."""
        self._make_folders()
        self._remove_left_overs()
        return self

    def _make_folders(self) -> None:
        """Anybody may delete them at any time."""
        for folder in self.folders:
            folder.mkdir(parents=True, exist_ok=True, mode=0o700)

    def _remove_left_overs(self) -> None:
        for left in self._making.iterdir():
            # Another agent may be at the same, or be just done with it.
            with contextlib.suppress(OSError), _held(left, fcntl.LOCK_EX | fcntl.LOCK_NB) as mine:
                if mine:
                    remove_tree(left)

    @property
    def programs(self) -> ProgramCache:
        return ProgramCache(self.root / "submissions", self.capacity // PROGRAMS_SHARE)

    @property
    def folders(self) -> tuple[Path, ...]:
        return (self.root, self._entries, self._locks, self._making)

    def remove(self, names: Iterable[str]) -> None:
        """Remove these entries, unless they are in use. They may be damaged."""
        for name in names:
            with contextlib.suppress(OSError):
                self._remove(name)

    def remove_unused(self) -> None:
        """Make room on a full disk. Compiled submissions go first, because only a rejudge needs them."""
        self.programs.empty()
        self._remove_left_overs()
        if is_full(self.root):
            self._evict(keep="", capacity=0)

    @property
    def _entries(self) -> Path:
        return self.root / "entries"

    @property
    def _locks(self) -> Path:
        return self.root / "locks"

    @property
    def _making(self) -> Path:
        return self.root / "making"

    @contextlib.contextmanager
    def entry(self, name: str, make: Callable[[Path], None]) -> Iterator[Path]:
        """Hold the entry's folder, checked whole. `make` fills an empty folder if none is sound.

        When `make` raises, no entry is left. Raises Damaged if a part of the entry was deleted while the block used it.
        """
        with self._using(name) as folder:
            if _damage_of(folder):
                self._make(name, make)
            manifest = Manifest(folder)
            with _checked_after_failure(manifest.check_present):
                yield folder
            manifest.check_present()

    @contextlib.contextmanager
    def large_entry(self, name: str, make: Callable[[Path], None]) -> Iterator[Manifest]:
        """Hold an entry of which the block reads only a part, and checks that part itself.

        Raises Damaged after making the entry again: what the block found is then worth nothing.
        """
        with self._using(name) as folder:
            if not folder.is_dir():
                self._make(name, make)
            try:
                manifest = Manifest(folder)
                with _checked_after_failure(manifest.check):
                    yield manifest
            except Damaged:
                self._make(name, make)
                raise

    @contextlib.contextmanager
    def _using(self, name: str) -> Iterator[Path]:
        with contextlib.ExitStack() as stack:
            with self._own_folders():
                stack.enter_context(_locked(self._locks / name, fcntl.LOCK_SH))
                os.utime(self._locks / name)
            yield self._entries / name

    @contextlib.contextmanager
    def _own_folders(self) -> Iterator[None]:
        """Provide the cache's folders. Raises Damaged if the block misses something in them, so that its job begins anew."""
        try:
            self._make_folders()
            yield
        except FileNotFoundError as error:
            if not str(error.filename).startswith(str(self.root)):
                raise
            raise Damaged(error.filename, "was deleted") from error

    def peek(self, name: str) -> Path:
        """Note a use of the entry and return its folder, without waiting or holding it: it may be missing. Raises FileNotFoundError."""
        os.utime(self._locks / name)
        return self._entries / name

    def _make(self, name: str, make: Callable[[Path], None]) -> None:
        # The entry's own lock would wait for its users, and a job that gave way to this one can be one.
        lock = self._locks / f"{name}.making"
        with self._own_folders(), _locked(lock, fcntl.LOCK_EX), contextlib.ExitStack() as stack:
            stack.callback(lock.unlink, missing_ok=True)
            damage = _damage_of(self._entries / name)
            if not damage:
                return
            if (self._entries / name).exists():
                log.warning("%s. The entry is made again", damage)
                self._discard(name)
            try:
                self._fill(name, make)
            except OSError as error:
                if error.errno not in {errno.ENOSPC, errno.EDQUOT}:
                    raise
                # The disk is smaller than the cache's limit: remove all that is unused, once.
                self.programs.empty()
                self._evict(keep=name, capacity=0)
                self._fill(name, make)
        with contextlib.suppress(FileNotFoundError):
            self._evict(keep=name, capacity=self.capacity)

    def _fill(self, name: str, make: Callable[[Path], None]) -> None:
        folder = self._making / f"{name}.{secrets.token_hex(4)}"
        try:
            with _made(folder) as require_same:
                with _checked_after_failure(require_same):
                    make(folder)
                require_same()
                (self._locks / name).write_text(str(_size(folder)))
                write_manifest(folder)
                folder.rename(self._entries / name)
        finally:
            remove_tree(folder)

    def _evict(self, keep: str, *, capacity: int) -> None:
        """Least recently used first, passing over those in use, until the rest fits."""
        locks = sorted(self._locks.iterdir(), key=_used_at)
        sizes = {lock.name: _said_size(lock) for lock in locks if (self._entries / lock.name).is_dir()}
        total = sum(sizes.values())
        for name, size in sizes.items():
            if total <= capacity:
                return
            if name != keep and self._remove(name):
                total -= size

    def _remove(self, name: str) -> bool:
        with _locked(self._locks / name, fcntl.LOCK_EX | fcntl.LOCK_NB) as mine:
            if not mine:
                return False
            self._discard(name)
            (self._locks / name).unlink(missing_ok=True)
            return True

    def _discard(self, name: str) -> None:
        doomed = self._making / f"{name}.{secrets.token_hex(4)}"
        with contextlib.suppress(FileNotFoundError):
            (self._entries / name).rename(doomed)
        remove_tree(doomed)


def _damage_of(folder: Path) -> Damaged | None:
    """Return why an entry cannot be used, also if it is missing."""
    try:
        Manifest(folder).check()
    except Damaged as damage:
        return damage
    return None


@contextlib.contextmanager
def _checked_after_failure(check: Callable[[], None]) -> Iterator[None]:
    """A damaged file can cause any error, even one that blames the package."""
    try:
        yield
    except (Interrupted, Damaged):
        raise
    except Exception:
        check()
        raise


@contextlib.contextmanager
def _made(folder: Path) -> Iterator[Callable[[], None]]:
    """Hold a new folder while it is filled. Yield a check that it was not deleted: unpacking would make it again, with a part."""
    fd = _begun(folder)

    def require_same() -> None:
        if not _same(fd, folder):
            raise Damaged(folder, "was deleted")

    try:
        yield require_same
    finally:
        os.close(fd)


def _begun(folder: Path) -> int:
    """Lock a new folder. Until then, an agent that starts takes the folder for a killed agent's, and removes it."""
    while True:
        folder.mkdir(mode=0o700, exist_ok=True)
        try:
            fd = os.open(folder, os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC)
        except FileNotFoundError:
            continue
        fcntl.flock(fd, fcntl.LOCK_SH)
        if _same(fd, folder):
            return fd
        os.close(fd)


@contextlib.contextmanager
def _held(folder: Path, how: int) -> Iterator[bool]:
    """Hold a lock on a folder; False when another agent has it, or when the folder was replaced. Raises FileNotFoundError."""
    fd = os.open(folder, os.O_RDONLY | os.O_DIRECTORY | os.O_CLOEXEC)
    try:
        try:
            fcntl.flock(fd, how)
        except BlockingIOError:
            yield False
        else:
            yield _same(fd, folder)
    finally:
        os.close(fd)


@contextlib.contextmanager
def _locked(path: Path, how: int) -> Iterator[bool]:
    """Hold a lock on a file, made when it is not there; False when it must not wait and another has it.

    A lock file may be removed between opening and locking it: then the lock is on nothing, and is taken again.
    """
    while True:
        fd = os.open(path, os.O_RDWR | os.O_CREAT | os.O_CLOEXEC, 0o600)
        try:
            try:
                with waiting():
                    fcntl.flock(fd, how)
            except BlockingIOError:
                yield False
                return
            if _same(fd, path):
                yield True
                return
        finally:
            os.close(fd)


def _same(fd: int, path: Path) -> bool:
    try:
        return os.path.samestat(os.fstat(fd), path.stat())
    except FileNotFoundError:
        return False


def _size(folder: Path) -> int:
    return sum(path.stat().st_size for path in folder.rglob("*") if path.is_file())


def _used_at(lock: Path) -> float:
    try:
        return lock.stat().st_mtime
    except FileNotFoundError:
        return 0.0


def _said_size(lock: Path) -> int:
    try:
        return int(lock.read_text() or 0)
    except (FileNotFoundError, ValueError):
        return 0
