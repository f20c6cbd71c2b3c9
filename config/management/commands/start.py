"""`assize start`: a real installation on one machine."""

import fcntl
from argparse import ArgumentParser
from contextlib import suppress
from ipaddress import IPv4Address
from typing import Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError

from config.operations.standalone.network import EVERYWHERE, LOOPBACK, Listener
from config.operations.standalone.processes import Died
from config.operations.standalone.sizing import Sizing
from config.operations.standalone.supervisor import Supervisor
from runners.agent.errors import Unavailable
from runners.agent.machine_size import require_cores, usable_cores, usable_memory

PORTS = range(1, 65536)
HTTPS_OFFSET = 443


def listener_for(host: str, port: int, https_port: int) -> Listener:
    """Add HTTPS where other machines reach the site directly. A proxy brings its own."""
    has_proxy = settings.PROXIES or settings.PUBLIC_URL.lower().startswith("https:")
    if host == LOOPBACK or has_proxy:
        return Listener(host, port)
    usual = port + HTTPS_OFFSET if port + HTTPS_OFFSET in PORTS else port - HTTPS_OFFSET
    return Listener(host, port, https_port or usual)


class Command(BaseCommand):
    help = "Run real contests on this machine: database, site, periodic jobs and a runner, until Ctrl-C."
    # Some checks ask the database, which is empty before this command migrates it.
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        """`--data` is handled before Django starts (config/launcher/launch.py)."""
        parser.add_argument(
            "--lan",
            nargs="?",
            type=IPv4Address,
            const=EVERYWHERE,
            default=LOOPBACK,
            metavar="ADDRESS",
            help="open the site to the network: on all addresses of this machine, or on this one",
        )
        parser.add_argument("--port", type=int, default=8000, help="the site's port (8000)")
        parser.add_argument("--https-port", type=int, default=0, help="with --lan, the jury's port (443 above the site's)")
        parser.add_argument("--data", metavar="DIR", help="where everything is kept (ASSIZE_DATA); give other commands the same")
        parser.add_argument("--no-runner", action="store_true", help="leave the judging to other runners")
        parser.add_argument("--workers", type=int, default=1, metavar="N", help="submissions that are judged at a time (1)")
        parser.add_argument("--parallel-tests", type=int, default=1, metavar="N", help="tests that run at a time (1)")
        parser.add_argument("--cgroup", metavar="NAME", help="the control group below which programs run")

    def check_arguments(self, *, port: int, https_port: int, no_runner: bool, workers: int, parallel_tests: int, **_: Any) -> None:
        """Raise CommandError. This also runs before the data folder is made."""
        for given in (port, https_port or port):
            if given not in PORTS:
                raise CommandError(f"There is no port {given}: they are 1 to 65535.")
        if https_port == port:
            raise CommandError("--https-port must differ from --port.")
        if not no_runner and settings.DATA_DIR.resolve().is_relative_to("/usr"):
            raise CommandError(
                f"Teams' programs can read /usr, and so the tests and keys in {settings.DATA_DIR}. Move it, and name it with --data DIR."
            )
        try:
            require_cores(workers=workers, parallel_tests=parallel_tests)
        except Unavailable as error:
            raise CommandError(f"{error.reason}. Choose {error.remedy}.") from error

    def handle(self, *, lan: IPv4Address, port: int, no_runner: bool, **options: Any) -> None:
        self.check_arguments(port=port, no_runner=no_runner, **options)
        sizing = Sizing(usable_cores(), usable_memory(), options["workers"], options["parallel_tests"], options["cgroup"])
        with (settings.DATA_DIR / "start.lock").open("ab") as lock:
            try:
                fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except BlockingIOError:
                raise CommandError(f"Assize is already running in {settings.DATA_DIR}.") from None
            try:
                listener = listener_for(str(lan), port, options["https_port"])
                Supervisor(settings.DATA_DIR, listener, self._say).run(None if no_runner else sizing)
            except Died as error:
                raise CommandError(str(error)) from error
            except OSError as error:
                raise CommandError(f"Assize could not start: {error}") from error
            except Unavailable as error:
                raise CommandError(f"{error.reason}. Remedy: {error.remedy}") from error

    def _say(self, words: str) -> None:
        with suppress(OSError):  # a closed pipe must not end a contest
            self.stdout.write(f"{words}\n")
            self.stdout.flush()
