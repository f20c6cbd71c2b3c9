"""Starting and stopping the server itself. The caller holds the home's lock."""

import os
import re
import shutil
import signal
import socket
import subprocess
import time
from collections.abc import Callable
from functools import partial
from pathlib import Path

from config.dev_postgres.binaries import Binaries, find
from config.dev_postgres.os_user import ENVIRONMENT, Impossible
from config.dev_postgres.paths import NAME, PORT, Place
from config.operations import disk

START_SECONDS = 120.0  # a recovery after a crash is part of the start
FULL_DISK_SECONDS = 10.0
STOP_SECONDS = 30.0
POLL_SECONDS = 0.02
RETRY_SECONDS = (0.5, 2.0, 5.0)
FIRST_USER_OID = 16384  # PostgreSQL numbers its own tables below this, and names a table's file by its number

SETTINGS = {
    "listen_addresses": "",
    "port": str(PORT),
    "unix_socket_permissions": "0700",
    "max_connections": "200",
    "shared_buffers": "128MB",
    # Each round starts a process for each database, also on an idle site. PostgreSQL's own minute is long for a busy queue.
    "autovacuum_naptime": "20s",
    "idle_in_transaction_session_timeout": "30s",
}
# A test's database may be lost with the machine; nothing else may.
CARELESS = {"fsync": "off", "synchronous_commit": "off", "full_page_writes": "off", "wal_level": "minimal", "max_wal_senders": "0"}

_children: list[subprocess.Popen[bytes]] = []


def start(place: Place, *, durable: bool) -> None:
    """Bring the server up, unless it is; make its cluster first when there is none. Raises Impossible."""
    if accepts(place):
        return
    _collect_children()
    binaries = programs_for(place, durable=durable)
    cluster = place.folder / f"pg{binaries.major}"
    if not cluster.is_dir():
        _make_cluster(place, binaries, cluster, durable=durable)
    for pause in RETRY_SECONDS:
        if not _postmaster(place):
            _clear_remains(place, cluster)
            _launch(place, binaries, cluster, SETTINGS if durable else SETTINGS | CARELESS)
        if _comes_up(place, cluster):
            return
        # The orphans of a killed server still hold its shared memory; they end by themselves.
        time.sleep(pause)
    tail = (place.folder / "log").read_text(errors="replace").splitlines()[-12:]
    if not tail:
        raise Impossible(f"The embedded PostgreSQL did not start, and wrote nothing into {place.folder / 'log'}.")
    raise Impossible("The embedded PostgreSQL did not start. Its last words:\n" + "\n".join(tail))


def programs_for(place: Place, *, durable: bool = True) -> Binaries:
    """Return the PostgreSQL of the version that the data has, or any if there is no data. Raises Impossible.

    Earlier releases made a second cluster when the machine's version changed. One without tables is passed over.
    """
    clusters = {int(path.name[2:]): path for path in place.folder.iterdir() if re.fullmatch("pg[0-9]+", path.name)}
    filled = sorted(major for major, path in clusters.items() if _has_tables(path))
    if len(filled) <= 1:
        return find(place.account, max(filled or clusters, default=None))
    if (os.environ.get("ASSIZE_PG_BIN") or not durable) and (chosen := find(place.account)).major in filled:
        return chosen
    raise Impossible(
        f"{place.folder} holds data of several versions of PostgreSQL: {', '.join(f'pg{major}' for major in filled)}.\n"
        "Keep the one that you want there, and move the others out of that folder."
    )


def _has_tables(cluster: Path) -> bool:
    return any(path.name.isdecimal() and int(path.name) >= FIRST_USER_OID for path in cluster.glob("base/*/*"))


def stop(place: Place, *, first: signal.Signals = signal.SIGINT) -> None:
    """End the server and wait until it is gone: politely at first, at once after `STOP_SECONDS`."""
    for word in (first, signal.SIGQUIT, signal.SIGKILL):
        pid = _postmaster(place)
        if pid is None:
            break
        os.kill(pid, word)
        _wait(partial(_ended, pid), STOP_SECONDS)
    _collect_children()


def _collect_children() -> None:
    """Wait for the servers that have ended: PostgreSQL takes a zombie for a living server."""
    for child in _children:
        child.poll()


def accepts(place: Place) -> bool:
    """Return True if a server listens on the socket. This works across containers too, where process ids mean nothing."""
    with socket.socket(socket.AF_UNIX) as probe:
        try:
            probe.connect(str(place.socket))
        except OSError:
            return False
    return True


def lives(place: Place) -> bool:
    """As `accepts`, for a caller that asks often: PostgreSQL starts a process for each connection, so look for its own first."""
    is_seen = _postmaster(place) is not None and place.socket.exists()
    return is_seen or accepts(place)


