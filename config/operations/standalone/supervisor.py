"""Prepare an installation, start its parts, and keep them running until told to stop."""

import errno
import math
import os
import time
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

from django.conf import settings
from django.db import Error as DatabaseError
from django.db import connections

from config import dev_postgres
from config.admin_site import first_administrator
from config.operations.backup import handover
from config.operations.standalone.certificate import install_certificate
from config.operations.standalone.disk_watch import DiskWatch
from config.operations.standalone.local_runner import LocalRunner, runner_of
from config.operations.standalone.logs import cut_if_long
from config.operations.standalone.needless_jobs import is_needless
from config.operations.standalone.network import LOOPBACK, Listener
from config.operations.standalone.parts import ASSIZE, SIDE_BY_SIDE, Part, PeriodicJobs, Say
from config.operations.standalone.processes import STOP_SECONDS, Child, Died
from config.operations.standalone.restoring import restore_handed_over
from config.operations.standalone.signals import ignore_signals, interrupt_at_signals
from config.operations.standalone.sizing import Sizing
from config.operations.standalone.static_files import collect_if_changed
from config.operations.standalone.waiting import POLL_SECONDS, answers, wait_until
from config.shared.accounts import demo_passwords
from config.shared.accounts.own_https import https_url
from config.shared.errors import Refusal
from contests.problems.statements.pandoc import find_pandoc
from judging import queue
from judging.alerts import AlertWatch
from runners import conda_forge
from runners.agent.errors import Unavailable

PLAIN_HTTP = (
    "Teams use plain HTTP: others on this network can read their passwords and programs.\n"
    "Use a network that you trust, and give teams passwords that open nothing else."
)
OWN_CERTIFICATE = (
    "On other computers, the jury logs in at {urls}\n"
    "The browser warns of the certificate. Accept it if this is its SHA-256 fingerprint:\n"
    "{fingerprint}\n"
)
PASSING = (DatabaseError, Refusal, Unavailable, OSError)
"""Trouble of one part, such as a full disk, that must not end the others."""


