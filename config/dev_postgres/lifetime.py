"""Count the processes that use the server, and end it after the last one.

Every user holds a shared lock on `held`, which the kernel takes back however the user dies. The last one to leave
stops the server; when it was killed instead, a keeper process does.
"""

import atexit
import fcntl
import os
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import IO

from config.dev_postgres import server
from config.dev_postgres.os_user import Impossible
from config.dev_postgres.paths import Place, named, reach, settle, wipe

PROJECT = Path(__file__).resolve().parents[2]
KEEPER_SECONDS = 1.0


@dataclass(slots=True)
class Hold:
    """This process's use of one home."""

    place: Place
    lock: IO[bytes]
    keeper: subprocess.Popen[bytes] | None
    """None if another process had brought one."""


_holds: dict[Path, Hold] = {}


def ensure(home: Path, *, durable: bool = True) -> str:
    """Start the server in `home` unless it runs, hold it until `release` or this process's end; returns its URL.

    `durable=False` is for tests: faster, and lost with a power cut. Raises Impossible with a remedy.
    """
    home = named(home)
    if home in _holds:
        return _holds[home].place.url
    with _alone(home, may_create=True):
        place = settle(home, durable=durable)
        server.start(place, durable=durable)
        lock = (place.folder / "held").open("ab")
        fcntl.flock(lock, fcntl.LOCK_SH)
        _holds[home] = Hold(place, lock, None if _has_keeper(place) else _spawn_keeper(home))
    atexit.register(release, home)
    return place.url


def export(home: Path, *, durable: bool = True) -> None:
    """Ensure the server and make it the DATABASE_URL of this process and its children."""
    os.environ["DATABASE_URL"] = ensure(home, durable=durable)
    os.environ["ASSIZE_EMBEDDED"] = "1"


def revive(home: Path) -> bool:
    """Start a durable server that this process holds again if it has died. Return whether it had. Raises Impossible."""
    place = _holds[named(home)].place
    if server.lives(place):
        return False
    with _alone(home):
        server.start(place, durable=True)
    return True


def release(home: Path | None = None) -> None:
    """Let go of the server, or of all this process holds; the last one to do so stops it and leaves no process behind."""
    if home is None:
        for held in list(_holds):
            release(held)
        return
    hold = _holds.pop(named(home), None)
    if hold is None:
        return
    # Closing does not unlock while a forked process has the lock too: then that one is the last.
    hold.lock.close()
    # The keeper ends under the home's lock, so that the next user does not count on it.
    with _alone(home):
        if _stop_unused(hold.place) and hold.keeper:
            # Not TERM: one that ignores it would wait for this lock.
            hold.keeper.kill()
            hold.keeper.wait()


def stop_unused(home: Path) -> bool:
    """Stop the server unless a process uses it. Return True if no process does."""
    with _alone(home):
        return _stop_unused(reach(home))


def destroy(home: Path) -> None:
    """Delete the database for good. Raises Impossible while it is in use, or while its server answers and cannot be stopped."""
    with _alone(home):
        place = reach(home)
        if not _stop_unused(place):
            raise Impossible(f"The database in {home} is in use by another command. End that first.")
        if server.accepts(place):
            raise Impossible(f"The database in {home} still answers, and its process cannot be found from here. Stop it first.")
        wipe(place, named(home))


def running(home: Path) -> bool:
    """Return whether the server in `home` answers."""
    return server.accepts(reach(home))


def keep(home: Path) -> None:
    """The keeper's life: one at a time looks every second whether the last user is gone, stops the server, ends."""
    place = reach(home)
    with _alone(home):  # the home may have been deleted since, and must not come back with this file alone
        if not place.folder.is_dir():
            return
        seat = (place.folder / "keeper").open("ab")
        try:
            fcntl.flock(seat, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return
    with seat:
        time.sleep(KEEPER_SECONDS)
        while place.folder.is_dir():
            with _alone(home):
                if _stop_unused(place):
                    # Still under the home's lock: the next process brings a keeper, which must find the seat free.
                    seat.close()
                    return
            time.sleep(KEEPER_SECONDS)


@contextmanager
def _alone(home: Path, *, may_create: bool = False) -> Iterator[None]:
    """One process at a time starts, stops or deletes. The lock lies beside the home, which comes and goes."""
    file = named(home).with_name(f"{home.name}.lock")
    if not may_create and not file.parent.is_dir():
        # The lock file would bring a deleted data folder back.
        yield
        return
    try:
        file.parent.mkdir(parents=True, exist_ok=True)
        lock = file.open("ab")
    except OSError as error:
        raise Impossible(f"Cannot write in {file.parent} ({error.strerror}). Set ASSIZE_DATA to another folder.") from error
    with lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


def _stop_unused(place: Place) -> bool:
    """Stop the server unless a process uses it, and return True if none does. The caller holds the home's lock."""
    unused = _unused(place)
    if unused:
        server.stop(place)
    return unused


def _unused(place: Place) -> bool:
    """Return True if no process uses the server. The caller holds the home's lock, so no process can begin to."""
    return not place.folder.is_dir() or not _is_locked(place.folder / "held")


def _has_keeper(place: Place) -> bool:
    """The caller holds the home's lock, under which a keeper takes and leaves its seat."""
    return _is_locked(place.folder / "keeper")


def _is_locked(path: Path) -> bool:
    with path.open("ab") as file:
        try:
            fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            return True
    return False


def _spawn_keeper(home: Path) -> subprocess.Popen[bytes]:
    """Start one in a session of its own, so that it outlives a killed user."""
    return subprocess.Popen(
        [sys.executable, "-S", "-m", "config.dev_postgres", "keep", str(home)],
        cwd=PROJECT,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.DEVNULL,
        stderr=subprocess.DEVNULL,
        start_new_session=True,
    )