def _make_cluster(place: Place, binaries: Binaries, cluster: Path, *, durable: bool) -> None:
    """Run initdb beside the final name, so that a killed start leaves no half-made cluster under it."""
    draft = cluster.with_suffix(".new")
    shutil.rmtree(draft, ignore_errors=True)
    initdb: list[str | Path] = [binaries.folder / "initdb", "-D", draft, "-U", NAME, "-E", "UTF8", "--locale=C"]
    access = ["--auth-local=trust", "--auth-host=reject"]  # the folder's mode keeps others out
    made = place.account.run([*initdb, *access, "--no-instructions", *([] if durable else ["--no-sync"])])
    if made.returncode == 0:
        single: list[str | Path] = [binaries.folder / "postgres", "--single", "-D", draft, "postgres"]
        made = place.account.run(single, feed=f"CREATE DATABASE {NAME};\n")
    if made.returncode != 0:
        raise Impossible(f"PostgreSQL could not make its files in {draft}:\n{made.stdout}")
    draft.rename(cluster)


def _clear_remains(place: Place, cluster: Path) -> None:
    """Remove the pid files of a killed server whose number another program has by now: PostgreSQL would believe them.

    Those with a dead number stay: by them PostgreSQL finds orphans that still hold its shared memory.
    """
    for file in (cluster / "postmaster.pid", place.socket.with_name(f"{place.socket.name}.lock")):
        pid = _pid_in(file)
        if pid is not None and Path(f"/proc/{pid}").exists():
            file.unlink()


def _launch(place: Place, binaries: Binaries, cluster: Path, settings: dict[str, str]) -> None:
    """Start the server in a session of its own: Ctrl-C in a terminal must reach its users first."""
    folders = str(place.socket_folder).replace('"', '""')
    options = [f"--{name}={value}" for name, value in settings.items()]
    log = place.folder / "log"
    if log.exists():
        log.replace(log.with_name("log.old"))
    # Appending lets `start` empty the file while the server runs.
    with log.open("ab") as output:
        child = subprocess.Popen(
            [binaries.folder / "postgres", "-D", cluster, f'--unix_socket_directories="{folders}"', *options],
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=output,
            cwd="/",
            env=ENVIRONMENT,
            start_new_session=True,
            **place.account.switch,
        )
    _children.append(child)


def _comes_up(place: Place, cluster: Path) -> bool:
    """Wait for a server that was started to be ready; False when it ended instead or takes too long."""

    def decided() -> bool:
        return _state(cluster) == "ready" or not (_postmaster(place) or _beginning())

    if not _wait(decided, FULL_DISK_SECONDS) and disk.free_bytes(cluster) < disk.MIB:
        # Without room, it crashes and recovers for ever.
        stop(place, first=signal.SIGQUIT)
        raise Impossible(f"The disk of {cluster} is full. Make room there.")
    return _wait(decided, START_SECONDS) and accepts(place)


def _beginning() -> bool:
    """Return whether the server we started lives, though it may not have written its pid file yet."""
    return bool(_children) and _children[-1].poll() is None


def _state(cluster: Path) -> str:
    """Return what the server says of itself on the last line of its pid file: starting, ready, stopping; else nothing."""
    try:
        lines = (cluster / "postmaster.pid").read_text().splitlines()
    except OSError:
        return ""
    return lines[7].strip() if len(lines) > 7 else ""


def _postmaster(place: Place) -> int | None:
    """The process id of this place's living server. A number reused by another program does not count."""
    for file in place.folder.glob("pg*/postmaster.pid"):
        pid = _pid_in(file)
        if pid is not None and os.fsencode(file.parent) in _words(pid):
            return pid
    return None


def _ended(pid: int) -> bool:
    """Return whether a server's process is gone; its pid file goes a moment sooner."""
    ours = [child for child in _children if child.pid == pid and child.returncode is None]
    return ours[0].poll() is not None if ours else not any(_words(pid))


def _pid_in(file: Path) -> int | None:
    try:
        return int(file.read_text().split("\n", 1)[0])
    except OSError, ValueError:
        return None


def _words(pid: int) -> list[bytes]:
    """The command line of a process; empty when there is none."""
    try:
        return Path(f"/proc/{pid}/cmdline").read_bytes().split(b"\0")
    except OSError:
        return []


def _wait(done: Callable[[], bool], seconds: float) -> bool:
    """Look until `done` or the time is up; returns whether it is done."""
    until = time.monotonic() + seconds
    while not done():
        if time.monotonic() > until:
            return False
        time.sleep(POLL_SECONDS)
    return True