class Supervisor:
    def __init__(self, data: Path, listener: Listener, say: Say) -> None:
        self._data = data
        self._logs = data / "logs"
        self._listener = listener
        self._say = say
        self._disk = DiskWatch(data, say)
        self._alerts = AlertWatch(say)
        self._parts: list[Part | PeriodicJobs] = []
        self._trouble: set[str] = set()
        self._fingerprint = ""

    def run(self, sizing: Sizing | None) -> None:
        """Run until Ctrl-C or a TERM, and leave no process behind. Raises Died if the site does not come up.

        Without a sizing, no runner is started.
        """
        interrupt_at_signals()
        try:
            self._start(sizing)
            while True:
                self._check()
                if handover.is_waiting():
                    self._restore(sizing)
                time.sleep(1)
        except KeyboardInterrupt:
            self._say("Stopping.")
        finally:
            ignore_signals()
            self._stop_parts()

    def _start(self, sizing: Sizing | None) -> None:
        self._disk.check()
        self._make_private_folders()
        self._wait_for_ports()
        self._migrate()
        self._shut_out_demo()
        handover.forget()
        setup = first_administrator.new_link()
        self._start_parts(sizing)
        self._obtain_pandoc()
        self._announce(self._urls(), setup)

    def _urls(self) -> list[str]:
        return [settings.PUBLIC_URL] if settings.PUBLIC_URL else self._listener.urls()

    def _start_parts(self, sizing: Sizing | None) -> None:
        self._serve(self._urls()[0], for_runner_too=bool(sizing and sizing.is_small))
        if sizing:
            self._judge(sizing)
        self._parts += [PeriodicJobs(self._logs, self._say, jobs, is_needless=is_needless) for jobs in SIDE_BY_SIDE]

    def _stop_parts(self) -> None:
        while self._parts:
            self._parts[-1].stop()
            self._parts.pop()

    def _restore(self, sizing: Sizing | None) -> None:
        self._say("Restoring a backup. The site is stopped meanwhile.")
        self._stop_parts()
        restore_handed_over(self._logs / "restore.log", self._say)
        self._shut_out_demo()
        self._start_parts(sizing)
        self._announce_https()

    def _make_private_folders(self) -> None:
        """An earlier command, such as `restore` or `doctor`, may have made one that every user can enter."""
        for name in ("files", "logs", "runner"):
            (self._data / name).mkdir(mode=0o700, exist_ok=True)
            with suppress(PermissionError):  # a mounted share has its own rules
                (self._data / name).chmod(0o700)

    def _wait_for_ports(self) -> None:
        self._wait_for_port(self._listener.port, "--port")
        if self._listener.https_port:
            self._wait_for_port(self._listener.https_port, "--https-port")

    def _wait_for_port(self, port: int, option: str) -> None:
        """The server of a killed start takes a moment to end."""
        deadline = time.monotonic() + (STOP_SECONDS if (self._logs / "site.log").exists() else 0)
        while error := Listener(self._listener.host, port).error():
            if error.errno != errno.EADDRINUSE or time.monotonic() >= deadline:
                option = "--lan" if error.errno == errno.EADDRNOTAVAIL else option
                raise Died(f"Cannot listen on {self._listener.host}:{port} ({error.strerror}). Choose another with {option}.")
            time.sleep(POLL_SECONDS)

    def _migrate(self) -> None:
        self._say(f"Preparing the database in {self._data}.")
        log = self._logs / "migrate.log"
        log.unlink(missing_ok=True)
        child = Child("migrate", [*ASSIZE, "migrate", "--no-input"], log=log, env={"ASSIZE_DB_STATEMENT_MS": "0"})
        self._collect_static_files()  # while the migration runs, so the start takes no longer
        wait_until(
            lambda: child.exit_code is not None,
            waiting_for=f"the database to be prepared (see {log})",
            programs=[],
            say=self._say,
            limit_minutes=math.inf,  # the upgrade of a large database may take any time
        )
        if child.exit_code:
            raise Died(child.with_last_words("The database could not be prepared"))

    def _collect_static_files(self) -> None:
        try:
            collect_if_changed()
        except OSError as error:
            # The site works without them, and the disk may be full.
            os.environ["ASSIZE_COLLECTS_STATIC"] = "0"
            self._say(f"The static files could not be collected ({error}), so pages load more slowly.")

    def _shut_out_demo(self) -> None:
        """Earlier releases let the demo add its accounts and runners to real data."""
        for key in self._data.glob("demo/demo-*/key"):
            if runner := runner_of(key):
                queue.revoke(runner.id, by="system", reason="a runner of the demo")
        if names := demo_passwords.lock_accounts():
            self._say(
                f"These accounts had the demo's published passwords, and now have none: {', '.join(names)}.\n"
                f"`{settings.COMMAND} changepassword NAME` sets one. Check that you know all other users and runners."
            )

    def _serve(self, public_url: str, *, for_runner_too: bool = False) -> None:
        argv = [*ASSIZE, "serve", "--bind", f"{self._listener.host}:{self._listener.port}"]
        site = Part("The site", argv, log=self._logs / "site.log", say=self._say)
        if public_url != self._listener.local_url or self._listener.https_port:
            site.env = {"ASSIZE_PUBLIC_URL": public_url}  # for the teams' sheets, which the jury prints at another address
        if self._listener.https_port:
            self._fingerprint = install_certificate(self._listener.hosts())
            site.env["ASSIZE_OWN_HTTPS_PORT"] = str(self._listener.https_port)
        if for_runner_too:
            site.env["ASSIZE_HOSTS"] = ",".join([*settings.ALLOWED_HOSTS, self._listener.local_host])
        self._parts.append(site)
        site.check()
        assert site.child is not None
        wait_until(
            lambda: answers(self._listener.local_url),
            waiting_for="the site to answer",
            programs=[site.child],
            say=self._say,
        )

    def _judge(self, sizing: Sizing) -> None:
        self._say(sizing.sentence())
        server = self._listener.local_url if sizing.is_small else self._serve_runner()
        state, log = self._data / "runner", self._logs / "runner.log"
        self._parts.append(LocalRunner(server, state=state, log=log, say=self._say, options=sizing.runner_options()))

    def _serve_runner(self) -> str:
        """Return the address of a new server, so that the runner's calls share no interpreter with pages."""
        listener = Listener.on_free_port()
        argv = [*ASSIZE, "serve", "--port", str(listener.port), "--workers", "1"]
        server = Part("The runner's server", argv, log=self._logs / "runner-server.log", say=self._say)
        server.env = {"ASSIZE_FOR_RUNNERS": "1", "ASSIZE_HOSTS": LOOPBACK}
        self._parts.append(server)
        server.check()
        return listener.local_url

    def _obtain_pandoc(self) -> None:
        """Download it now: the hall may have no internet when a statement needs it."""
        try:
            find_pandoc()
        except conda_forge.Unavailable as error:
            self._say(f"{error}\nStatements in LaTeX need it. Install pandoc, or start once with internet.")

    def _announce(self, urls: list[str], setup: str | None) -> None:
        self._say(f"\nTeams  {' or '.join(urls)}\nJury   {self._listener.local_url}/admin/\nLogs   {self._logs}\n")
        self._announce_https()
        self._say("Only this machine reaches the site. --lan opens it to the network." if self._listener.host == LOOPBACK else PLAIN_HTTP)
        if advice := self._listener.advice_for_wsl():
            self._say(f"\n{advice}")
        if setup:
            here = self._listener.local_url if self._listener.https_port else urls[0]
            self._say(f"\nCreate the administrator with this link, which works once:\n{here}{setup}\n")
        if setup and self._listener.https_port:
            self._say(f"On another computer, use:\n{self._https_urls()[0]}{setup}\n")
        self._say("Running until Ctrl-C.")

    def _https_urls(self) -> list[str]:
        return [https_url(url, self._listener.https_port) for url in self._urls()]

    def _announce_https(self) -> None:
        if self._listener.https_port:
            urls = " or ".join(f"{url}/admin/" for url in self._https_urls())
            self._say(OWN_CERTIFICATE.format(urls=urls, fingerprint=self._fingerprint))

    def _check(self) -> None:
        """Look after every part. Trouble that lasts is said once."""
        checks: list[Callable[[], None]] = [self._check_database, self._alerts.check]
        for part in self._parts:
            # On a full disk the periodic jobs could only fail. They stay due until there is room.
            must_wait = self._disk.is_full and isinstance(part, PeriodicJobs)
            checks.append(part.stop if must_wait else part.check)
        trouble = set()
        for check in checks:
            try:
                check()
            except dev_postgres.Impossible as error:
                trouble.add(error.reason)
            except PASSING as error:
                trouble.add(str(error))
        connections.close_all()
        with suppress(OSError):  # a disk that is gone shows in the trouble of the parts
            self._disk.check()
        if self._disk.is_full:
            return  # that is the cause, and it has been said
        for words in trouble - self._trouble:
            self._say(words)
        self._trouble = trouble

    def _check_database(self) -> None:
        if dev_postgres.revive(self._data / "postgres"):
            self._say("The database had ended and was started again.")
        cut_if_long(self._data / "postgres" / "log")
