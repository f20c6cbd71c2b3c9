"""A PostgreSQL server with a standby, each of which can go silent, and a site whose database they are."""

from __future__ import annotations

import json
import os
import signal
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import psycopg

from config.dev_postgres import binaries
from config.dev_postgres.os_user import ENVIRONMENT, Account, account_for
from config.launcher import launch
from tests.support.harness.patience import until
from tests.support.jobs.channel import free_port

SETTINGS = {"listen_addresses": "127.0.0.1", "fsync": "off", "shared_buffers": "32MB", "max_connections": "60", "wal_level": "replica"}

PREPARE = """
import gc
import json
import django
gc.disable()
django.setup()
from django.core.management import call_command
call_command("migrate", verbosity=0)
from contests.demo import seed
seed.seed()
from tests import factories
print(json.dumps(factories.box().bearer))
"""
"""Tables, the demo's contest with its student, and a runner whose key is printed."""


@dataclass
class Server:
    """One PostgreSQL server on a port of this machine."""

    folder: Path
    account: Account
    programs: Path
    port: int = field(default_factory=free_port)
    process: subprocess.Popen[bytes] | None = None

    @property
    def address(self) -> str:
        """As a member of a libpq URL that names several."""
        return f"127.0.0.1:{self.port}"

    def run(self, program: str, *arguments: str | Path) -> None:
        """Run one of PostgreSQL's programs to its end."""
        done = self.account.run([self.programs / program, *arguments])
        assert done.returncode == 0, done.stdout

    def start(self, **settings: str) -> None:
        """Start it and wait until it answers."""
        options = [f"--{name}={value}" for name, value in (SETTINGS | {"port": str(self.port)} | settings).items()]
        command: list[str | Path] = [self.programs / "postgres", "-D", self.folder, f"--unix_socket_directories={self.folder}", *options]
        with (self.folder / "said").open("wb") as log:
            self.process = subprocess.Popen(command, cwd="/", env=ENVIRONMENT, stdout=log, stderr=log, **self.account.switch)
        until(self._answers, 60)

    def ask(self, question: str, *, database: str = "postgres") -> Any:
        """The first value of the answer; None when there is none."""
        with psycopg.connect(f"postgresql://assize@{self.address}/{database}", autocommit=True) as connection:
            answer = connection.execute(question)
            row = answer.fetchone() if answer.description else None
        return row and row[0]

    def signal(self, number: signal.Signals) -> None:
        """Send a signal to all its processes: SIGSTOP makes it silent, as a machine that vanished."""
        assert self.process is not None
        children = Path(f"/proc/{self.process.pid}/task/{self.process.pid}/children").read_text().split()
        for pid in [self.process.pid, *map(int, children)]:
            # A session may just have ended.
            with suppress(ProcessLookupError):
                os.kill(pid, number)

    @contextmanager
    def cut_off(self) -> Iterator[None]:
        """Drop every packet to and from it, as when its machine or its network vanishes. Needs root and iptables."""
        rules = [["INPUT", "-p", "tcp", side, str(self.port), "-j", "DROP"] for side in ("--dport", "--sport")]
        with ExitStack() as added:
            for rule in rules:
                subprocess.run(["iptables", "-I", *rule], check=True)
                added.callback(subprocess.run, ["iptables", "-D", *rule], check=True)
            yield

    def end(self) -> None:
        """End it at once, in any state."""
        if self.process is not None and self.process.poll() is None:
            self.signal(signal.SIGKILL)
            self.process.wait()

    def _answers(self) -> bool:
        assert self.process is not None
        assert self.process.poll() is None, (self.folder / "said").read_text()
        try:
            return bool(self.ask("SELECT 1"))
        except psycopg.OperationalError:
            return False


@dataclass
class Filled:
    """A stopped server that holds the demo's contest, with its stored files. `bearer` has the headers of a runner."""

    folder: Path
    bearer: dict[str, str]


@contextmanager
def _folder_for_servers() -> Iterator[tuple[Path, Account, Path]]:
    """Yield a new folder, the account that runs PostgreSQL there, and the folder of its programs."""
    with tempfile.TemporaryDirectory(prefix="assize-standby-", ignore_cleanup_errors=True) as name:
        folder = Path(name)
        folder.chmod(0o755)
        account = account_for(folder)
        if account.switch:
            os.chown(folder, account.uid, account.gid)
        yield folder, account, binaries.find(account).folder


@contextmanager
def filled() -> Iterator[Filled]:
    """Migrating and filling take longer than a test, so the tests work on copies of this."""
    with _folder_for_servers() as (folder, account, programs):
        server = Server(folder / "primary", account, programs)
        server.run("initdb", "-D", server.folder, "-U", "assize", "-E", "UTF8", "--locale=C", "--auth=trust", "--no-sync")
        try:
            server.start()
            server.ask("CREATE DATABASE assize")
            bearer = _fill(f"postgresql://assize@{server.address}/assize", folder)
            assert server.process is not None
            server.process.send_signal(signal.SIGINT)
            server.process.wait(60)
        finally:
            server.end()
        yield Filled(folder, bearer)


@contextmanager
def prepared(original: Filled) -> Iterator[tuple[Server, Server, Path]]:
    """Yield a primary with a copy of the contest, its standby, which must have each write, and the site's data folder."""
    with _folder_for_servers() as (folder, account, programs), ExitStack() as servers:
        subprocess.run(["cp", "--archive", *original.folder.iterdir(), folder], check=True)
        primary, standby = (Server(folder / name, account, programs) for name in ("primary", "standby"))
        servers.callback(primary.end)
        servers.callback(standby.end)
        primary.start()
        source = f"host=127.0.0.1 port={primary.port} user=assize application_name=standby"
        standby.run("pg_basebackup", "-D", standby.folder, "-R", "-c", "fast", "--no-sync", "-d", source)
        standby.start()
        primary.ask("ALTER SYSTEM SET synchronous_standby_names = 'standby'")
        primary.ask("SELECT pg_reload_conf()")
        until(lambda: primary.ask("SELECT sync_state FROM pg_stat_replication") == "sync", 60)
        yield primary, standby, folder / "data"


def _fill(address: str, folder: Path) -> dict[str, str]:
    ours = {**os.environ, "DATABASE_URL": address, "ASSIZE_DATA": str(folder / "data"), "DJANGO_SETTINGS_MODULE": "config.settings"}
    command = [sys.executable, "-c", PREPARE]
    done = subprocess.run(command, cwd=launch.PROJECT, env=ours, stdout=subprocess.PIPE, text=True, check=True, timeout=480)
    headers: dict[str, str] = json.loads(done.stdout.splitlines()[-1])
    return headers
